/** Tries the fixes of the known findings that a violation of the user's code suspects in the models around that code. */
import type { Patch } from "../../engine/harness/edits/bugs.ts";
import { suspectedFindingsOf } from "../../engine/harness/edits/known-findings.ts";
import type { Violation } from "../../engine/harness/run/run.ts";
import { findingNamed } from "../bugs/known-findings.ts";

type Suspect = ReturnType<typeof findingNamed>;

/** The findings that have been read, by their ids. */
const LOADED = new Map<string, Suspect>();

function suspectsOf(violation: Violation): readonly Suspect[] {
  return suspectedFindingsOf(violation).map((id) => LOADED.getOrInsertComputed(id, findingNamed));
}

export function fixesSuspectedBy(violation: Violation): readonly Patch[] {
  return suspectsOf(violation).map(({ patch }) => patch);
}

/** Names the suspected findings whose fixes make the run hold, or returns null if the violation remains with all. */
export async function suspectedCausesOf(
  violation: Violation,
  holdsWith: (patches: readonly Patch[]) => Promise<boolean>,
): Promise<string | null> {
  const isEnough = async (some: readonly Suspect[]) => some.length > 0 && holdsWith(some.map(({ patch }) => patch));
  // Each set of fixes loads the suite again, so the list is halved while one half is enough.
  const narrowed = async (some: readonly Suspect[]): Promise<readonly Suspect[]> => {
    const middle = Math.floor(some.length / 2);
    for (const half of middle === 0 ? [] : [some.slice(0, middle), some.slice(middle)])
      if (await isEnough(half)) return narrowed(half);
    return some;
  };
  const all = suspectsOf(violation);
  if (!(await isEnough(all))) return null;
  const causes = await narrowed(all);
  const { id, title } = causes[0]!;
  return causes.length === 1
    ? `the known finding ${id} (${title})`
    : `several of the known findings ${causes.map((one) => one.id).join(", ")}`;
}
