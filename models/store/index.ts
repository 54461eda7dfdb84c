import type { Machine } from "../kernel/index.ts";
import { storeDisk } from "./backend.ts";
import { boot, step } from "./member.ts";
import type { Command, CommandText, MemberRules, MemberTypes, RaftRules } from "./types.ts";

export { STORE_NOTES } from "./notes.ts";
export { INITIAL_STORE } from "./state.ts";
export * from "./types.ts";

export const JSON_COMMANDS: CommandText = {
  read: (text) => JSON.parse(text) as Command,
  write: (command) => JSON.stringify(command),
};

/**
 * A member of a replicated key-value store with the semantics of etcd v3. The README has the rules, and what is not
 * modelled.
 *
 * @param raft the Raft that replicates the store
 * @param commands how commands are written; a member never changes a command that it has read
 */
export function storeMember(raft: RaftRules, commands: CommandText = JSON_COMMANDS): Machine<MemberTypes> {
  const rules: MemberRules = { ...raft, commands };
  return {
    boot: (durable, config, clock) => boot(rules, durable, config, clock),
    step: (state, input) => step(rules, state, input),
    disk: storeDisk(rules),
  };
}
