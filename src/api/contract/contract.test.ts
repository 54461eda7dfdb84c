// biome-ignore-all lint/suspicious/noExplicitAny: the machines are ordinary JavaScript, and many are wrong on purpose
import { randomInt, randomUUID } from "node:crypto";
import { afterEach, describe, expect, test, vi } from "vitest";
import { type MachineTypes, Turn } from "../../../models/kernel/index.ts";
import { longTest, sampleSize } from "../../../test/long-cases.ts";
import { scenarioOf } from "../../engine/harness/campaign/campaign.ts";
import { runAudited } from "../../engine/harness/run/audit.ts";
import { fc } from "../../engine/harness/suite/fast-check.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { runBatch } from "../../engine/searches/batch.ts";
import { always } from "../properties.ts";
import { createSuite, machineSuite } from "../simulate.ts";
import type { GuardedMachine } from "./index.ts";

type Types = Omit<MachineTypes, "state"> & { readonly state: any };
type Step = (state: any, input: any) => any;
interface Parts {
  readonly step?: Step;
  readonly boot?: (durable: any, config: any, clock: any) => any;
  readonly disk?: object;
  readonly properties?: any[];
}

const only = (state: unknown) => ({ state, effects: [] });
const CLOCK = { now: 0, wall: 0, hostBoots: 1 };
const REQUEST = { kind: "request", id: "op0", body: { n: 1 }, now: 0, wall: 0 } as const;

function optionsOf({ step = only, boot = () => only({ n: 0 }), disk, properties = [] }: Parts) {
  const write = (list: unknown[], record: unknown) => [...list, record];
  const machine: any = { boot, step, disk: { empty: [], write, pieces: (record: unknown) => [record], ...disk } };
  return { machine, properties, request: (n: number) => ({ kind: "add", n }) };
}

const configOf = (id: string) => ({ peer: id === "a" ? "b" : "a", list: [] });
const suiteOf = (parts: Parts): AnySuite =>
  machineSuite("test", { ...optionsOf(parts), processes: { a: configOf("a"), b: configOf("b") } });
const unguarded = (parts: Parts): AnySuite => createSuite("test", { ...optionsOf(parts), ids: ["a", "b"], configOf });
const guardOf = (parts: Parts) => suiteOf(parts).system({}).processes[0]!.machine as GuardedMachine<any>;

function campaign(suite: AnySuite, runs = 10, seed = 1, first = 0) {
  const plan = { suite: suite.name, profile: suite.profiles["quick"]!, seed, runs, shard: { index: 0, of: 1 } };
  return runBatch(
    suite,
    plan,
    Array.from({ length: runs }, (_, i) => first + i),
  );
}

function breachOf(parts: Parts, first = 0): string {
  const { faults, violations } = campaign(suiteOf(parts), 10, 1, first);
  expect(violations).toEqual([]);
  expect([...new Set(faults.map(({ errorName }) => errorName))]).toEqual(["ContractError"]);
  return faults[0]!.message;
}

function expectSameRuns(parts: Parts, pure: Parts, runs = sampleSize({ quick: 2, full: 10 }), seed = 1): void {
  const { hashes, faults, violations } = campaign(suiteOf(parts), runs, seed);
  expect({ faults, violations }).toEqual({ faults: [], violations: [] });
  // The numbers of events differ, because they include side searches, which the unguarded suite lacks.
  expect(hashes).toMatchObject(campaign(unguarded(pure), runs, seed).hashes.map(({ run, hash }) => ({ run, hash })));
}

const HERE = /\(at src[\\/]api[\\/]contract[\\/]contract.test.ts:\d+:\d+\)$/;

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

describe("changes in place", () => {
  class Tally {
    total = 0;
  }
  const CHANGES: readonly ((state: any, given: any) => unknown)[] = [
    (state, given) => state.list.push(given.n),
    (state) => state.list.reverse(),
    (state) => state.list.shift(),
    (state, given) => Object.assign(state.byName, { [`k${given.n % 3}`]: { n: given.n } }),
    (state, given) => delete state.byName[`k${(given.n + 1) % 3}`],
    (state) => Object.values<any>(state.byName).map((entry) => entry.n++),
    (state, given) => state.map.set(given.n % 3, state.list.length),
    (state, given) => state.set.delete(given.n % 2) || state.set.add(given.n % 2),
    (state, given) => state.date.setTime(state.date.getTime() + given.n),
    (state, given) => state.bytes[given.n % 2]++,
    (state) => state.tally.total++,
    (state) => state.durable.push(-1),
    (_state, given) => given.n++,
    (state, given) => state.list.push(given.list?.pop() ?? 0),
    (state, given) => state.list.splice(0, 9, ...(given.list ?? [])),
  ];

  const mutating = (changes: readonly number[]): Required<Omit<Parts, "properties">> => ({
    boot(durable, config) {
      config.list.push(durable.length);
      const collections = { map: new Map(), set: new Set(), date: new Date(0), bytes: new Uint8Array(2) };
      return only({ ...config, durable, byName: {}, tally: new Tally(), ...collections });
    },
    step(state, input) {
      const turn = new Turn<any>(input, state);
      const given = input.body ?? input.message;
      for (const change of changes) CHANGES[change]!(state, given);
      state.shown = [...state.map, ...state.set];
      turn.persist({ kind: "list", list: state.list }, given.n % 2 === 0);
      if (input.kind === "request") turn.send(state.peer, { kind: "list", n: given.n, list: state.list });
      return turn.end();
    },
    disk: {
      write(durable: number[], { list }: any) {
        durable.push(list.pop() ?? 0);
        return durable;
      },
    },
  });

  longTest("a machine that mutates has the trace hashes of its pure twin", async () => {
    const byValue =
      (call: any) =>
      (...given: unknown[]) =>
        call(...given.map((one) => structuredClone(one)));
    const programs = fc.array(fc.nat(CHANGES.length - 1), { minLength: 2, maxLength: 8 });
    const property = fc.property(programs, fc.nat(1000), (changes, seed) => {
      const parts = mutating(changes);
      const disk = { write: byValue((parts.disk as any).write) };
      expectSameRuns(parts, { boot: byValue(parts.boot), step: byValue(parts.step), disk }, 7, seed);
    });
    await fc.assert(property, { seed: 1, numRuns: sampleSize({ quick: 1, full: 15 }) });
  });

  test("a state can be stepped many times, and its unchanged parts keep their identity", () => {
    const guard = guardOf({
      step(state) {
        delete state.inner.first;
        state.inner.first = state.tally.total++;
        return only(state);
      },
    });
    const state = { inner: { first: 9, second: 2 }, tally: new Tally(), constant: {} };
    const before = JSON.stringify(state);
    for (let i = 0; i < 2; i++) {
      const after = guard.step(state, REQUEST).state;
      expect(JSON.stringify(after)).toBe('{"inner":{"second":2,"first":0},"tally":{"total":1},"constant":{}}');
      expect(after.constant).toBe(state.constant);
      expect(after.tally).toBeInstanceOf(Tally);
      expect(JSON.stringify(state)).toBe(before);
    }
    expect(guardOf({}).step(state, REQUEST).state).toBe(state);
  });

  test("a message that holds a list of its receiver's state is a value of its own", () => {
    const guard = guardOf({
      step(state, { message }) {
        state.log.length = 0;
        state.log.push(...message.log, 2);
        return only(state);
      },
    });
    const log = [1];
    expect(guard.step({ log }, { kind: "receive", from: "b", message: { log }, ...CLOCK }).state.log).toEqual([1, 2]);
    expect(log).toEqual([1]);
  });

  longTest("one list of effects and one message can be reused", () => {
    const effects: unknown[] = [];
    const stepWith =
      (create: () => any): Step =>
      (state, input) => {
        if (input.kind !== "request") return only({ n: input.message.n });
        const message = Object.assign(create(), { n: input.body.n });
        effects.splice(0, 9, { kind: "persist", record: 1, sync: true }, { kind: "send", to: "b", message });
        return { state, effects };
      };
    const message = {};
    const pure: Step = (state, input) => structuredClone(stepWith(() => ({}))(state, input));
    expectSameRuns({ step: stepWith(() => message) }, { step: pure }, sampleSize({ quick: 3, full: 30 }));
  });

  longTest("a condition that sorts a state does not change the run, or what other conditions see", () => {
    const step: Step = ({ list = [] }, { body }) => only({ list: [body.n, ...list] });
    const properties = [
      always<Types>("sorts", (all) => all.every(({ state }) => state.list?.sort() ?? true)),
      always<Types>("newest first", (all) => all.every(({ state: { list = [] } }) => !(list[0] < list[1]))),
    ];
    expectSameRuns({ step, properties }, { step });
    const late = suiteOf({ step, properties });
    (late.system({}).processes[0]!.machine as GuardedMachine<any>).subject.conditionChecksLeft = 0;
    expect(campaign(late, 10, 1, 100)).toMatchObject({ violations: [], faults: [] });
  });

  test("the machine and its disk are called as methods", () => {
    const disk = {
      mark: 7,
      write() {
        return this.mark;
      },
    };
    function step(this: any) {
      return only(this.disk.mark);
    }
    const guard = guardOf({ step, disk });
    expect([guard.step(0, REQUEST).state, guard.disk.write(0, 0)]).toEqual([7, 7]);
  });
});

describe("states that cannot be copied", () => {
  class Log {
    readonly #items: number[];
    constructor(items: number[]) {
      this.#items = items;
    }
    add(n: number): void {
      this.#items.push(n);
    }
    toJSON(): number[] {
      return this.#items;
    }
  }
  const closure = (items: number[]) => ({ add: (n: number) => items.push(n), toJSON: () => items });
  const effectsOf = ({ body }: any) => [{ kind: "persist", record: body.n, sync: false }];
  const pure: Parts = {
    boot: (log) => only({ log }),
    step: ({ log }, input) => ({ state: { log: [...log, input.body.n] }, effects: effectsOf(input) }),
  };
  const live = (create: (items: number[]) => unknown, draw = (n: number) => n): Parts => ({
    boot: (durable) => only({ log: create(durable) }),
    step(state, input) {
      state.log.add(draw(input.body.n));
      return { state, effects: effectsOf(input) };
    },
  });

  longTest.each([
    [(items: number[]) => new Log(items), "state.log of a is a Log with private contents, which cannot be copied"],
    [closure, "state.log.add of a is a function, which cannot be copied"],
  ])("stay live, and do not share the disk: %#", (create, reason) => {
    expectSameRuns(live(create), pure, sampleSize({ quick: 2, full: 20 }));
    const guard = guardOf(live(create));
    guard.boot([], {}, CLOCK);
    expect(guard.opaqueReason).toBe(reason);
  });

  longTest("a closure that a step creates keeps working", () => {
    const step: Step = (state) => {
      state.count ??= () => state.n++;
      state.count();
      return only(state);
    };
    expectSameRuns({ step }, { step: ({ n }) => only({ n: n + 1 }) });
  });

  test("functions of a module or a config are constants", () => {
    const guard = guardOf({ boot: (_durable, config) => only({ ...config, only }) });
    guard.step(guard.boot([], { compare: () => 0 }, CLOCK).state, REQUEST);
    expect(guard.opaqueReason).toBeNull();
  });

  test("randomness and hidden state are found in them", () => {
    expect(breachOf(live(closure, () => Math.random()))).toMatch(/depends on Math.random\(\) \(result.state.log.0/);
    let n = 0;
    expect(breachOf(live(closure, () => n++))).toMatch(/another result when it is repeated \(result.state.log.0/);
  });
});

describe("exceptions", () => {
  const fail = (): never => {
    throw new RangeError("too far");
  };
  const step: Step = (state) => ({ state, effects: [{ kind: "persist", record: { n: 1 }, sync: true }] });
  const reader = { id: "reads", kind: "always", source: "", monitor: () => ({ onBoot: ({ state }: any) => state.n }) };

  longTest.each<[Parts, string]>([
    [{ step: fail }, 'the step of [ab] for the request {"kind":"add","n":0} throws RangeError: too far'],
    [{ boot: fail, properties: [reader] }, "the boot of a throws RangeError: too far"],
    [{ step, disk: { write: fail } }, 'disk.write of [ab] for the record {"n":1} throws RangeError: too far'],
    [{ step: (state) => expect(state.n).toBe(1) }, "the step .* throws AssertionError: expected \\+0 to be 1"],
  ])("are violations: %#", (parts, message) => {
    const { violations, faults } = campaign(suiteOf(parts));
    expect(faults).toEqual([]);
    expect(violations[0]!.violation.property).toBe("test/no-process-throws");
    expect(violations[0]!.violation.explanation).toMatch(new RegExp(`^${message}`));
    expect(violations[0]!.violation.explanation).toMatch(HERE);
  });

  test("a failed step leaves the old state, and its failure is taken once", () => {
    const guard = guardOf({
      step(state) {
        state.n++;
        throw "a string";
      },
    });
    const state = { n: 0 };
    expect(guard.step(state, REQUEST)).toEqual(only({ n: 0 }));
    expect(guard.takeFailure()).toMatch(/throws "a string" \(at src/);
    expect(guard.takeFailure()).toBeNull();
  });
});

describe("invalid results", () => {
  const withEffect = (effect: unknown): Parts => ({ step: (state) => ({ state: { ...state }, effects: [effect] }) });
  const timer = (minUs: unknown, maxUs: unknown) => withEffect({ kind: "setTimer", name: "t", minUs, maxUs });

  test.each<[Parts, string]>([
    [withEffect({ kind: "send", to: "B", message: {} }), 'sends to "B", which is not a process (did you mean b?)'],
    [withEffect({ kind: "send", to: "b", msg: {} }), "lacks the field message"],
    [withEffect({ kind: "sned" }), 'unknown kind "sned" (did you mean send?)'],
    [withEffect(undefined), "has the effect undefined, which is not an object"],
    [withEffect({ kind: "reply", id: "nobody" }), 'replies to the id "nobody", which no request has had'],
    [timer(Number.NaN, Number.NaN), "minUs NaN and maxUs NaN"],
    [timer(-1, 5), "minUs -1 and maxUs 5"],
    [timer(9, 5), "minUs 9 and maxUs 5"],
    [timer(9, undefined), "minUs 9 and maxUs undefined"],
    [{ step: async ({ n }) => Promise.reject(n) }, "returns a promise"],
    [{ step: ({ n }) => ({ n }) }, 'returns {"n":0}, which has no list of effects'],
    [{ step: ({ n }) => ({ n, effects: [] }) }, "returns no state"],
    [
      { ...withEffect({ kind: "persist", record: 1, sync: true }), disk: { write: (list: any) => void list.push(1) } },
      "returns nothing, but must return the content of the disk",
    ],
  ])("are refused with a line: %#", (parts, message) => {
    const breach = breachOf(parts);
    expect(breach).toContain(message);
    expect(breach).toMatch(HERE);
  });

  test("fractional microseconds and a missing sync are accepted", () => {
    const effects = [
      { kind: "setTimer", name: "t", minUs: 1000.5, maxUs: 1000.5 },
      { kind: "persist", record: 1 },
    ];
    const parts: Parts = { step: (state, { kind }) => (kind === "timer" ? only(state) : { state, effects }) };
    expectSameRuns(parts, parts);
  });

  test("a BigInt and a cycle are refused with their field", () => {
    expect(breachOf({ step: () => only({ term: { n: 1n } }) })).toContain("state.term.n is a BigInt");
    const step: Step = (state) => only(Object.assign(state, { self: [state] }));
    expect(breachOf({ step })).toContain("state refers to itself");
  });
});

describe("randomness, real time and deferred work", () => {
  test.each<[string, () => unknown]>([
    ["depends on Math.random()", () => Math.random() < 1e-9],
    ["depends on Date.now()", () => Date.now() > 1e12],
    ["depends on new Date()", () => new Date().getFullYear()],
    ["depends on performance.now()", () => performance.now() > 0],
    ["depends on process.hrtime()", () => process.hrtime()],
    ["depends on process.hrtime.bigint()", () => String(process.hrtime.bigint())],
    ["depends on crypto.randomUUID()", () => crypto.randomUUID()],
    ["depends on crypto.randomUUID()", () => randomUUID()],
    ["depends on crypto.randomInt()", () => randomInt(2)],
    ["calls setTimeout()", () => setTimeout(() => {})],
    ["calls queueMicrotask()", () => queueMicrotask(() => {})],
  ])("are found outside runs too: %s", (message, draw) => {
    expect(() => guardOf({ step: () => only(draw()) }).step(0, REQUEST)).toThrow(message);
    expect(breachOf({ step: () => only(draw()) })).toMatch(HERE);
  });

  test("a timestamp in a log line is harmless, and is written once", () => {
    const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
    const step: Step = (_state, { wall }) => {
      process.stderr.write(new Date().toISOString());
      return only(new Date(wall).getTime());
    };
    expect(guardOf({ step }).step(1, REQUEST).state).toBe(0);
    expect(write).toHaveBeenCalledTimes(1);
    write.mockRestore();
  });

  test("fake timers keep working, and are trapped too", () => {
    guardOf({});
    vi.useFakeTimers({ now: 5 });
    expect(() => guardOf({ step: () => only(Date.now()) }).step(0, REQUEST)).toThrow("depends on Date.now()");
    const fired = vi.fn();
    setTimeout(fired, 10);
    vi.advanceTimersByTime(10);
    expect([Date.now(), new Date().getMilliseconds(), fired.mock.calls.length]).toEqual([15, 15, 1]);
    vi.useRealTimers();
    expect(Date.now()).toBeGreaterThan(1e12);
    expect(new Date().constructor).toBe(Date);
  });
});

describe("hidden state", () => {
  const small = always<Types>("small", (all) => all.every(({ state }) => state.n < 3));

  test("is named with its process, step and field, even if it shows only once", () => {
    let isFirst = true;
    const step: Step = () => {
      const n = isFirst ? 1 : 5;
      isFirst = false;
      return only({ n });
    };
    expect(breachOf({ step, properties: [small] })).toMatch(/step of a for .* repeated \(result.state.n: 1 is not 5\)/);
  });

  test("is found in a counterexample of a late run, and in its replay", () => {
    let boots = 0;
    // Only restarts count, and the run without faults has none.
    const parts = { boot: (_durable: any, _config: any, { now }: any) => only({ n: now > 0 ? 3 + boots++ : 0 }) };
    const suite = suiteOf({ ...parts, properties: [small] });
    const { faults, violations } = campaign(suite, 20, 1, 100);
    expect(violations).toEqual([]);
    expect(faults[0]!.message).toMatch(/the boot of [ab] gives another result/);
    const scenario = scenarioOf(suite, { seed: 1, profile: suite.profiles["quick"]! }, faults[0]!.run);
    expect(() => runAudited(suiteOf(parts), scenario, { trace: { tell() {} } })).toThrow("gives another result");
  });

  test("is found if a state refers to it", () => {
    const seen = new Set<number>();
    const step: Step = (_state, { body }) => only({ seen: seen.add(body.n) });
    expect(breachOf({ step })).toMatch(/changed later \(state.seen.1/);
  });
});
