import type { ApiServerState } from "../../models/apiserver/types.ts";
import { mapEach, mapHas } from "../../models/kernel/index.ts";
import type { ApiRequest } from "../../models/machinery/api.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";

/**
 * Checks that the API server enforces its limits on requests in flight, and answers 429 only for a reason. Besides a
 * limit, valid reasons are that the server's caches are not ready, or that a PodDisruptionBudget forbids an eviction.
 */
export const inFlightLimitsHold: ClusterProperty = {
  id: "apiserver/in-flight-limits-hold",
  kind: "always",
  components: ["apiserver"],
  summary: "A server handles no more reads and writes at a time than its limits allow, and refuses none below them.",
  source: "kubernetes apiserver server/filters/maxinflight.go, WithMaxInFlightLimit",
  monitor(context) {
    /**
     * The latest request, with its server's state before it arrived, if the server answered it within the same step. A
     * 429 response to it is checked against the number of requests in flight in that state.
     */
    let latest: { readonly id: string; readonly isWrite: boolean; readonly before: ApiServerState } | null = null;
    return {
      concerns: { changes: [], received: ["apiCall"], messages: ["apiAnswer"], notes: [] },
      onStep({ id: server }, before, after, input) {
        if (before?.kind !== "apiServer" || after.kind !== "apiServer") return;
        if (input.kind !== "receive" || input.message.kind !== "apiCall") return;
        const { id, request } = input.message;
        const isWrite = isWriting(request);
        const isEviction = request.verb === "create" && request.subresource === "eviction";
        latest =
          isEviction || mapHas(after.flights, id) || before.reflector.phase !== "ready"
            ? null
            : { id, isWrite, before };
        const limit = limitOf(after, isWrite);
        if (after.flights.size > Math.max(limit, before.flights.size) && inFlight(after, isWrite) > limit)
          context.violate(`${server} handles more than ${limit} ${isWrite ? "writes" : "reads"} at a time`);
      },
      onSend({ id: server }, _to, message) {
        if (message.kind !== "apiAnswer" || message.id !== latest?.id) return;
        if (message.response.kind !== "status" || message.response.status.code !== 429) return;
        const { before, isWrite } = latest;
        const count = inFlight(before, isWrite);
        const limit = limitOf(before, isWrite);
        if (count < limit)
          context.violate(`${server} refuses a ${isWrite ? "write" : "read"} while it handles ${count} of ${limit}`);
      },
    };
  },
};

function isWriting({ verb }: ApiRequest): boolean {
  return verb !== "get" && verb !== "list";
}

function limitOf({ config }: ApiServerState, isWrite: boolean): number {
  return isWrite ? config.writesInFlightMax : config.readsInFlightMax;
}

function inFlight({ flights }: ApiServerState, isWrite: boolean): number {
  let count = 0;
  mapEach(flights, "", null, ({ request }) => {
    if (isWriting(request) === isWrite) count++;
  });
  return count;
}
