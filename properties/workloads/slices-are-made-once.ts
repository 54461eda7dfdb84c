import type { Endpoint, EndpointSlice, Uid } from "../../models/machinery/kinds/index.ts";
import { serviceOfSlice } from "../cluster/address-rows.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { isMirrored, sourceOf } from "../cluster/mirrored-rows.ts";
import { isDeleting, same, uidOf } from "../cluster/objects.ts";
import { eachSession } from "../controllers/leaders.ts";
import { answerOf } from "../controllers/sync.ts";
import { createdBy } from "./apps/workload-syncs.ts";

/**
 * Checks that a controller that knows it has created an EndpointSlice creates no second one with the same endpoint, for
 * the same service and ports. The controller must remember the first slice even before its informer shows it. It cannot
 * know of a later write whose response it has missed, or that another client has made. The mirroring controller
 * also forgets its slices while its caches say that their Endpoints are not to be mirrored (syncEndpoints).
 */
export const slicesAreMadeOnce: ClusterProperty = {
  id: "workloads/slices-are-made-once",
  kind: "always",
  components: "cluster",
  summary: "A controller that was told of an EndpointSlice it made creates no second one with the same endpoint.",
  source: "kubernetes staging/src/k8s.io/endpointslice/util/endpointslice_tracker.go, StaleSlices; kubernetes#99345",
  monitor: eachSession((session) => {
    /** The slices as the responses to this leader's writes have shown them. */
    const written = new Map<Uid, EndpointSlice>();
    session.afterStep(() => {
      for (const [uid, slice] of written)
        if (isMirrored(slice) && sourceOf(session.view, serviceOfSlice(slice)) === undefined) written.delete(uid);
    });
    for (const controller of ["endpointslice", "endpointslice-mirroring"]) {
      session.listen(controller, {
        answered(_sync, exchange) {
          const slice = answerOf<EndpointSlice>(exchange);
          if (slice?.kind === "EndpointSlice") written.set(uidOf(slice), slice);
        },
      });
      session.checkRequests(controller, (request) => {
        const slice = createdBy<EndpointSlice>(request, "endpointslices");
        if (slice === null) return null;
        for (const { key, object } of session.ledger.all<EndpointSlice>("endpointslices").values()) {
          const isOwn = written.get(uidOf(object))?.metadata.generation === object.metadata.generation;
          const twice = isOwn && addressInBoth(slice, object);
          if (twice)
            return `creates an EndpointSlice with ${twice}, which is in ${key} already, and that one is its own`;
        }
        return null;
      });
    }
  }),
};

/**
 * Returns an address that two slices of the same service and ports both list for the same pod, or null. The pods must
 * match, because a new pod may have the address of one whose sandbox has stopped.
 */
function addressInBoth(one: EndpointSlice, two: EndpointSlice): string | null {
  const [owner] = one.metadata.ownerReferences ?? [];
  if (isDeleting(two) || two.metadata.ownerReferences?.[0]?.uid !== owner?.uid) return null;
  if (!same(one.ports ?? [], two.ports ?? [])) return null;
  const isInTwo = ({ addresses, targetRef }: Endpoint) =>
    two.endpoints.some((other) => other.addresses[0] === addresses[0] && other.targetRef?.name === targetRef?.name);
  return one.endpoints.find(isInTwo)?.addresses[0] ?? null;
}
