import { type Episode, onSend, outage } from "../../engine/generators/episode.ts";
import { type Arbitrary, fc } from "../../engine/harness/suite/fast-check.ts";
import type { Operation } from "../../engine/harness/suite/scenario.ts";
import type { Fault, FaultPointSpec } from "../../engine/simulator/faults.ts";

/**
 * Functions that create one suite's writes, reads and other operations, so that the Raft-based suites can share their
 * generators of episodes (timed groups of faults and operations). A field is null if the run does not use that kind of
 * operation.
 */
export interface OperationFactory<Op extends Operation> {
  /** Several writes at once. */
  write(atMs: number, to: string, count: number): Op;
  readonly read: ((atMs: number, to: string, on?: FaultPointSpec) => Op) | null;
  readonly transfer: ((atMs: number, target: string) => Op) | null;
  /** Makes a voter a learner. */
  readonly demote: ((atMs: number, target: string, joint: boolean) => Op) | null;
}

/**
 * The information about a run that is needed to generate an episode, a timed group of faults and operations: the
 * members, the length of the fault phase, the election timeout, and functions that create operations.
 */
export interface EpisodeContext<Op extends Operation> {
  readonly members: readonly string[];
  readonly chaosMs: number;
  readonly electionTimeoutMs: number;
  readonly asking: OperationFactory<Op>;
}

/**
 * Returns generators for the episodes (timed groups of faults and operations) that work for any Raft cluster. Episodes
 * that need a kind of operation which the run does not use are left out.
 */
export function raftEpisodes<Op extends Operation>(context: EpisodeContext<Op>): Arbitrary<Episode<Op>>[] {
  const kinds = [
    isolatedLeader(context),
    laggingMember(context),
    leadersCrashInTurn(context),
    reorderedAppends(context),
    lateVotes(context),
    slowFollower(context),
  ];
  if (context.asking.read !== null) kinds.push(oneWayPartition(context, context.asking.read));
  return kinds;
}

/**
 * The leader is paused or cut off, in one or both directions, while entries are in flight. The others elect a new
 * leader, and clients still send requests to the old one.
 */
function isolatedLeader<Op extends Operation>(context: EpisodeContext<Op>): Arbitrary<Episode<Op>> {
  const { electionTimeoutMs: timeout, chaosMs, members, asking } = context;
  return fc
    .record({
      atMs: episodeStartMs(chaosMs, timeout),
      lasts: fc.integer({ min: 2, max: 6 }),
      mode: fc.constantFrom("both", "both", "in", "out", "pause"),
      inFlight: fc.integer({ min: 0, max: 3 }),
      requestsMs: fc.array(fc.integer({ min: Math.ceil(timeout / 2), max: timeout * 6 }), {
        minLength: 1,
        maxLength: 4,
      }),
      other: fc.option(fc.constantFrom(...members), { freq: 3 }),
    })
    .map(({ atMs, lasts, mode, inFlight, requestsMs, other }) => {
      const durationMs = timeout * lasts;
      const side = other === null ? ["leader"] : ["leader", other];
      const fault: Fault =
        mode === "pause"
          ? { kind: "pause", atMs, durationMs, target: "leader" }
          : { kind: "partition", atMs, durationMs, direction: mode, side };
      const workload: Op[] = [];
      if (inFlight > 0) workload.push(asking.write(atMs, "leader", inFlight));
      for (const requestMs of requestsMs) {
        workload.push(asking.write(atMs + requestMs, "leader", 1));
        workload.push(asking.write(atMs + requestMs, "staleLeader", 1));
        if (asking.read !== null) workload.push(asking.read(atMs + requestMs + 5, "staleLeader"));
        if (asking.read !== null) workload.push(asking.read(atMs + requestMs + 6, "leader"));
      }
      return { faults: [fault], workload };
    });
}

/**
 * A member is unavailable while many entries are committed. When it returns, the log has been compacted, and then
 * another member becomes unavailable.
 */
function laggingMember<Op extends Operation>(context: EpisodeContext<Op>): Arbitrary<Episode<Op>> {
  const { electionTimeoutMs: timeout, chaosMs, members, asking } = context;
  return fc
    .record({
      atMs: episodeStartMs(chaosMs, timeout),
      member: fc.constantFrom(...members),
      awayMs: fc.integer({ min: timeout, max: timeout * 8 }),
      crashed: fc.boolean(),
      batches: fc.integer({ min: 1, max: 4 }),
      next: fc.constantFrom("leader", "leader", ...members),
      nextMs: fc.integer({ min: -timeout, max: timeout }),
      nextAwayMs: fc.integer({ min: timeout, max: timeout * 5 }),
    })
    .map(({ atMs, member, awayMs, crashed, batches, next, nextMs, nextAwayMs }) => ({
      faults: [
        crashed
          ? { kind: "crash", atMs, target: member, downMs: awayMs, torn: false }
          : { kind: "partition", atMs, durationMs: awayMs, direction: "both", side: [member] },
        {
          kind: "partition",
          atMs: Math.max(0, atMs + awayMs + nextMs),
          durationMs: nextAwayMs,
          direction: "both",
          side: [next],
        },
      ],
      workload: [
        ...Array.from({ length: batches }, (_, i) =>
          asking.write(atMs + Math.floor((awayMs * (i + 1)) / (batches + 1)), "leader", 8),
        ),
        ...(asking.read === null ? [] : [asking.read(atMs + awayMs, "self", ON_ELECTED)]),
      ],
    }));
}

/** The moment at which a member has won an election. */
export const ON_ELECTED: FaultPointSpec = { effect: "note", detail: "election/won", nth: 1, edge: "after" };

/**
 * Messages from the leader are lost, and messages to it arrive much later. By then there is a new leader, and clients
 * have sent requests to the old one.
 */
function oneWayPartition<Op extends Operation>(
  { electionTimeoutMs: timeout, chaosMs, members, asking }: EpisodeContext<Op>,
  read: NonNullable<OperationFactory<Op>["read"]>,
): Arbitrary<Episode<Op>> {
  return fc
    .record({
      atMs: episodeStartMs(chaosMs, timeout),
      cutMs: fc.integer({ min: 1, max: Math.ceil(timeout / 2) }),
      lasts: fc.integer({ min: 3, max: 6 }),
      proposeMs: fc.integer({ min: timeout, max: timeout * 3 }),
      readMs: fc.array(fc.integer({ min: timeout, max: timeout * 4 }), { minLength: 1, maxLength: 3 }),
    })
    .map(({ atMs, cutMs, lasts, proposeMs, readMs }) => ({
      faults: [
        ...members.map((from): Fault => ({ kind: "clog", atMs, from, to: "leader", durationMs: timeout * lasts })),
        {
          kind: "partition",
          atMs: atMs + cutMs,
          side: ["leader"],
          direction: "out",
          durationMs: timeout * (lasts + 1),
        },
      ],
      workload: [
        asking.write(atMs + proposeMs, "leader", 1),
        ...readMs.map((afterMs) => read(atMs + afterMs, "staleLeader")),
      ],
    }));
}

/** Several leaders, one after the other, accept a proposal and crash before they have replicated it (Raft fig. 8). */
function leadersCrashInTurn<Op extends Operation>(context: EpisodeContext<Op>): Arbitrary<Episode<Op>> {
  const { electionTimeoutMs: timeout, chaosMs, asking } = context;
  return fc
    .record({
      atMs: episodeStartMs(chaosMs, timeout),
      terms: fc.array(
        fc.record({
          leadsMs: fc.integer({ min: timeout, max: timeout * 3 }),
          downMs: fc.integer({ min: Math.ceil(timeout / 2), max: timeout * 4 }),
          after: fc.integer({ min: 1, max: 3 }),
          crash: fc.boolean(),
          torn: fc.boolean(),
          /** The number of entries proposed at once. A torn write needs a batch of several. */
          batch: fc.constantFrom(1, 1, 8),
          at: fc.constantFrom("send", "send", "persist"),
        }),
        { minLength: 2, maxLength: 5 },
      ),
    })
    .map(({ atMs, terms }) => {
      const faults: Fault[] = [];
      const workload: Op[] = [];
      let at = atMs;
      for (const { leadsMs, downMs, after, crash, torn, batch, at: effect } of terms) {
        workload.push(asking.write(at, "leader", batch));
        const on: NonNullable<Fault["on"]> =
          effect === "send"
            ? onSend("leader", "appendEntries", after)
            : { effect: "persist", detail: "entries", nth: after + 1, edge: "after" };
        faults.push(
          crash
            ? { kind: "crash", atMs: at, on, target: "self", downMs, torn }
            : outage("partition", { atMs: at, on }, "self", downMs),
        );
        at += leadsMs;
      }
      return { faults, workload };
    });
}

/** Messages from the leader to a member are reordered and duplicated, while there are many proposals. */
function reorderedAppends<Op extends Operation>(context: EpisodeContext<Op>): Arbitrary<Episode<Op>> {
  const { electionTimeoutMs: timeout, chaosMs, members, asking } = context;
  return fc
    .record({
      atMs: episodeStartMs(chaosMs, timeout),
      to: fc.constantFrom(...members),
      durationMs: fc.integer({ min: timeout, max: timeout * 4 }),
      loss: fc.constantFrom(0, 0.1, 0.3),
      delayMs: fc.constantFrom(0, 0, 20),
      proposals: fc.array(
        fc.record({ afterMs: fc.integer({ min: 0, max: 30 }), count: fc.integer({ min: 1, max: 4 }) }),
        { minLength: 3, maxLength: 12 },
      ),
    })
    .map(({ atMs, to, durationMs, loss, delayMs, proposals }) => {
      const workload: Op[] = [];
      let at = atMs;
      for (const { afterMs, count } of proposals) {
        at += afterMs;
        workload.push(asking.write(at, "leader", count));
      }
      const linkFaults = { loss, delayMs, duplicate: 0.5, reorder: 1 };
      return { faults: [{ kind: "link", atMs, from: "leader", to, durationMs, ...linkFaults }], workload };
    });
}

/**
 * Clients write steadily while the messages to or from a member are held back, lost or reordered. So its log and what
 * the leader knows of it drift apart, by more than a window or a snapshot.
 */
function slowFollower<Op extends Operation>(context: EpisodeContext<Op>): Arbitrary<Episode<Op>> {
  const { electionTimeoutMs: timeout, chaosMs, members, asking } = context;
  return fc
    .record({
      atMs: episodeStartMs(chaosMs, timeout),
      member: fc.constantFrom(...members),
      link: fc.constantFrom("to", "from", "from"),
      fault: fc.constantFrom("clog", "loss", "reorder"),
      durationMs: fc.noBias(fc.integer({ min: Math.ceil(timeout / 5), max: timeout * 2 })),
      writes: fc.array(fc.integer({ min: 1, max: 4 }), { minLength: 4, maxLength: 12 }),
      /** The kind of write at which the member loses power while it catches up, or null for no crash. */
      crashAt: fc.constantFrom(null, null, null, "entries", "entries", "snapshot"),
    })
    .map(({ atMs, member, link, fault, durationMs, writes, crashAt }) => {
      const where = {
        atMs,
        durationMs,
        from: link === "to" ? "leader" : member,
        to: link === "to" ? member : "leader",
      };
      const disturbance = fault === "loss" ? { loss: 0.7 } : { reorder: 1, duplicate: 0.3 };
      const everyMs = (durationMs * 1.5) / writes.length;
      const faults: Fault[] = [
        fault === "clog" ? { kind: "clog", ...where } : { kind: "link", ...where, ...disturbance },
      ];
      if (crashAt !== null) {
        const on = { process: member, effect: "persist", detail: crashAt, nth: 1, edge: "after" } as const;
        faults.push({ kind: "crash", atMs: atMs + durationMs, on, target: "self", downMs: timeout, torn: true });
      }
      return {
        faults,
        workload: writes.map((count, i) => asking.write(atMs + Math.round(i * everyMs), "leader", count)),
      };
    });
}

/** The leader is paused, the votes for the first candidate arrive late, and members that have voted restart at once. */
function lateVotes<Op extends Operation>(context: EpisodeContext<Op>): Arbitrary<Episode<Op>> {
  const { electionTimeoutMs: timeout, chaosMs, members } = context;
  return fc
    .record({
      atMs: episodeStartMs(chaosMs, timeout),
      pausedMs: fc.integer({ min: timeout * 2, max: timeout * 6 }),
      heldMs: fc.integer({ min: Math.ceil(timeout / 2), max: timeout * 3 }),
      from: fc.subarray([...members], { minLength: 1 }),
      what: fc.constantFrom("requestVote", "requestVote", "requestPreVote"),
      restarts: fc.array(fc.integer({ min: 1, max: 3 }), { maxLength: 3 }),
    })
    .map(({ atMs, pausedMs, heldMs, from, what, restarts }) => {
      const on = { effect: "send", detail: what, nth: 1, edge: "after" } as const;
      const voted = { effect: "send", detail: "requestVoteReply", edge: "after" } as const;
      return {
        faults: [
          { kind: "pause", atMs, target: "leader", durationMs: pausedMs },
          ...restarts.map((nth): Fault => ({ kind: "kill", atMs, on: { ...voted, nth }, target: "self", downMs: 1 })),
          ...from.map((member): Fault => ({ kind: "clog", atMs, on, from: member, to: "self", durationMs: heldMs })),
        ],
        workload: [],
      };
    });
}

/** Leadership is transferred while clients write, and the target is paused or does not get the message. */
export function leadershipTransfer<Op extends Operation>(
  { electionTimeoutMs: timeout, chaosMs, members, asking }: EpisodeContext<Op>,
  transfer: NonNullable<OperationFactory<Op>["transfer"]>,
): Arbitrary<Episode<Op>> {
  return fc
    .record({
      atMs: episodeStartMs(chaosMs, timeout),
      target: fc.constantFrom(...members),
      inFlight: fc.integer({ min: 0, max: 3 }),
      demoted: fc.noBias(fc.integer({ min: 0, max: 5 })),
      delayMs: fc.noBias(fc.integer({ min: 0, max: timeout * 3 })),
      faultKind: fc.noBias(fc.constantFrom("none", "clog", "pause", "late", "late")),
      writesMs: fc.array(fc.integer({ min: 0, max: timeout * 2 }), { maxLength: 3 }),
    })
    .map(({ atMs, target, inFlight, demoted, delayMs, faultKind, writesMs }) => {
      const workload: Op[] = [];
      if (inFlight > 0) workload.push(asking.write(atMs, "leader", inFlight));
      if (asking.demote !== null && demoted < 2) workload.push(asking.demote(atMs, target, demoted === 1));
      workload.push(transfer(atMs + demoted, target));
      for (const afterMs of writesMs) workload.push(asking.write(atMs + demoted + afterMs, "leader", 1));
      if (asking.read !== null)
        for (const afterMs of [5, delayMs])
          for (const to of ["staleLeader", "leader"]) workload.push(asking.read(atMs + demoted + afterMs, to));
      // The leader has given the transfer up by then.
      if (asking.demote !== null && demoted >= 2 && faultKind === "late")
        workload.push(asking.demote(atMs + demoted + timeout + 5, target, false));
      const faults: Fault[] = [];
      if (faultKind === "clog") faults.push({ kind: "clog", atMs, from: "leader", to: target, durationMs: delayMs });
      if (faultKind === "late")
        faults.push({ kind: "clog", atMs, from: "leader", to: target, messages: ["timeoutNow"], durationMs: delayMs });
      if (faultKind === "pause") faults.push({ kind: "pause", atMs: atMs + demoted, target, durationMs: delayMs });
      return { faults, workload };
    });
}

/**
 * The leader is cut off, and answers to its last heartbeats arrive late. They prove that it was the leader when it sent
 * the heartbeats, but not that it still is. Clients write to the next leader and read from the old one before it
 * notices that it has lost its quorum (thesis 6.4, 6.4.1).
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

/** Generates an episode's start time, late enough that a leader may already have been elected. */
export function episodeStartMs(chaosMs: number, timeout: number): Arbitrary<number> {
  // fast-check would put half of all values at the ends of the range, and the chaos ends before a late episode does.
  return fc.noBias(fc.integer({ min: Math.min(timeout * 2, chaosMs - 1), max: chaosMs }));
}
