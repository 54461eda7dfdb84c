import type { RequestId } from "../../models/kernel/index.ts";
import type { Revision } from "../../models/store/types.ts";
import type { Call, SearchBounds } from "../../src/engine/checkers/history.ts";
import type { RecordedCall } from "../../src/engine/checkers/history-recorder.ts";
import { checkLinearizability } from "../../src/engine/checkers/linearizability.ts";
import { isReadRequest, isWrongRead, type StoreOp, storeModel } from "../../src/engine/checkers/models/store.ts";
import { describeRequest, isSerializable } from "./calls.ts";
import { type StoreLedger, storeLedgerOf } from "./ledger.ts";
import type { StoreProperty } from "./store-property.ts";

/** The maximum number of calls that a report shows from the longest order that a search has found. */
const SHOWN_MAX = 6;

/**
 * Checks that the history of calls is linearizable: each call takes effect at one moment between its invocation and its
 * response.
 *
 * The order in which members apply the commands serves as a witness. Each response is compared with it at once; if the
 * witness explains the response, no search is needed. Otherwise the property searches the history so far for another
 * order. A revision that goes back needs no search. If the search gives up, the applied commands judge the answer.
 */
export const linearizableWithin = (bounds: SearchBounds): StoreProperty => ({
  id: "store/linearizable-history",
  kind: "always",
  needsNoConvergence: true,
  summary: "Some order of the calls explains every answer and respects real time (serializable reads aside).",
  source:
    'etcd, KV API guarantees: "etcd ensures strict serializability"; Herlihy and Wing 1990: "each operation applied by concurrent processes appears to take effect instantaneously at some point between its invocation and its response"',
  monitor(context) {
    const ledger = storeLedgerOf(context);
    const { witness } = ledger;
    /** The highest revision that any client knows. */
    let told: Revision = 1;
    let toldTo: RecordedCall<StoreOp> | null = null;
    /** For each pending call, the highest revision that any client knew when the call began. */
    const floors = new Map<RequestId, { readonly told: Revision; readonly by: RecordedCall<StoreOp> | null }>();
    /**
     * Why the order in which the members applied the commands does not explain some response, or null while it explains
     * all. If this is set, the whole history is searched for a linearization again at the end of the run.
     */
    let unexplained: string | null = null;

    function end(call: RecordedCall<StoreOp>): void {
      floors.delete(call.id);
      witness.abandon(call.id);
    }

    function returned(call: RecordedCall<StoreOp>): void {
      const { response } = call.op;
      const floor = floors.get(call.id);
      if (floor === undefined || response === null) return;
      const revision = revisionOf(call);
      const verdict = unexplained === null ? witness.answer(call.id, call.op) : null;
      end(call);
      if (revision > 0 && revision < floor.told) {
        const earlier = missedWriteOf(ledger, call) ?? floor.by!;
        context.violate(
          `${describeCall(call)} is answered at revision ${revision}, after ${describeCall(earlier)} had been answered at revision ${revisionOf(earlier)}, before it was asked`,
          { call: shown(call), earlier: shown(earlier), answeredBy: call.server },
          // Any two calls may show this, so their kinds must not tell causes apart.
          "revision-goes-back",
        );
        return;
      }
      if (verdict?.kind === "unexplained") {
        unexplained = `${describeCall(call)}: ${verdict.reason}`;
        search(unexplained, call);
      }
      if (revision <= told) return;
      told = revision;
      toldTo = call;
    }

    function search(why: string, last: RecordedCall<StoreOp> | null): void {
      const contradictsLog = last && (ledger.placeOf(last.id) !== undefined || isWrongRead(ledger.committed, last.op));
      const verdict = checkLinearizability(storeModel, historyOf(ledger), bounds);
      if (verdict.kind === "notLinearizable") {
        const { longest, stuck } = verdict.evidence;
        context.violate(`no order of the calls explains ${why}`, {
          ...(last === null ? {} : { call: shown(last), answeredBy: last.server }),
          explained: longest.length,
          lastExplained: longest.slice(-SHOWN_MAX).map(({ call, state }) => ({ call: shown(call), state })),
          stuck: stuck.slice(0, SHOWN_MAX).map(({ call, reason }) => ({ call: shown(call), reason })),
        });
      } else if (verdict.kind === "unknown" && last === null)
        context.undecided(
          `the order in which the members applied the calls does not explain ${why}; and a search for another order is ${verdict.reason}`,
        );
      else if (verdict.kind === "unknown" && !ledger.incomplete && contradictsLog)
        context.violate(`no order of the calls explains ${why}`, { call: shown(last!), answeredBy: last!.server });
    }

    return ledger.monitor(
      {
        invoked(call) {
          if (isSerializable(call.op.request)) return;
          floors.set(call.id, { told, by: toldTo });
          witness.invoke(call.id);
        },
        returned,
        never: end,
        unknown: end,
      },
      {
        atEnd() {
          if (unexplained !== null) search(unexplained, null);
        },
      },
    );
  },
});

export const linearizableHistory = linearizableWithin({ stepsMax: 400_000, memoryBytesMax: 128 * 2 ** 20 });

/**
 * Returns the history in which a linearization is searched. Besides the clients' calls, it has the commands of the
 * members themselves, such as the revocation of an expired lease, as operations without an answer.
 */
function historyOf(ledger: StoreLedger): readonly Call<StoreOp>[] {
  const calls = ledger.recorder.calls().filter(({ op }) => !isSerializable(op.request));
  const known = new Set(calls.map(({ id }) => id));
  const own: Call<StoreOp>[] = [];
  for (const { command, member, index } of ledger.commands()) {
    const { op: request } = command;
    if (known.has(command.id) || request.kind === "leaseCheckpoint" || isReadRequest(request)) continue;
    // The time at which the command was proposed is unknown, so it may be ordered anywhere in the history.
    const invokedAt = index - ledger.upTo - 1;
    const process = `${member}/${command.id}`;
    own.push({ process, op: { request, response: null }, invokedAt, returnedAt: Number.POSITIVE_INFINITY });
  }
  return [...own, ...calls];
}

/** The revision of a call's answer, or 0 if it has none. */
function revisionOf({ op: { response } }: Call<StoreOp>): Revision {
  return response === null || response.kind === "error" ? 0 : response.revision;
}

/** Returns a write that was acknowledged before a call began, and that made a later revision than the call has seen. */
function missedWriteOf(ledger: StoreLedger, call: RecordedCall<StoreOp>): RecordedCall<StoreOp> | undefined {
  const missed = ledger.recorder.calls().filter((other) => {
    const place = ledger.placeOf(other.id);
    const hasWritten = place !== undefined && place.revision !== ledger.revisionAt(place.index - 1);
    return hasWritten && other.returnedAt < call.invokedAt && revisionOf(other) > revisionOf(call);
  });
  const keyOf = ({ op: { request } }: Call<StoreOp>) => ("key" in request ? request.key : null);
  return missed.findLast((other) => keyOf(other) === keyOf(call)) ?? missed.at(-1);
}

export function describeCall({ client, server, id, op }: RecordedCall<StoreOp>): string {
  return `${client}'s ${describeRequest(op.request)} at ${server} (${id})`;
}

function shown(call: Call<StoreOp>): unknown {
  const { process, op } = call;
  return { process, ...("id" in call ? { id: call.id } : {}), ...op };
}
