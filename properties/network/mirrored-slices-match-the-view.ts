import type { ApiRequest } from "../../models/machinery/api.ts";
import type { EndpointSlice, Endpoints } from "../../models/machinery/kinds/index.ts";
import {
  LAST_APPLIED_ANNOTATION,
  SERVICE_NAME_LABEL,
  SLICE_MANAGED_BY_LABEL,
  TRIGGER_TIME_ANNOTATION,
} from "../../models/machinery/well-known.ts";
import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import { rowsOfSlice, serviceOfSlice, wrongRow } from "../cluster/address-rows.ts";
import { keyOfRequest } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { isMirrored, MIRRORING_MANAGER, sourceOf, wantedRows } from "../cluster/mirrored-rows.ts";
import { controllerOf, isDeleting, keyOf, same, uidOf, versionOf } from "../cluster/objects.ts";
import type { View } from "../cluster/view.ts";
import type { LeaderSession } from "../controllers/leader-session.ts";
import { eachSession } from "../controllers/leaders.ts";
import { type ExpectedAction, expectInTime } from "../workloads/lifecycle/expected-actions.ts";

const CONTROLLER = "endpointslice-mirroring";

/**
 * Checks that the EndpointSlice mirroring controller writes the slices that follow from the services and Endpoints in
 * its caches. A controller whose writes keep failing is left to `workloads/endpoints-are-mirrored`.
 */
export const mirroredSlicesMatchTheView: ClusterProperty = {
  id: "network/mirrored-slices-match-the-view",
  kind: "always",
  components: ["endpointslice-mirroring"],
  summary:
    "Exactly the Endpoints that are to be mirrored have slices, at once, with their addresses, ports, labels and annotations.",
  source:
    "kubernetes concepts, EndpointSlices: EndpointSlice mirroring; pkg/controller/endpointslicemirroring: syncEndpoints, reconcile, newEndpointSlice",
  monitor: eachSession((session) => {
    session.checkRequests(CONTROLLER, (request, { view }) => {
      const cached = view.get<EndpointSlice>("endpointslices", keyOfRequest(request));
      const why = wrongRequest(view, request, cached);
      return why === null ? null : `${request.verb}s a mirrored slice, but ${why}`;
    });
    expectInTime(session, CONTROLLER, ["services", "endpoints", "endpointslices"], () => expectedActionsOf(session));
  }),
};

function wrongRequest(view: View, request: ApiRequest, cached: EndpointSlice | undefined): string | null {
  if (cached !== undefined && !isMirrored(cached)) return "somebody else manages it";
  if (request.verb !== "create" && request.verb !== "update") return null;
  const slice = request.object as EndpointSlice;
  const key = serviceOfSlice(slice);
  const source = sourceOf(view, key);
  if (source === undefined) return `the Endpoints ${key} are not to be mirrored`;
  if (request.verb === "create" && isDeleting(source)) return `the Endpoints ${key} are being deleted`;
  const contentOf = (one: EndpointSlice) => [one.endpoints, one.metadata.labels, one.metadata.annotations ?? {}];
  if (cached !== undefined && same(contentOf(cached), contentOf(slice))) return "nothing changes";
  const wrong = wrongSlice(slice, source);
  return wrong === null ? null : `that slice of ${key} ${wrong}`;
}

function wrongSlice(slice: EndpointSlice, source: Endpoints): string | null {
  const { name, labels, annotations } = source.metadata;
  const { [TRIGGER_TIME_ANNOTATION]: _time, [LAST_APPLIED_ANNOTATION]: _applied, ...copied } = annotations ?? {};
  if (controllerOf(slice)?.uid !== uidOf(source)) return "has another owner";
  const due = { ...labels, [SERVICE_NAME_LABEL]: name, [SLICE_MANAGED_BY_LABEL]: MIRRORING_MANAGER };
  if (!same(slice.metadata.labels, due))
    return `has the wrong ${describeMismatch("labels", due, slice.metadata.labels)}`;
  if (!same(slice.metadata.annotations ?? {}, copied))
    return `has the wrong ${describeMismatch("annotations", copied, slice.metadata.annotations)}`;
  const rows = rowsOfSlice(slice);
  const wanted = wantedRows(source);
  if (rows.length === 0) return "is empty";
  if (slice.endpoints.some(({ addresses }) => addresses[0]!.includes(":") !== (slice.addressType === "IPv6")))
    return `has an address that is not ${slice.addressType}`;
  const stray = rows.find((row) => !wanted.includes(row));
  return stray === undefined ? null : `has the surplus address "${stray}"`;
}

function* expectedActionsOf(session: LeaderSession): Iterable<ExpectedAction> {
  const { view, ledger } = session;
  const slices = view.all<EndpointSlice>("endpointslices").filter((one) => isMirrored(one) && !isDeleting(one));
  for (const slice of slices) {
    const source = sourceOf(view, serviceOfSlice(slice));
    const wrong = source === undefined ? "mirrors nothing" : wrongSlice(slice, source);
    if (wrong !== null) yield { what: `corrected slice ${keyOf(slice)}, which ${wrong}`, version: versionOf(slice) };
  }
  for (const endpoints of view.all<Endpoints>("endpoints")) {
    const key = keyOf(endpoints);
    const namespace = ledger.get("namespaces", endpoints.metadata.namespace ?? "")?.object;
    if (sourceOf(view, key) === undefined || isDeleting(endpoints) || (namespace && isDeleting(namespace))) continue;
    const wanted = wantedRows(endpoints);
    if (wanted.length > session.setting(CONTROLLER, "maxEndpointsPerSlice", 1000)) continue;
    const wrong = wrongRow(slices.filter((one) => serviceOfSlice(one) === key).flatMap(rowsOfSlice), wanted);
    if (wrong !== null) yield { what: `completed the mirror of ${key}, which ${wrong}`, version: versionOf(endpoints) };
  }
}
