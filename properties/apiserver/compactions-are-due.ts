import type { ApiServerState } from "../../models/apiserver/types.ts";
import { type Micros, mapGet } from "../../models/kernel/index.ts";
import type { Revision, StoreRequest } from "../../models/store/types.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";

/** What one server has done since its start. */
interface Rounds {
  /** When its next round is due, as last seen. */
  dueAt: Micros;
  /** Whether it has competed since then. */
  hasCompeted: boolean;
  /** The revision of the store in its last round; 0: it has had none. */
  revision: Revision;
  /** The revisions that it has won the right to compact, and those that it has not asked for yet. */
  readonly won: Set<Revision>;
  readonly owed: Set<Revision>;
}

/** A server is judged when the store answers it, by its own clock, so that a pause does not count against it. */
export const compactionsAreDue: ClusterProperty = {
  id: "apiserver/compactions-are-due",
  kind: "always",
  summary:
    "Each API server competes for the compaction once in each interval. The winner compacts up to the revision of its round before, and nobody else compacts.",
  source: "kubernetes apiserver/pkg/storage/etcd3/compact.go, compactor",
  monitor({ violate }) {
    const servers = new Map<number, Rounds>();
    return {
      concerns: { changes: [], received: ["answer"], messages: ["call"], notes: [] },
      onBoot({ index, state }) {
        if (state.kind !== "apiServer") return;
        const { dueAt, revision } = state.compactor;
        servers.set(index, { dueAt, hasCompeted: false, revision, won: new Set(), owed: new Set() });
      },
      onSend({ id, index }, _to, message) {
        const rounds = servers.get(index);
        if (rounds === undefined || message.kind !== "call") return;
        const { request } = message;
        if (isCompetition(request)) rounds.hasCompeted = true;
        if (request.kind !== "compact") return;
        rounds.owed.delete(request.revision);
        if (!rounds.won.has(request.revision))
          violate(`${id} compacts up to revision ${request.revision}, which it has not won`);
      },
      onStep({ id, index }, before, _after, input) {
        const rounds = servers.get(index);
        if (rounds === undefined || input.kind !== "receive" || input.message.kind !== "answer") return;
        const state = before as ApiServerState;
        const why = whyNotOnTime(rounds, state, input.now);
        if (why !== null) violate(`${id} ${why}`);
        if (rounds.dueAt !== state.compactor.dueAt) rounds.hasCompeted = false;
        rounds.dueAt = state.compactor.dueAt;
        const { response } = input.message;
        const call = mapGet(state.calls, input.message.id);
        if (response.kind !== "txn" || call?.resumeAt !== 0 || !isCompetition(call.request)) return;
        if (response.succeeded && rounds.revision > 0) {
          rounds.won.add(rounds.revision);
          rounds.owed.add(rounds.revision);
        }
        rounds.revision = response.revision;
      },
    };
  },
};

function isCompetition(request: StoreRequest): boolean {
  return request.kind === "txn" && request.compare[0]?.key === "compact_rev_key";
}

function whyNotOnTime(rounds: Rounds, { compactor, config, wakeAt }: ApiServerState, now: Micros): string | null {
  const { dueAt } = compactor;
  const intervalUs = config.compactionIntervalUs;
  for (const revision of rounds.owed) return `has won, and does not compact up to revision ${revision}`;
  if (intervalUs === 0) return rounds.hasCompeted ? "competes for the compaction, although that is turned off" : null;
  if (dueAt > now + intervalUs || wakeAt > Math.max(now, dueAt)) return "plans its next compaction too late";
  if (dueAt === rounds.dueAt) return null;
  if (!rounds.hasCompeted) return "skips a round of the compaction";
  return dueAt < rounds.dueAt + intervalUs ? "plans its next compaction too early" : null;
}
