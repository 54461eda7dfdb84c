import {
  ELECTION_TIMINGS,
  fewerVoters,
  type Rename,
  renameBy,
  simplerConfigs,
  withOneDefault,
  withRenamed,
} from "../../engine/generators/simplify.ts";
import { decode } from "../../engine/harness/suite/schema.ts";
import {
  clientIdsOf,
  isClientId,
  memberIdsOf,
  OperationSchema,
  type StoreOperation,
  type StoreScenario,
  type StoreSystemSpec,
  SystemSchema,
  spareIdsOf,
  TxnOpSchema,
} from "./scenario.ts";

/**
 * Yields simpler scenarios for shrinking, the largest simplification first: smaller systems, then simpler workloads.
 */
export function* simplerScenarios(scenario: StoreScenario): Iterable<StoreScenario> {
  yield* simplerSystems(scenario);
  yield* simplerWorkloads(scenario);
}

/**
 * Yields the scenario with simpler systems for shrinking: fewer members, then fewer clients, then options at their
 * defaults.
 */
export function* simplerSystems(scenario: StoreScenario): Iterable<StoreScenario> {
  const { system } = scenario;
  for (const members of fewerVoters(system.members)) yield withMembers(scenario, members);
  if (system.spares !== undefined) yield withSpares(scenario, system.spares - 1);
  if (system.clients > 1) {
    yield withSystem(scenario, { ...system, clients: 1 }, (name) => (isClientId(name) ? "c1" : name));
    for (let left = system.clients; left >= 1; left--)
      yield withSystem(scenario, { ...system, clients: system.clients - 1 }, without(clientIdsOf(system), left - 1));
  }
  const defaults = decode(SystemSchema, { members: 1 }, "the defaults of a store");
  for (const config of simplerConfigs(system.config, defaults.config, ELECTION_TIMINGS))
    yield { ...scenario, system: { ...system, config } };
  for (const client of simplerConfigs(system.client, defaults.client))
    yield { ...scenario, system: { ...system, client } };
}

/**
 * Yields the scenario with simpler workloads for shrinking: sorted by time; with equal operations merged into one that
 * has a `count`; and with all options at their defaults.
 */
export function* simplerWorkloads(scenario: StoreScenario): Iterable<StoreScenario> {
  const { workload } = scenario;
  const inOrder = workload.toSorted((a, b) => a.atMs - b.atMs);
  if (inOrder.some((operation, i) => operation !== workload[i])) yield { ...scenario, workload: inOrder };
  for (const gapMs of GAPS_MS) {
    const merged = mergeRepeated(workload, gapMs);
    if (merged.length < workload.length) yield { ...scenario, workload: merged };
  }
  const plain = workload.map(simplestOperation);
  if (plain.some((operation, i) => operation !== workload[i])) yield { ...scenario, workload: plain };
}

type Counted = Extract<StoreOperation, { readonly count: number }>;

/** The maximum time gaps between operations that shrinking merges, tried in this order. The first allows any gap. */
const GAPS_MS = [Number.POSITIVE_INFINITY, 999];

/**
 * Merges consecutive operations of the same kind in one session: the first one stays, and its `count` becomes their
 * total.
 */
function mergeRepeated(workload: readonly StoreOperation[], gapMs: number): readonly StoreOperation[] {
  const merged: StoreOperation[] = [];
  for (const operation of workload) {
    const last = merged.at(-1);
    if (last !== undefined && isCounted(last) && isCounted(operation) && isAlike(last, operation, gapMs))
      merged[merged.length - 1] = { ...last, count: Math.min(1000, last.count + operation.count) };
    else merged.push(operation);
  }
  return merged;
}

function isCounted(operation: StoreOperation): operation is Counted {
  return "count" in operation;
}

function isAlike(a: Counted, b: Counted, gapMs: number): boolean {
  if (b.atMs - a.atMs > gapMs) return false;
  if (a.kind !== b.kind || a.client !== b.client || a.session !== b.session) return false;
  return a.on === undefined && b.on === undefined;
}

/**
 * Yields simpler operations for shrinking, each with one option of the operation, or of an operation in its
 * transaction, reset to its default.
 */
export function* simplerOperations(operation: StoreOperation): Iterable<StoreOperation> {
  yield* withOneDefault(OperationSchema, operation);
  if (operation.kind !== "txn") return;
  for (const branch of ["success", "failure"] as const)
    for (const [i, op] of operation[branch].entries())
      for (const simpler of withOneDefault(TxnOpSchema, op))
        yield { ...operation, [branch]: operation[branch].with(i, simpler) };
}

function simplestOperation(operation: StoreOperation): StoreOperation {
  const [simpler] = simplerOperations(operation);
  return simpler === undefined ? operation : simplestOperation(simpler);
}

/** Returns the scenario with only its first members, and without the actions that name only the others. */
export function withMembers(scenario: StoreScenario, members: number): StoreScenario {
  const { system } = scenario;
  return withSystem(scenario, { ...system, members }, withoutAfter(memberIdsOf(system), members));
}

/** Returns the scenario with only its first spares, and without the actions that name only the others. */
export function withSpares(scenario: StoreScenario, spares: number): StoreScenario {
  const { spares: _, ...system } = scenario.system;
  return withSystem(
    scenario,
    spares === 0 ? system : { ...system, spares },
    withoutAfter(spareIdsOf(scenario.system), spares),
  );
}

function withSystem(scenario: StoreScenario, system: StoreSystemSpec, rename: Rename): StoreScenario {
  return { ...withRenamed(scenario, rename), system };
}

function withoutAfter(ids: readonly string[], count: number): Rename {
  return renameBy(new Map(ids.map((id, i) => [id, i < count ? id : null])));
}

function without(ids: readonly string[], removed: number): Rename {
  return renameBy(new Map(ids.map((id, i) => [id, i < removed ? id : i === removed ? null : ids[i - 1]!])));
}
