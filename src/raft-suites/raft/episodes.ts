import { type Episode, outage } from "../../engine/generators/episode.ts";
import { type Arbitrary, fc } from "../../engine/harness/suite/fast-check.ts";
import type { Fault } from "../../engine/simulator/faults.ts";
import {
  type EpisodeContext,
  episodeStartMs,
  lateHeartbeatReplies,
  leadershipTransfer,
  ON_ELECTED,
  type OperationFactory,
  raftEpisodes,
} from "../shared/episodes.ts";
import type { RaftOperation } from "./scenario.ts";

/**
 * Generates a random episode for the Raft suite, at a random time of the fault phase. An episode is a group of faults
 * and operations that are timed to provoke one situation, such as an isolated leader.
 *
 * @param enabled the kinds of operation that the run may have beside proposals
 */
export function raftEpisodeArbitrary(
  base: Omit<EpisodeContext<RaftOperation>, "asking"> & { readonly voters: readonly string[] },
  enabled: readonly RaftOperation["kind"][],
): Arbitrary<Episode<RaftOperation>> {
  const asking = operationFactory(enabled);
  const context = { ...base, asking };
  const kinds = raftEpisodes(context);
  kinds.push(leaderDiesAfterReply(context), requestsDuringElection(context));
  if (asking.read !== null) kinds.push(lateHeartbeatReplies(context, asking.read));
  if (enabled.includes("changeMembership")) {
    kinds.push(membershipChanges(context), partitionedJointChange(context, base.voters));
    if (base.voters.length > 1) kinds.push(scaleDown(context, base.voters));
    const others = base.members.slice(base.voters.length);
    if (others.length > 0) kinds.push(voterReplacement(context, base.voters, others));
  }
  if (asking.transfer !== null) kinds.push(leadershipTransfer(context, asking.transfer));
  return fc.oneof(...kinds);
}

function operationFactory(enabled: readonly RaftOperation["kind"][]): OperationFactory<RaftOperation> {
  const reads = enabled.includes("read");
  const transfers = enabled.includes("transferLeadership");
  const demote = (atMs: number, member: string, joint: boolean): RaftOperation => {
    return { kind: "changeMembership", atMs, to: "leader", changes: [{ kind: "demoteVoter", member }], joint };
  };
  return {
    write: (atMs, to, count) => ({ kind: "propose", atMs, to, command: "c", count }),
    read: reads ? (atMs, to, on) => ({ kind: "read", atMs, ...(on === undefined ? {} : { on }), to }) : null,
    transfer: transfers ? (atMs, target) => ({ kind: "transferLeadership", atMs, to: "leader", target }) : null,
    demote: enabled.includes("changeMembership") ? demote : null,
  };
}

type Change = Extract<RaftOperation, { kind: "changeMembership" }>["changes"][number];

/** Sequences of membership changes that apply to the same member, one after the other. */
const PLANS = [
  ["addLearner", "promoteLearner"],
  ["promoteLearner"],
  ["demoteVoter", "promoteLearner"],
  ["removeMember"],
  ["removeMember", "addVoter"],
  ["addVoter"],
  ["addVoter", "removeMember"],
] as const;

/** Several changes of the membership, one after the other, while leaders change. */
function membershipChanges(context: EpisodeContext<RaftOperation>): Arbitrary<Episode<RaftOperation>> {
  const { electionTimeoutMs: timeout, chaosMs, members, asking } = context;
  const member = fc.constantFrom(...members);
  const gap = fc.oneof(fc.constant(0), fc.integer({ min: 0, max: 20 }), fc.integer({ min: 0, max: timeout * 2 }));
  const plan = fc.record({
    member,
    kinds: fc.constantFrom(...PLANS),
    gaps: fc.tuple(gap, gap),
    to: fc.constantFrom("leader", "leader", "staleLeader"),
    second: fc.option(fc.record({ kind: fc.constantFrom("addVoter", "demoteVoter", "removeMember"), member }), {
      freq: 3,
    }),
    joint: fc.boolean(),
    proposals: fc.integer({ min: 0, max: 2 }),
  });
  const cut = fc.record({
    afterMs: fc.integer({ min: 0, max: timeout * 5 }),
    side: fc.oneof(
      fc.constant(["leader"]),
      fc.subarray([...members], { minLength: 1, maxLength: Math.max(1, members.length - 1) }),
    ),
    durationMs: fc.integer({ min: timeout, max: timeout * 4 }),
  });
  return fc
    .record({
      atMs: episodeStartMs(chaosMs, timeout),
      plans: fc.array(plan, { minLength: 1, maxLength: 4 }),
      cuts: fc.array(cut, { maxLength: 3 }),
    })
    .map(({ atMs, plans, cuts }) => {
      const workload: RaftOperation[] = [];
      let at = atMs;
      for (const { member, kinds, gaps, to, second, joint, proposals } of plans)
        kinds.forEach((kind, i) => {
          at += gaps[i]!;
          const changes = second === null || i > 0 ? [{ kind, member }] : [{ kind, member }, second];
          workload.push({ kind: "changeMembership", atMs: at, to, changes, joint });
          if (proposals > 0) workload.push(asking.write(at + 1, "leader", proposals));
        });
      const faults = cuts.map(({ afterMs, side, durationMs }): Fault => {
        return { kind: "partition", atMs: atMs + afterMs, side, direction: "both", durationMs };
      });
      return { faults, workload };
    });
}

/** The voters are removed one at a time until one is left, so the quorum goes through each of its sizes. */
function scaleDown(
  { electionTimeoutMs: timeout, chaosMs }: EpisodeContext<RaftOperation>,
  voters: readonly string[],
): Arbitrary<Episode<RaftOperation>> {
  const count = voters.length - 1;
  return fc
    .record({
      atMs: episodeStartMs(chaosMs, timeout),
      removed: fc.shuffledSubarray([...voters], { minLength: count, maxLength: count }),
      gapMs: fc.integer({ min: 10, max: timeout * 3 }),
    })
    .map(({ atMs, removed, gapMs }) => ({
      faults: [],
      workload: removed.map((member, i): RaftOperation => {
        const changes = [{ kind: "removeMember", member } as const];
        return { kind: "changeMembership", atMs: atMs + i * gapMs, to: "leader", changes, joint: false };
      }),
    }));
}

/**
 * A voter permanently loses its disk, and a member with another id takes its place: in one change, or in one after the
 * other. Then the next voter may follow.
 */
function voterReplacement(
  { electionTimeoutMs: timeout, chaosMs, asking }: EpisodeContext<RaftOperation>,
  voters: readonly string[],
  others: readonly string[],
): Arbitrary<Episode<RaftOperation>> {
  const gap = fc.integer({ min: 10, max: timeout * 2 });
  return fc
    .record({
      atMs: episodeStartMs(chaosMs, timeout),
      lost: fc.constantFrom(...voters),
      substitute: fc.constantFrom(...others),
      mode: fc.constantFrom("atOnce", "removedFirst", "asLearner"),
      gaps: fc.tuple(gap, gap, gap),
      next: fc.constantFrom("leader", ...voters),
    })
    .map(({ atMs, lost, substitute, mode, gaps, next }) => {
      const remove = { kind: "removeMember", member: lost } as const;
      const add = { kind: "addVoter", member: substitute } as const;
      const learn = { kind: "addLearner", member: substitute } as const;
      const promote = { kind: "promoteLearner", member: substitute } as const;
      const steps = {
        atOnce: [[add, remove]],
        removedFirst: [[remove], [add]],
        asLearner: [[remove], [learn], [promote]],
      };
      const workload: RaftOperation[] = [asking.write(atMs, "leader", 3)];
      let at = atMs;
      for (const [i, changes] of steps[mode].entries()) {
        at += gaps[i]!;
        workload.push({ kind: "changeMembership", atMs: at, to: "leader", changes, joint: false });
        workload.push(asking.write(at + 1, "leader", 1));
      }
      const faults: Fault[] = [
        { kind: "corrupt", atMs, target: lost },
        { kind: "crash", atMs: at + timeout, target: next, downMs: timeout * 3, torn: false },
      ];
      return { faults, workload };
    });
}

/**
 * Most voters are removed or demoted in one joint change. In the middle of it, the leader is partitioned together with
 * the remaining voters, who are a majority of the new configuration only. Clients send requests to both sides. Later
 * some of the other members return.
 */
function partitionedJointChange(
  { electionTimeoutMs: timeout, chaosMs, members, asking }: EpisodeContext<RaftOperation>,
  voters: readonly string[],
): Arbitrary<Episode<RaftOperation>> {
  const requestsMs = fc.array(fc.integer({ min: 1, max: timeout * 2 }), { minLength: 1, maxLength: 4 });
  return fc
    .record({
      atMs: episodeStartMs(chaosMs, timeout),
      stay: fc.subarray([...voters], { minLength: 1, maxLength: Math.max(1, Math.floor((voters.length - 1) / 2)) }),
      kind: fc.constantFrom("removeMember", "demoteVoter"),
      cutMs: fc.integer({ min: -2, max: 5 }),
      lasts: fc.integer({ min: 1, max: 4 }),
      requestsMs,
      reader: fc.constantFrom(...members),
      rejoin: fc.boolean(),
    })
    .map(({ atMs, stay, kind, cutMs, lasts, requestsMs, reader, rejoin }) => {
      const leaving = voters.filter((id) => !stay.includes(id));
      const change = (at: number, kind: Change["kind"]): RaftOperation[] => {
        const changes = leaving.map((member) => ({ kind, member }));
        return changes.length === 0 ? [] : [{ kind: "changeMembership", atMs: at, to: "leader", changes, joint: true }];
      };
      const endMs = atMs + timeout * (lasts + 3);
      const workload = change(atMs, kind);
      for (const afterMs of requestsMs) {
        workload.push(asking.write(atMs + afterMs, "leader", 1));
        if (asking.read === null) continue;
        for (const to of ["leader", "staleLeader", reader]) workload.push(asking.read(atMs + afterMs + 1, to));
      }
      if (rejoin) workload.push(...change(endMs, kind === "removeMember" ? "addVoter" : "promoteLearner"));
      const durationMs = timeout * lasts;
      const cut = { atMs: Math.max(0, atMs + cutMs), side: stay, direction: "both", durationMs } as const;
      return { faults: [{ kind: "partition", ...cut }], workload };
    });
}

/**
 * The leader becomes unavailable, and clients send every kind of request to the members that are campaigning. Before a
 * long outage, one member lags, so that one of its reads waits for an entry and another for the leader.
 */
function requestsDuringElection(context: EpisodeContext<RaftOperation>): Arbitrary<Episode<RaftOperation>> {
  const { electionTimeoutMs: timeout, chaosMs, members, asking } = context;
  return fc
    .record({
      atMs: episodeStartMs(chaosMs, timeout),
      durationMs: fc.integer({ min: timeout, max: timeout * 4 }),
      at: fc.constantFrom("election/pre-vote-started", "election/started"),
      target: fc.constantFrom(...members),
    })
    .map(({ atMs, durationMs, at, target }) => {
      const request = { atMs, on: { effect: "note", detail: at, nth: 1, edge: "after" }, to: "self" } as const;
      const workload: RaftOperation[] = [{ kind: "propose", ...request, command: "c", count: 1 }];
      if (asking.read !== null) workload.push({ kind: "read", ...request });
      if (asking.transfer !== null) workload.push({ kind: "transferLeadership", ...request, target });
      const faults: Fault[] = [{ kind: "pause", atMs, target: "leader", durationMs }];
      if (asking.read !== null && durationMs > timeout * 3.5) {
        const before = (share: number) => Math.max(0, atMs - Math.ceil(timeout * share));
        faults.push({
          kind: "clog",
          atMs: before(0.3),
          from: "leader",
          to: target,
          messages: ["appendEntries"],
          durationMs,
        });
        workload.push(
          asking.write(before(0.2), "leader", 1),
          asking.read(before(0.1), target),
          asking.read(atMs, target),
        );
      }
      return { faults, workload };
    });
}

/**
 * The leader dies just after it has told a client that an entry is committed, and before all others know it. Clients
 * ask the next leader at once.
 */
function leaderDiesAfterReply(context: EpisodeContext<RaftOperation>): Arbitrary<Episode<RaftOperation>> {
  const { electionTimeoutMs: timeout, chaosMs, members, asking } = context;
  return fc
    .record({
      atMs: episodeStartMs(chaosMs, timeout),
      count: fc.integer({ min: 1, max: 3 }),
      nth: fc.integer({ min: 1, max: 3 }),
      mode: fc.constantFrom("crash", "kill"),
      downMs: fc.oneof(fc.integer({ min: 1, max: 20 }), fc.integer({ min: timeout, max: timeout * 4 })),
      delayedMembers: fc.subarray([...members]),
    })
    .map(({ atMs, count, nth, mode, downMs, delayedMembers }) => {
      const on = { effect: "reply", detail: "committed", nth: Math.min(nth, count), edge: "after" } as const;
      return {
        faults: [
          outage(mode, { atMs, on }, "self", downMs),
          // The append arrives, but not the message after it, which has the commit index.
          ...delayedMembers.map((to): Fault => {
            const answered = { effect: "send", detail: "appendEntriesReply", nth: 1, edge: "after" } as const;
            return { kind: "clog", atMs, on: answered, from: "leader", to, durationMs: timeout * 2 };
          }),
        ],
        workload: [
          asking.write(atMs, "leader", count),
          ...(asking.read === null ? [] : [asking.read(atMs, "self", ON_ELECTED)]),
        ],
      };
    });
}
