import { expect, test } from "vitest";
import { runScenario } from "../../engine/harness/run/run.ts";
import { decode } from "../../engine/harness/suite/schema.ts";
import { StoreScenarioSchema } from "./scenario.ts";
import { storeSuite } from "./suite.ts";

test.each([
  [{}, "m1"],
  [{ to: "m3" }, "m3"],
])("a watch with %j opens its stream at %s", (field, member) => {
  const workload = [{ kind: "watch", key: "k", forMs: 100, ...field }];
  const given = { suite: "store", system: { members: 3 }, phases: { chaosMs: 200 }, workload };
  const opened: string[] = [];
  const onNote = ({ id }: { id: string }, name: string) => void (name === "store/watch/created" && opened.push(id));
  const observer = { id: "test/opened", kind: "always", source: "", summary: "", monitor: () => ({ onNote }) } as const;
  runScenario({ ...storeSuite, properties: [observer] }, decode(StoreScenarioSchema, given, "a scenario"));
  expect(opened).toEqual([member]);
});
