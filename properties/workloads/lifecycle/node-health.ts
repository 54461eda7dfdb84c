/** Tracks what the node lifecycle controller can know about the health of nodes. */
import type { Micros } from "../../../models/kernel/index.ts";
import type { Lease, Node } from "../../../models/machinery/kinds/index.ts";
import { EXCLUDE_DISRUPTION_LABEL, REGION_LABEL, ZONE_LABEL } from "../../../models/machinery/well-known.ts";
import { conditionOf } from "../../cluster/objects.ts";
import type { LeaderSession } from "../../controllers/leader-session.ts";

export const NODE_LIFECYCLE = "node-lifecycle";

/** The status of a node's Ready condition. */
export type Readiness = "True" | "False" | "Unknown" | "none";

const NEVER: Micros = Number.NEGATIVE_INFINITY;

/** The observed health of one node. */
interface Health {
  node: Node;
  /**
   * The time of the node's last heartbeat that the node lifecycle controller must have counted, by the leading
   * controller manager's own clock.
   */
  signAt: Micros;
  /** The number of times the node's status heartbeat or its lease has changed. */
  signs: number;
  /** The latest renewTime of the node's lease. */
  renewTime: string;
  /**
   * For each status of the Ready condition, until when the node had it. Times use the leading controller manager's
   * clock, without the periods in which it was paused.
   */
  readonly until: Partial<Record<Readiness, Micros>>;
  hasMoved: boolean;
  /**
   * When the node lifecycle controller's periodic check last found the node without recent heartbeats, and how many
   * heartbeats (`signs`) had been seen by then. The time uses the manager's clock, without the periods in which it was
   * paused.
   */
  foundSilent?: { readonly atUs: Micros; readonly signs: number };
}

export function readinessOf({ status }: Node): Readiness {
  return conditionOf(status?.conditions, "Ready")?.status ?? "none";
}

export function zoneOf({ metadata: { labels } }: Node): string {
  return `${labels?.[REGION_LABEL] ?? ""}/${labels?.[ZONE_LABEL] ?? ""}`;
}

/** Whether a node counts when the controller decides whether its zone is disrupted. */
export function isCounted({ metadata }: Node): boolean {
  return metadata.labels?.[EXCLUDE_DISRUPTION_LABEL] === undefined;
}

/**
 * Tracks the states that the node lifecycle controller may assume for each node. The controller checks all nodes once
 * per period, so it may act on any state that a node has had recently.
 */
export class NodeHealth {
  readonly periodUs: Micros;
  /**
   * A counter that grows whenever a node's readiness or the set of nodes in any zone changes. Checks compare it to find
   * out whether the health of nodes has stayed the same.
   */
  changes = 0;
  readonly #session: LeaderSession;
  readonly #nodes = new Map<string, Health>();
  /**
   * When a node was last added, removed, or moved to another zone. When the controller starts, all nodes count as
   * added.
   */
  #regroupedAt: Micros = 0;
  /**
   * When a key last waited in the controller's queue for a worker. The periodic check of all nodes may have been among
   * the waiting keys.
   */
  #backlogAt: Micros = NEVER;

  constructor(session: LeaderSession) {
    this.#session = session;
    this.periodUs = session.setting(NODE_LIFECYCLE, "nodeMonitorPeriodUs", 5_000_000);
    session.onSeen<Node>("nodes", (key, before, after) => this.#nodeSeen(key, before, after));
    session.onSeen<Lease>("leases", (_key, _before, after) => this.#leaseSeen(after));
    session.checkRequests(NODE_LIFECYCLE, (request, { isRetry }) => {
      const marksUnknown = request.verb === "update" && request.resource === "nodes" && !isRetry;
      const health = marksUnknown ? this.#nodes.get(request.name) : undefined;
      if (health !== undefined) health.foundSilent = { atUs: session.awakeUs, signs: health.signs };
      return null;
    });
    let isHindered = true;
    session.onStep(() => {
      const status = session.controller(NODE_LIFECYCLE);
      if (isHindered) this.#backlogAt = session.awakeUs;
      isHindered = status?.hasStarted !== true || status.hasBacklog;
    });
  }

  /** Returns how long a node may send no heartbeat before the controller sets it to Unknown. */
  graceOf(node: Node): Micros {
    return readinessOf(node) === "none"
      ? this.#session.setting(NODE_LIFECYCLE, "nodeStartupGraceUs", 60_000_000)
      : this.#session.setting(NODE_LIFECYCLE, "nodeMonitorGraceUs", 50_000_000);
  }

  /** Returns the longest time for which the controller may have seen no heartbeat from a node. */
  silenceOf(name: string): Micros {
    return this.#session.nowUs - (this.#nodes.get(name)?.signAt ?? NEVER);
  }

  signsOf(name: string): number {
    return this.#nodes.get(name)?.signs ?? 0;
  }

  /**
   * Whether the controller may believe that a node's readiness is one of `states`. A node without recent heartbeats may
   * count as Unknown.
   */
  mayBe(name: string, ...states: readonly Readiness[]): boolean {
    const health = this.#nodes.get(name);
    if (health === undefined) return true;
    const present = this.#statesOf(health);
    return states.some((state) => present.includes(state) || this.#isRecent(health.until[state] ?? NEVER));
  }

  /**
   * Whether the controller's last check has certainly found a node not ready. If the controller sets the node to
   * Unknown, that is known at once.
   */
  isLost(name: string): boolean {
    if (!this.mayBe(name, "True")) return true;
    const { foundSilent, signs, node } = this.#nodes.get(name) ?? {};
    if (foundSilent === undefined || foundSilent.signs !== signs) return false;
    return readinessOf(node!) === "Unknown" || this.#session.awakeUs - foundSilent.atUs < this.periodUs;
  }

  /**
   * Whether the node lifecycle controller must know which nodes are in which zone, because none was added, removed or
   * moved recently, and this node has never changed its zone.
   */
  knowsZones(name: string): boolean {
    return !this.#isRecent(this.#regroupedAt) && this.#nodes.get(name)?.hasMoved === false;
  }

  /** Whether the controller's last check has certainly found none of its current nodes ready. */
  isFullDisruption(): boolean {
    const counted = this.#session.view.all<Node>("nodes").filter(isCounted);
    return counted.length > 0 && counted.every(({ metadata }) => this.isLost(metadata.name));
  }

  /** Whether the controller may believe that no zone has a ready node. */
  mayBeFullDisruption(): boolean {
    const counted = this.#session.view.all<Node>("nodes").filter(isCounted);
    return counted.length > 0 && counted.every(({ metadata }) => this.mayBe(metadata.name, "False", "Unknown", "none"));
  }

  #isRecent(atUs: Micros): boolean {
    const windowUs = 2 * this.periodUs;
    const isHeldUp = atUs !== NEVER && this.#backlogAt > atUs;
    return this.#session.awakeUs - (isHeldUp ? this.#backlogAt : atUs) <= windowUs;
  }

  #statesOf({ node, signAt }: Health): readonly Readiness[] {
    return this.#session.nowUs - signAt >= this.graceOf(node) ? [readinessOf(node), "Unknown"] : [readinessOf(node)];
  }

  #beforeChange(health: Health): void {
    for (const state of this.#statesOf(health)) health.until[state] = this.#session.awakeUs;
  }

  /**
   * Records a change of a node in the informer. A deleted node is remembered, because the controller does not notice if
   * it is created again before its next check.
   */
  #nodeSeen(name: string, before: Node | undefined, after: Node | undefined): void {
    const { nowUs, awakeUs } = this.#session;
    const groupOf = (node: Node | undefined) => node && `${zoneOf(node)} ${isCounted(node)}`;
    if (groupOf(before) !== groupOf(after)) this.#regroupedAt = awakeUs;
    if (groupOf(before) !== groupOf(after) || readinessOf(before!) !== readinessOf(after!)) this.changes++;
    if (after === undefined) return;
    const health = this.#nodes.get(name);
    if (health === undefined) {
      const renewTime = this.#session.view.get<Lease>("leases", `kube-node-lease/${name}`)?.spec?.renewTime ?? "";
      this.#nodes.set(name, { node: after, signAt: nowUs, signs: 0, renewTime, until: {}, hasMoved: false });
      return;
    }
    this.#beforeChange(health);
    if (heartbeatOf(health.node) !== heartbeatOf(after)) {
      health.signAt = nowUs;
      health.signs++;
    }
    health.hasMoved ||= zoneOf(health.node) !== zoneOf(after);
    health.node = after;
  }

  #leaseSeen(lease: Lease | undefined): void {
    const health = lease?.metadata.namespace === "kube-node-lease" ? this.#nodes.get(lease.metadata.name) : undefined;
    if (health === undefined) return;
    const { renewTime = "" } = lease!.spec ?? {};
    this.#beforeChange(health);
    health.signs++;
    if (renewTime === health.renewTime) return;
    // An earlier time is no sign of life, and the controller may have missed the later one that it replaces.
    health.signAt = renewTime > health.renewTime ? this.#session.nowUs : NEVER;
    if (renewTime > health.renewTime) health.renewTime = renewTime;
  }
}

function heartbeatOf({ status }: Node): string | undefined {
  return conditionOf(status?.conditions, "Ready")?.lastHeartbeatTime;
}

const BY_TERM = new WeakMap<LeaderSession, NodeHealth>();

/** Returns the node health tracker that all properties share during one manager's leadership. */
export function nodeHealthOf(session: LeaderSession): NodeHealth {
  return BY_TERM.getOrInsertComputed(session, () => new NodeHealth(session));
}
