import { expect, test } from "vitest";
import { diskStateOf } from "../programs/sandbox/node/disk-state.ts";
import { createProgramState } from "../programs/sandbox/node/machine.ts";
import { designedExitOf } from "./launcher.ts";
import { Membership } from "./membership.ts";

const STOPPING = "listener failed: server is stopping";

test.each([
  ["s1", STOPPING, false, "removed"],
  ["m1", STOPPING, false, null],
  ["s1", "failed to apply", false, null],
  ["m1", "failed to commit", true, "disk-error"],
  ["m1", "panic: runtime error: index out of range", true, null],
])("the exit of %s with %j, after a disk error: %s, counts as %s", (id, line, hasDiskError, reason) => {
  const config = { id } as never;
  Object.defineProperty(diskStateOf(config), "hasReturnedError", { value: hasDiskError });
  const view = { exports: {}, seen: null, exitCode: 1, printed: [line] };
  const state = createProgramState(view, { status: { told: null } } as never, "");
  expect(designedExitOf(state, config, new Membership(["m1"]), false)).toBe(reason);
});
