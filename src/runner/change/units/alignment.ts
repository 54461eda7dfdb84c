import { diffArrays } from "diff";

/** Returns the positions of the items of a longest common subsequence, in ascending order. */
export function align(before: string[], after: string[]): readonly (readonly [number, number])[] {
  const pairs: [number, number][] = [];
  let [i, j] = [0, 0];
  for (const { added, removed, count } of diffArrays(before, after)) {
    if (added) j += count;
    else if (removed) i += count;
    else for (let n = 0; n < count; n++) pairs.push([i++, j++]);
  }
  return pairs;
}
