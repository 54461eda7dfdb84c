/**
 * Five safety properties of the suite, restated as a fold, because a search can neither copy nor compare the memory of
 * a monitor. The fold holds no names of members, so that members stay interchangeable.
 */
import { type ChainState, chain } from "../../../../models/raft/index.ts";
import type { Entry, Log, RaftState, Term } from "../../../../models/raft/types.ts";
import { committedEntriesStay } from "../../../../properties/raft/committed-entries-stay.ts";
import { electionSafety } from "../../../../properties/raft/election-safety.ts";
import { leaderCompleteness } from "../../../../properties/raft/leader-completeness.ts";
import { describeEntry, entryAt, lastIndex, sameEntry } from "../../../../properties/raft/log.ts";
import { logMatching } from "../../../../properties/raft/log-matching.ts";
import { stateMachineSafety } from "../../../../properties/raft/state-machine-safety.ts";
import type { Fold } from "../../../engine/explorer/types.ts";

export const FOLDED_PROPERTIES: readonly string[] = [
  electionSafety,
  logMatching,
  leaderCompleteness,
  committedEntriesStay,
  stateMachineSafety,
].map(({ id }) => id);

export interface MemberView
  extends Pick<RaftState<ChainState>, "currentTerm" | "log" | "commitIndex" | "lastApplied" | "application"> {
  readonly isLeader: boolean;
}

/** A log from index 1 on, including its compacted entries. */
type WholeLog = readonly Entry[];

export interface History {
  /** By index - 1 and term: the whole log that ends in this entry, for each entry that any member has had. */
  readonly logs: readonly Readonly<Record<Term, WholeLog>>[];
  /** By term: the log of its leader at the election. */
  readonly leaders: Readonly<Record<Term, WholeLog>>;
  /** By index - 1: the committed entry, and the lowest term in which a member knew that it is committed. */
  readonly committed: readonly { readonly entry: Entry; readonly inTerm: Term }[];
}

type Violate = Parameters<Fold["next"]>[3];

export const raftHistory: Fold<RaftState<ChainState>, MemberView, History> = {
  initial: { logs: [], leaders: {}, committed: [] },
  view: ({ role, currentTerm, log, commitIndex, lastApplied, application }) => ({
    isLeader: role === "leader",
    currentTerm,
    log,
    commitIndex,
    lastApplied,
    application,
  }),
  next(history, before, after, violate) {
    const term = after.currentTerm;
    const log = wholeLog(history, after.log, violate);
    const isElected = after.isLeader && !(before?.isLeader === true && before.currentTerm === term);
    if (isElected && term in history.leaders) violate(electionSafety.id, `term ${term} has a second leader`);
    const logs = withEntries(history.logs, log, violate);
    const leaders = isElected ? { ...history.leaders, [term]: log } : history.leaders;
    const committed = withCommits(history.committed, log, after, violate);
    const earlierLog = before === null ? [] : wholeLog(history, before.log, violate);
    for (const [i, { entry, inTerm }] of committed.entries()) {
      const name = () => `index ${i + 1} of term ${entry.term}, which was committed in term ${inTerm}`;
      for (const [led, ofLeader] of Object.entries(leaders))
        if (Number(led) > inTerm && !has(ofLeader, i, entry))
          violate(leaderCompleteness.id, `the leader of term ${led} lacks ${name()}`);
      if (term >= inTerm && has(earlierLog, i, entry) && !has(log, i, entry))
        violate(committedEntriesStay.id, `a member in term ${term} loses ${name()}`);
    }
    checkApplication(log, after, violate);
    const isSame = logs === history.logs && leaders === history.leaders && committed === history.committed;
    return isSame ? history : { logs, leaders, committed };
  },
};

function has(log: WholeLog, position: number, entry: Entry): boolean {
  return position < log.length && sameEntry(log[position]!, entry);
}

function wholeLog({ logs }: History, log: Log, violate: Violate): WholeLog {
  const { prevIndex, prevTerm } = log;
  const compacted = prevIndex === 0 ? [] : logs[prevIndex - 1]?.[prevTerm];
  if (compacted === undefined)
    violate(logMatching.id, `a log starts after index ${prevIndex} of term ${prevTerm}, which no member has had`);
  const entries = [...(compacted ?? [])];
  for (let index = prevIndex + 1; index <= lastIndex(log); index++) entries.push(entryAt(log, index)!);
  return entries;
}

function withEntries(known: History["logs"], log: WholeLog, violate: Violate): History["logs"] {
  let logs = known;
  for (const [i, { term }] of log.entries()) {
    const other = logs[i]?.[term];
    if (other === undefined) logs = logs.toSpliced(i, 1, { ...logs[i], [term]: log.slice(0, i + 1) });
    else if (!other.every((entry, j) => has(log, j, entry)))
      violate(logMatching.id, `two logs have index ${i + 1} of term ${term}, but are not identical up to it`);
  }
  return logs;
}

function withCommits(
  known: History["committed"],
  log: WholeLog,
  { commitIndex, lastApplied, currentTerm }: MemberView,
  violate: Violate,
): History["committed"] {
  let committed = known;
  for (const [i, entry] of log.slice(0, Math.max(commitIndex, lastApplied)).entries()) {
    const other = committed[i];
    if (other !== undefined && !sameEntry(other.entry, entry))
      violate(
        stateMachineSafety.id,
        `${describeEntry(other.entry)} and ${describeEntry(entry)} are both committed at index ${i + 1}`,
      );
    else if (other === undefined || currentTerm < other.inTerm)
      committed = committed.toSpliced(i, 1, { entry, inTerm: currentTerm });
  }
  return committed;
}

/** Applied entries count as committed, so members agree if each has applied every entry up to `lastApplied` once. */
function checkApplication(log: WholeLog, { lastApplied, application }: MemberView, violate: Violate): void {
  let expected = chain.initial;
  for (const [i, entry] of log.slice(0, lastApplied).entries())
    if (entry.kind === "command") expected = chain.apply(expected, entry.command, i + 1, false).state;
  if (application.count !== expected.count || application.hash !== expected.hash)
    violate(stateMachineSafety.id, `a state machine is not in the state of the committed entries up to ${lastApplied}`);
}
