/**
 * Copies the Endpoints of services without a selector into EndpointSlices, which proxies read (kubernetes
 * pkg/controller/endpointslicemirroring).
 */
import { mapDelete } from "../../kernel/index.ts";
import { informer } from "../../machinery/client/informer-spec.ts";
import type { InformerEvent } from "../../machinery/client/types.ts";
import { deepEqual } from "../../machinery/equality.ts";
import type { Endpoint, EndpointAddress, EndpointSlice, Endpoints, Service } from "../../machinery/kinds/index.ts";
import {
  annotationOf,
  controllerReference,
  isControlledBy,
  isDeleting,
  keyFor,
  labelOf,
} from "../../machinery/meta.ts";
import * as keys from "../../machinery/well-known.ts";
import type { Outcome } from "../controller.ts";
import { portsKey } from "../endpointslice/endpoints.ts";
import { answered, endpointSlice, next } from "../endpointslice/index.ts";
import { deletionSeen, isStale } from "../endpointslice/tracker.ts";
import { ENDPOINT_SLICE_DEFAULTS, type EndpointSliceTask, type SliceTurn } from "../endpointslice/types.ts";
import { retry } from "../shared/answers.ts";
import { note } from "./notes.ts";
import { grouped, packed, targetsOfSubsets } from "./subsets.ts";

const CONTROLLER = "endpointslicemirroring-controller.k8s.io";

export const endpointSliceMirroring: typeof endpointSlice = {
  name: "endpointslice-mirroring",
  // Only clients outside the simulation write Endpoints.
  isDisabledByDefault: true,
  informers: [informer("services"), informer("endpoints"), informer("endpointslices", ["byService"])],
  workers: 5,
  // mirroring-max-endpoints-per-subset
  defaults: { ...ENDPOINT_SLICE_DEFAULTS, maxEndpointsPerSlice: 1000 },
  initial: endpointSlice.initial,
  observe,
  sync,
  answered,
};

function observe(turn: SliceTurn, { resource, type, key, old, object }: InformerEvent): void {
  if (resource !== "endpointslices") {
    turn.enqueue(key);
    return;
  }
  for (const slice of [old, object] as readonly (EndpointSlice | null)[]) {
    if (slice === null || !isMirrored(slice)) continue;
    const service = keyFor(slice.metadata.namespace ?? "", labelOf(slice, keys.SERVICE_NAME_LABEL) ?? "");
    const isGone =
      type === "deleted" || labelOf(object, keys.SERVICE_NAME_LABEL) !== labelOf(slice, keys.SERVICE_NAME_LABEL);
    if (isGone || !isMirrored(object as EndpointSlice))
      turn.state = { tracker: deletionSeen(turn.state.tracker, service, slice)[0] };
    turn.enqueue(service);
  }
}

function isMirrored(slice: EndpointSlice): boolean {
  return labelOf(slice, keys.SLICE_MANAGED_BY_LABEL) === CONTROLLER;
}

function sync(turn: SliceTurn, key: string): Outcome<EndpointSliceTask> {
  const view = turn.view<EndpointSlice>("endpointslices");
  const present = view.byIndex("byService", key).filter((slice) => isMirrored(slice) && !isDeleting(slice));
  const endpoints = turn.view<Endpoints>("endpoints").byKey(key);
  if (endpoints === null || !shouldMirror(endpoints, turn.view<Service>("services").byKey(key))) {
    turn.state = { tracker: mapDelete(turn.state.tracker, key) };
    return next(turn, { create: [], update: [], remove: present, incomplete: false });
  }
  if (isStale(turn.state.tracker, key, present)) return retry("EndpointSlice informer cache is out of date");
  turn.note(note.mirrored);
  const create: EndpointSlice[] = [];
  const update: EndpointSlice[] = [];
  let remove = present;
  for (const wanted of slicesOf(endpoints, turn.config.maxEndpointsPerSlice)) {
    const own = remove.find((slice) => isControlledBy(slice, endpoints) && groupOf(slice) === groupOf(wanted));
    remove = remove.filter((slice) => slice !== own);
    if (own === undefined) create.push(wanted);
    else if (!deepEqual(contentOf(own), contentOf(wanted))) {
      const { labels = {}, annotations = {} } = wanted.metadata;
      update.push({ ...wanted, metadata: { ...own.metadata, labels, annotations } });
    }
  }
  return next(turn, { create: isDeleting(endpoints) ? [] : create, update, remove, incomplete: false });
}

function shouldMirror(endpoints: Endpoints, service: Service | null): boolean {
  if (service === null || service.spec.selector !== undefined) return false;
  return (
    labelOf(endpoints, keys.SKIP_MIRROR_LABEL) !== "true" && annotationOf(endpoints, keys.LEADER_ANNOTATION) === null
  );
}

function groupOf({ addressType, ports }: EndpointSlice): string {
  return `${addressType} ${portsKey(ports)}`;
}

function contentOf({ metadata: { labels = {}, annotations = {} }, endpoints }: EndpointSlice): unknown {
  return [labels, annotations, endpoints];
}

/**
 * Builds the mirrored EndpointSlices for an Endpoints object, one per subset and address family. If there are more than
 * `endpointsMax` addresses, ready ones take priority.
 */
function slicesOf(source: Endpoints, endpointsMax: number): readonly EndpointSlice[] {
  const { name, namespace = "", labels, annotations: all = {} } = source.metadata;
  const { [keys.TRIGGER_TIME_ANNOTATION]: _, [keys.LAST_APPLIED_ANNOTATION]: __, ...annotations } = all;
  const metadata = {
    name: "",
    generateName: `${name}-`,
    namespace,
    labels: { ...labels, [keys.SERVICE_NAME_LABEL]: name, [keys.SLICE_MANAGED_BY_LABEL]: CONTROLLER },
    ...(Object.keys(annotations).length === 0 ? {} : { annotations }),
    ownerReferences: [controllerReference(source)],
  };
  return packed(targetsOfSubsets(source.subsets)).flatMap(({ addresses = [], notReadyAddresses = [], ports = [] }) => {
    const mirrored = [
      ...addresses.map((address) => endpointOf(address, true)),
      ...notReadyAddresses.map((address) => endpointOf(address, false)),
    ];
    return grouped(mirrored.slice(0, endpointsMax), familyOf).map(
      (endpoints): EndpointSlice => ({
        apiVersion: "discovery.k8s.io/v1",
        kind: "EndpointSlice",
        metadata,
        addressType: familyOf(endpoints[0]!),
        endpoints,
        ports: ports.map((port) => ({ name: "", protocol: "TCP", ...port })),
      }),
    );
  });
}

function endpointOf({ ip, ...rest }: EndpointAddress, ready: boolean): Endpoint {
  return { addresses: [ip], conditions: { ready }, ...rest };
}

function familyOf({ addresses }: Endpoint): "IPv4" | "IPv6" {
  return addresses[0]!.includes(":") ? "IPv6" : "IPv4";
}
