import type { PodDisruptionBudget } from "../../../models/machinery/kinds/index.ts";
import { findingsAbout } from "./application/findings.ts";
import { guessesIn } from "./application/guesses/listing.ts";
import { type ModelledState, subjectsToMeasure } from "./experiment.ts";
import { type Incident, whyNoTarget } from "./incidents.ts";
import { type CheckManifests, objectsIn } from "./input/types.ts";
import { placementFindings } from "./placement.ts";
import type { CheckResult, IncidentResult } from "./result.ts";
import { webhookFindings } from "./webhooks.ts";

/**
 * Collects the caveats of a check after its incidents have run: the guesses about programs behind the results, the
 * incidents that had no target, and the findings about programs, webhooks and the worst allowed placement of pods.
 *
 * @param isAskedFor whether the user has named an incident
 */
export function assess(
  steady: ModelledState,
  manifests: CheckManifests,
  incidents: readonly Incident[],
  results: readonly IncidentResult[],
  isAskedFor: (incident: string) => boolean,
): Pick<CheckResult, "guesses" | "findings" | "skipped"> {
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
