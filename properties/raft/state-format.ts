import { isObject } from "../../models/kernel/index.ts";
import type { StateFormat } from "../../src/engine/checkers/state-format.ts";
import type { MemberState } from "./raft-property.ts";

const ROLES: readonly unknown[] = ["follower", "preCandidate", "candidate", "leader"] satisfies MemberState["role"][];

/** The fields of a member's state. They are listed as a record, so that the compiler reports a missing field. */
const FIELDS: Record<keyof MemberState, true> = {
  config: true,
  role: true,
  currentTerm: true,
  votedFor: true,
  leaderId: true,
  log: true,
  snapshot: true,
  commitIndex: true,
  lastApplied: true,
  application: true,
  configurations: true,
  votes: true,
  leader: true,
  pendingProposals: true,
  forwardedReads: true,
  leaderContactAt: true,
};
const FIELD_NAMES = Object.keys(FIELDS);

/**
 * Recognizes a process state that has the Raft fields `role` and `currentTerm`. Properties that read only these two
 * fields register this format, so that using them on other processes is an error instead of a vacuous pass.
 */
export const ROLE_AND_TERM: StateFormat = {
  owner: "a member of the Raft model",
  advice:
    "For a Raft of your own, give simulate the option raft: (node) => ({ term, role, log, commitIndex }); see docs/guides/invariants.md",
  matches: ({ state }) => isObject(state) && ROLES.includes(state["role"]) && Number.isInteger(state["currentTerm"]),
};

/**
 * Recognizes the whole state of a member of the built-in Raft model. Properties that need that state register this
 * format, so that using them on other processes is an error instead of a vacuous pass.
 */
export const RAFT_STATE: StateFormat = {
  ...ROLE_AND_TERM,
  matches: (process) =>
    ROLE_AND_TERM.matches(process) && FIELD_NAMES.every((field) => field in (process.state as object)),
};
