import { expect, test } from "vitest";
import { captureCallSites } from "./stack-frames.ts";

// The package depd, which Express uses, has such a hook, and a story asks for the place of each function that runs.
test("there are no frames within a program's hook that formats stacks", () => {
  const { prepareStackTrace } = Error;
  Error.prepareStackTrace = () => captureCallSites();
  const inHook: unknown = new Error().stack;
  Object.assign(Error, { prepareStackTrace });
  expect(inHook).toEqual([]);
  expect(captureCallSites().map((site) => site.getFunctionName())).toContain("captureCallSites");
});
