import { mapDifference } from "../../models/kernel/index.ts";
import type { Service } from "../../models/machinery/kinds/index.ts";
import type { Flow, ProxyState, Target } from "../../models/proxy/types.ts";
import type { ClusterLedger } from "../cluster/ledger.ts";
import { isWithin, portFor } from "./targets.ts";

/** A new connection or flow of datagrams, for which a node has selected an endpoint. */
export interface Beginning {
  readonly flow: Flow;
  readonly target: Target;
  /** The service as `namespace/name`, and the spec that the proxy knew when it wrote its rules. */
  readonly service: string;
  readonly spec: Service["spec"];
  readonly portName: string;
  /** Only endpoints on the node itself may be selected. */
  readonly isLocalOnly: boolean;
}

/**
 * Returns the connections and UDP flows for which a node has newly selected an endpoint during one step of its
 * kube-proxy. Each comes with its service as the proxy knew it at its last sync.
 */
export function beginningsOf(ledger: ClusterLedger, before: ProxyState, after: ProxyState): readonly Beginning[] {
  const beginnings: Beginning[] = [];
  if (after.syncs === 0) return beginnings;
  mapDifference(before.kernel.flows, after.kernel.flows, (_, known, flow) => {
    // An existing flow is written again with each packet.
    if (flow === undefined || flow.target === null || known?.target === flow.target) return;
    const found = serviceOf(ledger, after, flow);
    if (found !== null) beginnings.push({ flow, target: flow.target, ...found });
  });
  return beginnings;
}

/**
 * Returns the service that a flow is addressed to. Returns null if there is none, if its version is no longer known, or
 * if several services have that address.
 */
function serviceOf(ledger: ClusterLedger, { config, syncedVersions }: ProxyState, { tuple }: Flow) {
  const found: Omit<Beginning, "flow" | "target">[] = [];
  for (const service of ledger.all<Service>("services").keys()) {
    const change = ledger.changeUpTo("services", service, syncedVersions.services);
    if (change === undefined) return null;
    const object = change?.after as Service | null | undefined;
    const port = object == null ? null : portFor(object, tuple, tuple.destination === config.address);
    if (object == null || port === null) continue;
    const { spec } = object;
    const isFromWithin = tuple.source === config.address || isWithin(config.clusterCIDR, tuple.source);
    const policy =
      tuple.destination === spec.clusterIP
        ? spec.internalTrafficPolicy
        : isFromWithin
          ? "Cluster"
          : spec.externalTrafficPolicy;
    found.push({ service, spec, portName: port.name ?? "", isLocalOnly: policy === "Local" });
  }
  return found.length === 1 ? found[0]! : null;
}
