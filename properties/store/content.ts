/** Functions that read the content of a store, for properties. They share no code with the model's. */
import { mapDifference, mapEach } from "../../models/kernel/index.ts";
import type { Key, KeyRange, KeyValue, Lease, StoreState } from "../../models/store/types.ts";
import { currentLeader, inForce, isQuorum } from "../raft/quorum.ts";
import type { Member as RaftMember } from "../raft/raft-property.ts";
import type { StoreLedger } from "./ledger.ts";
import { membersOf, raftViewOf, type StoreContext } from "./store-property.ts";

/** The current version of a key, or null. */
export function liveVersion(versions: readonly KeyValue[] | undefined): KeyValue | null {
  const last = versions === undefined ? undefined : versions[versions.length - 1];
  return last === undefined || last.version === 0 ? null : last;
}

/** The keys that exist in a range, in order, each with its current version. The range defaults to all keys. */
export function liveKeys({ keys }: StoreState, range?: KeyRange): (readonly [Key, KeyValue])[] {
  const found: (readonly [Key, KeyValue])[] = [];
  mapEach(keys, range?.key ?? "", range?.rangeEnd ?? null, (versions, key) => {
    const kv = liveVersion(versions);
    if (kv !== null) found.push([key, kv]);
  });
  return found;
}

/** Callbacks for the keys and leases that differ between two contents of a store. */
export interface ContentDifference {
  key(key: Key, left: KeyValue | null, right: KeyValue | null): void;
  lease(id: string, left: Lease | undefined, right: Lease | undefined): void;
}

/**
 * Compares two states of the key-value store, and calls `visit` for each key whose current version differs, and for
 * each lease that differs.
 */
export function eachDifference(left: StoreState, right: StoreState, visit: ContentDifference): void {
  if (left.keys !== right.keys)
    mapDifference(left.keys, right.keys, (key, before, after) => {
      const old = liveVersion(before);
      const now = liveVersion(after);
      if (old !== now) visit.key(key, old, now);
    });
  if (left.leases !== right.leases) mapDifference(left.leases, right.leases, visit.lease);
}

/**
 * The content of the store at the end of a run, and the member that has it: the leader, if a quorum is up and the
 * leader has applied everything that any member has. Null if no member has to have the final content.
 */
export function finalContent(
  context: StoreContext,
  ledger: StoreLedger,
): { member: string; content: StoreState } | null {
  const members = membersOf(context.processes);
  const views: RaftMember[] = members.map(raftViewOf);
  const leader = currentLeader(views);
  if (leader === null) return null;
  const up = members.filter(({ status }) => status === "up").map(({ id }) => id);
  if (!isQuorum(inForce(leader.state), up)) return null;
  const found = members.find(({ id }) => id === leader.id)!;
  if (found.state.raft.lastApplied < ledger.upTo) return null;
  return { member: found.id, content: found.state.raft.application };
}
