import * as Schema from "effect/Schema";
import { describe, expect, test } from "vitest";
import { FAULT_KINDS } from "../../simulator/faults.ts";
import { TOY_PROFILE, ToyScenarioSchema, toySuite } from "../run/testing.ts";
import { sampleArbitrary } from "./fast-check.ts";
import { ExpectationSchema, FaultSchema, ScheduleSchema, scenarioFields } from "./scenario.ts";
import { renderPath, validate } from "./schema.ts";

function errorsOf(schema: Parameters<typeof validate>[0], value: unknown): string[] {
  const checked = validate(schema, value);
  return checked.kind === "fits" ? [] : checked.errors.map(({ path, message }) => `${renderPath(path)}: ${message}`);
}

/** Each kind of fault with no more than it must have. */
const LEAST: Record<(typeof FAULT_KINDS)[number], object> = {
  crash: { target: "m1", downMs: 5 },
  kill: { target: "m1", downMs: 5 },
  pause: { target: "m1", durationMs: 5 },
  slow: { target: "m1", durationMs: 5, stepUs: 1 },
  partition: { side: ["m1"], durationMs: 5 },
  link: { from: "m1", to: "m2", durationMs: 5 },
  clog: { from: "m1", to: "m2", durationMs: 5 },
  storm: { durationMs: 5 },
  slowDisk: { target: "m1", durationMs: 5, syncMs: 5 },
  fullDisk: { target: "m1", durationMs: 5 },
  corrupt: { target: "m1" },
  clockRate: { target: "m1", durationMs: 5, rate: 1.5 },
  clockJump: { target: "m1", byMs: -5 },
  partial: { groups: [["m1", "m2"]], durationMs: 5 },
  refuse: { from: "m1", to: "m2", durationMs: 5 },
  hungDisk: { target: "m1", durationMs: 5 },
  crashByFile: { target: "m1", downMs: 5 },
  terminate: { target: "m1", graceMs: 5, downMs: 5 },
  rollingRestart: { order: ["m1", "m2"], graceMs: 5, downMs: 5 },
  reset: { target: "m1" },
  diskError: { target: "m1", durationMs: 5 },
  halfOpen: { target: "m1", durationMs: 5 },
};

describe("a fault", () => {
  test.each(FAULT_KINDS)("%s needs these fields, and is injected at the start by default", (kind) => {
    const least = { kind, ...LEAST[kind] };
    expect(validate(FaultSchema, least)).toMatchObject({ kind: "fits", value: { ...least, atMs: 0 } });
    for (const key of Object.keys(LEAST[kind])) {
      const { [key as never]: _, ...without } = least as Record<string, unknown>;
      expect(errorsOf(FaultSchema, without).join(), `${kind} without ${key}`).toMatch(new RegExp(`^${key}: `));
    }
    expect(errorsOf(FaultSchema, { ...least, severity: 3 }).join()).toMatch(/^severity: unknown field/);
  });

  test("waits for a point, by default after the first effect of its kind", () => {
    const crash = { kind: "crash", target: "self", downMs: 5 };
    expect(validate(FaultSchema, { ...crash, on: { effect: "send" } })).toMatchObject({
      value: { torn: false, on: { effect: "send", nth: 1, edge: "after" } },
    });
    expect(errorsOf(FaultSchema, { ...crash, on: { effect: "breathe" } }).join()).toMatch(/^on\.effect: /);
    expect(errorsOf(FaultSchema, { ...crash, on: { effect: "send", nth: 0 } }).join()).toMatch(/^on\.nth: /);
  });

  test.each([
    [{ kind: "crash", target: "m1", downMs: -1 }, "downMs"],
    [{ kind: "clockRate", target: "m1", durationMs: 5, rate: 3 }, "rate"],
    [{ kind: "partition", side: [], durationMs: 5 }, "side"],
    [{ kind: "link", from: "m1", to: "m2", durationMs: 5, loss: 1.5 }, "loss"],
    [{ kind: "slow", target: "m1", durationMs: 5, stepUs: 0.5 }, "stepUs"],
    [{ kind: "pause", target: "m1", durationMs: 5, atMs: "soon" }, "atMs"],
  ])("%o is out of its range", (fault, field) => {
    expect(errorsOf(FaultSchema, fault).join()).toMatch(new RegExp(`^${field}: `));
  });

  test("of an unknown kind is invalid", () => {
    expect(errorsOf(FaultSchema, { kind: "earthquake", target: "m1" })).not.toEqual([]);
  });
});

describe("a scenario", () => {
  test("has defaults for most fields", () => {
    const checked = validate(ToyScenarioSchema, { suite: "toy", system: { members: 3 }, phases: { chaosMs: 100 } });
    expect(checked).toMatchInlineSnapshot(`
      {
        "kind": "fits",
        "value": {
          "clock": {
            "driftMax": 0,
            "skewMaxUs": 0,
          },
          "disk": {
            "syncJitterUs": 100,
            "syncMinUs": 100,
            "tailDoublingsMax": 6,
          },
          "faults": [],
          "network": {
            "duplicate": 0,
            "latencyJitterUs": 300,
            "latencyMinUs": 200,
            "loss": 0,
            "reorder": 0,
            "tailDoublingsMax": 6,
          },
          "phases": {
            "chaosMs": 100,
            "settleMs": 60000,
            "stayDown": [],
          },
          "schedule": {
            "kind": "timed",
          },
          "seed": 1,
          "suite": "toy",
          "system": {
            "beatMs": 50,
            "members": 3,
          },
          "workload": [],
        },
      }
    `);
  });

  test.each([
    [{ suite: "raft" }, "suite"],
    [{ seed: 0.5 }, "seed"],
    [{ seed: 2 ** 32 }, "seed"],
    [{ phases: {} }, "phases.chaosMs"],
    [{ network: { loss: 2 } }, "network.loss"],
    [{ faults: [{ kind: "storm", durationMs: 1 }, { kind: "storm" }] }, "faults[1].durationMs"],
    [{ workload: [{ kind: "put", atMs: 0 }] }, "workload[0].value"],
    [{ wokload: [] }, "wokload"],
  ])("with %o has an error there", (part, place) => {
    const scenario = { suite: "toy", system: { members: 3 }, phases: { chaosMs: 100 }, ...part };
    expect(errorsOf(ToyScenarioSchema, scenario).map((error) => error.split(": ")[0])).toEqual([place]);
  });

  test("that was generated fits its schema, which changes nothing, also after a JSON round trip", () => {
    const suite = toySuite([]);
    for (let index = 0; index < 100; index++) {
      const scenario = sampleArbitrary(suite.arbitrary(TOY_PROFILE), 3, index);
      expect(validate(ToyScenarioSchema, JSON.parse(JSON.stringify(scenario)))).toEqual({
        kind: "fits",
        value: scenario,
      });
    }
  });
});

describe("a schedule", () => {
  test.each([
    { kind: "timed" },
    { kind: "pct", depth: 3, windowMs: 20, steps: 500 },
    { kind: "random", windowMs: 0 },
    { kind: "replay", windowMs: 20, choices: [0, 7, 12] },
  ])("$kind", (schedule) => {
    expect(validate(ScheduleSchema, schedule)).toEqual({ kind: "fits", value: schedule });
  });

  test("needs the fields of its kind", () => {
    expect(errorsOf(ScheduleSchema, { kind: "pct", depth: 0, windowMs: 20, steps: 1 })).not.toEqual([]);
    expect(errorsOf(ScheduleSchema, { kind: "replay", windowMs: 20 })).not.toEqual([]);
    expect(errorsOf(ScheduleSchema, { kind: "timed", windowMs: 20 })).not.toEqual([]);
  });
});

test("by default, a scenario is expected to hold", () => {
  expect(validate(ExpectationSchema, {})).toEqual({
    kind: "fits",
    value: { verdict: "holds", reached: [], notReached: [] },
  });
  expect(errorsOf(ExpectationSchema, { verdict: "unknown" })).not.toEqual([]);
});

describe("the JSON Schema", () => {
  interface Node {
    readonly description?: string;
    readonly properties?: Readonly<Record<string, Node>>;
    readonly items?: Node;
    readonly anyOf?: readonly Node[];
    readonly enum?: readonly string[];
  }

  /** Where a field, or a variant of a union, says nothing about itself. */
  function undescribed({ properties = {}, items, anyOf = [] }: Node, path: string): string[] {
    const fields = Object.entries(properties).filter(([name]) => name !== "kind");
    const inner: [string, Node][] = [
      ...fields.map(([name, node]): [string, Node] => [`${path}.${name}`, node]),
      ...anyOf.map((node): [string, Node] => [`${path}(${node.properties?.["kind"]?.enum?.[0]})`, node]),
    ];
    const silent = inner.filter(([, { description }]) => !description).map(([at]) => at);
    return [
      ...silent,
      ...[...inner, ...(items ? [[`${path}[]`, items] as const] : [])].flatMap(([at, node]) => undescribed(node, at)),
    ];
  }

  test("describes every field that suites share, and every kind of fault and schedule", () => {
    const { schema } = Schema.toJsonSchemaDocument(Schema.Struct(scenarioFields));
    expect(undescribed(schema as Node, "")).toEqual([]);
  });

  test("shows defaults", () => {
    const { schema } = Schema.toJsonSchemaDocument(Schema.Struct(scenarioFields));
    expect(schema).toMatchObject({ properties: { seed: { default: 1 }, schedule: { default: { kind: "timed" } } } });
  });
});
