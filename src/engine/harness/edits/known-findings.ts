import * as Schema from "effect/Schema";
import { FINDING_FORMAT } from "../../formats/first-versions.ts";
import { optionalVersion } from "../../formats/stored-format.ts";
import { described, optional } from "../../simulator/schema.ts";
import type { ExemptObject, RunResult, Violation } from "../run/run.ts";
import { type Edit, EditSchema } from "./bugs.ts";

/** Stands for the edits of a finding that only runs with `--real` can show. */
export const ONLY_REAL = "only-real";

export const FindingEvidence = optional(
  Schema.Literals(["reproduced", "source"]),
  "`reproduced`: upstream's own code was run, and has the bug. `source`: the bug was only read in its source.",
);

/**
 * Describes which upstream versions have a known finding's bug, and whether it was reproduced or only read in the
 * source.
 */
export function describeAffected({ affects, evidence }: Pick<Finding, "affects" | "evidence">): string {
  if (evidence === undefined) return affects;
  return `${affects}; ${evidence === "reproduced" ? "reproduced with upstream's code" : "only read in its source"}`;
}

/**
 * A known finding: a bug in the real software that runs can show. Its edits are the fix. If a run violates one
 * of the listed properties, and passes with the fix applied, it is attributed to this finding instead of being reported
 * as new.
 */
export const FindingSchema = Schema.Struct({
  format: optionalVersion(FINDING_FORMAT),
  id: Schema.String.check(Schema.isPattern(/^[A-Za-z0-9_-]+$/)),
  title: Schema.NonEmptyString,
  reference: described(
    Schema.NonEmptyString,
    "The upstream report, such as `kubernetes#141354`; or `unreported` and a related one.",
  ),
  affects: described(Schema.NonEmptyString, "The versions that have the bug."),
  evidence: FindingEvidence,
  reproducedOn: optional(
    Schema.Literals(["servers", "simulator", "transcript", "fake"]),
    "Where upstream's code ran: on real servers, in the simulator, against a model's transcript, or against a fake.",
  ),
  severity: optional(
    Schema.Literals(["unsafe", "stuck", "delay", "minor", "intended"]),
    "The kind of consequence, however rare the preconditions are. `intended` behaviour is not a bug.",
  ),
  consequence: optional(Schema.NonEmptyString, "The effect that a user sees, and how long it lasts."),
  preconditions: optional(Schema.NonEmptyString, "The settings, actions and faults that the finding needs."),
  suites: Schema.NonEmptyArray(Schema.String),
  properties: described(Schema.NonEmptyArray(Schema.String), "The properties that it may violate."),
  scenario: optional(Schema.String, "A scenario that shows it: the run violates a property, and holds with the edits."),
  edits: described(
    Schema.Union([Schema.NonEmptyArray(EditSchema), Schema.Literal(ONLY_REAL)]),
    `The fix. seatrial's own findings have \`${ONLY_REAL}\` if no model has the bug, and their fix is in Go.`,
  ),
});

/** A failure file that serves as a finding has no edits. */
export type Finding = Omit<typeof FindingSchema.Type, "edits"> & {
  readonly edits: readonly Edit[] | typeof ONLY_REAL;
};

export type CandidateFinding = Pick<Finding, "id" | "properties">;

/** The parts of a violation that are needed to attribute it to a known finding. */
type Violated = Pick<Violation, "property"> & Partial<Pick<Violation, "evidence" | "event" | "atUs">>;

/** The parts of a run's result that show whether a fix works. */
type Rerun = Pick<RunResult, "verdict" | "excuse" | "exemptObjects">;

/** Runs the scenario again with the fixes of some findings. Null if these fixes are broken or cannot be combined. */
export type RunWithFixes = (ids: readonly string[]) => Promise<Rerun | null>;

/** Returns the known findings that can cause a violation of the given property. */
export function candidateFindings<S extends CandidateFinding>(findings: readonly S[], property: string): readonly S[] {
  return findings.filter(({ properties }) => properties.includes(property));
}

/**
 * The field of a violation's evidence that names known findings of seatrial's models around the user's code. If the run
 * holds with their fixes, it is undecided: it is no pass, because a fix changes the steps, and so may hide the user's bug.
 */
export const SUSPECTED_FINDINGS = "suspectedFindings";

export function suspectedFindingsOf({ evidence }: Violated): readonly string[] {
  return (evidence?.[SUSPECTED_FINDINGS] ?? []) as readonly string[];
}

/**
 * Selects the findings of `ids` whose fix is worth a run of its own, beside the fixes in `applied`. It may leave out
 * those that would not change the run, which ends with the violation `failed`.
 */
export type SelectFixes = (
  applied: readonly string[],
  ids: readonly string[],
  failed: Violated,
) => Iterable<string> | AsyncIterable<string>;

/**
 * Returns the ids of the known findings that explain a violation, or null if the violation is new.
 *
 * Reruns the scenario with the fix of each candidate alone. If no single fix is enough, it applies those together that
 * have changed the run, and goes on with the candidates for the property that still fails, because one run can show
 * several findings. The whole run must pass with the fixes, so that a finding cannot hide another violation.
 *
 * @param isLiveness whether the violation came after the faults were healed; a rerun with a liveness exemption then
 *   proves nothing
 */
export async function attributeToFindings(
  violation: Violated,
  isLiveness: boolean,
  findings: readonly CandidateFinding[],
  runFixed: RunWithFixes,
  selectFixes: SelectFixes = (_applied, ids) => ids,
): Promise<readonly string[] | null> {
  const candidatesOf = ({ property }: Violated) => candidateFindings(findings, property).map(({ id }) => id);
  const candidates = candidatesOf(violation);
  const run = oncePerSet(runFixed);
  const isEnough = async (ids: readonly string[]) => {
    const result = await run(ids);
    return result !== null && isFixed(result, isLiveness, violation);
  };
  const unusable = new Set<string>();
  let applied: readonly string[] = [];
  for (let failed: Violated | null = violation; applied.length === 0 || !(await isEnough(applied));) {
    const untried = (ids: readonly string[]) => ids.filter((id) => !applied.includes(id) && !unusable.has(id));
    const next = failed === null ? [] : untried(candidatesOf(failed));
    // A fix that changes nothing on its own may still be needed beside the others.
    const added = next.length > 0 ? await usefulFixes(applied, next, failed!) : untried(candidates);
    if (added.length === 0) return null;
    applied = [...applied, ...added];
    failed = violationOf(await run(applied));
  }
  for (const id of applied) {
    const fewer = applied.filter((other) => other !== id);
    // Keep at least one candidate for the original violation. The fix for a later violation may avoid the first one
    // merely by changing the timing.
    if (fewer.some((other) => candidates.includes(other)) && (await isEnough(fewer))) applied = fewer;
  }
  return applied;

  /** Returns the first of `ids` that makes the run pass, or else those that change its end, or else all of them. */
  async function usefulFixes(before: readonly string[], ids: readonly string[], failed: Violated) {
    const changing: string[] = [];
    for await (const id of selectFixes(before, ids, failed)) {
      if (await isEnough([...before, id])) return [id];
      const result = await run([...before, id]);
      // A fix that cannot be used must not keep the others from being tried together.
      if (result === null) {
        unusable.add(id);
        continue;
      }
      const left = violationOf(result);
      if (left?.property !== failed.property || left.event !== failed.event || left.atUs !== failed.atUs)
        changing.push(id);
    }
    return changing.length > 0 ? changing : ids.filter((id) => !unusable.has(id));
  }
}

function violationOf(result: Rerun | null): Violation | null {
  return result?.verdict.kind === "violated" ? result.verdict.violation : null;
}

/** Wraps `runFixed` so that it runs each set of fixes only once. */
function oncePerSet(runFixed: RunWithFixes): RunWithFixes {
  const results = new Map<string, Promise<Rerun | null>>();
  return (ids) => results.getOrInsertComputed(ids.toSorted().join(), () => runFixed(ids));
}

/**
 * Whether a rerun with a fix proves that the fix works. The rerun must pass. After a liveness violation, it must also
 * have no exemption that the failed run lacked, either for the whole run or for an object under the violated property.
 * If that property listed the objects that must recover, only their exemptions count.
 */
export function isFixed(result: Rerun, isLiveness: boolean, violation?: Violated): boolean {
  if (result.verdict.kind !== "holds") return false;
  if (!isLiveness) return true;
  const before = (violation?.evidence?.["exempt"] ?? []) as readonly string[];
  const mustRecover = violation?.evidence?.["mustRecover"] as readonly string[] | undefined;
  const isNew = ({ property, object }: ExemptObject) =>
    property === (violation?.property ?? property) &&
    !before.includes(object) &&
    mustRecover?.includes(object) !== false;
  return result.excuse === null && !(result.exemptObjects ?? []).some(isNew);
}
