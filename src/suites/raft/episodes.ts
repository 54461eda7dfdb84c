import { type Arbitrary, fc } from "../../harness/fast-check.ts";
import type { Fault } from "../../simulator/faults.ts";
import {
  type Episode,
  type EpisodeContext,
  episodeStartMs,
  leadershipTransfer,
  ON_ELECTED,
  type OperationFactory,
  raftEpisodes,
} from "../shared/episodes.ts";
import { lateHeartbeatReplies } from "../shared/late-answers.ts";
import type { RaftOperation } from "./scenario.ts";

/** The kinds of operation that a run may have beside proposals. */
export interface EnabledOperations {
  readonly reads: boolean;
  readonly changes: boolean;
  readonly transfers: boolean;
}

/** A random episode at a random time of the chaos. */
export function raftEpisode(
  setting: Omit<EpisodeContext<RaftOperation>, "asking"> & { readonly voters: readonly string[] },
  having: EnabledOperations,
): Arbitrary<Episode<RaftOperation>> {
  const asking = askingOf(having);
  const full = { ...setting, asking };
  const kinds = raftEpisodes(full);
  kinds.push(lastAnswer(full), askedAmidElection(full));
  if (asking.read !== null) kinds.push(lateHeartbeatReplies(full, asking.read));
  if (having.changes) {
    kinds.push(changesUnderWay(full), splitChange(full, setting.voters));
    const others = setting.members.slice(setting.voters.length);
    if (others.length > 0) kinds.push(replacement(full, setting.voters, others));
  }
  if (asking.transfer !== null) kinds.push(leadershipTransfer(full, asking.transfer));
  return fc.oneof(...kinds);
}

function askingOf({ reads, changes, transfers }: EnabledOperations): OperationFactory<RaftOperation> {
  return {
    write: (atMs, to, count) => ({ kind: "propose", atMs, to, command: "c", count }),
    read: reads ? (atMs, to, on) => ({ kind: "read", atMs, ...(on === undefined ? {} : { on }), to }) : null,
    transfer: transfers ? (atMs, target) => ({ kind: "transferLeadership", atMs, to: "leader", target }) : null,
    demote: changes
      ? (atMs, member, joint) => ({
          kind: "changeMembership",
          atMs,
          to: "leader",
          changes: [{ kind: "demoteVoter", member }],
          joint,
        })
      : null,
  };
}

type Change = Extract<RaftOperation, { kind: "changeMembership" }>["changes"][number];

/** Changes that follow each other and concern one member. */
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
function changesUnderWay({
  electionTimeoutMs: timeout,
  chaosMs,
  members,
  asking,
}: EpisodeContext<RaftOperation>): Arbitrary<Episode<RaftOperation>> {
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

/**
 * A voter permanently loses its disk, and a member with another id takes its place: in one change, or in one after the
 * other. Then the next voter may follow.
 */
function replacement(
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
      how: fc.constantFrom("atOnce", "removedFirst", "asLearner"),
      gaps: fc.tuple(gap, gap, gap),
      next: fc.constantFrom("leader", ...voters),
    })
    .map(({ atMs, lost, substitute, how, gaps, next }) => {
      const remove = { kind: "removeMember", member: lost } as const;
      const add = { kind: "addVoter", member: substitute } as const;
      const learn = { kind: "addLearner", member: substitute } as const;
      const promote = { kind: "promoteLearner", member: substitute } as const;
      const steps: Change[][] =
        how === "atOnce"
          ? [[add, remove]]
          : how === "removedFirst"
            ? [[remove], [add]]
            : [[remove], [learn], [promote]];
      const workload: RaftOperation[] = [asking.write(atMs, "leader", 3)];
      let at = atMs;
      for (const [i, changes] of steps.entries()) {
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
 * Most voters are removed or demoted at once. In the middle of that, the leader is cut off together with the voters
 * that stay, who are a majority of the new half only. Clients ask both sides. Later some of the others return.
 */
function splitChange(
  { electionTimeoutMs: timeout, chaosMs, members, asking }: EpisodeContext<RaftOperation>,
  voters: readonly string[],
): Arbitrary<Episode<RaftOperation>> {
  const askedMs = fc.array(fc.integer({ min: 1, max: timeout * 2 }), { minLength: 1, maxLength: 4 });
  return fc
    .record({
      atMs: episodeStartMs(chaosMs, timeout),
      stay: fc.subarray([...voters], { minLength: 1, maxLength: Math.max(1, Math.floor((voters.length - 1) / 2)) }),
      kind: fc.constantFrom("removeMember" as const, "demoteVoter" as const),
      cutMs: fc.integer({ min: -2, max: 5 }),
      lasts: fc.integer({ min: 1, max: 4 }),
      askedMs,
      reader: fc.constantFrom(...members),
      back: fc.boolean(),
    })
    .map(({ atMs, stay, kind, cutMs, lasts, askedMs, reader, back }) => {
      const gone = voters.filter((id) => !stay.includes(id));
      const change = (at: number, changes: Change[]): RaftOperation[] =>
        changes.length === 0 ? [] : [{ kind: "changeMembership", atMs: at, to: "leader", changes, joint: true }];
      const endMs = atMs + timeout * (lasts + 3);
      const workload = change(
        atMs,
        gone.map((member) => ({ kind, member })),
      );
      for (const afterMs of askedMs) {
        workload.push(asking.write(atMs + afterMs, "leader", 1));
        if (asking.read === null) continue;
        for (const to of ["leader", "staleLeader", reader]) workload.push(asking.read(atMs + afterMs + 1, to));
      }
      if (back)
        workload.push(
          ...change(
            endMs,
            gone.map((member) => ({ kind: kind === "removeMember" ? "addVoter" : "promoteLearner", member })),
          ),
        );
      const durationMs = timeout * lasts;
      const cut: Fault = {
        kind: "partition",
        atMs: Math.max(0, atMs + cutMs),
        side: stay,
        direction: "both",
        durationMs,
      };
      return { faults: [cut], workload };
    });
}

/** The leader disappears, and clients put every kind of request to the members that campaign. */
function askedAmidElection({
  electionTimeoutMs: timeout,
  chaosMs,
  members,
  asking,
}: EpisodeContext<RaftOperation>): Arbitrary<Episode<RaftOperation>> {
  return fc
    .record({
      atMs: episodeStartMs(chaosMs, timeout),
      durationMs: fc.integer({ min: timeout, max: timeout * 4 }),
      at: fc.constantFrom("election/pre-vote-started", "election/started"),
      target: fc.constantFrom(...members),
    })
    .map(({ atMs, durationMs, at, target }) => {
      const asked = { atMs, on: { effect: "note", detail: at, nth: 1, edge: "after" }, to: "self" } as const;
      const workload: RaftOperation[] = [{ kind: "propose", ...asked, command: "c", count: 1 }];
      if (asking.read !== null) workload.push({ kind: "read", ...asked });
      if (asking.transfer !== null) workload.push({ kind: "transferLeadership", ...asked, target });
      return { faults: [{ kind: "pause", atMs, target: "leader", durationMs }], workload };
    });
}

/**
 * The leader dies just after it has told a client that an entry is committed, and before all others know it. Clients
 * ask the next leader at once.
 */
function lastAnswer({
  electionTimeoutMs: timeout,
  chaosMs,
  members,
  asking,
}: EpisodeContext<RaftOperation>): Arbitrary<Episode<RaftOperation>> {
  return fc
    .record({
      atMs: episodeStartMs(chaosMs, timeout),
      count: fc.integer({ min: 1, max: 3 }),
      nth: fc.integer({ min: 1, max: 3 }),
      how: fc.constantFrom("crash" as const, "kill" as const),
      downMs: fc.oneof(fc.integer({ min: 1, max: 20 }), fc.integer({ min: timeout, max: timeout * 4 })),
      unheard: fc.subarray([...members]),
    })
    .map(({ atMs, count, nth, how, downMs, unheard }) => {
      const on = { effect: "reply", detail: "committed", nth: Math.min(nth, count), edge: "after" } as const;
      const death = { atMs, on, target: "self", downMs };
      return {
        faults: [
          how === "crash" ? { kind: how, ...death, torn: false } : { kind: how, ...death },
          // The append arrives, but not the message after it, which has the commit index.
          ...unheard.map((to): Fault => {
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
