import type { ApiRequest } from "../../models/machinery/api.ts";
import type { EndpointSlice, Service } from "../../models/machinery/kinds/index.ts";
import { serviceOfSlice } from "../cluster/address-rows.ts";
import { keyOfRequest, objectAnswered } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { controllerOf, isDeleting, keyOf, same, uidOf } from "../cluster/objects.ts";
import type { View } from "../cluster/view.ts";
import { eachSession } from "../controllers/leaders.ts";
import type { Sync } from "../controllers/sync.ts";
import { hasSlices, isManaged, SLICE_CONTROLLER, wrongSlice } from "./wanted-endpoints.ts";

/**
 * Checks that each written EndpointSlice is what the controller's caches call for. The controller must also not write
 * while its cache has an older version of a slice than the one it has written.
 */
export const sliceWritesMatchTheView: ClusterProperty = {
  id: "network/slice-writes-match-the-view",
  kind: "always",
  components: ["endpointslice"],
  summary:
    "A written EndpointSlice has the owner, labels, size, ports, conditions, names and hints that the controller's caches call for.",
  source: "kubernetes, EndpointSlices; staging/src/k8s.io/endpointslice/reconciler.go, utils.go, trafficdist.go",
  monitor: eachSession((session) => {
    const sizeMax = session.setting(SLICE_CONTROLLER, "maxEndpointsPerSlice", 100);
    const lastSyncs = new Map<string, Sync>();
    // The controller forgets what it has written when the service or the slice is gone.
    session.onSeen("services", (key, _before, after) => after === undefined && lastSyncs.delete(key));
    session.onSeen<EndpointSlice>("endpointslices", (_key, before, after) => {
      if (after === undefined) lastSyncs.delete(serviceOfSlice(before!));
    });
    session.checkRequests(SLICE_CONTROLLER, (request, sync) => {
      const { view } = sync;
      const cached = view.get<EndpointSlice>("endpointslices", keyOfRequest(request));
      const written = "object" in request ? (request.object as EndpointSlice) : undefined;
      const key = serviceOfSlice(cached ?? written ?? null);
      const last = lastSyncs.get(key);
      if (sync.isFirstRequest) lastSyncs.set(key, sync);
      const why =
        (sync.isFirstRequest && last !== undefined ? outdated(view, last) : null) ??
        wrongRequest(view, request, view.get<Service>("services", key), cached, sizeMax);
      return why === null ? null : `${request.verb}s a slice of service ${key}, but ${why}`;
    });
  }),
};

function outdated(view: View, { exchanges }: Sync): string | null {
  for (const { request, response } of exchanges) {
    const told = request.verb === "update" && response !== null ? objectAnswered(response) : null;
    const cached = told && view.get("endpointslices", keyOf(told));
    if (told && cached && uidOf(cached) === uidOf(told) && cached.metadata.generation! < told.metadata.generation!)
      return `its cache does not show its own update of ${told.metadata.name} yet`;
  }
  return null;
}

function wrongRequest(
  view: View,
  request: ApiRequest,
  service: Service | undefined,
  cached: EndpointSlice | undefined,
  sizeMax: number,
): string | null {
  if (service === undefined || !hasSlices(service)) return "it keeps no slices for that service";
  if (cached !== undefined && !isManaged(cached)) return "somebody else manages that slice";
  if (request.verb !== "create" && request.verb !== "update") return null;
  const slice = request.object as EndpointSlice;
  if (request.verb === "create" && isDeleting(service)) return "the service is being deleted";
  if (controllerOf(slice)?.uid !== uidOf(service)) return "the slice belongs to another service";
  const size = slice.endpoints.length;
  if (size > Math.max(sizeMax, cached?.endpoints?.length ?? 0)) return `the slice has ${size} of ${sizeMax} endpoints`;
  const contentOf = ({ endpoints, ports, metadata }: EndpointSlice) => [endpoints, ports, metadata.labels];
  if (size > 0 && cached !== undefined && same(contentOf(cached), contentOf(slice))) return "nothing changes";
  const wrong = wrongSlice(view, service, slice, true);
  return wrong === null ? null : `the slice ${wrong}`;
}
