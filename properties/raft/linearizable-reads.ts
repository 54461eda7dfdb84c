import type { RequestId } from "../../models/kernel/index.ts";
import type { Index, MemberId } from "../../models/raft/types.ts";
import type { RaftProperty } from "./raft-property.ts";

/**
 * Checks that a read sees every write that any client had learned of before the read began, through an acknowledgement
 * or through another read.
 *
 * All writes go through the log, so a read sees the state at some index, and real-time order becomes a comparison of
 * indexes. A client learns of a write when its reply arrives, in true time.
 */
export const linearizableReads: RaftProperty = {
  id: "raft/linearizable-reads",
  kind: "always",
  summary: "A read sees everything that any client had been told before the read began.",
  source:
    'Raft 8: "a read-only operation must not return stale data" (linearizable: "each operation appears to execute instantaneously, exactly once, at some point between its invocation and its response")',
  monitor(context) {
    let told: Index = 0;
    let toldBy: MemberId = "";
    /** The request whose reply first had that index. */
    let toldIn: RequestId = "";
    /**
     * The pending reads of each member, by process index, each with the highest log index that clients had learned of
     * when it began.
     */
    const asked: Map<RequestId, { readonly told: Index; readonly toldIn: RequestId }>[] = [];

    function tell(index: Index, request: RequestId, member: MemberId): void {
      if (index <= told) return;
      told = index;
      toldIn = request;
      toldBy = member;
    }

    return {
      onRequest({ index }, id, body) {
        if (body.kind !== "read") return;
        asked[index] ??= new Map();
        asked[index].set(id, { told, toldIn });
      },
      onReply(process, id, response) {
        if (response.kind === "committed") return tell(response.index, id, process.id);
        const reads = asked[process.index];
        const floor = reads?.get(id);
        if (floor !== undefined) reads!.delete(id);
        if (response.kind !== "read") return;
        const { appliedIndex, readIndex } = response;
        if (floor !== undefined && appliedIndex < floor.told)
          context.violate(
            `read ${id} at ${process.id} sees index ${appliedIndex}, but ${floor.toldIn} had been acknowledged at index ${floor.told} before it was asked`,
            { request: id, member: process.id, appliedIndex, readIndex, told: floor.told, latestToldBy: toldBy },
            "stale",
          );
        if (appliedIndex < readIndex)
          context.violate(
            `read ${id} at ${process.id} is answered at index ${appliedIndex}, before its read index ${readIndex} is applied`,
            { request: id, member: process.id, appliedIndex, readIndex },
            "before-applied",
          );
        tell(appliedIndex, id, process.id);
      },
      onCrash(process) {
        asked[process.index]?.clear();
      },
    };
  },
};
