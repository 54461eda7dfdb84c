import { mapEach } from "../../models/kernel/index.ts";
import type { ProxyState } from "../../models/proxy/types.ts";
import type { ClusterContext, ClusterProperty } from "../cluster/cluster-property.ts";
import { rulesFor } from "./kernel.ts";
import { type SliceLedger, sliceLedgerOf } from "./slices.ts";

/**
 * Checks that a proxy's rules lead only to endpoints in the version of the slices that it synced. A rule also must not
 * be without endpoints if a usable one existed, even a terminating one.
 */
export const rulesHaveRealEndpoints: ClusterProperty = {
  id: "network/rules-have-real-endpoints",
  kind: "always",
  components: ["proxy"],
  summary:
    "After a sync, a proxy's rules lead only to endpoints of its version, and datagrams only to ones that serve.",
  source:
    "kubernetes pkg/proxy/conntrack/cleanup.go, topology.go; kubernetes#19029, #59368, #85643, #110301, #135593, #139628",
  monitor(context) {
    const slices = sliceLedgerOf(context);
    return slices.ledger.with({
      concerns: { changes: ["application", "kernel"], messages: [], notes: [] },
      onStep(process, before, after) {
        if (after.kind !== "proxy" || (before as ProxyState).syncs === after.syncs) return;
        check(context, slices, process.id, before as ProxyState, after);
        checkEmpty(context, slices, process.id, after);
      },
    });
  },
};

/** The endpoints that a service had in one version of its EndpointSlices. */
interface Known {
  /**
   * The pods to which a proxy's rules may lead, by address: only ready ones if there are any. An address may have
   * several pods, because pods on the host's network share one.
   */
  readonly usable: ReadonlyMap<string, readonly string[]>;
  readonly serving: ReadonlySet<string>;
}

function check(context: ClusterContext, slices: SliceLedger, id: string, before: ProxyState, after: ProxyState) {
  const { kernel, syncedVersions } = after;
  const known = new Map<string, Known | undefined>();
  const knownOf = (service: string) =>
    known.getOrInsertComputed(service, () => knownAt(slices, service, syncedVersions.slices));
  const at = { version: syncedVersions.slices };
  mapEach(kernel.rules, "", null, (rules, service) => {
    const endpoints = knownOf(service);
    if (endpoints === undefined) return;
    for (const { portName, cluster, local } of rules)
      for (const { ip, pod } of [...cluster, ...local]) {
        const uids = endpoints.usable.get(ip);
        if (uids === undefined)
          context.violate(`${id} has a rule of ${service}:${portName} to ${ip}, which is not a usable endpoint`, at);
        else if (pod !== "" && !uids.includes(pod))
          context.violate(
            `${id} has a rule of ${service}:${portName} to ${ip} of pod ${pod}, but the address belongs to pod ${uids.join()}`,
            at,
          );
      }
  });
  mapEach(kernel.flows, "", null, ({ tuple, target }) => {
    if (tuple.protocol !== "UDP" || target === null) return;
    const frontend = `${tuple.protocol} ${tuple.destination}:${tuple.destinationPort}`;
    // If services share an external address, it is undefined which of them gets its packets.
    const rules = rulesFor(after, tuple);
    const from = `${id} has a flow from ${tuple.source}:${tuple.sourcePort} to ${frontend}`;
    if (rules.length === 0) {
      // An earlier proxy may have died between removing the rule and clearing its flows.
      if (rulesFor(before, tuple).length > 0)
        context.violate(`${from}, which belongs to no service, through ${target.ip}`, at);
    } else if (rules.every(({ service }) => knownOf(service)?.serving.has(target.ip) === false))
      context.violate(`${from} through ${target.ip}, which no longer serves`, at);
  });
}

function checkEmpty(
  context: ClusterContext,
  slices: SliceLedger,
  id: string,
  { kernel, config, syncedVersions }: ProxyState,
): void {
  mapEach(kernel.rules, "", null, (rules, service) => {
    for (const rule of rules) {
      const isExternal = rule.nodePort !== 0 || rule.externalIPs.length + rule.loadBalancerIPs.length > 0;
      const lacksLocal = (rule.internalLocal || (rule.externalLocal && isExternal)) && rule.local.length === 0;
      const lacksAny = (!rule.internalLocal || isExternal) && rule.cluster.length === 0;
      if (!lacksLocal && !lacksAny) continue;
      const endpoints = slices.endpointsAt(service, syncedVersions.slices, rule.portName, rule.protocol) ?? [];
      // If a pod of another node has the same address, it is undefined which one counts (endpointslicecache.go).
      const isLocal = (address?: string) =>
        endpoints.every(({ addresses, nodeName }) => addresses[0] !== address || nodeName === config.node);
      const usable = endpoints.find(
        ({ conditions, addresses }) =>
          (lacksAny || isLocal(addresses[0])) &&
          (conditions?.ready !== false || (conditions.serving !== false && conditions.terminating === true)),
      );
      if (usable !== undefined)
        context.violate(
          `${id} refuses clients of ${service}:${rule.portName}${lacksAny ? "" : " from outside or on its node"}, but ${usable.addresses.join()} serves`,
          { version: syncedVersions.slices },
        );
    }
  });
}

function knownAt(slices: SliceLedger, service: string, version: number): Known | undefined {
  const endpoints = slices.endpointsAt(service, version);
  if (endpoints === undefined) return undefined;
  const ready = new Map<string, string[]>();
  const leaving = new Map<string, string[]>();
  const serving = new Set<string>();
  for (const { addresses, conditions, targetRef } of endpoints) {
    const [address = ""] = addresses;
    const isReady = conditions?.ready !== false;
    const isServing = conditions?.serving !== false;
    if (isServing) serving.add(address);
    if (!isReady && !isServing) continue;
    const usable = isReady ? ready : leaving;
    usable.getOrInsert(address, []).push(targetRef?.uid ?? "");
  }
  return { usable: new Map([...leaving, ...ready]), serving };
}
