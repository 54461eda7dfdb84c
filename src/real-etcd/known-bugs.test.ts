import { expect, test } from "vitest";
import { decode } from "../engine/harness/suite/schema.ts";
import { StoreScenarioSchema } from "../raft-suites/store/scenario.ts";
import { meetsPreconditions } from "./known-bugs.ts";

const scenarioWith = (workload: readonly object[], faults: readonly object[] = []) =>
  decode(
    StoreScenarioSchema,
    { suite: "store", system: { members: 1 }, phases: { chaosMs: 1000 }, workload, faults },
    "a test",
  );

const LEASED = { kind: "put", key: "k", value: "v", lease: 1 };
const read = (fields: object) => ({ kind: "get", key: "k", ...fields });
const inTxn = (fields: object) => ({ kind: "txn", failure: [read(fields)] });

test.each([
  [[LEASED, read({ keysOnly: true })], ["etcd-22209"]],
  [[LEASED, read({ keysOnly: true, key: "other" }), read({ revision: -2 }), inTxn({ revision: -1 })], []],
  [[inTxn({ keysOnly: true, revision: -2 })], ["etcd-13871"]],
  [[inTxn({ revision: -1 }), { kind: "compactTo" }], ["etcd-13871"]],
])("the workload %j can show %j", (workload, findings) => {
  expect(["etcd-13871", "etcd-22209"].filter((id) => meetsPreconditions(id, scenarioWith(workload)))).toEqual(findings);
});

test.each([
  ["sync", "crash", true],
  ["sync", "kill", false],
  ["write", "crash", false],
])("a failed %s and a %s can leave a hole in a log: %s", (calls, kind, canShow) => {
  const faults = [
    { kind: "diskError", target: "m1", durationMs: 10, calls },
    { kind, target: "m1", downMs: 10 },
  ];
  expect(meetsPreconditions("log-after-a-failed-fsync", scenarioWith([], faults))).toBe(canShow);
});
