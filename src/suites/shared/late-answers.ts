import { type Arbitrary, fc } from "../../harness/fast-check.ts";
import type { Operation } from "../../harness/scenario.ts";
import type { Fault } from "../../simulator/faults.ts";
import { type Episode, type EpisodeContext, episodeStartMs, type OperationFactory } from "./episodes.ts";

/**
 * The leader is cut off, and answers to its last heartbeats arrive late. They prove that it was the leader when it sent the
 * heartbeats, but not that it still is. Clients write to the next leader and read from the old one before it notices that it has
 * lost its quorum (thesis 6.4, 6.4.1).
 */
export function lateHeartbeatReplies<Op extends Operation>(
  { electionTimeoutMs: timeout, chaosMs, members, asking }: EpisodeContext<Op>,
  read: NonNullable<OperationFactory<Op>["read"]>,
): Arbitrary<Episode<Op>> {
  const percent = (min: number, max: number) =>
    fc.integer({ min, max }).map((share) => Math.ceil((timeout * share) / 100));
  return fc
    .record({
      atMs: episodeStartMs(chaosMs, timeout),
      cutMs: percent(20, 50),
      lateMs: percent(70, 190),
      writesMs: fc.array(percent(120, 200), { minLength: 2, maxLength: 4 }),
      readsMs: fc.array(percent(130, 240), { minLength: 2, maxLength: 6 }),
    })
    .map(({ atMs, cutMs, lateMs, writesMs, readsMs }) => ({
      faults: [
        ...members.map((from): Fault => {
          return { kind: "clog", atMs, from, to: "leader", messages: ["appendEntriesReply"], durationMs: lateMs };
        }),
        { kind: "partition", atMs: atMs + cutMs, side: ["leader"], direction: "both", durationMs: timeout * 3 },
      ],
      workload: [
        ...writesMs.map((afterMs) => asking.write(atMs + afterMs, "leader", 1)),
        ...readsMs.map((afterMs) => read(atMs + afterMs, "staleLeader")),
      ],
    }));
}
