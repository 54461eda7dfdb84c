import { membersConverge as raftMembersConverge } from "../raft/members-converge.ts";
import { onMembers, type StoreProperty } from "./store-property.ts";

/**
 * Checks that all running members of a store eventually apply everything in the leader's log. `store/same-content`
 * compares the content that they then have.
 */
export const membersConverge: StoreProperty = onMembers(raftMembersConverge);
