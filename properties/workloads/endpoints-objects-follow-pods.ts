import type { Endpoints, Pod, Service } from "../../models/machinery/kinds/index.ts";
import { ENDPOINTS_MANAGED_BY_LABEL, OVER_CAPACITY_ANNOTATION } from "../../models/machinery/well-known.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { containersOf } from "../cluster/containers.ts";
import { clusterLedgerOf } from "../cluster/ledger.ts";
import { isDeleting } from "../cluster/objects.ts";
import { type Endpoints as Addresses, add, wantedIn, whyDifferent } from "./endpoints-follow-pods.ts";
import { runsController } from "./leaders.ts";

/**
 * Checks that a service's Endpoints object eventually lists exactly its pods. Unlike an EndpointSlice, it omits pods
 * that are being deleted, and pods that have none of the service's ports.
 */
export const endpointsObjectsFollowPods: ClusterProperty = {
  id: "workloads/endpoints-objects-follow-pods",
  kind: "eventually",
  components: "cluster",
  summary: "A service with a selector has Endpoints with exactly its current pods, and they go with the service.",
  source: "kubernetes pkg/controller/endpoint/endpoints_controller.go, syncService",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    return ledger.with({
      pending() {
        if (!runsController(context, "endpoints")) return null;
        for (const [service, wanted] of wantedIn(ledger, isListed)) {
          const stored = ledger.get<Endpoints>("endpoints", service);
          // `network/endpoints-match-the-view` says which addresses truncated Endpoints keep.
          if (stored?.object.metadata.annotations?.[OVER_CAPACITY_ANNOTATION] !== undefined) continue;
          const why =
            stored === undefined
              ? `service ${service} has no Endpoints`
              : whyDifferent(service, wanted, addressesOf(stored.object));
          if (why !== null) return why;
        }
        for (const { key, object } of ledger.all("endpoints").values())
          if (object.metadata.labels?.[ENDPOINTS_MANAGED_BY_LABEL] !== undefined && !ledger.get("services", key))
            return `service ${key} is gone, but still has Endpoints`;
        return null;
      },
    });
  },
};

function isListed({ spec: { publishNotReadyAddresses, ports = [] } }: Service, pod: Pod): boolean {
  if (isDeleting(pod) && publishNotReadyAddresses !== true) return false;
  const names = containersOf(pod.spec).flatMap((container) => (container.ports ?? []).map(({ name }) => name));
  return (
    ports.length === 0 || ports.some(({ targetPort }) => typeof targetPort !== "string" || names.includes(targetPort))
  );
}

/**
 * Returns the addresses in an Endpoints object, each once. An address may appear in several subsets, with different
 * ports.
 */
function addressesOf({ subsets = [] }: Endpoints): Addresses {
  const found: Addresses = new Map();
  for (const { addresses = [], notReadyAddresses = [] } of subsets)
    for (const address of [...addresses, ...notReadyAddresses]) {
      const pod = address.targetRef?.name ?? "";
      if (!found.has(`${address.ip} ${pod}`)) add(found, address.ip, pod, addresses.includes(address));
    }
  return found;
}
