import { expect, test, vi } from "vitest";
import { reportUnsupported } from "./sandbox/node/machine.ts";
import { withheldGap } from "./sandbox/node/modules/withheld.ts";
import { LUA_GAP } from "./sandbox/redis/gaps.ts";
import { guardProperties } from "./sandbox-limits.ts";

test.each([
  [withheldGap("/app/.env"), /^n1 looks for \/app\/\.env, .* add "withheld: \/app\/\.env" to allowUnsupported/],
  [{ name: "withheld: a call" }, /^n1 uses withheld: a call, which cannot be simulated/],
  [{ name: LUA_GAP }, /^n1 cannot run a Lua script .* npm install --save-dev fengari @msgpack\/msgpack$/],
])("the gap %j is explained with its own remedy", (gap, explanation) => {
  const config = { program: "main.js", root: "." };
  reportUnsupported(config as never, { kind: "gap", host: "n1", stack: [], ...gap });
  const context = { processes: [{ id: "n1", config, state: null }], undecided: vi.fn() };
  guardProperties([])[0]!.monitor(context as never).atEnd!();
  expect(context.undecided).toHaveBeenCalledWith(expect.stringMatching(explanation));
});

test.each([
  ["remarks", "obligations"],
  ["obligations", "remarks"],
] as const)("the last state of a process is read once for %s and %s", (first, second) => {
  const read = vi.fn(() => ["commit"]);
  const state = { exports: Object.defineProperty({}, "postgresProbeMisses", { get: read }) };
  const context = { processes: [{ id: "db", config: {}, state }] };
  const monitor = guardProperties([], ["db"], () => [], true)[0]!.monitor(context as never);
  const results = { [first]: monitor[first]!(), [second]: monitor[second]!() };
  expect(results).toEqual({ remarks: [], obligations: { "postgres/commits-probed db": 0 } });
  expect(read).toHaveBeenCalledOnce();
});
