import type { ApiServerState } from "../../models/apiserver/types.ts";
import { type Micros, mapGet } from "../../models/kernel/index.ts";
import type { Revision, StoreRequest } from "../../models/store/types.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";

/** The compaction history of one API server since its start. */
interface Rounds {
  /** When the server's next compaction round is due, as last observed. */
  dueAt: Micros;
  /** Whether the server has competed for the right to compact since `dueAt` last changed. */
  hasCompeted: boolean;
  /** The store's revision in the server's last compaction round, or 0 if it has had none. */
  revision: Revision;
  /**
   * The revisions that the server has won the right to compact, and those of them for which it has not yet sent the
   * request.
   */
  readonly won: Set<Revision>;
  readonly owed: Set<Revision>;
}

/**
 * Checks that the API servers compact the store on schedule. A server is checked only when the store answers it, and by
 * its own clock, so that a pause of the process does not count as a delay.
 */
export const compactionsAreDue: ClusterProperty = {
  id: "apiserver/compactions-are-due",
  kind: "always",
  components: ["apiserver"],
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
