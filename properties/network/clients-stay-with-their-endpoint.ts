import { type Micros, mapGet } from "../../models/kernel/index.ts";
import type { ProxyState } from "../../models/proxy/types.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../cluster/ledger.ts";
import { type Beginning, beginningsOf } from "./beginnings.ts";
import { endpointOf } from "./kernel.ts";

const AFFINITY_SECONDS = 10_800;

/**
 * The record that the session affinity check keeps for one client, node and service port: when the client last reached
 * each endpoint, by the endpoint's address and port.
 */
interface Visits {
  readonly service: string;
  readonly portName: string;
  readonly times: Map<string, Micros>;
  latest: string;
}

/**
 * Checks that session affinity sends a returning client to the same endpoint. A client may have visited several
 * endpoints, if it used addresses with different traffic policies, and may then return to any of them.
 */
export const clientsStayWithTheirEndpoint: ClusterProperty = {
  id: "network/clients-stay-with-their-endpoint",
  kind: "always",
  components: ["proxy"],
  summary:
    "With session affinity, a client that comes back reaches the same endpoint until that is gone or the time is over.",
  source: "kubernetes, Virtual IPs: session affinity; kubernetes#35677, #55429",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    const visits = new Map<string, Map<string, Visits>>();
    return ledger.with({
      concerns: { changes: ["kernel"], messages: [], notes: [] },
      // The kernel may have lost its latest entries.
      onCrash({ id }) {
        visits.delete(id);
      },
      onStep({ id }, before, after) {
        if (after.kind !== "proxy") return;
        const { kernel } = before as ProxyState;
        const known = visits.get(id) ?? new Map<string, Visits>();
        if (kernel.rules !== after.kernel.rules) for (const one of known.values()) forgetLeft(after, one);
        if (kernel.flows === after.kernel.flows) return;
        for (const beginning of beginningsOf(ledger, before as ProxyState, after)) {
          const why = whyNot(after, known, beginning);
          if (why !== null) context.violate(`${id} sends ${why}`, { version: after.syncedVersions.services });
        }
        if (known.size > 0) visits.set(id, known);
      },
    });
  },
};

/**
 * Removes a client's visits to endpoints that are no longer in the service's rule, because the kernel forgets the
 * clients of such an endpoint.
 */
function forgetLeft(after: ProxyState, { service, portName, times }: Visits): void {
  const rule = ruleOf(after, service, portName);
  const all = new Set([...(rule?.cluster ?? []), ...(rule?.local ?? [])].map(endpointOf));
  for (const endpoint of [...times.keys()]) if (!all.has(endpoint)) times.delete(endpoint);
}

function whyNot(after: ProxyState, known: Map<string, Visits>, beginning: Beginning): string | null {
  const { flow, target, service, spec, portName, isLocalOnly } = beginning;
  const key = `${service}:${portName} ${flow.tuple.source}`;
  if (spec.sessionAffinity !== "ClientIP") {
    known.delete(key);
    return null;
  }
  const seconds = spec.sessionAffinityConfig?.clientIP?.timeoutSeconds ?? AFFINITY_SECONDS;
  const endpoint = endpointOf(target);
  const visits = known.getOrInsert(key, { service, portName, times: new Map(), latest: "" });
  const isFresh = (at: Micros | undefined) => at !== undefined && flow.at - at < seconds * 1_000_000;
  const rule = ruleOf(after, service, portName);
  const usable = (isLocalOnly ? rule?.local : rule?.cluster) ?? [];
  const { latest, times } = visits;
  const isBound = isFresh(times.get(latest)) && usable.some((one) => endpointOf(one) === latest);
  const hasVisited = isFresh(times.get(endpoint));
  times.set(endpoint, flow.at);
  visits.latest = endpoint;
  return isBound && !hasVisited
    ? `${flow.tuple.source} to ${endpoint}, but it used ${latest} of ${service} less than ${seconds} s ago`
    : null;
}

function ruleOf({ kernel }: ProxyState, service: string, portName: string) {
  return mapGet(kernel.rules, service)?.find((rule) => rule.portName === portName);
}
