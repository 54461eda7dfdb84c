/** Costs that several libraries share (cel-go checker/cost.go, interpreter/runtimecost.go; apiserver cel/library/cost.go). */
import { type Cost, reading, type Size, scaled, UNBOUNDED } from "../language/functions.ts";
import { sizeOf } from "../language/values.ts";

/**
 * Builds a cost that depends only on the sizes of the arguments, both in the estimate and at run time.
 *
 * @param size computes the size of the result
 */
export function bySizes(cost: (...sizes: number[]) => number, size?: (...sizes: Size[]) => Size): Cost {
  return {
    estimate(args) {
      const sizes = args.map((operand) => operand.size);
      const most = cost(...sizes.map(({ max }) => max));
      return size === undefined ? { cost: most } : { cost: most, size: size(...sizes) };
    },
    actual: (args) => cost(...args.map(sizeOf)),
  };
}

/**
 * Marks a cost as applying only if the type checker has resolved the call's overload. cel-go looks up the costs of its
 * own functions by overload, whereas Kubernetes looks up its costs by function name.
 */
export function ofOverload(cost: Cost): Cost {
  return { ...cost, needsStaticTypes: true };
}

export function sumOf(one: Size, other: Size): Size {
  return { min: one.min + other.min, max: Math.min(UNBOUNDED, one.max + other.max) };
}

export function productOf(one: Size, other: Size): Size {
  return { min: one.min * other.min, max: Math.min(UNBOUNDED, one.max * other.max) };
}

/** The cost of a function that reads its first argument once. */
export const PARSING: Cost = bySizes(reading);

/** The cost of a function that reads its first argument once, and returns a string that is no longer than it. */
export const COPYING: Cost = bySizes(reading, (size) => size);

/** The cost of a search for a pattern in a text. */
export function matchingCost(textSize: number, patternSize: number): number {
  return reading(textSize + 1) * scaled(patternSize, 0.25);
}
