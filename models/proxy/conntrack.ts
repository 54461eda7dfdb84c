/** Finds flows that lead to endpoints that no longer serve (kubernetes pkg/proxy/conntrack/cleanup.go). */
import { type Micros, mapEach, mapGet, type Note } from "../kernel/index.ts";
import { targetKey } from "./endpoints.ts";
import { isExpired } from "./kernel.ts";
import { note } from "./notes.ts";
import { frontendKey, nodePortKey } from "./rules.ts";
import type { Flow, Kernel, PortRule, ProxyConfig } from "./types.ts";

/**
 * An entry of the conntrack table that kube-proxy removes: its key, and the named observation (note) that records the
 * reason.
 */
interface Stale {
  readonly key: string;
  readonly note: Note;
}

/**
 * Finds expired flows, and UDP flows that do not lead to a serving endpoint of their service (CleanStaleEntries). A
 * datagram has no connection that could break, so such a flow would last as long as the client sends
 * (kubernetes#19029).
 *
 * @param before the kernel before the sync, which still has the addresses of deleted services
 */
export function staleFlows(config: ProxyConfig, before: Kernel, kernel: Kernel, now: Micros): readonly Stale[] {
  const stale: Stale[] = [];
  mapEach(kernel.flows, "", null, (flow, key) => {
    if (isExpired(config, flow, now)) stale.push({ key, note: note.flowExpired });
    else if (flow.tuple.protocol === "UDP") {
      const why = whyStale(before, kernel, config, flow);
      if (why !== null) stale.push({ key, note: why });
    }
  });
  return stale;
}

function whyStale(before: Kernel, kernel: Kernel, config: ProxyConfig, flow: Flow): Note | null {
  const rule = ruleFor(kernel, config.address, flow);
  if (rule === null)
    return flow.target !== null && ruleFor(before, config.address, flow) !== null ? note.flowOfNoService : null;
  // If no endpoint serves, all flows are stale (kubernetes#110301, kubernetes#139628).
  if (flow.target !== null) return rule.serving.includes(targetKey(flow.target)) ? null : note.staleFlow;
  // The flow began before the rule, and would never reach the endpoints (kubernetes#105657).
  return note.blackHole;
}

/** Returns the service rule for the destination of a flow or packet, or null if there is none. */
export function ruleFor(kernel: Kernel, nodeAddress: string, { tuple }: Pick<Flow, "tuple">): PortRule | null {
  const { protocol, destination, destinationPort } = tuple;
  const frontend =
    mapGet(kernel.frontends, frontendKey(protocol, destination, destinationPort)) ??
    (destination === nodeAddress ? mapGet(kernel.frontends, nodePortKey(protocol, destinationPort)) : undefined);
  if (frontend === undefined) return null;
  return mapGet(kernel.rules, frontend.service)?.[frontend.at] ?? null;
}
