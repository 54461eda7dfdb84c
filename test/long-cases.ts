/**
 * Lets a quick test file keep its long cases beside the others, with which they share their setup. The project
 * `e2e-long-cases` runs each test file that imports this module, with the long cases and the full samples.
 */
import { inject, type TestAPI, test } from "vitest";

const hasLongCases = inject("hasLongCases") === true;

/** Returns the number of generated cases: `quick` in `npm test`, and `full` in the end-to-end tests. */
export function sampleSize({ quick, full }: { readonly quick: number; readonly full: number }): number {
  return hasLongCases ? full : quick;
}

type LongTest = ((name: string, body: () => unknown, timeoutMs?: number) => void) & Pick<TestAPI, "each">;

/** Defines a test that only the end-to-end tests have. Its file and its `describe` block need a quick test, too. */
export const longTest: LongTest = hasLongCases ? test : Object.assign(() => {}, { each: () => () => {} });
