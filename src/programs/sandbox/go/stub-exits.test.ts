import { expect, test } from "vitest";
import { gapOfExit } from "./stub-exits.ts";

test.each([
  ["ERROR: while opening file: /data/00001.mem error: not implemented on wasip1", true],
  ["port reuse is not supported on WASM", true],
  ["locks are unsupported on this platform", true],
  ["wasip1/wasm is not supported", true],
  ["unsupported operating system", true],
  ["Go OS/Arch: wasip1/wasm", false],
  ["error: snapshots are not implemented", false],
  ['level=warn msg="not implemented on wasip1"\nlevel=fatal msg="the log is corrupt"', false],
])("an exit after %j is a gap: %s", (output, isGap) => {
  expect(gapOfExit(output.split("\n")) !== null).toBe(isGap);
});
