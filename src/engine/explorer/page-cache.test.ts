import { expect, test } from "vitest";
import { type Handlers, systemOf } from "../../../test/faults/machine.ts";
import { machineSuite } from "../../api/simulate.ts";
import { scenarioOf } from "../harness/campaign/campaign.ts";
import { planSearches } from "../harness/campaign/search-plan.ts";
import type { AnySuite } from "../harness/suite/suite.ts";
import { runSearch } from "../searches/exhaustive-search.ts";

function verify(processes: Readonly<Record<string, Handlers>>, isWrong?: Parameters<typeof systemOf>[1]) {
  const suite: AnySuite = machineSuite("cache", systemOf(processes, isWrong));
  const plan = planSearches(suite.exploration!, [{ crashes: "unlimited" }], 2 ** 26);
  const base = scenarioOf(suite, { seed: 1, profile: suite.profiles["quick"]! }, 0);
  return runSearch(suite, plan, 0, base, (states) => states < 1000);
}

test("a search ends although each kill leaves another unsynced record", () => {
  const { search } = verify({ a: { boot: (turn, { n = 0 }) => turn.persist({ n: (n + 1) % 3 }, false) } });
  expect(search).toMatchObject({ end: "complete", cutBy: [] });
});

test("the power failure of a counterexample counts all pieces from before a kill", () => {
  const boot: Handlers[string] = (turn, state) => {
    if (state.n === undefined) for (const n of [1, 1, 1, 2, 3]) turn.persist({ n }, false);
    if (state.n === 3) turn.send("b", { kind: "done" });
  };
  const { result, scenario } = verify(
    { a: { boot }, b: { done: (_, state) => (state.isDone = true) } },
    ({ a, b }) => b?.isDone && a?.n === 2,
  );
  expect(result.verdict.kind).toBe("violated");
  expect(scenario.schedule).toMatchObject({
    events: expect.arrayContaining([{ kind: "crash", process: "a", keep: 4 }]),
  });
});
