import type { EndpointSlice, Endpoints, Service } from "../../models/machinery/kinds/index.ts";
import { rowsOfSlice, serviceOfSlice } from "../cluster/address-rows.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { type ClusterLedger, clusterLedgerOf } from "../cluster/ledger.ts";
import { isMirrored, optsOut, wantedRows } from "../cluster/mirrored-rows.ts";
import { isDeleting, same } from "../cluster/objects.ts";
import { runsController } from "./leaders.ts";

/**
 * Checks that the EndpointSlices of a service without a selector eventually mirror its Endpoints. Slices that other
 * controllers manage do not count. Endpoints that opt out of mirroring, or that serve as a leader election lock, have
 * no slices.
 */
export const endpointsAreMirrored: ClusterProperty = {
  id: "workloads/endpoints-are-mirrored",
  kind: "eventually",
  components: "cluster",
  summary: "The EndpointSlices of a service without a selector have the addresses and ports of its Endpoints.",
  source: "kubernetes concepts, EndpointSlices: EndpointSlice mirroring; pkg/controller/endpointslicemirroring",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    return ledger.with({
      pending() {
        if (!runsController(context, "endpointslice-mirroring")) return null;
        for (const { key, object } of ledger.all<Service>("services").values()) {
          if (object.spec.selector !== undefined || object.spec.type === "ExternalName") continue;
          const wanted = writtenFor(ledger, key);
          const told = mirroredFor(ledger, key);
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

function writtenFor(ledger: ClusterLedger, service: string): readonly string[] {
  const endpoints = ledger.get<Endpoints>("endpoints", service)?.object;
  return endpoints === undefined || optsOut(endpoints) ? [] : wantedRows(endpoints);
}

function mirroredFor(ledger: ClusterLedger, service: string): readonly string[] {
  return ledger
    .objects<EndpointSlice>("endpointslices")
    .filter((slice) => !isDeleting(slice) && isMirrored(slice) && serviceOfSlice(slice) === service)
    .flatMap(rowsOfSlice)
    .sort();
}
