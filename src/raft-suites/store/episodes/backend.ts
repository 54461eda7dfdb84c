import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { Fault, FaultPointSpec } from "../../../engine/simulator/faults.ts";
import type { StoreOperation } from "../scenario.ts";
import { episodeStart, type StoreEpisode, type StoreEpisodeContext, writeCount } from "./context.ts";

/** Members crash around the commits of their backends, while clients write and read (etcd#13766, #14370). */
export function crashAtCommit(context: StoreEpisodeContext): Arbitrary<StoreEpisode> {
  const { doing, members, electionTimeoutMs: timeout } = context;
  const crash = fc.record({
    afterMs: fc.integer({ min: 0, max: timeout * 3 }),
    record: fc.constantFrom("backend", "backend", "entries"),
    member: fc.constantFrom("leader", undefined, ...members),
    nth: fc.integer({ min: 1, max: 4 }),
    edge: fc.constantFrom("before", "after"),
    downMs: fc.integer({ min: 1, max: timeout * 2 }),
    torn: fc.boolean(),
  });
  return fc
    .record({
      atMs: episodeStart(context),
      bursts: fc.array(writeCount, { minLength: 1, maxLength: 4 }),
      everyMs: fc.integer({ min: 10, max: timeout * 2 }),
      crashes: fc.array(crash, { minLength: 1, maxLength: 3 }),
    })
    .map(({ atMs, bursts, everyMs, crashes }) => {
      const faults = crashes.map(({ afterMs, record, member, nth, edge, downMs, torn }): Fault => {
        const process = member === undefined ? {} : { process: member };
        const on: FaultPointSpec = { ...process, effect: "persist", detail: record, nth, edge };
        return { kind: "crash", atMs: atMs + afterMs, on, target: "self", downMs, torn };
      });
      const workload: StoreOperation[] = bursts.flatMap((count, i) => doing.burst(atMs + i * everyMs, count));
      for (const { afterMs, downMs } of crashes) {
        const backMs = atMs + afterMs + downMs;
        workload.push(
          doing.get(backMs + 50, { serializable: true, all: true }),
          doing.get(backMs + 100, { all: true }),
        );
      }
      return { faults, workload };
    });
}

/** A member defragments its backend, and crashes before its next backend commit (etcd PR 14685). */
export function defragmentedAndCrashed(context: StoreEpisodeContext): Arbitrary<StoreEpisode> {
  const { doing, members, electionTimeoutMs: timeout } = context;
  return fc
    .record({
      atMs: episodeStart(context),
      member: fc.constantFrom("leader", ...members),
      before: writeCount,
      afterMs: fc.integer({ min: 0, max: 200 }),
      crashMs: fc.integer({ min: 0, max: 60 }),
      atCommit: fc.option(fc.constantFrom("before", "after")),
      downMs: fc.integer({ min: 1, max: timeout * 2 }),
      later: writeCount,
    })
    .map(({ atMs, member, before, afterMs, crashMs, atCommit, downMs, later }) => {
      const defragmentMs = atMs + afterMs;
      const power = { kind: "crash", downMs, torn: false } as const;
      const fault: Fault =
        atCommit === null
          ? { ...power, atMs: defragmentMs + crashMs, target: member }
          : {
              ...power,
              atMs: defragmentMs,
              on: { process: member, effect: "persist", detail: "backend", nth: 1, edge: atCommit },
              target: "self",
            };
      return {
        faults: [fault],
        workload: [
          ...doing.burst(atMs, before),
          { kind: "defragment", atMs: defragmentMs, to: member },
          ...doing.burst(defragmentMs + crashMs + downMs, later),
          doing.get(defragmentMs + crashMs + downMs + 100, { all: true }),
        ],
      };
    });
}
