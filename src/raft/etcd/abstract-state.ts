import { lastIndex, lastTerm } from "../../../models/raft/log.ts";
import type { RaftState } from "../../../models/raft/types.ts";

/**
 * Returns a string that abstracts the state of a Raft cluster from member names and concrete numbers. It holds each
 * member's role, and whether its term, log and commit index are behind those of the others.
 *
 * @param states null for a member that is down
 */
export function abstractRaftState(states: readonly (RaftState<unknown> | null)[]): string {
  let [term, logTerm, commit] = [0, 0, 0];
  for (const state of states) {
    if (state === null) continue;
    term = Math.max(term, state.currentTerm);
    logTerm = Math.max(logTerm, lastTerm(state.log));
    commit = Math.max(commit, state.commitIndex);
  }
  const members = states.map((state) => {
    if (state === null) return "down";
    const { role, currentTerm, log, configurations } = state;
    const behind = `${+(currentTerm < term)}${Math.min(2, logTerm - lastTerm(log))}${Math.sign(lastIndex(log) - commit)}`;
    return `${role}${behind}${+(configurations.at(-1)!.index > commit)}`;
  });
  return [...new Set(members)].sort().join();
}
