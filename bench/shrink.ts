import { reduceList } from "../src/engine/harness/shrinking/testdata/reduce-list.ts";
import { fc } from "../src/engine/harness/suite/fast-check.ts";
import { randomBits, streamKey } from "../src/engine/simulator/random.ts";
import type { Figure } from "./figures.ts";

const LENGTH = 200;
const LISTS = 50;

/** How many executions it takes to shrink a list of 200 elements of which `matter` matter. Means over 50 lists. */
export function shrinkExecutions(matter: number): Figure {
  let ours = 0;
  let fastCheck = 0;
  for (let list = 0; list < LISTS; list++) {
    const needed = drawNeeded(list, matter);
    const interesting = (kept: readonly number[]) => kept.filter((item) => needed.has(item)).length === needed.size;
    const whole = Array.from({ length: LENGTH }, (_, i) => i);
    const left = reduceList(whole, (kept) => {
      ours++;
      return interesting(kept);
    });
    if (left.length !== matter) throw new Error(`shrank to ${left.length} elements, of which ${matter} matter`);
    fastCheck += fastCheckExecutions(whole, interesting);
  }
  const note = `fast-check's array shrinker: ${Math.round(fastCheck / LISTS)}`;
  return { name: `shrink ${matter} of ${LENGTH}`, value: Math.round(ours / LISTS), unit: "executions", note };
}

function fastCheckExecutions(whole: readonly number[], interesting: (kept: readonly number[]) => boolean): number {
  // fast-check's own shrinking loop, with the whole list as the first counterexample.
  const arbitrary = fc.array(fc.nat({ max: LENGTH - 1 }), { maxLength: LENGTH, size: "max" });
  let executions = 0;
  let value: number[] = [...whole];
  for (let progress = true; progress;) {
    progress = false;
    for (const candidate of arbitrary.shrink(value, undefined)) {
      executions++;
      if (!interesting(candidate.value)) continue;
      value = candidate.value;
      progress = true;
      break;
    }
  }
  return executions;
}

function drawNeeded(list: number, matter: number): ReadonlySet<number> {
  const key = streamKey(list, "shrink");
  const needed = new Set<number>();
  for (let i = 0; needed.size < matter; i++) needed.add((randomBits(key, i, 0) >>> 0) % LENGTH);
  return needed;
}
