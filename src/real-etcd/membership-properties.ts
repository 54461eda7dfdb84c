/** The properties of membership changes, and the quorums that real members need. */
import { isQuorum, takesPart } from "../../properties/raft/quorum.ts";
import { isLeading, membersOf, type StoreProcess, type StoreProperty } from "../../properties/store/store-property.ts";
import { asClusterResponse, describeChange } from "./cluster-calls.ts";
import type { RealMemberState } from "./member.ts";
import { type Change, describeConfiguration, membershipIn } from "./membership.ts";

const SOURCE = "etcd, runtime reconfiguration";

/** Returns the voters and learners that must make progress. */
export function activeMembers(processes: readonly StoreProcess[]): readonly StoreProcess[] {
  return membersOf(processes).filter((member) => takesPart(member) && membershipIn(processes).has(member.id));
}

/** Returns the reason why the current configuration has no quorum, or null. */
export function lackOfQuorum(processes: readonly StoreProcess[]): string | null {
  const { current } = membershipIn(processes);
  const left = processes.flatMap(({ id, status, apart }) => (status === "dead" || apart === true ? [] : id));
  if (isQuorum(current, left)) return null;
  const lost = current.voters.filter((id) => !left.includes(id));
  return `no quorum is left: without ${lost.join(", ")}, too few of the voters ${current.voters.join(", ")} remain`;
}

/** Whether the remaining members are a quorum of each configuration that one of them may still use. */
export function survivesLoss(lost: ReadonlySet<string>, processes: readonly StoreProcess[]): boolean {
  const membership = membershipIn(processes);
  const left = processes.filter(({ id }) => membership.has(id) && !membership.leaving.has(id) && !lost.has(id));
  const oldest = Math.min(...left.map(({ state }) => (state as RealMemberState).wal.commitIndex));
  const ids = left.map(({ id }) => id);
  return membership.since(oldest).every((configuration) => isQuorum(configuration, ids));
}

const changesTakeEffect: StoreProperty = {
  id: "real/changes-take-effect",
  kind: "always",
  summary: "Each acknowledged change of the membership was applied, and was valid at its place in the log.",
  source: SOURCE,
  monitor: (context) => ({
    onReply({ id }, call, response) {
      const { isOk, change: asked } = asClusterResponse(response) ?? {};
      if (!isOk || !asked) return;
      const { versions } = membershipIn(context.processes);
      if (!versions.some(({ change }) => change?.kind === asked.kind && change.member === asked.member))
        context.violate(`${id} acknowledges ${describeChange(asked)}, but no applied entry makes that change`, {
          call,
        });
    },
  }),
};

const memberListsAgree: StoreProperty = {
  id: "real/member-lists-agree",
  kind: "eventually",
  summary: "After a change of the membership, every voter lists the members that the log gives.",
  source: SOURCE,
  monitor({ processes }) {
    const lists = new Map<string, string>();
    return {
      onReply({ id }, _call, response) {
        const answer = asClusterResponse(response);
        if (answer?.isOk && answer.change === null) lists.set(id, answer.text);
      },
      pending() {
        const expected = describeConfiguration(membershipIn(processes).current);
        const other = listingVoters(processes).find((id) => lists.get(id) !== expected);
        return other === undefined
          ? null
          : `${other} has listed ${lists.get(other) ?? "no members"}, but the log gives ${expected}`;
      },
    };
  },
};

/** Returns the members that are asked for their member lists after the faults. */
export function listingVoters(processes: readonly StoreProcess[]): readonly string[] {
  const { versions, current } = membershipIn(processes);
  return versions.length === 1
    ? []
    : activeMembers(processes).flatMap(({ id }) => (current.voters.includes(id) ? id : []));
}

/** Creates a situation that a campaign with real members must reach. */
export function situation(name: string, source: string, monitor: StoreProperty["monitor"]): StoreProperty {
  return { id: `real/sometimes/${name}`, kind: "sometimes", source, required: true, monitor };
}

/** Creates a situation that is reached if `fits` holds for the member that the latest change is about. */
function changed(name: string, kind: Change["kind"], fits: (member: StoreProcess) => boolean): StoreProperty {
  return situation(name, SOURCE, (context) => {
    const { versions } = membershipIn(context.processes);
    return {
      onStep(process, before) {
        const { change } = versions.at(-1)!;
        if (change?.kind === kind && change.member === process.id && fits({ ...process, state: before }))
          context.reach();
      },
    };
  });
}

export const MEMBERSHIP_PROPERTIES: readonly StoreProperty[] = [
  changesTakeEffect,
  memberListsAgree,
  changed("spare-joined", "addMember", ({ state }) => (state as RealMemberState).raft.lastApplied > 0),
  changed("learner-promoted", "promoteMember", () => true),
  changed("leader-removed", "removeMember", isLeading),
];
