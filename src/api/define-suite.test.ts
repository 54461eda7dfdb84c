import { expect, test } from "vitest";
import { type CounterTypes, counter } from "../../test/fixtures/counter.ts";
import { scenarioOf } from "../engine/harness/campaign/campaign.ts";
import { runScenario } from "../engine/harness/run/run.ts";
import { shrink } from "../engine/harness/shrinking/shrink.ts";
import { fc } from "../engine/harness/suite/fast-check.ts";
import type { AnySuite } from "../engine/harness/suite/suite.ts";
import { raftSuite } from "../raft-suites/raft/suite.ts";
import { type CustomSuite, completeSuite, defineSuite } from "./define-suite.ts";
import { always } from "./properties.ts";

const ADD = { kind: "request", atMs: 10, to: "one", body: { kind: "add" } } as const;

const MINIMAL: CustomSuite<CounterTypes> = {
  name: "minimal",
  arbitrary: () =>
    fc.nat(100).map((atMs) => ({
      workload: [ADD, ADD, { kind: "request", atMs, to: "one", body: { kind: "add" } }],
      faults: [{ kind: "crash", atMs: 900, target: "one", downMs: 5 }],
    })),
  system: () => ({ processes: [{ id: "one", host: "host", machine: counter, config: { peers: [] } }] }),
  properties: [always("below two", (processes) => processes.every(({ state }) => state.count < 2))],
};

const firstOf = (suite: AnySuite) => scenarioOf(suite, { seed: 1, profile: suite.profiles["quick"]! }, 0);

function run(scenario: object, members: object = {}) {
  const suite = defineSuite({ ...MINIMAL, arbitrary: () => fc.constant(scenario), ...members });
  return runScenario(suite, firstOf(suite));
}

test("four members are enough to find and shrink a violation", () => {
  const suite = defineSuite(MINIMAL);
  const { scenario, violation } = shrink(suite, firstOf(suite));
  expect([violation.property, scenario.workload.length, scenario.faults]).toEqual(["below two", 2, []]);
  expect(run({ workload: [ADD] }).verdict).toEqual({ kind: "holds" });
});

test("a fault can name a host", () => {
  const faults = [{ kind: "crash", atMs: 1, target: "host", downMs: 50 }];
  const workload = [ADD, ADD];
  expect([run({ workload }), run({ workload, faults })].map(({ verdict }) => verdict.kind)).toEqual([
    "violated",
    "holds",
  ]);
});

test("the history has the requests", () => {
  const properties = [always("no answer", (_all, _services, { calls }) => calls.every((one) => one.outcome !== "ok"))];
  expect(run({ workload: [ADD] }, { properties }).verdict.kind).toBe("violated");
});

test("a suite's own perform gets all fields of its operations", () => {
  const workload = [{ kind: "resize", atMs: 1, sizes: [1, 2] }];
  const performed: unknown[] = [];
  run({ workload }, { perform: (_world: unknown, operation: unknown) => performed.push(operation) });
  expect(performed).toEqual(workload);
});

test.each([
  [{ workload: [{ ...ADD, kind: "add" }] }, /workload\[0\].kind: .*the suite has no perform/],
  [{ workload: [{ ...ADD, to: "two" }] }, 'workload[0].to: expected one of one, not "two"'],
  [{ workload: [{ ...ADD, atMs: 5001 }] }, "workload[0].atMs: expected at most 5000"],
  [{ workload: [{ ...ADD, body: new Map() }] }, "workload[0].body: expected"],
  [{ worklaod: [ADD] }, "worklaod: unknown field"],
  [{ faults: [{ kind: "crash", atMs: 1, target: "leader", downMs: 5 }] }, 'there is no process "leader"'],
])("no part of the scenario %j is dropped silently", (scenario, message) => {
  expect(() => run(scenario)).toThrow(message);
});

test.each([
  [{ name: "../up" }, "name: expected a name"],
  [{ system: undefined }, "the suite minimal: system: expected a function"],
  [{ system: () => ({ processes: [] }) }, "with at least one process"],
  [{ properties: [] }, "properties: expected at least one"],
  [{ probes: () => {} }, "probes: unknown field (did you mean probe?)"],
])("the members %o are refused", (members, message) => {
  expect(() => run({}, members)).toThrow(message);
});

test("no member of a suite is taken for a misspelling", () => {
  expect(run({}, { simplifyOperation: () => [], remarks: () => [], notes: { names: [] } }).verdict.kind).toBe("holds");
});

test("a whole suite keeps its identity, and a copy keeps the functions that its searches need", () => {
  expect(completeSuite(raftSuite)).toBe(raftSuite);
  expect(completeSuite(MINIMAL as AnySuite)).toBe(completeSuite(MINIMAL as AnySuite));
  expect(defineSuite(raftSuite as AnySuite)).toEqual(raftSuite);
});
