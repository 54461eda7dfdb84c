import type { Micros } from "../../../models/kernel/index.ts";
import type { Node, Pod } from "../../../models/machinery/kinds/index.ts";
import { isSuccess } from "../../../models/machinery/status.ts";
import { keyOfRequest } from "../../cluster/calls.ts";
import type { LeaderSession } from "../../controllers/leader-session.ts";
import type { Sync } from "../../controllers/sync.ts";

/** A tolerance for the controller's timers, because after a pause the timers that are due fire in any order. */
const SLACK_US: Micros = 2_000_000;

/**
 * Tracks the longest time for which a controller may have considered each node missing. An earlier absence counts until
 * the controller must have found the node again, in its informer or in the API (podgc/gc_controller.go,
 * discoverDeletedNodes).
 */
export class Absences {
  readonly #session: LeaderSession;
  /** When each node was first missing: deleted, or named by a pod without being known. */
  readonly #missingSince = new Map<string, Micros>();
  /** The total time for which the controller has been idle since its manager became the leader. */
  #idleUs: Micros = 0;
  /**
   * For each node, the controller's total idle time (`#idleUs`) when its informer began to show the node. The
   * difference from the current total is how long it has been idle since it could see the node.
   */
  readonly #shownAt = new Map<string, Micros>();

  /** @param forgetsAfterUs how long an idle controller may take to notice that a missing node is back */
  constructor(session: LeaderSession, controller: string, forgetsAfterUs: Micros) {
    this.#session = session;
    this.#countIdleTime(controller);
    this.#followReads(controller);
    session.onSeen<Pod>("pods", (_key, _before, after) => this.#miss(after?.spec.nodeName ?? ""));
    session.onSeen<Node>("nodes", (name) => {
      const shownAt = this.#shownAt.get(name) ?? this.#idleUs;
      if (session.view.get("nodes", name) === undefined) this.#shownAt.delete(name);
      else this.#shownAt.set(name, shownAt);
      // The first list of pods may come before that of nodes.
      if (session.controller(controller)?.hasStarted !== true || this.#idleUs - shownAt > forgetsAfterUs + SLACK_US)
        this.#missingSince.delete(name);
      this.#miss(name);
    });
  }

  missedUs(node: string): Micros {
    const { nowUs } = this.#session;
    return nowUs - (this.#missingSince.get(node) ?? nowUs);
  }

  #miss(name: string): void {
    if (name !== "" && !this.#missingSince.has(name) && this.#session.view.get("nodes", name) === undefined)
      this.#missingSince.set(name, this.#session.nowUs);
  }

  #countIdleTime(controller: string): void {
    const session = this.#session;
    let idleSinceUs: Micros | null = null;
    session.onStep(() => {
      this.#idleUs += session.awakeUs - (idleSinceUs ?? session.awakeUs);
      idleSinceUs = session.isIdle(controller) ? session.awakeUs : null;
    });
  }

  /**
   * Follows the controller's reads of nodes. It reads a node before it acts on its absence, and a read that finds the
   * node ends the absence.
   */
  #followReads(controller: string): void {
    const reads = new Map<string, { readonly sync: Sync; readonly atUs: Micros }>();
    this.#session.checkRequests(controller, (request, sync) => {
      if (request.verb !== "get" || request.resource !== "nodes") return null;
      const name = keyOfRequest(request);
      const last = reads.get(name);
      const sinceUs = this.#missingSince.get(name);
      if (last !== undefined && sinceUs !== undefined && isSuccess(last.sync.answerTo("get", "nodes", name)))
        this.#missingSince.set(name, Math.max(sinceUs, last.atUs));
      reads.set(name, { sync, atUs: this.#session.nowUs });
      return null;
    });
  }
}
