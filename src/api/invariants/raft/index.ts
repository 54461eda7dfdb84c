/** The option `raft`: the properties of Raft for a user's own implementation, and faults that are aimed at its leader. */
import type { MachineTypes } from "../../../../models/kernel/index.ts";
import { electionSafety } from "../../../../properties/raft/election-safety.ts";
import { leaderAppendOnly } from "../../../../properties/raft/leader-append-only.ts";
import { leaderCompleteness } from "../../../../properties/raft/leader-completeness.ts";
import { entryAt } from "../../../../properties/raft/log.ts";
import { logMatching } from "../../../../properties/raft/log-matching.ts";
import { remembered } from "../../../../properties/raft/memory.ts";
import { monotonicTerms } from "../../../../properties/raft/monotonic-terms.ts";
import { leaderDeposedWithEntriesInFlight } from "../../../../properties/raft/sometimes/leader-deposed-with-entries-in-flight.ts";
import { twoLeadersAtOnce } from "../../../../properties/raft/sometimes/two-leaders-at-once.ts";
import { stateMachineSafetyOfEntries } from "../../../../properties/raft/state-machine-safety.ts";
import type { Property } from "../../../engine/checkers/property.ts";
import type { System } from "../../../engine/simulator/system.ts";
import { type RaftMember, resolveRole } from "../../../raft-suites/members/raft-members.ts";
import { runningProcesses } from "../../properties.ts";
import { fromModel, type MemberProperty } from "./cluster.ts";
import { earlierTermsAreCommittedSafely } from "./earlier-terms.ts";
import { leaderIsFollowed, logsConverge } from "./liveness.ts";
import { oneChangeAtATime, voterAdded, voterRemoved, votersAgree, votersConverge } from "./membership.ts";
import { observeRaft } from "./properties.ts";
import { committedByQuorum, electedByVoters } from "./quorums.ts";
import { replacedEntriesStayRemoved, snapshotSituation, snapshotsAreCommitted, statesAgree } from "./snapshots.ts";
import { type RaftOption, type RaftReader, raftReaders, statusIfReadable } from "./status.ts";

/**
 * The property that a member's term never decreases while it runs. Across a restart, it only requires terms that the
 * member has led: a correct member may lose a term that it has not stored yet, and may show term 0 while it reads its
 * disk, but it stores a term before it leads in it.
 */
const termsNeverGoBack: MemberProperty = {
  id: "raft/monotonic-terms",
  kind: "always",
  source: monotonicTerms.source,
  monitor(members, context) {
    const inOneStart = fromModel(monotonicTerms).monitor(members, context);
    return {
      onChange(member, before) {
        inOneStart.onChange?.(member, before);
        const { id, ledBeforeRestart: led } = member;
        const { role, currentTerm: term } = member.state;
        if (role !== "follower" && term < led)
          context.violate(`${id} is a ${role} in term ${term} after a restart, but it has led term ${led}`, {
            member: id,
            led,
            restarted: term,
          });
      },
    };
  },
};

const leaderChanges: MemberProperty = {
  id: "raft/sometimes/leader-changes",
  kind: "sometimes",
  source: "Raft 5.2: leaders fail, and others are elected",
  monitor(_members, context) {
    const first = remembered<{ id?: string }>(context, {});
    return {
      onChange({ id, state }) {
        if (state.role !== "leader") return;
        first.id ??= id;
        if (id !== first.id) context.reach();
      },
    };
  },
};

/**
 * Creates a `sometimes` property that is reached when an entry is committed.
 *
 * @param isElection whether an election must follow the commit, as is needed to test Leader Completeness
 */
function commitSituation(id: string, source: string, isElection: boolean): MemberProperty {
  return {
    id: `raft/sometimes/${id}`,
    kind: "sometimes",
    source,
    monitor(_members, context) {
      const past = remembered(context, { hasCommitted: false });
      return {
        onChange({ state }, before) {
          if (past.hasCommitted && state.role === "leader" && before.role !== "leader") context.reach();
          // The step that commits an entry may also compact it.
          const entry = entryAt(state.log, state.commitIndex) ?? entryAt(before.log, state.commitIndex);
          // Some logs begin with a placeholder of term 0, which counts as committed.
          past.hasCommitted ||= (entry?.term ?? 0) > 0;
          if (past.hasCommitted && !isElection) context.reach();
        },
      };
    },
  };
}

/**
 * Returns the properties for a user's Raft. If one step violates several, the first in the list is reported.
 *
 * @param canFailOver whether there are faults and several processes, in which case a campaign must see a leader
 *   replaced
 * @param isExact whether the members are state machines; see {@link RaftReader.isExact}
 */
export function raftInvariants<T extends MachineTypes>(
  option: RaftOption<T>,
  canFailOver: boolean,
  isExact: boolean,
): readonly Property<T>[] {
  return raftReaders(option, isExact).flatMap((reader) => groupInvariants(reader, canFailOver));
}

function groupInvariants<T extends MachineTypes>(reader: RaftReader<T>, canFailOver: boolean): readonly Property<T>[] {
  const ofLog = (...properties: readonly MemberProperty[]) => (reader.hasLog ? properties : []);
  const { hasSnapshots, hasMembership, isExact } = reader;
  return observeRaft(reader, [
    fromModel(electionSafety),
    ...ofLog(...[leaderAppendOnly, logMatching, leaderCompleteness, stateMachineSafetyOfEntries].map(fromModel)),
    ...(hasSnapshots ? [snapshotsAreCommitted, statesAgree] : []),
    termsNeverGoBack,
    ...(isExact ? ofLog(earlierTermsAreCommittedSafely) : []),
    ...(hasMembership ? [electedByVoters, committedByQuorum] : []),
    ...(isExact && hasMembership ? [oneChangeAtATime] : []),
    ...(isExact && hasMembership && hasSnapshots ? [votersAgree] : []),
    ...(isExact && hasSnapshots ? [replacedEntriesStayRemoved] : []),
    leaderIsFollowed,
    ...ofLog(logsConverge),
    ...(hasMembership ? [votersConverge] : []),
    { ...leaderChanges, required: canFailOver },
    { ...fromModel(twoLeadersAtOnce), required: false },
    ...ofLog(
      { ...commitSituation("entry-committed", "Raft 5.3: log replication", false), required: true },
      { ...commitSituation("election-after-commit", "Raft 5.4.1: election restriction", true), required: canFailOver },
      { ...fromModel(leaderDeposedWithEntriesInFlight), required: false },
    ),
    ...(hasSnapshots
      ? [
          { ...snapshotSituation("snapshot-taken", "Raft 7: log compaction", false), required: true },
          { ...snapshotSituation("snapshot-installed", "Raft fig. 13: InstallSnapshot", true), required: canFailOver },
        ]
      : []),
    ...(reader.changesVoters ? [voterAdded, voterRemoved] : []),
  ]);
}

/** Returns the roles at which generated faults are aimed: `leader`, or `leader:NAME` for each group. */
export function raftRoles<T extends MachineTypes>(option: RaftOption<T>): readonly string[] {
  return raftReaders(option).map(({ group }) => (group === null ? "leader" : `leader:${group}`));
}

/** Finds the process that has a role when a fault is injected. A role without a group refers to the first group. */
export function raftResolver<T extends MachineTypes>(option: RaftOption<T>): System<T>["resolve"] {
  const readers = raftReaders(option);
  return (target, processes) => {
    const [role = "", name] = target.split(":");
    const reader = readers.find(({ group }) => name === undefined || group === name);
    if (reader === undefined) return null;
    const members = runningProcesses(processes).flatMap((process) => {
      const status = statusIfReadable(reader, process);
      return status ? [{ id: process.id, status: "up", state: { role: status.role, currentTerm: status.term } }] : [];
    });
    return resolveRole(role, members as RaftMember[]);
  };
}
