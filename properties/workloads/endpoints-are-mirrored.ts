import type { EndpointSlice, Endpoints, Service } from "../../models/machinery/kinds/index.ts";
import {
  LEADER_ANNOTATION,
  SERVICE_NAME_LABEL,
  SKIP_MIRROR_LABEL,
  SLICE_MANAGED_BY_LABEL,
} from "../../models/machinery/well-known.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { type ClusterLedger, clusterLedgerOf } from "../cluster/ledger.ts";
import { isDeleting, joinKey, same } from "../cluster/objects.ts";
import { runsController } from "./leaders.ts";

const MANAGER = "endpointslicemirroring-controller.k8s.io";

/**
 * Checks that the EndpointSlices of a service without a selector eventually mirror its Endpoints. Slices that other
 * controllers manage do not count. Endpoints that opt out of mirroring, or that serve as a leader election lock, have
 * no slices.
 */
export const endpointsAreMirrored: ClusterProperty = {
  id: "workloads/endpoints-are-mirrored",
  kind: "eventually",
  summary: "The EndpointSlices of a service without a selector have the addresses and ports of its Endpoints.",
  source: "kubernetes concepts, EndpointSlices: EndpointSlice mirroring; pkg/controller/endpointslicemirroring",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    return ledger.with({
      pending() {
        if (!runsController(context, "endpointslice-mirroring")) return null;
        for (const { key, object } of ledger.all<Service>("services").values()) {
          if (object.spec.selector !== undefined || object.spec.type === "ExternalName") continue;
          const [wanted, told] = [writtenFor(ledger, key), mirroredFor(ledger, key)];
          if (isBeingDeleted(ledger, key) ? told.some((one) => !wanted.includes(one)) : !same(wanted, told))
            return `the Endpoints ${key} have [${wanted.join(", ")}], but their slices [${told.join(", ")}]`;
        }
        return null;
      },
    });
  },
};

/**
 * Whether the Endpoints of a service are being deleted, in which case they get no new mirrored slices (reconciler.go,
 * finalize).
 */
function isBeingDeleted(ledger: ClusterLedger, service: string): boolean {
  const stored = ledger.get("endpoints", service);
  return stored !== undefined && isDeleting(stored.object);
}

function textOf(address: string, port: number | undefined, isReady: boolean): string {
  return `${address}:${port}${isReady ? "" : " (not ready)"}`;
}

function writtenFor(ledger: ClusterLedger, service: string): readonly string[] {
  const { metadata, subsets = [] } = ledger.get<Endpoints>("endpoints", service)?.object ?? {};
  const isLock = metadata?.annotations?.[LEADER_ANNOTATION] !== undefined;
  if (isLock || metadata?.labels?.[SKIP_MIRROR_LABEL] === "true") return [];
  return subsets
    .flatMap(({ addresses = [], notReadyAddresses = [], ports = [] }) =>
      [...addresses, ...notReadyAddresses].flatMap((one) =>
        ports.map(({ port }) => textOf(one.ip, port, addresses.includes(one))),
      ),
    )
    .sort();
}

function mirroredFor(ledger: ClusterLedger, service: string): readonly string[] {
  const isOfService = (slice: EndpointSlice) =>
    !isDeleting(slice) &&
    slice.metadata.labels?.[SLICE_MANAGED_BY_LABEL] === MANAGER &&
    joinKey(slice.metadata.namespace, slice.metadata.labels?.[SERVICE_NAME_LABEL] ?? "") === service;
  return [...ledger.all<EndpointSlice>("endpointslices").values()]
    .map(({ object }) => object)
    .filter(isOfService)
    .flatMap(({ endpoints = [], ports = [] }) =>
      endpoints.flatMap(({ addresses, conditions }) =>
        ports.map(({ port }) => textOf(addresses[0]!, port, conditions?.ready ?? true)),
      ),
    )
    .sort();
}
