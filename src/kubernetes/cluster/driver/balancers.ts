import { deepEqual } from "../../../../models/machinery/equality.ts";
import type { Target } from "../../../../models/proxy/index.ts";

export type Address = Pick<Target, "ip" | "port" | "node">;

/** The endpoints of a Service, and the time from which an ingress controller uses them. */
interface Update {
  readonly fromMs: number;
  readonly endpoints: readonly Address[];
}

/**
 * How long a load balancer keeps sending requests to an unhealthy node: the time for a few health checks, some seconds
 * apart.
 */
const NOTICED_MS = 10_000;

/**
 * Tracks the nodes to which load balancers send external requests, and the endpoints that ingress controllers use. A
 * node is healthy for a load balancer while it is up and, under the traffic policy Local, has a ready endpoint.
 */
export class LoadBalancers {
  /**
   * The next time at which a load balancer stops using an unhealthy node, or an ingress controller adopts new
   * endpoints, if nothing else changes.
   */
  changesAtMs = Number.POSITIVE_INFINITY;
  /**
   * The time since which each node has been unhealthy for a Service's load balancer, keyed by Service and node. Null
   * while the node is healthy.
   */
  readonly #since = new Map<string, number | null>();
  readonly #updates = new Map<string, Update[]>();
  readonly #delayMsOf: (ingress: string) => number;

  /**
   * @param delayMsOf returns the delay with which the controller of an Ingress or a route reacts to a change, given
   *   that object's display name
   */
  constructor(delayMsOf: (ingress: string) => number = () => 0) {
    this.#delayMsOf = delayMsOf;
  }

  /** The endpoints to which the controller of an Ingress sends the requests for a backend. */
  knownEndpoints(ingress: string, backend: string, endpoints: readonly Address[], nowMs: number): readonly Address[] {
    const updates = this.#updates.getOrInsert(`${ingress} ${backend}`, [{ fromMs: nowMs, endpoints }]);
    if (!deepEqual(updates.at(-1)!.endpoints, endpoints))
      updates.push({ fromMs: nowMs + this.#delayMsOf(ingress), endpoints });
    while (updates.length > 1 && updates[1]!.fromMs <= nowMs) updates.shift();
    this.changesAtMs = Math.min(this.changesAtMs, updates[1]?.fromMs ?? Number.POSITIVE_INFINITY);
    return updates[0]!.endpoints;
  }

  /** Whether the load balancer of a Service sends requests to a node. */
  uses(service: string, node: string, isUseful: boolean, nowMs: number): boolean {
    const key = `${service} ${node}`;
    const known = this.#since.get(key);
    if (isUseful) this.#since.set(key, null);
    if (isUseful || known === undefined) return isUseful;
    const since = known ?? nowMs;
    this.#since.set(key, since);
    const isUsed = nowMs - since < NOTICED_MS;
    if (isUsed) this.changesAtMs = Math.min(this.changesAtMs, since + NOTICED_MS);
    return isUsed;
  }
}
