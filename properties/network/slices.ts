import type { Endpoint, EndpointSlice } from "../../models/machinery/kinds/index.ts";
import { serviceOfSlice } from "../cluster/address-rows.ts";
import type { ClusterContext } from "../cluster/cluster-property.ts";
import { type ClusterLedger, clusterLedgerOf } from "../cluster/ledger.ts";
import { sharedByRun } from "../cluster/shared.ts";

/** Finds the slices of a service at any known revision. */
export class SliceLedger {
  readonly ledger: ClusterLedger;
  readonly #keys = new Map<string, Set<string>>();

  constructor(context: ClusterContext) {
    this.ledger = clusterLedgerOf(context);
    this.ledger.on<EndpointSlice>("endpointslices", ({ key, before, after }) => {
      for (const slice of [before, after]) {
        const service = serviceOfSlice(slice);
        if (service !== "") this.#keys.getOrInsert(service, new Set()).add(key);
      }
    });
  }

  /**
   * Returns the IPv4 endpoints of a service at a revision, or undefined if that revision is no longer known.
   *
   * @param portName if given, selects only endpoints with this port
   * @param protocol if given, the port must also have this protocol
   */
  endpointsAt(
    service: string,
    revision: number,
    portName?: string,
    protocol?: string,
  ): readonly Endpoint[] | undefined {
    const endpoints: Endpoint[] = [];
    for (const key of this.#keys.get(service) ?? []) {
      const change = this.ledger.changeUpTo("endpointslices", key, revision);
      if (change === undefined) return undefined;
      const slice = change?.after as EndpointSlice | null | undefined;
      if (slice == null || serviceOfSlice(slice) !== service || slice.addressType !== "IPv4") continue;
      const hasPort = slice.ports?.some(
        ({ name = "", protocol: own = "TCP" }) => name === portName && own === (protocol ?? own),
      );
      if (portName !== undefined && !hasPort) continue;
      endpoints.push(...(slice.endpoints ?? []));
    }
    return endpoints;
  }

  /** The latest endpoints of a service. */
  endpointsOf(service: string): readonly Endpoint[] {
    return this.endpointsAt(service, Number.MAX_SAFE_INTEGER) ?? [];
  }
}

export const sliceLedgerOf: (context: ClusterContext) => SliceLedger = sharedByRun(
  (context) => new SliceLedger(context),
);
