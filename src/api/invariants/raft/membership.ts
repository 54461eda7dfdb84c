/** The current members of a user's Raft that reports its voters, and the properties of those voters. */
import type { MachineTypes } from "../../../../models/kernel/index.ts";
import type { Index, Term } from "../../../../models/raft/types.ts";
import { configurationInForce } from "../../../../properties/raft/configuration-in-force.ts";
import { sameMembers } from "../../../../properties/raft/log.ts";
import { remembered } from "../../../../properties/raft/memory.ts";
import { oneChangePending } from "../../../../properties/raft/one-change-pending.ts";
import { currentLeader, isMajority, takesPart } from "../../../../properties/raft/quorum.ts";
import { joinNames, quoteValue } from "../../../engine/narration/text.ts";
import { propertyMistake } from "../functions.ts";
import type { MemberProperty } from "./cluster.ts";
import type { ObservedMember } from "./member.ts";
import { type CheckedStatus, lastIndexOf } from "./status.ts";

/** The members to which the liveness properties apply, and the voters among them. */
export interface Membership<T extends MachineTypes> {
  readonly members: readonly ObservedMember<T>[];
  readonly voters: readonly ObservedMember<T>[];
}

/**
 * Returns the current membership according to the leader's configuration, or else that of the best candidate. A member's
 * own view does not count, because it may never learn that it was removed.
 */
export function membershipOf<T extends MachineTypes>(all: readonly ObservedMember<T>[]): Membership<T> {
  const counted = all.filter(({ reported }) => reported !== null);
  const configured = counted.filter(({ reported }) => reported?.voters?.length);
  const leader = currentLeader(configured.map(({ view }) => view));
  const status = (configured.find(({ view }) => view === leader) ?? configured.sort(compareCandidates)[0])?.reported;
  if (!status) return { members: counted, voters: counted };
  const named = [...status.voters!, ...status.learners];
  const ids = all.map(({ id }) => id);
  const unknown = named.find((name) => !ids.includes(name));
  if (unknown !== undefined)
    throw propertyMistake(
      all[0]!.optionName,
      `${quoteValue(unknown)} is among the voters or learners: expected ${joinNames(ids)}`,
    );
  return {
    members: all.filter(({ id }) => named.includes(id)),
    voters: all.filter(({ id }) => status.voters!.includes(id)),
  };
}

/**
 * Puts first the running member with the latest log, for which all others may vote. Of two equal logs, the one that is
 * committed further has the later voters, if changes take effect when they are applied.
 */
function compareCandidates<T extends MachineTypes>(one: ObservedMember<T>, other: ObservedMember<T>): number {
  const [a, b] = [one.reported!, other.reported!];
  const [termOfA, termOfB] = [a, b].map(({ log, snapshot }) => (log.at(-1) ?? snapshot)?.term);
  return (
    Number(takesPart(other)) - Number(takesPart(one)) ||
    (termOfA === undefined || termOfB === undefined ? 0 : termOfB - termOfA) ||
    lastIndexOf(b) - lastIndexOf(a) ||
    b.commitIndex - a.commitIndex
  );
}

/** Returns a member's voters in order. The halves of a joint configuration may list one twice. */
export function votersOf({ voters }: CheckedStatus): readonly string[] {
  return [...new Set(voters)].sort();
}

export function haveSameVoters(one: CheckedStatus, other: CheckedStatus): boolean {
  return one.voters === other.voters || !(hasOthers(one, other) || hasOthers(other, one));
}

/**
 * Whether a member has voters, and has committed its whole log. Its voters then do not depend on whether a configuration
 * takes effect when it is appended or when it is committed.
 */
function hasSettledVoters(status: CheckedStatus): boolean {
  return status.voters!.length > 0 && status.commitIndex === lastIndexOf(status);
}

/** The property that members have the same voters after they have applied the same log. */
export const votersAgree: MemberProperty = {
  id: "raft/voters-agree",
  kind: "always",
  source: configurationInForce.source,
  monitor(_members, context) {
    /** A member that joins may begin with other voters, so only members that began with the same ones are compared. */
    const initial = remembered(context, new Map<string, string>());
    const firstAt = remembered(context, new Map<string, { readonly id: string; readonly voters: readonly string[] }>());
    return {
      onStatus(member, status) {
        const { id } = member;
        const { index } = status.applied!;
        if (!initial.has(id)) initial.set(id, votersOf(status).join());
        if (!hasSettledVoters(status) || index !== status.commitIndex) return;
        if (member.isRecovering || member.mayUndo(index)) return;
        const voters = votersOf(status);
        const key = `${index} ${initial.get(id)}`;
        const first = firstAt.getOrInsert(key, { id, voters });
        if (!sameMembers(first.voters, voters))
          context.violate(
            `with its whole log applied, up to index ${index}, ${id} has the voters ${joinNames(voters)}, but ${first.id} had ${joinNames(first.voters)}`,
            { index, members: [first.id, id], voters: [first.voters, voters] },
          );
      },
    };
  },
};

/**
 * The property that a member which has committed the leader's whole log gets the leader's voters. Unlike
 * {@link votersAgree}, it allows any delay before a member applies a configuration or publishes it.
 */
export const votersConverge: MemberProperty = {
  id: "raft/voters-converge",
  kind: "eventually",
  source: configurationInForce.source,
  monitor: (all) => ({
    pending() {
      const settled = membershipOf(all).members.filter(
        (member) => takesPart(member) && hasSettledVoters(member.reported!),
      );
      const current = currentLeader(settled.map(({ view }) => view));
      const leader = settled.find(({ view }) => view === current);
      if (leader === undefined) return null;
      const wanted = leader.reported!;
      const other = settled.find(
        ({ reported }) => reported!.commitIndex === wanted.commitIndex && !haveSameVoters(reported!, wanted),
      );
      if (other === undefined) return null;
      return `${other.id} has the voters ${joinNames(votersOf(other.reported!))}, but the leader ${leader.id} has ${joinNames(votersOf(wanted))}, although both have committed their whole log, up to index ${wanted.commitIndex}`;
    },
  }),
};

/** A change of the voters that took effect in the step in which a leader appended it. */
interface Change {
  readonly term: Term;
  /** The first index that the leader has appended in that step. */
  readonly index: Index;
  readonly removesVoter: boolean;
  /** The voters before the change, or none if the leader's log had uncommitted entries, which may be changes too. */
  readonly committedVoters: readonly string[];
}

/**
 * The property that a leader has several changes of its voters pending only if it needs a quorum of each configuration,
 * as in Microsoft's CCF. Such a leader keeps all their voters, and does not commit without a majority of the old ones.
 * A status does not say which entries are changes, so only a change that takes effect when it is appended is noticed.
 */
export const oneChangeAtATime: MemberProperty = {
  id: oneChangePending.id,
  kind: "always",
  source: oneChangePending.source,
  monitor(members, context) {
    /** For each leader: the changes that were pending when it made its last one. */
    const changes = remembered(context, new Map<string, readonly Change[]>());
    return {
      onStatus({ id }, status, previous) {
        const { role, term, commitIndex } = status;
        if (role !== "leader" || previous?.role !== "leader" || previous.term !== term) return;
        const pending = (changes.get(id) ?? []).filter((one) => one.term === term && one.index > previous.commitIndex);
        const index = lastIndexOf(previous) + 1;
        if (commitIndex === previous.commitIndex && lastIndexOf(status) >= index && !haveSameVoters(previous, status)) {
          const committedVoters = hasSettledVoters(previous) ? votersOf(previous) : [];
          pending.push({ term, index, removesVoter: hasOthers(previous, status), committedVoters });
          changes.set(id, pending);
        }
        const [first, second] = pending;
        if (second === undefined) return;
        const evidence = { member: id, term, commitIndex, pending: pending.map((one) => one.index) };
        if (pending.some(({ removesVoter }) => removesVoter))
          context.violate(
            `${id}, leader of term ${term}, changes its voters at index ${index}, before it has committed the change at index ${first.index}, and does not keep the voters of each configuration`,
            evidence,
            "several",
          );
        if (commitIndex < first.index) return;
        const without = members
          .filter((one) => first.committedVoters.includes(one.id) && one.lacks(first.index, term))
          .map((one) => one.id);
        if (isMajority(first.committedVoters, without))
          context.violate(
            `${id}, leader of term ${term}, commits the change at index ${first.index} while another is pending, but it is missing at ${joinNames(without)}, a majority of the old voters`,
            { ...evidence, missingAt: without },
            "no-old-quorum",
          );
      },
    };
  },
};

export const voterAdded = changeOfVoters("voter-added", (before, after) => hasOthers(after, before));
export const voterRemoved = changeOfVoters("voter-removed", hasOthers);

function hasOthers(one: CheckedStatus, other: CheckedStatus): boolean {
  return one.voters!.some((id) => !other.voters!.includes(id));
}

function changeOfVoters(
  id: string,
  isReached: (before: CheckedStatus, after: CheckedStatus) => boolean,
): MemberProperty {
  return {
    id: `raft/sometimes/${id}`,
    kind: "sometimes",
    source: "Raft 6: cluster membership changes",
    required: true,
    monitor: (_members, context) => ({
      onStatus(_member, status, previous) {
        // Count only a leader's changes, because a follower's configuration also changes when it starts or drops
        // entries.
        if (previous?.role === "leader" && isReached(previous, status)) context.reach();
      },
    }),
  };
}
