/** Costs that several libraries share (cel-go checker/cost.go, interpreter/runtimecost.go; apiserver cel/library/cost.go). */
import { type Cost, reading, type Size, scaled, UNBOUNDED } from "../language/functions.ts";
import { sizeOf } from "../language/values.ts";

/**
 * A cost that follows from the sizes of the arguments, in the estimate as in a run.
 *
 * @param size the size of the result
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

/** cel-go finds the costs of its own functions by their overload, and Kubernetes by their name. */
export function ofOverload(cost: Cost): Cost {
  return { ...cost, needsStaticTypes: true };
}

export function sumOf(one: Size, other: Size): Size {
  return { min: one.min + other.min, max: Math.min(UNBOUNDED, one.max + other.max) };
}

export function productOf(one: Size, other: Size): Size {
  return { min: one.min * other.min, max: Math.min(UNBOUNDED, one.max * other.max) };
}

/** Reads the first argument once. */
export const PARSING: Cost = bySizes(reading);

/** Reads the first argument once, and gives a text of at most its size. */
export const COPYING: Cost = bySizes(reading, (size) => size);

/** The cost of a search for a pattern in a text. */
export function matchingCost(textSize: number, patternSize: number): number {
  return reading(textSize + 1) * scaled(patternSize, 0.25);
}
