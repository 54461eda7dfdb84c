import type { Endpoint, EndpointSlice, Pod, Service } from "../../models/machinery/kinds/index.ts";
import { serviceOfSlice } from "../cluster/address-rows.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { type ClusterLedger, clusterLedgerOf } from "../cluster/ledger.ts";
import { isDeleting, isReady, isTerminal, keyOf } from "../cluster/objects.ts";
import { isReadyEndpoint } from "./targets.ts";
import { isManaged } from "./wanted-endpoints.ts";

/**
 * Checks that an endpoint is written as ready only if some version of its pod was ready at that address. In that
 * version, the pod must also not be terminating or terminated.
 */
export const readyEndpointsAreReadyPods: ClusterProperty = {
  id: "network/ready-endpoints-are-ready-pods",
  kind: "always",
  components: "cluster",
  judges: ["endpointslice"],
  summary: "An endpoint that is written as ready is a pod of that UID that was ready at that address.",
  source:
    "kubernetes staging/src/k8s.io/endpointslice/utils.go, podToEndpoint, ShouldPodBeInEndpoints; kubernetes#99345, #109414, #78733",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    // The controller may still work from an earlier version of a service that published all addresses.
    const published = new Set<string>();
    ledger.on<Service>("services", ({ key, after }) => {
      if (after?.spec.publishNotReadyAddresses === true) published.add(key);
    });
    ledger.on<EndpointSlice>("endpointslices", ({ key, before, after, revision }) => {
      if (after === null) return;
      const service = serviceOf(ledger, after);
      if (service === null || published.has(keyOf(service))) return;
      const known = new Set((before?.endpoints ?? []).filter(isReadyEndpoint).map(nameOf));
      for (const endpoint of after.endpoints ?? []) {
        if (!isReadyEndpoint(endpoint) || known.has(nameOf(endpoint))) continue;
        const why = whyNot(ledger, endpoint, revision);
        if (why !== null) context.violate(`slice ${key} has ${nameOf(endpoint)} as ready, but ${why}`, { revision });
      }
    });
    return ledger.with();
  },
};

function nameOf({ addresses, targetRef }: Endpoint): string {
  return `${addresses[0] ?? ""} of pod ${targetRef?.namespace ?? ""}/${targetRef?.name ?? ""} (${targetRef?.uid ?? ""})`;
}

/**
 * Returns the service of a slice if the EndpointSlice controller manages the slice, and otherwise null. Other managers
 * may fill their slices as they like.
 */
function serviceOf(ledger: ClusterLedger, slice: EndpointSlice): Service | null {
  return isManaged(slice) ? (ledger.get<Service>("services", serviceOfSlice(slice))?.object ?? null) : null;
}

function whyNot(ledger: ClusterLedger, { addresses, targetRef }: Endpoint, revision: number): string | null {
  if (targetRef?.kind !== "Pod") return null;
  const key = `${targetRef.namespace ?? ""}/${targetRef.name ?? ""}`;
  let hasBeen = false;
  for (let at = revision; at !== 0;) {
    const change = ledger.changeUpTo("pods", key, at);
    // The ledger has discarded this version of the pod, which may have been ready.
    if (change === undefined) return null;
    if (change === null) break;
    const pod = change.after as Pod | null;
    if (pod !== null && pod.metadata.uid === targetRef.uid) {
      hasBeen = true;
      const isIt = pod.status?.podIP === addresses[0] && isReady(pod) && !isDeleting(pod) && !isTerminal(pod);
      if (isIt) return null;
    }
    at = change.previousRevision;
  }
  return hasBeen ? "that pod was never ready with that address" : "there was no such pod";
}
