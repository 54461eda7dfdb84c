import { pluralize } from "../../../engine/narration/numbers.ts";
import type { Fault } from "../../../engine/simulator/faults.ts";
import { type ApiFaultProgress, progressOf } from "../../cluster/api-faults/machine.ts";
import type { ApiFault } from "../../cluster/api-faults/schema.ts";
import { namedFaultsOf } from "../../cluster/driver/events.ts";
import { UnknownTargetError } from "../../cluster/driver/faults.ts";
import type { ServedCluster } from "../cluster.ts";
import { CLIENTS } from "../system.ts";

/** The status of a Fault or a Clock. */
export interface ControlStatus {
  readonly phase: "Active" | "Waiting" | "Over" | "Refused";
  readonly message: string;
  readonly struck?: readonly string[];
}

/** The effect that an active Fault object has on the cluster. */
export interface FaultEffect {
  /** Returns the fault's current status. */
  status(): ControlStatus;
  /** Returns whether the fault has affected anything so far. */
  hasHappened(): boolean;
  /** Whether the fault directly affects clients while it is active. */
  readonly isFelt: boolean;
  end(): void;
}

/** A callback for when a fault on the processes `targets` begins or ends. */
export type FaultListener = (targets: readonly string[], hasEnded: boolean) => void;

/**
 * Injects simulator faults, and returns the effect that tracks and ends them.
 *
 * @throws UnknownTargetError if the faults would have no effect
 */
export function simulatorEffect(
  { driver, world }: ServedCluster,
  faults: readonly Fault[],
  faulted: FaultListener,
): FaultEffect {
  if (faults.some((fault) => "downMs" in fault && "target" in fault && fault.target === CLIENTS))
    throw new UnknownTargetError(`${CLIENTS} are outside the cluster: stop them yourself, or cut them off`);
  const injected = driver.injectSimulated(faults);
  const active = () => [...injected.parts.keys()].flatMap((name) => namedFaultsOf(world).struck(name) ?? []);
  const waits = faults.some(({ on }) => on !== undefined);
  if (!waits && active().length === 0) {
    driver.heal(injected);
    throw new UnknownTargetError(
      "it has no effect: its target does not exist, is down already, or cannot be lost; or both sides are on one host",
    );
  }
  faulted(injected.targets, false);
  return {
    isFelt: injected.targets.includes(CLIENTS),
    hasHappened: () => active().length > 0,
    status: () =>
      active().length === 0
        ? { phase: "Waiting", message: "no process has reached its point yet" }
        : { phase: "Active", message: "", struck: [...new Set(active().flatMap(({ targets }) => targets))] },
    end() {
      driver.heal(injected);
      faulted(injected.targets, true);
    },
  };
}

/** Starts a fault in which the API servers withhold changes from their clients, and returns its effect. */
export function apiEffect(cluster: ServedCluster, name: string, fault: ApiFault): FaultEffect {
  const progress = () =>
    cluster.processes.flatMap(({ status, state }) =>
      status === "up" && state.kind === "apiServer" ? (progressOf(state, name) ?? []) : [],
    );
  const begin = () => cluster.applyEvent({ kind: "apiFault", name, fault });
  begin();
  let last: readonly ApiFaultProgress[] = progress();
  const hasBegun = () => last.some(({ phase }) => phase !== "waiting");
  return {
    isFelt: true,
    hasHappened: () => last.some(({ affected }) => affected > 0),
    status() {
      const isForgotten = progress().length === 0 && cluster.isReachable;
      if (isForgotten && hasBegun())
        return { phase: "Over", message: `${apiMessage(fault, last)}; then the API server restarted` };
      // A server that is paused takes the command later.
      if (isForgotten && last.length > 0) begin();
      if (isForgotten || cluster.isReachable) last = progress();
      if (!hasBegun()) return { phase: "Waiting", message: `no watch has seen such an object being ${fault.when} yet` };
      return {
        phase: last.some(({ phase }) => phase === "active") ? "Active" : "Over",
        message: apiMessage(fault, last),
      };
    },
    end: () => void cluster.applyEvent({ kind: "apiFault", name, fault: null }),
  };
}

function apiMessage({ kind, when }: ApiFault, servers: readonly ApiFaultProgress[]): string {
  const sum = (field: "affected" | "fresh") => servers.reduce((total, one) => total + one[field], 0);
  const object = servers.find(({ object }) => object !== null)?.object;
  const since = object ? `since ${object.resource}/${object.name} was ${when}, ` : "";
  if (kind === "watchGap") return `${since}watches have missed ${pluralize(sum("affected"), "event")}`;
  const fresh =
    sum("fresh") === 0
      ? ""
      : `; ${sum("fresh")} named no resourceVersion, and so got the latest state, as in Kubernetes`;
  return `${since}${pluralize(sum("affected"), "read")} got the older state${fresh}`;
}
