import { outage } from "../../../engine/generators/episode.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { Fault, FaultPointSpec } from "../../../engine/simulator/faults.ts";
import type { RevisionSpec, StoreOperation } from "../scenario.ts";
import { anySession, episodeStart, type StoreEpisode, type StoreEpisodeContext, writeCount } from "./context.ts";

/** The points of a compaction at which a member crashes. */
const POINTS: readonly FaultPointSpec[] = [
  { effect: "note", detail: "store/compaction/compacted", nth: 1, edge: "after" },
  { effect: "note", detail: "store/compaction/history-removed", nth: 1, edge: "before" },
  { effect: "note", detail: "store/compaction/history-removed", nth: 1, edge: "after" },
  { effect: "persist", detail: "backend", nth: 1, edge: "before" },
  { effect: "persist", detail: "backend", nth: 1, edge: "after" },
];

const PAST: readonly RevisionSpec[] = ["seen", "seen", "seen-1", "seen-2", "seen-4"];

/**
 * A client writes, deletes, and compacts up to its own last revision. Members crash before or after they have removed
 * the history. Then clients read and watch from revisions near the compaction (etcd#17780, #18089).
 */
export function compactionAndCrash(context: StoreEpisodeContext): Arbitrary<StoreEpisode> {
  const { electionTimeoutMs: timeout, members } = context;
  const crash = fc.record({
    nth: fc.integer({ min: 1, max: 3 }),
    process: fc.constantFrom(undefined, "leader", ...members),
    point: fc.constantFrom(...POINTS),
    afterMs: fc.constantFrom(0, 0, 60, 200, 600),
    downMs: fc.integer({ min: 1, max: timeout * 2 }),
    torn: fc.boolean(),
  });
  return fc
    .record({
      atMs: episodeStart(context),
      caller: anySession(context),
      writes: writeCount,
      ends: fc.constantFrom("delete", "delete", "put"),
      keep: fc.constantFrom(0, 0, 0, 1, 3),
      again: fc.boolean(),
      crashes: fc.array(crash, { maxLength: 3 }),
      reads: fc.array(
        fc.record({
          afterMs: fc.constantFrom(1, 30, 100, 300, 1000),
          from: fc.constantFrom(...PAST),
          watch: fc.boolean(),
          by: anySession(context),
        }),
        { minLength: 1, maxLength: 4 },
      ),
    })
    .map(({ atMs, caller, writes, ends, keep, again, crashes, reads }) => {
      const session = context.doing.as(caller);
      const workload: StoreOperation[] = Array.from({ length: writes }, (_, i) => session.put(atMs + i));
      // `remove` picks its key by time, so this deletes the key of the last put.
      if (ends === "delete") workload.push(session.remove(atMs + writes - 1));
      workload.push(session.compactTo(atMs + writes, keep));
      if (again) workload.push(session.put(atMs + writes + 80), session.compactTo(atMs + writes + 81, 0));
      for (const { afterMs, from, watch, by } of reads) {
        // The client that made the changes knows the revision. Another may have to see it first.
        const reader = context.doing.as(by);
        const readMs = atMs + writes + afterMs;
        if (watch) workload.push(reader.watch(readMs, from));
        else workload.push(reader.get(readMs, { revision: from, all: true }));
      }
      const faults = crashes.map(({ nth, process, point, afterMs, downMs, torn }): Fault => {
        const on = { ...point, nth, ...(process === undefined ? {} : { process }) };
        return { kind: "crash", atMs: atMs + afterMs, on, target: "self", downMs, torn };
      });
      return { faults, workload };
    });
}

/**
 * Transactions write, and read revisions that are just being compacted. Meanwhile some members are slow, and have more
 * history left than others (etcd#18667).
 */
export function compactedTransaction(context: StoreEpisodeContext): Arbitrary<StoreEpisode> {
  const { doing, electionTimeoutMs: timeout, members } = context;
  const anyOutage = fc.record({
    kind: fc.constantFrom("pause", "partition", "crash"),
    target: fc.constantFrom("leader", ...members),
    afterMs: fc.integer({ min: -50, max: 100 }),
    durationMs: fc.integer({ min: 10, max: timeout * 2 }),
  });
  return fc
    .record({
      atMs: episodeStart(context),
      caller: anySession(context),
      writes: fc.integer({ min: 3, max: 8 }),
      keep: fc.integer({ min: 0, max: 2 }),
      reads: fc.array(fc.record({ afterMs: fc.integer({ min: 0, max: 120 }), from: fc.constantFrom(...PAST) }), {
        minLength: 1,
        maxLength: 5,
      }),
      outages: fc.array(anyOutage, { maxLength: 2 }),
    })
    .map(({ atMs, caller, writes, keep, reads, outages }) => {
      const session = doing.as(caller);
      const compactMs = atMs + writes;
      const workload = Array.from({ length: writes }, (_, i) => session.put(atMs + i));
      workload.push(session.compactTo(compactMs, keep));
      for (const { afterMs, from } of reads) workload.push(session.writeAndRead(compactMs + afterMs, from));
      const faults = outages.map(({ kind, target, afterMs, durationMs }) =>
        outage(kind, { atMs: Math.max(0, compactMs + afterMs) }, target, durationMs),
      );
      return { faults, workload };
    });
}
