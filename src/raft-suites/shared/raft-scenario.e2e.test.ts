import type * as Schema from "effect/Schema";
import { describe, expect, test } from "vitest";
import { sampleArbitrary } from "../../engine/harness/suite/fast-check.ts";
import { decode } from "../../engine/harness/suite/schema.ts";
import * as raft from "../raft/scenario.ts";
import { raftSuite } from "../raft/suite.ts";
import * as store from "../store/scenario.ts";
import { storeSuite } from "../store/suite.ts";

type Fields = Readonly<Record<string, unknown>>;
type Kinds = readonly { readonly fields: { readonly kind: Schema.Literal<string> } }[];

const RUNS = 600;
const indexes = Array.from({ length: RUNS }, (_, index) => index);
const rafts = indexes.map((index) => sampleArbitrary(raftSuite.arbitrary(raftSuite.profiles.ci!), 1, index));
const stores = indexes.map((index) => sampleArbitrary(storeSuite.arbitrary(storeSuite.profiles.ci!), 1, index));

/** Fields that name the one object that all clients of a recipe share. */
const SHARED = ["set", "queue"];

/** The fields that have the same value in all objects. */
function constantFields(fields: readonly string[], objects: readonly Fields[]): string[] {
  return fields.filter((field) => new Set(objects.map((object) => JSON.stringify(object[field]))).size < 2);
}

/** The fields of operations that the generator never varies, as `kind.field`. */
function constantOperationFields(kinds: Kinds, operations: readonly Fields[]): string[] {
  return kinds.flatMap(({ fields }) => {
    const kind = fields.kind.literal;
    const names = Object.keys(fields).filter((name) => name !== "kind" && !SHARED.includes(name));
    const ofKind = operations.filter((operation) => operation["kind"] === kind);
    return constantFields(names, ofKind).map((name) => `${kind}.${name}`);
  });
}

/** The features of a run: each setting at its smallest or largest value, and each kind of operation. */
function featuresOf(runs: readonly { readonly settings: Fields; readonly kinds: readonly string[] }[]): Set<string>[] {
  const edges = Object.keys(runs[0]!.settings).flatMap((name) => {
    const values = runs.map(({ settings }) => settings[name] as number).sort((a, b) => (a < b ? -1 : a > b ? 1 : 0));
    return [...new Set([values[0], values.at(-1)])].map((value) => ({ name, value }));
  });
  return runs.map(({ settings, kinds }) => {
    const atEdge = edges.filter(({ name, value }) => settings[name] === value);
    return new Set([...atEdge.map(({ name, value }) => `${name}=${value}`), ...kinds]);
  });
}

/** The pairs of features that no run has. Two values of one setting are no pair. */
function missingPairs(runs: readonly Set<string>[]): string[] {
  const all = [...new Set(runs.flatMap((features) => [...features]))].sort();
  const nameOf = (feature: string) => feature.split("=")[0];
  return all.flatMap((one, i) => {
    const having = runs.filter((features) => features.has(one));
    const others = all.slice(i + 1).filter((other) => nameOf(other) !== nameOf(one));
    return others.filter((other) => !having.some((features) => features.has(other))).map((other) => `${one} ${other}`);
  });
}

/** Settings without those that follow from others. */
function independent({
  electionTimeoutMs: _min,
  electionTimeoutMaxMs: _max,
  watchSyncIntervalMs: _sync,
  ...rest
}: Fields): Fields {
  return rest;
}

describe("the generator of the raft suite", () => {
  test("varies every field of the system and of its configuration", () => {
    const defaults = decode(raft.SystemSchema, { voters: 1 }, "defaults");
    const systems = rafts.map(({ system }) => system);
    expect(constantFields(Object.keys(defaults), systems)).toEqual([]);
    expect(
      constantFields(
        Object.keys(defaults.config),
        systems.map(({ config }) => config),
      ),
    ).toEqual([]);
    expect(
      constantFields(
        ["preVote", "checkQuorum"],
        systems.flatMap(({ overrides }) => Object.values(overrides)),
      ),
    ).toEqual([]);
  });

  test("varies every field of every operation", () => {
    expect(
      constantOperationFields(
        raft.OperationSchema.members,
        rafts.flatMap(({ workload }) => workload),
      ),
    ).toEqual([]);
  });

  test("reaches every pair of settings and operations that is valid", () => {
    const runs = rafts.map(({ system, workload }) => ({
      settings: independent(system.config),
      kinds: workload.map(({ kind }) => kind),
    }));
    expect(missingPairs(featuresOf(runs))).toEqual(["checkQuorum=false readMode=lease"]);
  });
});

describe("the generator of the store suite", () => {
  const operations = stores.flatMap(({ workload }) => workload);

  test("varies every setting of members and clients, except checkQuorum, which etcd always has", () => {
    const defaults = decode(store.SystemSchema, { members: 1 }, "defaults");
    const systems = stores.map(({ system }) => system);
    expect(constantFields(Object.keys(defaults), systems)).toEqual([]);
    expect(
      constantFields(
        Object.keys(defaults.config),
        systems.map(({ config }) => config),
      ),
    ).toEqual(["checkQuorum"]);
    expect(
      constantFields(
        Object.keys(defaults.client),
        systems.map(({ client }) => client),
      ),
    ).toEqual([]);
  });

  test("varies every field of every operation, also within transactions", () => {
    // The generator for real members adds the changes of the membership, and chooses the members of watches.
    const kinds = store.OperationSchema.members.filter(({ fields }) => !("member" in fields));
    expect(constantOperationFields(kinds, operations)).toEqual(["watch.to"]);
    const txns = operations.filter((operation) => operation.kind === "txn");
    for (const branch of ["success", "failure"] as const)
      expect(
        constantOperationFields(
          store.TxnOpSchema.members,
          txns.flatMap((txn) => txn[branch]),
        ),
      ).toEqual([]);
    const compares = txns.flatMap(({ compare }) => compare.map(({ target, result }) => `${target} ${result}`));
    expect(new Set(compares).size).toBe(5 * 4);
  });

  test("reaches every pair of settings and operations", () => {
    const runs = stores.map(({ system, workload }) => ({
      settings: independent(system.config),
      kinds: workload.map(({ kind }) => kind),
    }));
    expect(missingPairs(featuresOf(runs))).toEqual([]);
  });
});
