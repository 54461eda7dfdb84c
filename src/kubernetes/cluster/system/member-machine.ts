import { raftRules } from "../../../../models/raft/index.ts";
import { storeMember } from "../../../../models/store/index.ts";
import { COMMANDS } from "../../../../properties/store/commands.ts";

/**
 * The machine of a store member. It has its own module so that a suite that edits other models still uses this same
 * instance.
 */
export const MEMBER = storeMember(raftRules, COMMANDS);
