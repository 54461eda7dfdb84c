import type { PodDisruptionBudget } from "../../../models/machinery/kinds/index.ts";
import { findingsAbout } from "./application/findings.ts";
import { guessesIn } from "./application/guesses/listing.ts";
import { type ModelledState, subjectsToMeasure } from "./experiment.ts";
import { type Incident, whyNoTarget } from "./incidents.ts";
import { type CheckManifests, objectsIn } from "./input/types.ts";
import { placementFindings } from "./placement.ts";
import type { Finding, Guess, IncidentResult, SkippedIncident } from "./result.ts";
import { webhookFindings } from "./webhooks.ts";

/** The caveats of a check's figures: the guesses behind them, further findings, and the incidents that were skipped. */
interface Assessment {
  readonly guesses: readonly Guess[];
  /**
   * The findings that `check` adds after running the incidents, beyond those from the fault-free cluster: about
   * programs, webhooks and worst-case pod placements.
   */
  readonly findings: readonly Finding[];
  readonly skipped: readonly SkippedIncident[];
}

/**
 * Collects the caveats of a check after its incidents have run: the guesses about programs behind the results, the
 * incidents that had no target, and further findings, such as those from trying the worst allowed placement of pods.
 *
 * @param isAskedFor whether the user has named an incident
 */
export function assess(
  steady: ModelledState,
  manifests: CheckManifests,
  incidents: readonly Incident[],
  results: readonly IncidentResult[],
  isAskedFor: (incident: string) => boolean,
): Assessment {
  const { application } = steady;
  const watched = subjectsToMeasure(steady, manifests);
  const budgets = steady.trial.objects<PodDisruptionBudget>("poddisruptionbudgets");
  return {
    guesses: guessesIn(application, results),
    findings: [
      ...watched.workloads.flatMap(({ program }) => findingsAbout(program, budgets)),
      ...webhookFindings(steady, objectsIn(manifests), application),
      ...placementFindings(steady, watched, incidents, results, manifests.misplaced),
    ],
    skipped: incidents
      .filter(({ name }) => !results.some(({ incident }) => incident === name))
      .map((incident) => ({
        incident: incident.name,
        reason: whyNoTarget(incident, steady.trial, watched.workloads),
        isAskedFor: isAskedFor(incident.name),
      })),
  };
}
