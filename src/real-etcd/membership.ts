/** Follows the configuration of a real cluster through the entries that its members apply. */
import type { Configuration } from "../../models/raft/types.ts";
import { isMember } from "../../properties/raft/quorum.ts";
import { decodeMessage } from "../programs/sandbox/grpc/messages.ts";
import type { MembershipOperation } from "../raft-suites/store/scenario.ts";
import { ETCD_TYPES, foundingIdOf, memberAt, type RawEntry } from "./messages.ts";

export interface Change {
  readonly kind: MembershipOperation["kind"];
  readonly member: string;
}

/** A configuration, with the entry that has created it. */
interface Version {
  readonly index: number;
  readonly configuration: Configuration;
  readonly change: Change | null;
}

const ENTRY_CONF_CHANGE = 1;
/** This is membership.DefaultMaxLearners. */
const LEARNERS_MAX = 1;

/** The configurations of one run. In etcd, a change takes effect when it is applied, not when it is appended. */
export class Membership {
  readonly versions: Version[];
  /** The members whose removal was requested. Such a request may take effect at any later time. */
  readonly leaving = new Set<string>();
  readonly #ids = new Map<string, string>();

  constructor(founders: readonly string[]) {
    const configuration = { voters: founders, votersOutgoing: [], learners: [], learnersNext: [] };
    this.versions = [{ index: 0, configuration, change: null }];
  }

  /** The latest configuration that any member has applied. */
  get current(): Configuration {
    return this.versions.at(-1)!.configuration;
  }

  at(index: number): Configuration {
    return this.versions.findLast((version) => version.index <= index)!.configuration;
  }

  /** Returns the configuration at an index, and all later ones. */
  since(index: number): readonly Configuration[] {
    return [this.at(index), ...this.versions.flatMap((later) => (later.index > index ? later.configuration : []))];
  }

  has(member: string): boolean {
    return isMember(this.current, member);
  }

  /** Returns etcd's id of a member. A spare that was not added gets an id that the cluster does not know. */
  idOf(member: string): string {
    return this.#ids.get(member) ?? foundingIdOf(member);
  }

  /** Like etcd, ignores a committed change that does not fit (RaftCluster.ValidateConfigurationChange). */
  apply({ type, index, data }: RawEntry): void {
    if (type !== ENTRY_CONF_CHANGE) return;
    const { action, id, context } = decodeMessage(ETCD_TYPES.lookupType("ConfChange"), data) as Record<string, string>;
    const { voters, learners } = this.current;
    const known = [...voters, ...learners].find((member) => this.idOf(member) === String(id));
    const others = (members: readonly string[]) => members.filter((member) => member !== known);
    const record = (kind: Change["kind"], member: string, lists: Partial<Configuration>) =>
      this.versions.push({ index, change: { kind, member }, configuration: { ...this.current, ...lists } });
    const { isPromote, peerURLs } = JSON.parse(context || "{}");
    if (action === "removeNode") {
      if (known !== undefined) record("removeMember", known, { voters: others(voters), learners: others(learners) });
    } else if (isPromote) {
      if (known !== undefined && learners.includes(known))
        record("promoteMember", known, { voters: [...voters, known], learners: others(learners) });
    } else {
      const member = memberAt(peerURLs[0]);
      const isLearner = action === "addLearnerNode";
      if (this.has(member) || (isLearner && learners.length >= LEARNERS_MAX)) return;
      this.#ids.set(member, String(id));
      record("addMember", member, isLearner ? { learners: [...learners, member] } : { voters: [...voters, member] });
    }
  }
}

/** Returns the membership that all members of a run share. A run's first process is a member. */
export function membershipIn(processes: readonly { readonly config: unknown }[]): Membership {
  return (processes[0]!.config as { membership(): Membership }).membership();
}

export function describeConfiguration({ voters, learners }: Pick<Configuration, "voters" | "learners">): string {
  const list = (members: readonly string[]) => members.toSorted().join(", ");
  return `the voters ${list(voters)}${learners.length === 0 ? "" : ` and the learner ${list(learners)}`}`;
}
