import { type Micros, mapEntries, mapHas } from "../../models/kernel/index.ts";
import type { Flow, Kernel, ProxyState } from "../../models/proxy/types.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { endpointOf, hasTimedOut, rulesFor } from "./kernel.ts";

/**
 * Checks that a sync clears only the UDP flows whose endpoint no longer serves. Rules and flows must also survive a
 * restart of the proxy, but not a reboot of its host.
 */
export const flowsLastWhileTheyServe: ClusterProperty = {
  id: "network/flows-last-while-they-serve",
  kind: "always",
  components: ["proxy"],
  summary: "A sync clears no connection, and exactly those flows of datagrams whose address and port no longer serve.",
  source: 'kubernetes pkg/proxy/conntrack/cleanup.go: "Changes to the service should not affect existing flows"',
  monitor: (context) => ({
    concerns: { changes: ["kernel"], messages: [], notes: [] },
    onBoot({ id, state, durable }) {
      if (state?.kind !== "proxy") return;
      const found = durable as Kernel;
      const { rules, flows, hostBoots } = state.kernel;
      if (hostBoots === found.hostBoots && (rules !== found.rules || flows !== found.flows))
        context.violate(`${id} changes the rules or flows of its node when it starts`);
      if (hostBoots !== found.hostBoots && rules.size + flows.size > 0)
        context.violate(`${id} has rules or flows from before the restart of its host`);
    },
    onStep({ id }, before, after, { now }) {
      if (after.kind !== "proxy" || before.kind !== "proxy" || before.syncs === after.syncs) return;
      for (const [key, flow] of mapEntries(before.kernel.flows)) {
        const isDue = mustGo(before, after, flow, now);
        const isKept = mapHas(after.kernel.flows, key);
        if (isDue !== isKept) continue;
        const through = flow.target === null ? "without an endpoint" : `through ${endpointOf(flow.target)}`;
        context.violate(`${id} ${isKept ? "keeps the stale" : "clears the working"} flow ${key} ${through}`);
      }
    },
  }),
};

/**
 * Whether kube-proxy's sync must remove a connection-tracking entry (true) or must keep it (false). Only UDP entries
 * that lead to no serving endpoint must go. Returns null if either is allowed.
 */
function mustGo(before: ProxyState, after: ProxyState, flow: Flow, now: Micros): boolean | null {
  const { tuple, target } = flow;
  if (hasTimedOut(after.config, flow, now)) return null;
  if (tuple.protocol !== "UDP") return false;
  const [rule, other] = rulesFor(after, tuple);
  if (other !== undefined) return null;
  if (rule === undefined) return target !== null && rulesFor(before, tuple).length > 0;
  return target === null || !rule.serving.includes(endpointOf(target));
}
