import { inTimeOrder } from "../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../engine/harness/suite/fast-check.ts";
import { decode } from "../engine/harness/suite/schema.ts";
import type { Fault } from "../engine/simulator/faults.ts";
import { CLIENTS_MAX, OperationSchema, type StoreScenario } from "../raft-suites/store/scenario.ts";

/** Lowers the limits of all watches, and adds a client that reads slowly while another writes and compacts. */
export function withSlowReader(scenario: StoreScenario): Arbitrary<StoreScenario> {
  const { system, phases } = scenario;
  // A slow client with other work would hardly read at all.
  const clients = Math.min(system.clients + 1, CLIENTS_MAX);
  // The other sessions may be waiting for a lock.
  const session = system.client.sessions;
  const drawn = fc.record({
    watchLimits: fc.record({
      channelResponses: fc.constantFrom(1, 1, 3),
      // etcd sends ten batches a second, which must outpace the probes after the faults.
      batchRevisions: fc.constantFrom(5, 1000),
      fragmentBytes: fc.constantFrom(100, 400),
    }),
    watch: fc.record({
      key: fc.constantFrom("", "burst"),
      startRevision: fc.constantFrom(0, 1),
      prevKv: fc.boolean(),
      progressNotify: fc.boolean(),
      fragment: fc.boolean(),
    }),
    atMs: fc.nat(Math.floor(phases.chaosMs / 2)),
    durationMs: fc.integer({ min: 500, max: 3000 }),
    stepUs: fc.constantFrom(null, 50_000, 150_000, 300_000),
    count: fc.integer({ min: 8, max: 16 }),
    keep: fc.constantFrom(null, 0, 2),
  });
  return drawn.map(({ watchLimits, watch, atMs, durationMs, stepUs, count, keep }) => {
    const target = `c${clients}`;
    const start = { atMs: atMs + 50, target, durationMs };
    const fault: Fault = stepUs === null ? { kind: "pause", ...start } : { kind: "slow", ...start, stepUs };
    const writer = { atMs: start.atMs, session };
    const added = [
      { kind: "watch", atMs, client: target, prefix: true, ...watch },
      { kind: "put", ...writer, key: "burst", value: "early", count },
      ...(keep === null ? [] : [{ kind: "compactTo", ...writer, keep }]),
      { kind: "put", ...writer, key: "burst", value: "late", count: 3 },
    ].map((operation) => decode(OperationSchema, operation, "a generated operation"));
    return {
      ...scenario,
      system: { ...system, clients, client: { ...system.client, sessions: session + 1 }, watchLimits },
      workload: inTimeOrder([...scenario.workload, ...added], phases.chaosMs),
      faults: inTimeOrder([...scenario.faults, fault], phases.chaosMs),
    };
  });
}
