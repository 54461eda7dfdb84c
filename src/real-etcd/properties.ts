/** The properties that judge real members. */

import type { StoreWorldTypes } from "../../models/client/types.ts";
import type { RequestId } from "../../models/kernel/index.ts";
import { validateRequest } from "../../models/store/validate.ts";
import { entryAt } from "../../properties/raft/log.ts";
import { isQuorum, takesPart } from "../../properties/raft/quorum.ts";
import { acknowledgedWritesSurvive } from "../../properties/store/acknowledged-writes-survive.ts";
import { storeProperties } from "../../properties/store/index.ts";
import { type AppliedCommand, storeLedgerOf } from "../../properties/store/ledger.ts";
import { describeCall } from "../../properties/store/linearizable-history.ts";
import {
  isClient,
  isMember,
  membersOf,
  type StoreProcess,
  type StoreProperty,
} from "../../properties/store/store-property.ts";
import { watchLedgerOf } from "../../properties/store/watch-ledger.ts";
import { raftInvariants } from "../api/invariants/raft/index.ts";
import type { ExtendedRaftStatus, RaftStatus } from "../api/invariants/raft/status.ts";
import { toKebabCase } from "../api/names.ts";
import { isReadRequest } from "../engine/checkers/models/store.ts";
import { truncate } from "../engine/narration/text.ts";
import { evidenceOfPanic, exitMessageOf } from "../programs/program-output.ts";
import { guardProperties } from "../programs/sandbox-limits.ts";
import { requestText } from "../raft-suites/members/store-narration.ts";
import { clusterStarts } from "./first-start.ts";
import type { RealMemberState } from "./member.ts";
import { membershipIn } from "./membership.ts";
import { activeMembers, MEMBERSHIP_PROPERTIES, situation } from "./membership-properties.ts";
import { storeFollowsLog } from "./store-follows-log.ts";
import { termAt } from "./wal.ts";

/** The models' properties that apply here too. They read only the clients, their messages and the applied entries. */
const REUSED = [
  "refused-calls-never-happen",
  "calls-happen-once",
  "answers-reach-their-callers",
  "linearizable-history",
  "serializable-reads",
  "accounts-balance",
  "counter-exact",
  "set-complete",
  "queue-complete",
  "calls-end",
  "watch-compaction",
  "watch-ordered",
  "watch-unique",
  "watch-filter",
  "watch-bookmarks",
  "watch-atomic",
  "watch-reliable",
  "watch-previous-value",
  "watches-catch-up",
  "lease-keys-stay",
  "lock-exclusive",
  "leases-expire",
  "client-lease-is-certain",
  "sometimes/unknown-outcome-happened",
  "sometimes/read-served-by-follower",
  "sometimes/lease-expired",
  "sometimes/lease-kept-alive",
  "sometimes/watch-resumed",
  "sometimes/watch-from-the-past",
].map((name) => `store/${name}`);

/** A real member's status is put together from its output and its files, whose parts may be of different ages. */
const NEED_CONSISTENT_STATUS = ["raft/elected-by-quorum", "raft/durable-acknowledgements", "raft/voters-converge"];

/** The prefix of the ids of the reads with which the suite fetches each member's whole content after the faults. */
export const CONTENT_PROBE = "content";

const stateOf = ({ state }: Pick<StoreProcess, "state">) => state as RealMemberState;

function statusOf(process: Pick<StoreProcess, "state">): ExtendedRaftStatus | null | undefined {
  if (process.state.kind !== "member") return null;
  const { raft, wal, configuration } = stateOf(process);
  if (raft.currentTerm === 0) return undefined;
  // In release 3.5, a lone voter needs no sync to win an election or to raise its commit index. A power failure may undo
  // both, but only until the member has applied an entry because of them.
  const isAlone = configuration.voters.length === 1;
  if (isAlone && raft.role === "leader" && entryAt(raft.log, raft.lastApplied)?.term !== raft.currentTerm)
    return undefined;
  // etcd writes a new commit index only together with later entries.
  const hasApplied = termAt(wal, raft.lastApplied) === entryAt(raft.log, raft.lastApplied)?.term;
  const written = isAlone ? Math.min(wal.commitIndex, raft.lastApplied) : wal.commitIndex;
  const commitIndex = Math.max(written, hasApplied ? raft.lastApplied : 0);
  return {
    term: raft.currentTerm,
    role: raft.role as RaftStatus["role"],
    log: wal.entries,
    firstIndex: wal.firstIndex,
    commitIndex,
    voters: configuration.voters,
    learners: configuration.learners,
  };
}

const membersDoNotCrash: StoreProperty = {
  id: "real/members-do-not-crash",
  kind: "always",
  summary: "No real member panics, or exits other than by design.",
  source: "etcd ends itself when it finds that one of its own invariants is broken",
  monitor(context) {
    const lastPrinted = new Map<string, readonly string[]>();
    const check = (process: StoreProcess) => {
      if (!isMember(process)) return;
      const { printed, exitCode, designedExit } = stateOf(process);
      if (printed.length > 0) lastPrinted.set(process.id, printed);
      const lines = lastPrinted.get(process.id) ?? [];
      if (exitCode !== null && designedExit === null)
        context.violate(`${process.id} has crashed: ${truncate(exitMessageOf(lines), 500)}`, evidenceOfPanic(lines));
    };
    return { onBoot: check, onStep: check };
  },
};

const sameEntriesApplied: StoreProperty = {
  id: "real/same-entries-applied",
  kind: "always",
  summary: "All members apply the same entry at an index, also after a restart.",
  source: "Raft fig. 3, State Machine Safety",
  monitor(context) {
    const check = (process: StoreProcess) => {
      const conflict = isMember(process) ? stateOf(process).conflict : null;
      if (conflict !== null) context.violate(conflict, { member: process.id });
    };
    return { onBoot: check, onStep: check };
  },
};

const writesStayInLogs: StoreProperty = {
  ...acknowledgedWritesSurvive,
  summary: "Each acknowledged write was applied, and a majority has it in its write-ahead logs after every restart.",
  monitor(context) {
    const ledger = storeLedgerOf(context);
    const members = membersOf(context.processes);
    let last: (AppliedCommand & { readonly text: string }) | undefined;
    return ledger.monitor(
      {
        returned(call) {
          if (call.op.response?.kind === "error" || isReadRequest(call.op.request)) return;
          const place = ledger.placeOf(call.id);
          const text = describeCall(call);
          if (place === undefined)
            context.violate(`${text} is acknowledged, but no member has applied it`, { call: call.id }, "not-applied");
          else if (place.index > (last?.index ?? 0)) last = { ...place, text };
        },
      },
      {
        onBoot(process) {
          if (last === undefined || !isMember(process)) return;
          const { index, term, text, command } = last;
          const holders = members.flatMap((member) => {
            const { wal } = stateOf(member);
            return index < wal.firstIndex || termAt(wal, index) === term ? member.id : [];
          });
          // The previous configuration has committed the latest change, and perhaps entries after it.
          const { versions, current } = membershipIn(context.processes);
          const { voters } = current;
          if (!versions.slice(-2).some(({ configuration }) => isQuorum(configuration, holders)))
            context.violate(
              `${text} was acknowledged, but after the restart of ${process.id}, ${voters.filter((id) => holders.includes(id)).length} of ${voters.length} write-ahead logs have index ${index} of term ${term}`,
              { call: command.id, index, term },
              "lost-from-logs",
            );
        },
      },
    );
  },
};

const membersServe: StoreProperty = {
  id: "real/members-serve",
  kind: "eventually",
  summary: "Every member answers a read of all keys, which shows whether its content is right.",
  source: 'etcd, failure modes: "the cluster automatically recovers once the majority of members become available"',
  monitor(context) {
    const asked = new Map<RequestId, string | null>();
    const served = new Set<string | null | undefined>();
    return {
      onRequest(_process, id, body) {
        if (id.startsWith(CONTENT_PROBE) && body.kind === "call") asked.set(id, body.endpoint);
      },
      onReply(_process, id, response) {
        if (response.kind === "done" && response.outcome === "ok") served.add(asked.get(id));
      },
      pending() {
        if (!context.processes.some((process) => isClient(process) && takesPart(process))) {
          context.undecided("no client is left that could read the members' content");
          return null;
        }
        const silent = activeMembers(context.processes).find(({ id }) => !served.has(id));
        return silent === undefined ? null : `${silent.id} has not answered a read of all keys since the faults ended`;
      },
    };
  },
};

/** This must precede the properties of answers and watches, which cannot tell what such a request should have done. */
const invalidRequestsAreRefused: StoreProperty = {
  id: "real/invalid-requests-are-refused",
  kind: "always",
  summary: "No member applies a write without a key, or a transaction that is too long or changes a key twice.",
  source: 'etcd, rpc.proto, Txn: "It is not allowed to modify the same key several times within one txn"',
  monitor(context) {
    const { txnOpsMax } = membersOf(context.processes)[0]!.config;
    return storeLedgerOf(context).monitor({
      applied({ index, command: { id, op } }) {
        if (op.kind !== "txn" && op.kind !== "put" && op.kind !== "deleteRange") return;
        const error = validateRequest(op, txnOpsMax);
        if (error !== null)
          context.violate(
            `index ${index} has a request that must fail with ${error}: ${requestText(op)}`,
            { call: id, index },
            error,
          );
      },
    });
  },
};

const progressIsNotEarly: StoreProperty = {
  id: "real/watch-progress-is-not-early",
  kind: "always",
  summary: "No watch is told of progress at a revision from which its client would resume before the watch's start.",
  source: "etcd, clientv3, serveSubstream: a watch resumes after its last progress notification; etcd#20221",
  monitor(context) {
    const ledger = watchLedgerOf(context);
    ledger.listen({
      sent({ id, work, create: { startRevision } }, { created, canceled, events, revision }, member) {
        if (work.violated !== null || created || canceled || events.length > 0 || revision + 1 >= startRevision) return;
        work.violated = "early progress";
        context.violate(
          `stream ${id} starts at revision ${startRevision}, but ${member.id} reports its progress at revision ${revision}`,
          { startRevision, revision },
        );
      },
    });
    return ledger.feed.with();
  },
};

/** Creates the situation that a fault ends a member between two lines of its log. */
function interrupted(work: string, begin: string, end: string): StoreProperty {
  return situation(`crash-during-${work}`, "etcd, tests/robustness: failpoints", (context) => {
    const working = new Set<string>();
    const read = (process: StoreProcess) => {
      for (const line of isMember(process) ? stateOf(process).printed : [])
        if (line.includes(begin)) working.add(process.id);
        else if (line.includes(end)) working.delete(process.id);
    };
    return {
      onBoot: read,
      onStep: read,
      onCrash(process) {
        if (working.delete(process.id) && stateOf(process).exitCode === null) context.reach();
      },
    };
  });
}

function noted(name: string, note: string, source: string): StoreProperty {
  return situation(name, source, (context) => ({ onNote: (_, given) => void (given === note && context.reach()) }));
}

function exited(name: string, reason: RealMemberState["designedExit"], source: string): StoreProperty {
  return situation(name, source, (context) => ({
    onCrash: (process) => void (stateOf(process).designedExit === reason && context.reach()),
  }));
}

export const REAL_STORE_PROPERTIES: readonly StoreProperty[] = guardProperties([
  membersDoNotCrash,
  clusterStarts,
  writesStayInLogs,
  sameEntriesApplied,
  invalidRequestsAreRefused,
  storeFollowsLog,
  ...raftInvariants<StoreWorldTypes>({ status: statusOf, membership: true }, true, false)
    .filter(({ id }) => !NEED_CONSISTENT_STATUS.includes(id))
    .map((property) => ({ ...property, id: property.id.replace(/^raft/, "store") })),
  ...storeProperties
    .filter(({ id }) => REUSED.includes(id))
    .map((property) => (property.kind === "sometimes" ? { ...property, required: true } : property)),
  progressIsNotEarly,
  membersServe,
  ...MEMBERSHIP_PROPERTIES,
  noted("snapshot-installed", "store/state-installed", "Raft fig. 13: InstallSnapshot"),
  noted("history-compacted", "store/compaction/history-removed", "etcd, data model: compaction"),
  interrupted("compaction", '"compact tree index"', '"finished scheduled compaction"'),
  interrupted("defragmentation", '"defragmenting"', '"finished defragmenting directory"'),
  interrupted("recovery", '"member-initialized":true', '"ready to serve client requests"'),
  noted("watcher-blocked", "store/watch/blocked", "etcd, watchableStore: victims"),
  noted("fragments-assembled", "client/watch/fragments-assembled", "etcd, rpc.proto, WatchCreateRequest: fragment"),
  exited("exit-after-disk-error", "disk-error", "etcd ends itself if it cannot write its log or its backend"),
  exited("graceful-shutdown", "sigterm", "etcd, osutil.HandleInterrupts"),
  // An unknown error counts as a timeout, so these calls could otherwise fail every time.
  noted("defragmented", "store/defragmented", "etcd, maintenance: defragmentation"),
  noted("transfer-started", "transfer/started", "Raft thesis 3.10: leadership transfer"),
]).map((property) => (property.id.includes("/") ? property : { ...property, id: `real/${toKebabCase(property.id)}` }));

const OF_WATCHES = [...REUSED.filter((id) => id.startsWith("store/watch")), progressIsNotEarly.id];
/** The properties that wait for the events of any watch, including a broken one. */
const OF_WATCHERS = ["store/watches-catch-up", "store/lock-exclusive", "store/queue-complete", "store/calls-end"];

/**
 * A watch only reads, so its bugs leave the log, the store and the other watches intact. After any other violation,
 * those may be wrong. A watch that only reveals a wrong store violates {@link storeFollowsLog} first.
 */
export function consequencesOf({ property }: { readonly property: string }): readonly string[] | "all" {
  return OF_WATCHES.includes(property) ? OF_WATCHERS : "all";
}
