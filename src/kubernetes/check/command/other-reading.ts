/** Repeats the incidents with the other reading of each hopeful guess, to find the limits that hold only by a guess. */
import { displayNameOf } from "../../cluster/driver/names.ts";
import { type Doubt, doubtsAbout } from "../application/guesses/doubts.ts";
import { applicationOf, type DescribedManifests, type Statement } from "../application/index.ts";
import { lineOfStatement } from "../application/statements.ts";
import type { ModelledState } from "../experiment.ts";
import type { FixSearchInput } from "../fix/search.ts";
import { applyManifests, planExperiments, withApplication } from "../index.ts";
import { type ExceededLimit, limitsExceededIn, limitsFor } from "../problems.ts";
import type { Condition } from "../report/gate.ts";
import type { CheckResult, IncidentResult } from "../result.ts";
import { subjectOf } from "../worst.ts";
import { runExperiments } from "./experiments.ts";

interface Check extends Pick<FixSearchInput, "nodes" | "incidents" | "expectations" | "tell"> {
  readonly manifests: DescribedManifests;
  readonly calm: ModelledState;
  /** The measured services and workloads that have a limit. */
  readonly limited: readonly string[];
  readonly baseline: CheckResult | null;
  readonly workers: number | undefined;
}

/** A run in which the other readings exceed a limit. */
interface Breach {
  readonly run: IncidentResult;
  readonly limit: ExceededLimit;
}

/** The facts that change only how requests are counted, and not what happens in the cluster. */
const OF_THE_METER: readonly Doubt["key"][] = ["needs", "optional", "quorum"];
/** The number of runs that are repeated to find out whether one guess alone exceeds a limit. */
const RUNS_PER_DOUBT = 3;

/** Returns a condition for each guess on which a limit may depend. Without limits or such guesses, it runs nothing. */
export async function guessConditions(check: Check): Promise<readonly Condition[]> {
  const { calm, nodes, limited, expectations, baseline } = check;
  const names = limited.map(subjectOf);
  const subjects = check.manifests.objects
    .map(({ object }) => object)
    .filter((one) => names.includes(displayNameOf(one)));
  const doubts = doubtsAbout(subjects, calm.application!);
  if (doubts.length === 0) return [];
  const incidents = check.incidents.filter(({ name }) =>
    limited.some((one) => limitsFor(expectations, one, name).length > 0),
  );
  const { steady, manifests } = readWith(check, doubts);
  const runs = await runExperiments(
    steady,
    { manifests, nodes, incidents, isFilmed: false },
    check.workers,
    (incident, target) => check.tell(`${incident}, if the guesses are wrong`, target),
  );
  const breaches = runs.flatMap((run) =>
    limitsExceededIn(run, expectations, baseline).map((limit) => ({ run, limit })),
  );
  const blamed = breaches.length === 0 ? new Map<Doubt, ExceededLimit>() : blame(check, doubts, breaches);
  return doubts.map((doubt) => {
    const limit = blamed.get(doubt);
    return {
      id: "limit/certain",
      isMet: limit === undefined,
      reason:
        limit === undefined
          ? ""
          : `If ${doubt.clause}, ${limit.subject} exceeds its limit in ${limit.incident}: ${limit.text}.`,
      statement: lineOfStatement({ ...doubt, value: doubt.assumed }),
      alternative: lineOfStatement({ ...doubt, value: doubt.other }),
    };
  });
}

/** Returns the manifests and their steady state as they are if the other readings are true. */
function readWith({ manifests: given, calm, nodes }: Check, doubts: readonly Doubt[]) {
  const others = doubts.map(
    ({ subject, key, other }): Statement => ({ subject, key, value: other, from: "another reading" }),
  );
  const manifests = { ...given, statements: [...others, ...(given.statements ?? [])] };
  const isSame = doubts.every(({ key }) => OF_THE_METER.includes(key));
  return {
    manifests,
    steady: isSame ? withApplication(calm, applicationOf(manifests)) : applyManifests(manifests, nodes),
  };
}

/**
 * Returns the guesses that the user has to state, each with a limit that depends on it. These are the guesses that
 * exceed a limit alone. If there is none, they are all that may have a part in it, so the result is never empty.
 */
function blame(check: Check, doubts: readonly Doubt[], breaches: readonly Breach[]): ReadonlyMap<Doubt, ExceededLimit> {
  const breachesOf = ({ exposed }: Doubt) =>
    breaches.filter(({ limit }) => limit.causes.some((one) => exposed.includes(one)));
  const indirect = doubts.filter(({ isIndirect }) => isIndirect);
  const suspects = doubts.filter((doubt) => !doubt.isIndirect && breachesOf(doubt).length > 0);
  const alone =
    suspects.length < 2
      ? []
      : suspects.flatMap((doubt) => {
          const limit = firstExceeded(check, [doubt, ...indirect], breachesOf(doubt));
          return limit === undefined ? [] : [[doubt, limit] as const];
        });
  if (alone.length > 0) return new Map(alone);
  return new Map(
    (suspects.length > 0 ? suspects : doubts).map((doubt) => [doubt, (breachesOf(doubt)[0] ?? breaches[0]!).limit]),
  );
}

/** Repeats some runs of the breaches with only the given other readings, until one exceeds a limit. */
function firstExceeded(check: Check, doubts: readonly Doubt[], breaches: readonly Breach[]): ExceededLimit | undefined {
  const { steady, manifests } = readWith(check, doubts);
  const experiments = planExperiments(steady, manifests, check.incidents);
  // Runs with fewer causes say more about one of them.
  const runs = new Set(
    breaches.toSorted((a, b) => a.limit.causes.length - b.limit.causes.length).map(({ run }) => run),
  );
  for (const { incident, target } of [...runs].slice(0, RUNS_PER_DOUBT)) {
    const run = experiments.find((one) => one.incident === incident && one.target === target)?.tryOut();
    const [limit] = run === undefined ? [] : limitsExceededIn(run, check.expectations, check.baseline);
    if (limit !== undefined) return limit;
  }
  return undefined;
}
