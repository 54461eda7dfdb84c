/** Connects properties to the controllers of whichever manager leads. */
import type { ClusterTypes } from "../../models/cluster/types.ts";
import type { ControllerManagerState } from "../../models/controllers/types.ts";
import type { KubeObject } from "../../models/machinery/kinds/index.ts";
import type { Monitor } from "../../src/engine/checkers/property.ts";
import type { ClusterContext, ClusterProcess } from "../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../cluster/ledger.ts";
import { FedOnce, sharedByRun } from "../cluster/shared.ts";
import { LeaderSession, type SyncListener, type Watcher } from "./leader-session.ts";
import { stepOfManager } from "./manager-steps.ts";

class Leaders {
  readonly #context: ClusterContext;
  readonly #watchers: Watcher[] = [];
  /** The latest session of each manager. */
  readonly #sessions = new Map<ClusterProcess, LeaderSession>();
  readonly #feed: FedOnce;

  constructor(context: ClusterContext) {
    this.#context = context;
    this.#feed = new FedOnce({
      // The renewals of its lease give a leader steps while nothing else changes.
      concerns: { changes: ["slots", "informers", "election"], received: ["apiAnswer"], messages: [], notes: [] },
      onStep: (process, before, after, input) => {
        if (after.kind !== "controllerManager" || after.phase !== "leading") return;
        const step = stepOfManager(before as ControllerManagerState, after, input);
        let session = this.#sessions.get(process);
        if (session?.identity !== after.election.identity) {
          session = new LeaderSession(context, process, after, step, input.now);
          this.#sessions.set(process, session);
          for (const watcher of this.#watchers) session.watch(watcher);
        }
        session.step(step, input);
      },
    });
  }

  /**
   * Calls `watch` each time a manager becomes the leader.
   *
   * @param context that of the property for which the session's `reporter` reports violations
   */
  watch(context: ClusterContext, watch: (session: LeaderSession) => void): void {
    this.#watchers.push({ context, watch });
  }

  /** Registers a listener for the syncs of a controller, under every leader. */
  listen<O extends KubeObject>(controller: string, listener: SyncListener<O>): void {
    this.watch(this.#context, (session) => session.listen(controller, listener));
  }

  /** Returns the monitor of a property that listens. It passes each event to the sessions, and then to `own`. */
  with(own: Monitor<ClusterTypes> = {}): Monitor<ClusterTypes> {
    return clusterLedgerOf(this.#context).with(this.#feed.with(own));
  }
}

/** Returns the record of the leading managers, which all monitors of a run share. */
export const leadersOf: (context: ClusterContext) => Leaders = sharedByRun((context) => new Leaders(context));

/**
 * Returns the monitor of a property about leading controller managers. `watch` is called each time a manager becomes
 * the leader.
 */
export function eachSession(
  watch: (session: LeaderSession) => void,
): (context: ClusterContext) => Monitor<ClusterTypes> {
  return (context) => {
    const leaders = leadersOf(context);
    leaders.watch(context, watch);
    return leaders.with();
  };
}

/** Whether a run has a single component instead of a whole cluster. */
export function isComponentRun(context: ClusterContext): boolean {
  return !context.processes.some(({ config }) => config.kind === "member");
}
