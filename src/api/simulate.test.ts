import { expect, test } from "vitest";
import { machine, type TwoPhaseCommit } from "../../examples/two-phase-commit/machine.ts";
import { suite } from "../../examples/two-phase-commit/simulation.ts";
import { contractBreach } from "../../models/kernel/index.ts";
import { runBatch, runNumbersOf } from "../harness/campaign.ts";
import { always, simulate } from "./index.ts";
import { takeSimulations } from "./registry.ts";

const planOf = (runs: number, { name, profiles }: Pick<typeof suite, "name" | "profiles"> = suite) => ({
  suite: name,
  profile: profiles["smoke"]!,
  seed: 1,
  runs,
  shard: { index: 0, of: 1 },
});

test("a simulation is registered under its name", () => {
  // Other tests in this process may have registered more.
  expect(takeSimulations().map(({ name }) => name)).toContain("two-phase-commit");
  expect(takeSimulations()).toEqual([]);
  expect(suite.properties.map(({ id }) => id)).toEqual([
    "two-phase-commit/atomic",
    "two-phase-commit/nobody-is-in-doubt",
    "two-phase-commit/a-transaction-commits",
    "two-phase-commit/a-transaction-aborts",
  ]);
});

test("the example keeps the contract of a machine", () => {
  const clock = { now: 1, wall: 2 };
  const inputs = [
    { kind: "request" as const, id: "q", body: { kind: "begin" as const, transaction: "t" }, ...clock },
    { kind: "receive" as const, from: "a", message: { kind: "yes" as const, transaction: "t" }, ...clock },
  ];
  const config = { peers: ["a"], isCoordinator: true };
  expect(contractBreach(machine, { durable: {}, config, clock, inputs })).toBeNull();
});

test("two-phase commit holds under default faults, and every situation is reached", () => {
  const { sums, violations, faults, unknown } = runBatch(suite, planOf(100), runNumbersOf(planOf(100)));
  expect({ violations, faults, unknown }).toEqual({ violations: [], faults: [], unknown: [] });
  expect(Object.values(sums.reached).every((runs) => runs > 0)).toBe(true);
  expect(Object.keys(sums.struck).length).toBeGreaterThan(4);
});

test("a coordinator that tells the outcome before it is on disk is found out", () => {
  const hasty: typeof machine = {
    ...machine,
    step(state, input) {
      const step = machine.step(state, input);
      const isWrite = ({ kind }: { readonly kind: string }) => Number(kind === "persist");
      return { ...step, effects: [...step.effects].sort((a, b) => isWrite(a) - isWrite(b)) };
    },
  };
  const { processes } = suite.system({} as never);
  const found = simulate<TwoPhaseCommit>("hasty commit", {
    machine: hasty,
    processes: Object.fromEntries(processes.map(({ id, config }) => [id, config])),
    request: (n) => ({ kind: "begin", transaction: `t${n}` }),
    requestTo: ["coordinator"],
    properties: suite.properties.filter(({ kind }) => kind === "always"),
  });
  const { violations } = runBatch(found, planOf(1000, found), runNumbersOf(planOf(1000, found)), {
    stopAtViolation: true,
  });
  expect(violations[0]!.violation.property).toBe("hasty-commit/two-phase-commit-atomic");
  expect(violations[0]!.violation.explanation).toMatch(/is committed on one process and aborted on another/);
});

test.each([
  [true, null],
  [null, null],
  [undefined, null],
  ["", null],
  [false, "does not hold: all is well"],
  ["a is late", "a is late"],
])("a condition that says %o", (answer, explanation) => {
  const [property] = simulate<TwoPhaseCommit>("answers", {
    machine,
    processes: {},
    properties: [always("all is well", () => answer)],
  }).properties;
  const said: string[] = [];
  const context = { processes: [], now: () => 0, reach() {}, undecided() {} };
  const monitor = property!.monitor({ ...context, violate: (text) => void said.push(text) });
  monitor.onBoot?.({} as never);
  expect(said[0] ?? null).toBe(explanation);
});

const PROGRAM = { program: "./server.js", nodes: 3, properties: [] };

test.each([
  [{ program: "./server.js", properties: [] }, "nodes: expected how many hosts"],
  [{ program: "./server.js", node: 3, properties: [] }, "node: no such option; expected one of program, nodes, "],
  [{ program: "./server.js", nodes: 3 }, "properties: expected a list"],
  [{ program: "./server.js", nodes: 3, properties: [] }, "server.js: there is no such program"],
  [{ properties: [] }, "program: missing"],
  [{ programm: "./server.js", properties: [] }, "programm: no such option"],
  [{ ...PROGRAM, program: 3 }, "program: expected the path or the URL of a main file, not 3"],
  [{ ...PROGRAM, program: undefined }, "program: expected the path"],
  [{ ...PROGRAM, nodes: "3" }, 'nodes: expected how many hosts run the program, not "3"'],
  [{ ...PROGRAM, properties: [() => true] }, "properties[0]: expected a property that is made with always"],
  [{ ...PROGRAM, env: "MODE=test" }, "env: expected variables"],
  [{ ...PROGRAM, env: { MODE: {} } }, "env.MODE: expected a text, not an object"],
  [{ ...PROGRAM, env: async () => ({}) }, 'env("n1"): expected variables, such as { MODE: "test" }, not a promise'],
  [{ ...PROGRAM, request: { path: "/" } }, "request: expected a function"],
  [{ ...PROGRAM, requestTo: "n1" }, "requestTo: expected a list"],
  [{ ...PROGRAM, requestTo: ["n4"] }, /^requestTo\[0\]: "n4" is not a process.*expected one of n1, n2, n3$/],
  [{ ...PROGRAM, look: "/state" }, "look: expected a request"],
  [{ ...PROGRAM, look: { url: "/state" } }, "look.url: no such option"],
  [{ ...PROGRAM, faults: ["kil"] }, 'faults[0]: "kil" is not a kind of fault (did you mean kill?)'],
  [{ ...PROGRAM, chaosMs: "5s" }, "chaosMs: expected whole milliseconds"],
  [{ ...PROGRAM, settleMs: -1 }, "settleMs: expected milliseconds, up to a week, not -1"],
  [{ ...PROGRAM, stepLimitMs: 0 }, "stepLimitMs: expected a number of milliseconds above 0"],
  [{ ...PROGRAM, mayExit: "no" }, "mayExit: expected true or false"],
  [{ ...PROGRAM, allowUnsupported: true }, "allowUnsupported: expected a list"],
  [{ ...PROGRAM, neighbours: { cache: () => ({}) } }, "neighbours.cache: expected a neighbour"],
  [{ ...PROGRAM, neighbours: { cache: {} } }, "neighbours.cache.program: expected the path"],
  [{ ...PROGRAM, "\u001b[31m": 1 }, "\\u001b[31m: no such option"],
  [{ machine: {}, processes: {}, properties: [] }, "machine.boot: expected a function"],
  [{ machine, properties: [] }, "processes: expected the config of each process"],
  [{ machine, processes: {}, properties: [], connected: 1 }, "connected: expected true or false"],
  [{ cluster: "k8s/", properties: [] }, "cluster: expected an object"],
  [{ cluster: { manifests: 1 }, properties: [] }, "cluster.manifests: expected paths or URLs"],
  [{ cluster: {}, nodes: 3, properties: [] }, "nodes: is about a program beside the cluster"],
  [{ cluster: {}, program: "./operator.js", properties: [] }, "operator.js: there is no such program"],
])("options %j are refused", (options, message) => {
  expect(() => simulate("mistaken", options as never)).toThrow(message);
});

test("a name without letters is refused", () => {
  expect(() => simulate<TwoPhaseCommit>("?", { machine, processes: {}, properties: [] })).toThrow("needs a name");
});
