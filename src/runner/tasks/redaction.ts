/** The filter between runs and all outputs. Screens, reports and pages are made from data that has passed it. */
// The kernel has the same function, but its calls would count as coverage of the models.
import { isObject } from "effect/Predicate";
import { countsBySubject, OBLIGATIONS } from "../../engine/checkers/obligations.ts";
import { type BatchResult, type CampaignPlan, scenarioOf } from "../../engine/harness/campaign/campaign.ts";
import { runScenario } from "../../engine/harness/run/run.ts";
import type { Scenario } from "../../engine/harness/suite/scenario.ts";
import { scenarioRedactor, secretsOf, suiteRedactor } from "../../engine/harness/suite/secrets.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { checksumOf } from "../../engine/narration/known-secrets.ts";
import type { Redactor } from "../../engine/narration/redactor.ts";
import { withSourcePlaces } from "../loader/chunk-places.ts";

/** The fields of results that say why a run has failed. */
const CAUSES = new Set(["explanation", "evidence", "reason", "message"]);
/** The fields whose strings seatrial reads again, such as ids and paths. A value such as `postgres` may be a part of one. */
const IDS = new Set(
  `kind role list cause end cutBy id name code suite property properties findings known reached situations search searches
  world process processes targets hash eventHashes rank errorName bug output file url module used instrumented folders`.split(
    /\s+/,
  ),
);
/** The tables whose keys are such ids. */
const ID_TABLES = new Set(
  "coverage firstRuns reached firstReached struck faultCounts searchFigures engines instrumented base".split(" "),
);

/** The remarks and doubts of the user's hooks in which this thread has looked for secrets, and found none. */
const harmless = new Set<string>();
const redactors = new WeakMap<Scenario, Redactor>();

/**
 * Returns a redactor that knows all secret values in the run of a scenario. That may take a run of its own, because
 * the user's code may show a value before it stores it in a Secret.
 *
 * @param isAfterRun whether this thread has already run the scenario
 */
export function redactorFor(suite: AnySuite, scenario: Scenario, isAfterRun = true): Redactor {
  if (redactors.has(scenario)) return redactors.get(scenario)!;
  const redactor = scenarioRedactor(suite, scenario);
  const secrets = secretsOf(suite, scenario);
  const trace = secrets?.collector?.((bytes) => redactor.add(bytes));
  try {
    if (trace !== undefined) runScenario(suite, scenario, { trace });
    else if (!isAfterRun && secrets?.areLearntInRuns) runScenario(suite, scenario);
  } catch {
    // Ignore the error: the run that is shown ends with the same error at the same event, and reports it.
  }
  redactors.set(scenario, redactor);
  return redactor;
}

/** The run that a result, or a part of one, is about. */
interface Subject {
  readonly scenario?: Scenario | undefined;
  readonly plan?: CampaignPlan;
  readonly run?: number;
  readonly holds?: boolean;
}

/**
 * Returns a result without secrets. A part with its own `scenario` or `run` is about that run. Scenarios
 * keep their values, because they must run again. The stacks of errors get the places of their sources.
 */
export function redacted<T>(suite: AnySuite, subject: Subject, result: T): T {
  if (!isObject(result)) return filtered(suite, subject, result, "id");
  const { sums, hashes } = result as Partial<BatchResult>;
  if (sums === undefined || hashes === undefined || textsOfHooks(sums).every((text) => harmless.has(text)))
    return filtered(suite, subject, result);
  // The totals do not say from which run a text comes.
  const safe = hashes.reduce((totals, { run }) => filtered(suite, { ...subject, run }, totals), sums);
  for (const text of textsOfHooks(safe)) harmless.add(text);
  return filtered(suite, subject, { ...result, sums: safe });
}

/** @param redactor that of the enclosing part, which is about the same run */
function filtered<T>(suite: AnySuite, subject: Subject, part: T, name = "", redactor?: Redactor): T {
  if (typeof part === "string") return IDS.has(name) ? part : (redactor!.data(withSourcePlaces(part)) as T);
  if (Array.isArray(part)) return part.map((item) => filtered(suite, subject, item, name, redactor)) as T;
  if (!isObject(part) || Symbol.toStringTag in part || isScenario(part) || ID_TABLES.has(name)) return part;
  const own = subjectOf(part, subject);
  // The full redactor of a run may cost a second run, which an ordinary pass must not pay for.
  if (textsOfHooks(part).length > 0) redactor = redactorOf(suite, own);
  else if (redactor === undefined || own.scenario !== subject.scenario)
    redactor = own.scenario === undefined ? suiteRedactor(suite) : scenarioRedactor(suite, own.scenario);
  const fields = new Map<string, unknown>();
  for (const [key, field] of Object.entries(part)) {
    const shown = keyFor(suite, redactor, key, name);
    const value = CAUSES.has(key)
      ? (own.holds ? redactor : redactorOf(suite, own)).data(field)
      : filtered(suite, own, field, key, redactor);
    fields.set(shown, sumOf(fields.get(shown), value));
  }
  return Object.fromEntries(fields) as T;
}

/** Returns a key of a table without secrets. Obligations stay distinct, so that meeting one never meets another. */
function keyFor(suite: AnySuite, redactor: Redactor, key: string, table: string): string {
  const isFieldName = /^[a-z]+$/i.test(key) && !["remarks", "remarkKinds", "doubts"].includes(table);
  const isProperty = (text: string) => suite.properties.some(({ id }) => id === text);
  if (redactor.isEmpty || isFieldName || isProperty(key)) return key;
  const id = key.split(" ", 1)[0]!;
  const isObligation = Object.hasOwn(OBLIGATIONS, id);
  if (!isObligation && table !== "doubts") return redactor.text(key);
  const subject = isObligation ? key.slice(id.length + 1) : key;
  const shown = redactor.text(subject);
  const isDeclared = key in (suite.obligations ?? {}) || isProperty(subject);
  return shown === subject || isDeclared ? key : `${isObligation ? `${id} ` : ""}${shown} (${checksumOf(subject)})`;
}

/** Joins the counts of two keys that differ only in their secrets. */
function sumOf(one: unknown, other: unknown): unknown {
  if (typeof one === "number" && typeof other === "number") return one + other;
  if (!isObject(one) || !isObject(other)) return other;
  return { ...one, ...Object.fromEntries(Object.entries(other).map(([key, count]) => [key, sumOf(one[key], count)])) };
}

/** Returns the remarks and doubts in a result or in totals that the user's hooks have worded. */
function textsOfHooks(part: object): readonly string[] {
  const { remarks = [], remarkKinds = {}, obligations } = part as Partial<BatchResult["sums"]>;
  const sentences: readonly string[] = Array.isArray(remarks) ? remarks : Object.keys(remarks);
  const doubts = Object.keys(countsBySubject(obligations, "property/undoubted"));
  return [...sentences.filter((sentence) => !Object.hasOwn(remarkKinds, sentence)), ...doubts];
}

/** Returns a copy of an error without secrets. */
export function redactedError(suite: AnySuite, scenario: Scenario | undefined, error: unknown): Error {
  const { name, message, stack } = error instanceof Error ? error : new Error(String(error));
  const redactor = redactorOf(suite, { scenario });
  return Object.assign(new Error(redactor.text(message)), { name, stack: redactor.text(stack ?? "") });
}

function subjectOf(part: Readonly<Record<string, unknown>>, outer: Subject): Subject {
  const { run, verdict } = part;
  const holds = isObject(verdict) && verdict["kind"] === "holds";
  const scenario = Object.values(part).find(isScenario);
  if (scenario !== undefined) return { scenario, holds };
  if (typeof run === "number" && outer.plan !== undefined) return { plan: outer.plan, run, holds };
  return holds ? { ...outer, holds } : outer;
}

function redactorOf(suite: AnySuite, { scenario, plan, run }: Subject): Redactor {
  if (scenario !== undefined) return redactorFor(suite, scenario);
  if (plan === undefined || run === undefined) return suiteRedactor(suite);
  try {
    return redactorFor(suite, scenarioOf(suite, plan, run));
  } catch {
    // The error that is being reported has kept the scenario from being generated.
    return suiteRedactor(suite);
  }
}

function isScenario(value: unknown): value is Scenario {
  return isObject(value) && "workload" in value && "phases" in value;
}
