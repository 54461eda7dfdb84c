/**
 * Allows for specs with a minimum and a maximum. Such a spec permits several final states, and which one is reached
 * depends on the history.
 */
import { differenceInObjects, type Outcome } from "./comparison.ts";
import { type Content, childOf, isCustom, resourceOfId } from "./objects.ts";

/** A pair of spec fields that give a minimum and a maximum, such as `bufferMin` and `bufferMax`. */
interface Range {
  /** The path of the maximum. */
  readonly path: string;
  readonly min: number;
  readonly max: number;
}

/**
 * The result for a run that ended with a different number of objects than the fault-free runs, but within the spec's
 * minimum and maximum.
 */
export interface AllowedCount {
  /** The run's outcome, adjusted to the number of objects in the fault-free runs. */
  readonly outcome: Outcome;
  readonly reason: string;
}

const MAXIMUM = /^max(?![a-z])|^maximum(?![a-z])|Max$|Maximum$/;

/**
 * Checks whether a run differs from the reference runs only by an allowed number of objects. Returns null unless all of
 * these hold: the run has more or fewer objects with one generated name; the status of a custom resource counts them;
 * its spec allows that number; and nothing else differs.
 */
export function allowedCountIn(outcome: Outcome, references: readonly Outcome[]): AllowedCount | null {
  const reference = references[0]!;
  const surplusOf = (id: string) => (outcome.objects.get(id)?.length ?? 0) - (reference.objects.get(id)?.length ?? 0);
  const group = [...reference.objects.keys()].find((id) => id.endsWith("*") && surplusOf(id) !== 0);
  if (group === undefined) return null;
  const surplus = surplusOf(group);
  for (const [id, [found, ...others]] of outcome.objects) {
    const expected = reference.objects.get(id)?.[0];
    if (!isCustom(resourceOfId(id)) || others.length > 0 || typeof found !== "object") continue;
    const { status, counts } = withoutSurplus(found.get("status"), childOf(expected, "status"), surplus);
    const ranges = rangesIn(found.get("spec"), "spec").filter((range) => counts.some((one) => isIn(range, one)));
    const allows = (range: Range) => counts.some((one) => isIn(range, one) && isIn(range, one + surplus));
    if (ranges.length === 0 || !ranges.every(allows)) continue;
    const adjusted = withCount(outcome, group, reference.objects.get(group)!);
    const objects = new Map(adjusted.objects).set(id, [new Map(found).set("status", status!)]);
    if (differenceInObjects({ ...adjusted, objects }, references) !== null) continue;
    const { path } = ranges.toSorted((a, b) => a.max - a.min - (b.max - b.min))[0]!;
    const reason = `another number of ${group} than without faults is accepted, because ${id} has the range up to ${path}`;
    return { outcome: { ...adjusted, objects }, reason };
  }
  return null;
}

/**
 * Returns a run's outcome as if it had ended with as many objects of the generated name `group` as `expected` has, so
 * that the rest can be compared with the fault-free runs. The count of creations or deletions is reduced accordingly.
 */
function withCount(outcome: Outcome, group: string, expected: readonly Content[]): Outcome {
  const found = outcome.objects.get(group) ?? [];
  const surplus = found.length - expected.length;
  // Objects that differ from all expected ones stay, so that they are compared.
  const isOdd = (content: Content) =>
    differenceInObjects(
      only(group, [content]),
      expected.map((one) => only(group, [one])),
    ) !== null;
  const kept = [...found.filter(isOdd), ...expected].slice(0, expected.length);
  const change = surplus > 0 ? "created" : "deleted";
  const counts = new Map(outcome[change]).set(group, (outcome[change].get(group) ?? 0) - Math.abs(surplus));
  return { ...outcome, objects: new Map(outcome.objects).set(group, kept), [change]: counts };
}

function only(group: string, contents: readonly Content[]): Outcome {
  return { objects: new Map([[group, contents]]), created: new Map(), deleted: new Map(), recentlyDeleted: new Set() };
}

/**
 * Adjusts a custom resource's status for a run that ended with `surplus` more objects than the fault-free runs (fewer,
 * if negative). Each number in `found` that differs from the one in `expected` by exactly `surplus` is taken to count
 * those objects, and gets the expected value. Also returns these expected values as `counts`.
 */
function withoutSurplus(
  found: Content | undefined,
  expected: Content | undefined,
  surplus: number,
): { readonly status: Content | undefined; readonly counts: readonly number[] } {
  if (typeof found !== "object" && typeof expected !== "object") {
    const isCount = numberOf(found) - numberOf(expected) === surplus;
    return isCount ? { status: expected, counts: [numberOf(expected)] } : { status: found, counts: [] };
  }
  if (typeof found === "string") return { status: found, counts: [] };
  const status = new Map<string, Content>();
  const keys = new Set([...(found?.keys() ?? []), ...(typeof expected === "object" ? expected.keys() : [])]);
  const counts = [...keys].flatMap((key) => {
    const part = withoutSurplus(found?.get(key), childOf(expected, key), surplus);
    if (part.status !== undefined) status.set(key, part.status);
    return part.counts;
  });
  return { status: status.size === 0 ? undefined : status, counts };
}

function rangesIn(content: Content | undefined, path: string): readonly Range[] {
  if (typeof content !== "object") return [];
  return [...content].flatMap(([key, child]) => {
    if (!MAXIMUM.test(key)) return rangesIn(child, `${path}.${key}`);
    // Require a matching minimum. A maximum alone, such as `maxRetries`, limits something other than the number of
    // objects.
    const min = numberOf(content.get(key.replace(MAXIMUM, (word) => word.replace("ax", "in"))) ?? "unset");
    return min < numberOf(child) ? [{ path: `${path}.${key}`, min, max: numberOf(child) }] : [];
  });
}

function isIn({ min, max }: Range, count: number): boolean {
  return min <= count && count <= max;
}

/**
 * Returns the number in a field, or NaN if it is not a number. An absent field counts as 0, because `Content` omits
 * zeros.
 */
function numberOf(content: Content | undefined): number {
  return typeof content === "object" ? Number.NaN : Number(content ?? 0);
}
