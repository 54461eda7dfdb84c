import type { RequestId } from "../../models/kernel/index.ts";
import type { Endpoint, EndpointSlice, Uid } from "../../models/machinery/kinds/index.ts";
import { serviceOfSlice } from "../cluster/address-rows.ts";
import { callLedgerOf, objectAnswered } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { startOf } from "../cluster/informers.ts";
import { isMirrored, sourceOf } from "../cluster/mirrored-rows.ts";
import { isDeleting, same } from "../cluster/objects.ts";
import { View } from "../cluster/view.ts";

/** The latest write of a slice by a manager. */
interface Made {
  /** The manager that made the write: its process ID, and an identifier of its current start. */
  readonly by: string;
  readonly id: RequestId;
  readonly generation: number | undefined;
  /** The key of the Endpoints that the slice mirrors, or null. */
  readonly mirrors: string | null;
  /** Whether the controller manager has received the API server's response to this write of an EndpointSlice. */
  isTold: boolean;
}

/**
 * Checks that a controller that knows it has created an EndpointSlice creates no second one with the same endpoint, for
 * the same service and ports. The controller must remember the first slice even before its informer shows it. It cannot
 * know of a later write whose response it has missed, or that another client has made. The mirroring controller
 * also forgets its slices while its caches say that their Endpoints are not to be mirrored (syncEndpoints).
 */
export const slicesAreMadeOnce: ClusterProperty = {
  id: "workloads/slices-are-made-once",
  kind: "always",
  summary: "A controller that was told of an EndpointSlice it made creates no second one with the same endpoint.",
  source: "kubernetes staging/src/k8s.io/endpointslice/util/endpointslice_tracker.go, StaleSlices; kubernetes#99345",
  monitor(context) {
    const calls = callLedgerOf(context);
    const starts = new Map<RequestId, string>();
    const made = new Map<Uid, Made>();
    calls.listen({
      resources: ["endpointslices"],
      called({ id, request }, process) {
        if ((request.verb !== "create" && request.verb !== "update") || request.resource !== "endpointslices") return;
        const by = `${process.id} ${startOf(process)}`;
        starts.set(id, by);
        if (request.verb === "update") return;
        const slice = request.object as EndpointSlice;
        for (const [uid, one] of made) {
          if (one.by !== by || !one.isTold) continue;
          const other = calls.ledger.byUid(uid);
          if (other === undefined || other.object.metadata.generation !== one.generation) continue;
          const twice = addressInBoth(slice, other.object as EndpointSlice);
          if (twice === null) continue;
          context.violate(
            `${process.id} creates an EndpointSlice with ${twice}, which is in ${other.key} already, and that one is its own`,
            { uid },
          );
          return;
        }
      },
      answered({ id }, response) {
        const by = starts.get(id);
        if (by === undefined) return;
        starts.delete(id);
        const slice = objectAnswered(response) as EndpointSlice | null;
        if (slice?.metadata.uid === undefined) return;
        const { uid, generation } = slice.metadata;
        made.set(uid, { by, id, generation, mirrors: isMirrored(slice) ? serviceOfSlice(slice) : null, isTold: false });
      },
    });
    calls.ledger.on<EndpointSlice>("endpointslices", ({ before, after }) => {
      if (after === null) made.delete(before?.metadata.uid ?? "");
    });
    return calls.with({
      concerns: { changes: ["slots", "informers"], messages: [], notes: [] },
      onStep(process, _before, after, input) {
        if (after.kind !== "controllerManager") return;
        const answered = input.kind === "receive" && input.message.kind === "apiAnswer" ? input.message.id : null;
        for (const [uid, one] of made) {
          if (one.id === answered) one.isTold = true;
          if (one.mirrors === null || !one.isTold || one.by !== `${process.id} ${startOf(process)}`) continue;
          if (sourceOf(new View(after.api.informers), one.mirrors) === undefined) made.delete(uid);
        }
      },
    });
  },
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
