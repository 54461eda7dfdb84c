import type { ProxyState } from "../../models/proxy/types.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { beginningsOf } from "./beginnings.ts";
import { sliceLedgerOf } from "./slices.ts";

export const localTrafficStays: ClusterProperty = {
  id: "network/local-traffic-stays",
  kind: "always",
  components: ["proxy"],
  summary: "Under the traffic policy Local, a node sends clients only to its own endpoints.",
  source: "kubernetes, Service Internal Traffic Policy, External Traffic Policy; kubernetes#71596",
  monitor(context) {
    const slices = sliceLedgerOf(context);
    return slices.ledger.with({
      concerns: { changes: ["kernel"], messages: [], notes: [] },
      onStep({ id }, before, after) {
        if (after.kind !== "proxy" || (before as ProxyState).kernel.flows === after.kernel.flows) return;
        const { config, syncedVersions } = after;
        for (const { flow, target, service, isLocalOnly } of beginningsOf(slices.ledger, before as ProxyState, after)) {
          if (!isLocalOnly) continue;
          const endpoints = slices.endpointsAt(service, syncedVersions.slices) ?? [];
          const nodes = endpoints.flatMap(({ addresses, nodeName = "" }) =>
            addresses[0] === target.ip ? [nodeName] : [],
          );
          if (nodes.length === 0 || nodes.includes(config.node)) continue;
          context.violate(
            `${id} sends ${flow.tuple.source} to ${target.ip} on ${nodes.join()}, but ${service} has the policy Local`,
            { version: syncedVersions.services },
          );
        }
      },
    });
  },
};
