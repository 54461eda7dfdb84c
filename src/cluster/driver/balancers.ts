/** How long a load balancer keeps using a useless node: a few health checks, some seconds apart. */
const NOTICED_MS = 10_000;

/**
 * Remembers the nodes to which load balancers send requests from outside. A node is useful while it is up and, under
 * the traffic policy Local, has a ready endpoint.
 */
export class LoadBalancers {
  /** When a load balancer will next leave out a node, if nothing else changes. */
  changesAtMs = Number.POSITIVE_INFINITY;
  /** By Service and node: since when the node has been useless; null: it is useful. */
  readonly #since = new Map<string, number | null>();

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
