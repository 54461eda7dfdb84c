/** The combinators of fast-check that the generators of all suites with a cluster share. */
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";

/** Draws from one of several generators, with probabilities proportional to their weights. */
export function mixture<T extends readonly unknown[]>(
  ...choices: { readonly [K in keyof T]: readonly [weight: number, generator: Arbitrary<T[K]>] }
): Arbitrary<T[number]> {
  return fc.oneof(...choices.map(([weight, arbitrary]) => ({ weight, arbitrary })));
}

/** Draws from `rare` in one case out of `cases`, and gives `usual` otherwise. */
export function oneIn<T, const U>(cases: number, rare: Arbitrary<T>, usual: U): Arbitrary<T | U> {
  return mixture([cases - 1, fc.constant(usual)], [1, rare]);
}

/** Generates `fields` in one case out of `cases`, and an empty object otherwise. */
export function rarely(cases: number, fields: Arbitrary<object>): Arbitrary<object> {
  return oneIn(cases, fields, {});
}

/** Generates a list of `minLength` to `maxLength` items, where each length is equally likely. */
export function listOf<T>(item: Arbitrary<T>, minLength: number, maxLength = minLength): Arbitrary<T[]> {
  return fc.array(item, { minLength, maxLength, size: "max" });
}

/** Generates between `minLength` and `maxLength` of the values, in random order. Each length is equally likely. */
export function some<T>(values: readonly T[], minLength = 0, maxLength = 2): Arbitrary<T[]> {
  return fc.shuffledSubarray([...values], { minLength, maxLength });
}

/** Generates `count` of the values in random order, or all of them if there are fewer. */
export function sampleOf<T>(values: readonly T[], count: number): Arbitrary<T[]> {
  const length = Math.min(count, values.length);
  return some(values, length, length);
}

/** Generates an object with the fields of all these parts. */
export function together(...parts: Arbitrary<object>[]): Arbitrary<ManifestSpec> {
  return fc.tuple(...parts).map((drawn) => Object.assign({}, ...drawn));
}

/** Generates an object that has each of these fields in half of the cases. */
export function someOf(fields: Readonly<Record<string, Arbitrary<unknown>>>): Arbitrary<ManifestSpec> {
  const parts = Object.entries(fields).map(([name, value]) => value.map((drawn) => ({ [name]: drawn })));
  return together(...parts.map((part) => rarely(2, part)));
}

/** The type of the values that a generator gives. */
export type Drawn<G> = G extends Arbitrary<infer T> ? T : never;
