import { expect, test } from "vitest";
import { type Handlers, MS, systemOf } from "../../test/faults/machine.ts";
import { scenarioOf } from "../engine/harness/campaign.ts";
import { decode } from "../engine/harness/schema.ts";
import type { AnySuite } from "../engine/harness/suite.ts";
import { machineSuite } from "./simulate.ts";

function generate(a: Handlers, options = {}) {
  const suite: AnySuite = machineSuite("timers", { ...systemOf({ a }), faults: ["crash"], ...options });
  const plan = { seed: 1, profile: suite.profiles["quick"]! };
  const scenarios = Array.from({ length: 12 }, (_, run) => scenarioOf(suite, plan, run));
  for (const scenario of scenarios) expect(decode(suite.schema, scenario, "a scenario")).toEqual(scenario);
  return {
    longestMs: Math.max(...scenarios.map(({ phases }) => phases.chaosMs)),
    remarks: suite.remarks!(scenarios[0]!),
  };
}

const set =
  (name: string, ms: number): Handlers[string] =>
  (turn) =>
    turn.setTimer(name, ms * MS);

test.each<[string, Handlers]>([
  ["at the start", { boot: set("sweep", 600_000) }],
  ["after a fault", { boot: (turn, _, { hostBoots }) => hostBoots > 1 && turn.setTimer("sweep", 600_000 * MS) }],
  ["by another long timer", { boot: set("mark", 30_000), mark: set("sweep", 600_000) }],
])("some runs outlast a timer that is set %s", (_, handlers) => {
  const { longestMs, remarks } = generate(handlers);
  expect(longestMs).toBeGreaterThan(600_000);
  expect(remarks).toEqual([]);
});

test("short timers lengthen no run", () => {
  expect(generate({ boot: set("tick", 1000) })).toEqual({ longestMs: 5000, remarks: [] });
});

test.each([
  ["does not fit into chaosMs", 60_000, { chaosMs: 5000 }],
  ["lasts a day", 86_400_000, {}],
])("a remark names a timer that %s", (_, ms, options) => {
  expect(generate({ boot: set("sweep", ms) }, options)).toEqual({
    longestMs: 5000,
    remarks: [expect.stringContaining("no request or fault outlasts the timer sweep (")],
  });
});
