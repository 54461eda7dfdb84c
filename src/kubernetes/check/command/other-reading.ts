/** Repeats the incidents with the other reading of each hopeful guess, to find the limits that hold only by a guess. */
import { displayName, displayNameOf } from "../../cluster/driver/names.ts";
import { type Doubt, doubtsAbout } from "../application/guesses/doubts.ts";
import { type Application, applicationOf, type Statement } from "../application/index.ts";
import { lineOfStatement } from "../application/statements.ts";
import { stating } from "../claims.ts";
import { START } from "../expectations.ts";
import type { ModelledState } from "../experiment.ts";
import type { Incident } from "../incidents.ts";
import { type AssessedCheck, applyManifests, planExperiments, withApplication } from "../index.ts";
import { type CheckManifests, objectsIn } from "../input/types.ts";
import { type ExceededLimit, limitsExceededIn, limitsFor } from "../problems.ts";
import type { Condition } from "../report/gate.ts";
import { runningIn } from "../steady-state.ts";
import { subjectOf } from "../worst.ts";
import { runExperiments } from "./experiments.ts";
import { exceededInWords, type LimitedCheck, placementConditions } from "./worst-placement.ts";

/** A limit that the other readings exceed, with the target of its incident. */
interface Breach extends ExceededLimit {
  readonly target: string;
}

/** A limit that is exceeded, with all the guesses that were wrong in the run that gave its figure. */
interface Blame {
  readonly limit: ExceededLimit;
  readonly doubts: readonly Doubt[];
  /** Whether that run also had the other readings of guesses that the report does not ask for. */
  readonly needsFurtherDoubts: boolean;
}

/** The manifests with some further statements, and the steady state that they give. */
interface Reading {
  readonly manifests: CheckManifests;
  readonly steady: ModelledState;
}

/** The facts that change only how requests are counted, and not what happens in the cluster. */
const OF_THE_METER: readonly Doubt["key"][] = ["needs", "optional", "quorum"];
/** The number of runs that are repeated to find out whether one guess alone exceeds a limit. */
const RUNS_PER_DOUBT = 3;

/** The outcome of the runs under other assumptions. */
interface Assumptions {
  /** A condition for each guess and each placement on which a limit depends. */
  readonly conditions: readonly Condition[];
  /** The application as it is once the user has added the lines of those conditions. */
  readonly confirmed: Application;
}

/** Tests whether the limits also hold under other assumptions. Without limits, it runs nothing. */
export async function tryOtherAssumptions(given: AssessedCheck, workers: number | undefined): Promise<Assumptions> {
  const { limited } = given;
  const names = limited.map(subjectOf);
  const check: LimitedCheck = {
    ...given,
    workers,
    subjects: objectsIn(given.manifests).filter((one) => names.includes(displayNameOf(one))),
    incidents: given.incidents.filter(({ name }) =>
      limited.some((one) => limitsFor(given.expectations, one, name).length > 0),
    ),
  };
  const { blamed, confirmed, doubted } = await doubtsToState(check);
  const ofGuesses = [...blamed].map(([doubt, { limit, doubts, needsFurtherDoubts }]): Condition => {
    const narrowed = (one: Doubt) => one.narrowTo?.(limit.causes) ?? one;
    const clauses = [
      ...[doubt, ...doubts.filter((one) => one !== doubt)].map((one) => narrowed(one).clause),
      ...(needsFurtherDoubts ? ["other guesses about the programs are wrong too"] : []),
    ];
    return {
      id: "limit/certain",
      isMet: false,
      reason: exceededInWords(clauses.join(", and if "), limit),
      ...stating({ ...doubt, value: doubt.assumed }, doubt.ruledOut),
      alternative: lineOfStatement({ ...doubt, value: narrowed(doubt).other }),
    };
  });
  const ofPlacements = placementConditions({ ...check, calm: confirmed }, doubted);
  return { conditions: [...ofPlacements, ...ofGuesses], confirmed: confirmed.application };
}

/**
 * Returns the doubts that the user has to settle, the steady state once they are confirmed, and the steady states with
 * the other readings of all the rest. Each round goes on as if the user had confirmed the doubts of the earlier rounds,
 * so one answer is enough.
 */
async function doubtsToState(check: LimitedCheck) {
  const blamed = new Map<Doubt, Blame>();
  let { incidents } = check;
  for (;;) {
    const answers = [...blamed.keys()].map((doubt) => statementOf(doubt, doubt.assumed));
    const manifests = withStatements(check.manifests, answers);
    const confirmed = answers.length === 0 ? check.calm : restated(check.calm, manifests);
    const doubts = doubtsAbout(check.subjects, confirmed.application).filter(
      ({ subject, key }) => !answers.some((one) => one.subject === subject && one.key === key),
    );
    const answered = { ...check, manifests };
    const readings = setsToTry(doubts, check).map((some) => readWith(answered, some));
    const breaches: Breach[] = [];
    for (const reading of readings) breaches.push(...(await breachesIn(reading, incidents, check)));
    if (breaches.length === 0) return { blamed, confirmed, doubted: readings.map(({ steady }) => steady) };
    for (const [doubt, found] of blame(answered, doubts, breaches)) blamed.set(doubt, found);
    // Fewer doubts make no incident worse.
    incidents = incidents.filter(({ name }) => breaches.some(({ incident }) => [name, START].includes(incident)));
  }
}

/**
 * Returns the sets of doubts whose other readings are tried together. A slow start or exit spreads the failures of an
 * incident over a longer time, and so lowers their average share. A limit on that share must also hold without them.
 */
function setsToTry(doubts: readonly Doubt[], { expectations }: LimitedCheck): readonly (readonly Doubt[])[] {
  const limitsShare = expectations.some(({ figure, most }) => figure === "failedShare" && most > 0 && most < 1);
  const quick = doubts.filter(({ key }) => key !== "start" && key !== "exit");
  return [doubts, ...(limitsShare && quick.length < doubts.length ? [quick] : [])].filter(({ length }) => length > 0);
}

function statementOf({ subject, key }: Doubt, value: Statement["value"]): Statement {
  return { subject, key, value, from: "another reading" };
}

function withStatements(manifests: CheckManifests, statements: readonly Statement[]): CheckManifests {
  return { ...manifests, statements: [...statements, ...(manifests.statements ?? [])] };
}

function restated(steady: ModelledState, manifests: CheckManifests): ModelledState {
  return withApplication(steady, applicationOf(objectsIn(manifests), manifests.statements));
}

/** Returns the manifests and their steady state as they are if the other readings are true. */
function readWith({ manifests: given, calm, nodes }: LimitedCheck, doubts: readonly Doubt[]): Reading {
  const others = doubts.map((doubt) => statementOf(doubt, doubt.other));
  const manifests = withStatements(given, others);
  const isSame = doubts.every(({ key }) => OF_THE_METER.includes(key));
  return { manifests, steady: isSame ? restated(calm, manifests) : applyManifests(manifests, nodes) };
}

async function breachesIn(
  { steady, manifests }: Reading,
  incidents: readonly Incident[],
  { calm, nodes, workers, expectations, baseline, tell }: LimitedCheck,
): Promise<readonly Breach[]> {
  // A workload that does not start has no figures, so no incident would show that it exceeds a limit.
  const running = runningIn(calm.loaded);
  const idle = steady.loaded.filter((one) => one.state !== "running" && running.has(displayName(one)));
  if (idle.length > 0)
    return idle.map((one) => {
      const subject = displayName(one);
      return { subject, incident: START, target: "", text: `${one.state}: ${one.reason}`, causes: [subject] };
    });
  const runs = await runExperiments(steady, { manifests, nodes, incidents, isFilmed: false }, workers, (name, target) =>
    tell(`${name}, if the guesses are wrong`, target),
  );
  return runs.flatMap((run) =>
    limitsExceededIn(run, expectations, baseline).map((limit) => ({ ...limit, target: run.target })),
  );
}

/**
 * Returns guesses that the user has to state, each with a limit that depends on it. These are the guesses that exceed a
 * limit alone, or else those that do so together. If no run shows which they are, they are all that may have a part in
 * it, so the result is never empty.
 */
function blame(check: LimitedCheck, doubts: readonly Doubt[], breaches: readonly Breach[]): ReadonlyMap<Doubt, Blame> {
  const breachesOf = (doubt: Doubt) => breaches.filter((breach) => mayCause(doubt, breach));
  if (doubts.length === 1) {
    const [only] = doubts as readonly [Doubt];
    return new Map([[only, { limit: breachesOf(only)[0] ?? breaches[0]!, doubts, needsFurtherDoubts: false }]]);
  }
  const indirect = doubts.filter(({ isIndirect }) => isIndirect);
  const suspects = doubts.filter((doubt) => !doubt.isIndirect && breachesOf(doubt).length > 0);
  const attempt: Attempt = (some, among) => {
    const limit = firstExceeded(check, some, among);
    if (limit !== undefined) return { limit, doubts: some, needsFurtherDoubts: false };
    // Only a doubt about a dependency brings the programs of the indirect doubts into play.
    if (indirect.length === 0 || !some.some(({ key }) => OF_THE_METER.includes(key))) return undefined;
    const further = firstExceeded(check, [...some, ...indirect], among);
    return further && { limit: further, doubts: some, needsFurtherDoubts: true };
  };
  // Every program may need a workload that fails. Those many doubts often cease to matter once the others are settled.
  const groups = [suspects.filter(({ key }) => key !== "needs"), suspects.filter(({ key }) => key === "needs")];
  for (const group of groups) {
    const alone = group.flatMap((doubt) => attempt([doubt], breachesOf(doubt)) ?? []);
    if (alone.length > 0) return byDoubt(alone);
  }
  const together = exceedingTogether(suspects, breaches, attempt);
  if (together.length > 0) return byDoubt(together);
  return byDoubt(
    (suspects.length > 0 ? suspects : doubts).map((doubt) => ({
      limit: breachesOf(doubt)[0] ?? breaches[0]!,
      doubts: [doubt],
      needsFurtherDoubts: true,
    })),
  );
}

/** Repeats some runs of the breaches with the other readings of some doubts. Returns undefined if the limits hold. */
type Attempt = (doubts: readonly Doubt[], breaches: readonly Breach[]) => Blame | undefined;

function mayCause({ exposed }: Doubt, { causes }: Breach): boolean {
  return causes.some((one) => exposed.includes(one));
}

function byDoubt(blames: readonly Blame[]): ReadonlyMap<Doubt, Blame> {
  return new Map(blames.flatMap((one) => one.doubts.map((doubt) => [doubt, one] as const)));
}

/** Returns sets of guesses that exceed a limit together, each without the guesses that are not needed for that. */
function exceedingTogether(
  suspects: readonly Doubt[],
  breaches: readonly Breach[],
  attempt: Attempt,
): readonly Blame[] {
  const found: Blame[] = [];
  const tried = new Set<Doubt>();
  for (const breach of breaches.toSorted((a, b) => a.causes.length - b.causes.length)) {
    const group = suspects.filter((doubt) => mayCause(doubt, breach));
    if (group.length < 2 || group.some((doubt) => tried.has(doubt))) continue;
    for (const doubt of group) tried.add(doubt);
    let smallest = attempt(group, [breach]);
    if (smallest === undefined) continue;
    for (const doubt of group) {
      const rest: readonly Doubt[] = smallest.doubts.filter((one) => one !== doubt);
      if (rest.length > 1) smallest = attempt(rest, [breach]) ?? smallest;
    }
    found.push(smallest);
  }
  return found;
}

/** Repeats some runs of the breaches with only the given other readings, until one exceeds a limit. */
function firstExceeded(
  check: LimitedCheck,
  doubts: readonly Doubt[],
  breaches: readonly Breach[],
): ExceededLimit | undefined {
  const { steady, manifests } = readWith(check, doubts);
  const experiments = planExperiments(steady, manifests, check.incidents);
  // Runs with fewer causes say more about one of them.
  const chosen = breaches
    .toSorted((a, b) => a.causes.length - b.causes.length)
    .flatMap(({ incident, target }) => experiments.filter((one) => one.incident === incident && one.target === target));
  for (const { tryOut } of [...new Set(chosen)].slice(0, RUNS_PER_DOUBT)) {
    const [limit] = limitsExceededIn(tryOut(), check.expectations, check.baseline);
    if (limit !== undefined) return limit;
  }
  return undefined;
}
