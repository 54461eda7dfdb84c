import { raftRules } from "../../../../models/raft/index.ts";
import { storeMember } from "../../../../models/store/index.ts";
import { COMMANDS } from "../../../../properties/store/commands.ts";

/** In a module of its own, so that a suite with edits in other models keeps this very machine. */
export const MEMBER = storeMember(raftRules, COMMANDS);
