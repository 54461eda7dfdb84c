/**
 * An independent computation of the expected contents of a service's EndpointSlices, written from the documentation of
 * EndpointSlices.
 */

import { mapEntries, memoized, type OrderedMap } from "../../models/kernel/index.ts";
import type { Endpoint, EndpointSlice, KubeObject, Node, Pod, Service } from "../../models/machinery/kinds/index.ts";
import {
  HEADLESS_LABEL,
  SERVICE_NAME_LABEL,
  SLICE_MANAGED_BY_LABEL,
  ZONE_LABEL,
} from "../../models/machinery/well-known.ts";
import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import { serviceOfSlice } from "../cluster/address-rows.ts";
import { type Fields, isDeleting, isReady, isTerminal, keyOf, same, selects } from "../cluster/objects.ts";
import type { View } from "../cluster/view.ts";

export const SLICE_CONTROLLER = "endpointslice";
const MANAGER = "endpointslice-controller.k8s.io";

/** Whether the controller keeps slices for a service. */
export function hasSlices({ spec }: Service): boolean {
  return spec.selector !== undefined && spec.type !== "ExternalName";
}

export function isManaged({ metadata }: EndpointSlice): boolean {
  return metadata.labels?.[SLICE_MANAGED_BY_LABEL] === MANAGER;
}

export function managedSlices(view: View, service: Service): readonly EndpointSlice[] {
  const key = keyOf(service);
  return view.all<EndpointSlice>("endpointslices").filter((one) => isManaged(one) && serviceOfSlice(one) === key);
}

/** The pods that a service selects, that have an address, and that have not ended. */
export function podsBehind(view: View, { metadata, spec }: Service): readonly Pod[] {
  const selector = { matchLabels: spec.selector ?? {} };
  return addressedPods(view.objects("pods")).filter(
    (pod) => pod.metadata.namespace === metadata.namespace && selects(selector, pod.metadata.labels),
  );
}

/** The pods in a cache that have an address and have not ended. */
const addressedPods = memoized((pods: OrderedMap<KubeObject>) =>
  mapEntries(pods)
    .map(([, pod]) => pod as Pod)
    .filter((pod) => pod.status?.podIP && !isTerminal(pod)),
);

export function lacksNode(view: View, { spec: { nodeName } }: Pod): boolean {
  return nodeName !== undefined && view.get("nodes", nodeName) === undefined;
}

/**
 * Describes what is wrong with a slice of a service, as in "has the labels …", or returns null if it is correct.
 *
 * @param isFresh whether the slice was computed from this view. A change of a node alone does not trigger a sync.
 */
export function wrongSlice(view: View, service: Service, slice: EndpointSlice, isFresh: boolean): string | null {
  const labels = {
    ...service.metadata.labels,
    ...(service.spec.clusterIP === "None" && { [HEADLESS_LABEL]: "" }),
    [SERVICE_NAME_LABEL]: service.metadata.name,
    [SLICE_MANAGED_BY_LABEL]: MANAGER,
  };
  if (!same(slice.metadata.labels, labels))
    return `has the wrong ${describeMismatch("labels", labels, slice.metadata.labels)}`;
  const pods = podsBehind(view, service);
  for (const endpoint of slice.endpoints ?? []) {
    const pod = pods.find(({ metadata }) => metadata.uid === endpoint.targetRef?.uid);
    if (pod === undefined) return `has ${endpoint.addresses.join()}, which is not one of the service's pods`;
    const { name } = pod.metadata;
    if (isFresh && lacksNode(view, pod) && !service.spec.publishNotReadyAddresses)
      return `has pod ${name}, whose node is missing`;
    const node = view.get<Node>("nodes", pod.spec.nodeName ?? "");
    const wanted = endpointFor(service, pod, isFresh ? node?.metadata.labels?.[ZONE_LABEL] : endpoint.zone);
    const actual: Fields = { ...endpoint, ports: slice.ports ?? [] };
    const field = Object.keys(wanted).find((one) => !same(inOrder(actual[one]), inOrder(wanted[one])));
    if (field !== undefined)
      return `has for pod ${name} the wrong ${describeMismatch(field, inOrder(wanted[field]), inOrder(actual[field]))}`;
  }
  return null;
}

/** Sorts a list of ports by name for comparison, because ports may be listed in any order. */
function inOrder(value: unknown): unknown {
  return Array.isArray(value) ? value.toSorted((one, other) => (one.name < other.name ? -1 : 1)) : value;
}

/** The fields of a pod's endpoint, and the ports of its slice. */
function endpointFor(service: Service, pod: Pod, zone: string | undefined): Fields {
  const { nodeName, hostname, subdomain } = pod.spec;
  const { name, namespace, uid } = pod.metadata;
  const serving = isReady(pod);
  const terminating = isDeleting(pod);
  const ready = service.spec.publishNotReadyAddresses === true || (serving && !terminating);
  return {
    addresses: [pod.status?.podIP],
    conditions: { ready, serving, terminating },
    targetRef: { kind: "Pod", namespace, name, uid },
    nodeName,
    zone,
    hostname: hostname && subdomain === service.metadata.name ? hostname : undefined,
    hints: ready ? hintsFor(service.spec.trafficDistribution, nodeName, zone) : undefined,
    ports: portsFor(service, pod),
  };
}

function hintsFor(distribution = "", node?: string, zone?: string): Endpoint["hints"] {
  const isForZones = zone !== undefined && ["PreferClose", "PreferSameZone", "PreferSameNode"].includes(distribution);
  const isForNodes = node !== undefined && distribution === "PreferSameNode";
  if (!isForZones && !isForNodes) return undefined;
  return { ...(isForZones && { forZones: [{ name: zone }] }), ...(isForNodes && { forNodes: [{ name: node }] }) };
}

/**
 * Returns the endpoint ports of a pod behind a service. A named target port is looked up in the containers and then in
 * the sidecars, and is omitted if the pod does not have it.
 */
export function portsFor({ spec }: Service, pod: Pod): readonly Fields[] {
  const sidecars = (pod.spec.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === "Always");
  const declared = [...pod.spec.containers, ...sidecars].flatMap(({ ports }) => ports ?? []);
  return (spec.ports ?? []).flatMap(({ name = "", protocol = "TCP", appProtocol, targetPort, port: own }) => {
    const named = declared.find((one) => one.name === targetPort && (one.protocol ?? "TCP") === protocol);
    const port = typeof targetPort === "string" ? named?.containerPort : targetPort || own;
    return port === undefined ? [] : [{ name, protocol, port, appProtocol }];
  });
}
