import type { Service } from "../../models/machinery/kinds/index.ts";
import type { Revision } from "../../models/store/types.ts";
import { callLedgerOf, keyOfRequest } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { markedIn, RANGES } from "../network/ranges.ts";

/**
 * Checks that a service is refused for a full IP or port range only if the range is full. No other property would
 * notice such a refusal, because nothing is expected of a service that was never created.
 */
export const fullRangesAreFull: ClusterProperty = {
  id: "apiserver/full-ranges-are-full",
  kind: "always",
  components: ["apiserver"],
  summary: "A new service is refused because a range is full only if too few addresses or node ports were free.",
  source: "kubernetes pkg/registry/core/service/ipallocator, portallocator: ErrFull",
  monitor(context) {
    const calls = callLedgerOf(context);
    /** The stored versions of each allocation range, oldest first. */
    const versions = new Map<string, { readonly revision: Revision; readonly value: string }[]>();
    calls.ledger.onOther(RANGES, (key, value, revision) => {
      if (value !== null) versions.getOrInsert(key, []).push({ revision, value });
    });
    calls.listen({
      resources: ["services"],
      answered({ server, request, sentAt }, response) {
        if (request.verb !== "create" || response.kind !== "status") return;
        if (!response.status.message.endsWith("range is full")) return;
        const name = response.status.message.includes("serviceIP") ? "serviceips" : "servicenodeports";
        const all = versions.get(RANGES + name) ?? [];
        const wasShort = all.some(
          ({ value }, i) => (all[i + 1]?.revision ?? Infinity) > sentAt && isShort(value, request.object as Service),
        );
        if (!wasShort)
          context.violate(
            `${server} says that ${name} is too full for service ${keyOfRequest(request)}, but it has room`,
          );
      },
    });
    return calls.with();
  },
};

/**
 * Whether a stored allocation range may have too few free values for a service. A service needs one address, and at
 * most one node port for each port plus one for its health check.
 */
function isShort(value: string, { spec }: Service): boolean {
  const { range, offsets } = markedIn(value);
  const [start, end] = range.split(/[-/]/).map(Number) as [number, number];
  const [size, needed] = range.includes("/")
    ? [2 ** (32 - end) - 2, 1]
    : [end - start + 1, (spec.ports?.length ?? 0) + 1];
  return size - offsets.size < needed;
}
