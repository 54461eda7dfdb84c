import { type Micros, mapGet } from "../../models/kernel/index.ts";
import type { ProxyState } from "../../models/proxy/types.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { endpointOf, keyOfFlow, rulesFor } from "./kernel.ts";
import { decisionFor } from "./packets-follow-the-rules.ts";
import { auditSteps } from "./steps.ts";

/**
 * The maximum number of times in a row that the same endpoint may be chosen. With two endpoints, the chance of this
 * many repeats at random is one in a billion.
 */
const REPEATS_MAX = 30;

/**
 * The endpoint of a client's last new flow, and how many choices in a row, not bound by session affinity, have picked
 * that endpoint.
 */
interface Choice {
  readonly endpoint: string;
  readonly at: Micros;
  readonly repeats: number;
}

/**
 * Checks that a client's new flows are spread over the endpoints. This also shows that session affinity ends with its
 * timeout, and does not apply to a service that has not asked for it.
 */
export const loadIsSpread: ClusterProperty = {
  id: "network/load-is-spread",
  kind: "always",
  components: "cluster",
  summary: "Unless session affinity binds a client, its new flows do not all go to the same one of several endpoints.",
  source: 'kubernetes, Virtual IPs and Service Proxies: "select a backend Pod at random"; session stickiness timeout',
  monitor(context) {
    const choices = new Map<string, Choice>();
    return auditSteps(context, ["netPacket"], ({ process, before, after, input }) => {
      if (before.kind !== "proxy" || input.kind !== "receive" || input.message.kind !== "netPacket") return null;
      const { packet } = input.message;
      const target = mapGet((after as ProxyState).kernel.flows, keyOfFlow(packet.tuple))?.target;
      const decision = target ? decisionFor(before, packet, input.now) : null;
      if (!target || decision?.kind !== "choose") return null;
      const { service, portName, affinityUs } = rulesFor(before, packet.tuple)[0]!;
      const key = `${process.id} ${service}:${portName} ${packet.tuple.source}`;
      const last = choices.get(key);
      const endpoint = endpointOf(target);
      const isFree = last !== undefined && input.now - last.at > affinityUs && decision.endpoints.length > 1;
      const repeats = last?.endpoint === endpoint ? last.repeats + Number(isFree) : 0;
      choices.set(key, { endpoint, at: input.now, repeats });
      if (repeats < REPEATS_MAX) return null;
      return `sends ${repeats} new flows in a row from ${packet.tuple.source} to ${endpoint} of ${service}, which has others`;
    });
  },
};
