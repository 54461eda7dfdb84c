import type { EndpointSlice, Pod, Service } from "../../models/machinery/kinds/index.ts";
import { SERVICE_NAME_LABEL } from "../../models/machinery/well-known.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { type ClusterLedger, clusterLedgerOf, subMap } from "../cluster/ledger.ts";
import { controllerOf, isDeleting, isReady, isTerminal, namespaceOf, selects, uidOf } from "../cluster/objects.ts";

/**
 * Checks that a service's EndpointSlices eventually list exactly its pods: those in its namespace that it selects, that
 * have an address, and that have not terminated. A pod that is being deleted is not ready.
 */
export const endpointsFollowPods: ClusterProperty = {
  id: "workloads/endpoints-follow-pods",
  kind: "eventually",
  components: "cluster",
  summary: "A service's EndpointSlices have exactly its current pods, each as ready as the pod is.",
  source:
    "kubernetes staging/src/k8s.io/endpointslice/utils.go, ShouldPodBeInEndpoints, podToEndpoint; kubernetes#50067, #125638, #47711, #85353",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    /** The slices that have lost their owner. Nothing deletes those once their service is gone. */
    const orphans = new Set<string>();
    ledger.on("endpointslices", ({ before, after }) => {
      if (before === null || after === null) return;
      if (controllerOf(before) && !controllerOf(after)) orphans.add(uidOf(after));
    });
    return ledger.with({
      pending() {
        const wanted = wantedIn(ledger);
        const told = toldIn(ledger, orphans);
        for (const [service, endpoints] of wanted) {
          const why = whyDifferent(service, endpoints, told.get(service) ?? new Map());
          if (why !== null) return why;
        }
        for (const [service, endpoints] of told)
          if (!wanted.has(service) && ledger.get("services", service) === undefined && endpoints.size > 0)
            return `service ${service} is gone, but still has endpoints`;
        return null;
      },
    });
  },
};

/**
 * The endpoints of a service, keyed by address and pod, because pods on the host's network share an address. The value
 * `twice` means that the slices list the endpoint more than once.
 */
export type Endpoints = Map<string, Endpoint>;

interface Endpoint {
  readonly address: string;
  readonly pod: string;
  readonly ready: boolean;
  readonly twice: boolean;
}

export function add(endpoints: Endpoints, address: string, pod: string, ready: boolean): void {
  const key = `${address} ${pod}`;
  endpoints.set(key, { address, pod, ready, twice: endpoints.has(key) });
}

export function wantedIn(
  ledger: ClusterLedger,
  counts: (service: Service, pod: Pod) => boolean = () => true,
): Map<string, Endpoints> {
  const wanted = new Map<string, Endpoints>();
  for (const { key, object } of ledger.all<Service>("services").values()) {
    const { selector, publishNotReadyAddresses = false, type } = object.spec;
    if (selector === undefined || Object.keys(selector).length === 0 || type === "ExternalName" || isDeleting(object))
      continue;
    const endpoints: Endpoints = new Map();
    for (const stored of ledger.all<Pod>("pods").values()) {
      if (namespaceOf(stored.key) !== namespaceOf(key) || isTerminal(stored.object)) continue;
      if (!counts(object, stored.object)) continue;
      const address = stored.object.status?.podIP ?? "";
      if (address === "" || !selects({ matchLabels: selector }, stored.object.metadata.labels)) continue;
      const ready = publishNotReadyAddresses || (isReady(stored.object) && !isDeleting(stored.object));
      add(endpoints, address, stored.object.metadata.name, ready);
    }
    wanted.set(key, endpoints);
  }
  return wanted;
}

function toldIn(ledger: ClusterLedger, orphans: ReadonlySet<string>): Map<string, Endpoints> {
  const told = new Map<string, Endpoints>();
  for (const { key, object } of ledger.all<EndpointSlice>("endpointslices").values()) {
    const name = object.metadata.labels?.[SERVICE_NAME_LABEL];
    if (name === undefined || isDeleting(object)) continue;
    const service = `${namespaceOf(key)}/${name}`;
    if (orphans.has(uidOf(object)) && ledger.get("services", service) === undefined) continue;
    const endpoints = subMap(told, service);
    for (const { addresses, conditions, targetRef } of object.endpoints ?? [])
      for (const address of addresses) add(endpoints, address, targetRef?.name ?? "", conditions?.ready ?? true);
  }
  return told;
}

export function whyDifferent(service: string, wanted: Endpoints, told: Endpoints): string | null {
  for (const [key, { address, ready, pod }] of wanted) {
    const endpoint = told.get(key);
    if (endpoint === undefined) return `service ${service} has no endpoint for pod ${pod} at ${address}`;
    if (endpoint.twice) return `service ${service} has the endpoint ${address} twice`;
    if (endpoint.ready !== ready)
      return `service ${service} lists pod ${pod} as ${endpoint.ready ? "ready" : "not ready"}, but it is${ready ? "" : " not"}`;
  }
  for (const [key, { address, pod }] of told)
    if (!wanted.has(key))
      return `service ${service} has an endpoint ${address} for pod ${pod}, which is not one of its pods`;
  return null;
}
