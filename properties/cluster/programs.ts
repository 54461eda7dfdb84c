import { sleepOf } from "../../models/machinery/commands.ts";
import type {
  Container,
  LifecycleHandler,
  PodSpec,
  PodTemplateSpec,
  Probe,
} from "../../models/machinery/kinds/index.ts";
import type { Behaviour } from "../../models/runtime/types.ts";
import type { ClusterContext, ClusterProcess } from "./cluster-property.ts";
import { isSidecar, restartsAfter } from "./containers.ts";
import { sharedByRun } from "./shared.ts";

/**
 * The longest time that a run is expected to wait for a container's program to become ready, or to end. Liveness
 * properties treat a slower program as one that never does so.
 */
const WAIT_US = 600_000_000;

/**
 * The conditions that become true on a healthy pod. Nothing in a run sets a readiness gate of any other type to true.
 */
const BUILT_IN_GATES = ["PodScheduled", "PodReadyToStartContainers", "Initialized", "ContainersReady"];

/** Predicts from the scenario's configured program behaviours whether a pod can ever become ready, or terminate. */
export class Programs {
  readonly #processes: readonly ClusterProcess[];
  readonly #byImage = new Map<string, Behaviour | undefined>();

  constructor({ processes }: ClusterContext) {
    this.#processes = processes;
  }

  /** Whether some program of a pod can never be pulled, never gets ready, or ends or is killed again and again. */
  neverReady({ containers, initContainers = [], readinessGates = [] }: PodSpec): boolean {
    return (
      readinessGates.some(({ conditionType }) => !BUILT_IN_GATES.includes(conditionType)) ||
      containers.some((container) => this.#neverServes(container)) ||
      initContainers.some((one) => (isSidecar(one) ? this.#neverServes(one) : this.#neverSucceeds(one)))
    );
  }

  /**
   * Whether the pod of a Job may never terminate and never count as failed, because a program never starts, never exits
   * by itself, or is always restarted.
   *
   * @param metadata the pod's metadata; without it, a program that the scenario does not describe may run forever
   * @param ofJob the spec of the Job's template, from which the spec of an adopted pod may differ
   */
  neverEnds(spec: PodSpec, metadata?: PodTemplateSpec["metadata"], ofJob: PodSpec = spec): boolean {
    if (hasNearDeadline(spec)) return false;
    // A Job counts restarts against its backoff limit only if the policy of its template is OnFailure.
    const countsRestarts = ofJob.restartPolicy === "OnFailure";
    if (!countsRestarts && spec.initContainers?.some((one) => this.#restartsBeforeOthers(spec, one))) return true;
    return this.neverStarts(spec) || spec.containers.some((one) => this.#runsOn(spec, one, metadata, countsRestarts));
  }

  /** Whether a pod stays Pending, whatever its restart policy: an image can never be pulled, and no deadline is near. */
  neverStarts(spec: PodSpec): boolean {
    const isMissing = (one: Container) => this.#of(one)?.pullFails === true || one.imagePullPolicy === "Never";
    return !hasNearDeadline(spec) && (spec.containers.some(isMissing) || (spec.initContainers ?? []).some(isMissing));
  }

  #neverServes(container: Container): boolean {
    if (container.imagePullPolicy === "Never") return true;
    const behaviour = this.#of(container);
    if (behaviour === undefined) return false;
    const { startupProbe, livenessProbe, readinessProbe, lifecycle } = container;
    const { pullFails, startsAfterUs, readyAfterUs, hangsAfterUs } = behaviour;
    if (pullFails || endsAlways(behaviour)) return true;
    if (hangsAfterUs > 0 && (startupProbe ?? livenessProbe ?? readinessProbe) !== undefined) return true;
    if (lifecycle?.postStart !== undefined && postStartFails(behaviour, lifecycle.postStart)) return true;
    if (startsAfterUs > patienceUs(startupProbe ?? livenessProbe)) return true;
    return readinessProbe !== undefined && Math.max(startsAfterUs, readyAfterUs) > WAIT_US;
  }

  #neverSucceeds(init: Container): boolean {
    const behaviour = this.#of(init);
    if (init.imagePullPolicy === "Never" || behaviour?.pullFails === true) return true;
    return behaviour !== undefined && behaviour.exitCode !== 0 && behaviour.exitsTimes === 0;
  }

  /** Whether an init container or a sidecar is restarted for ever before the containers that follow it can start. */
  #restartsBeforeOthers(spec: PodSpec, init: Container): boolean {
    const behaviour = this.#of(init);
    if (behaviour === undefined) return false;
    if (!isSidecar(init)) return this.#neverSucceeds(init) && restartsAfter(spec, init, behaviour.exitCode);
    return behaviour.startsAfterUs > patienceUs(init.startupProbe);
  }

  #runsOn(spec: PodSpec, container: Container, metadata: PodTemplateSpec["metadata"], countsRestarts: boolean) {
    const end = this.#endOf(container, metadata);
    if (end === null) return true;
    if (!restartsAfter(spec, container, end.exitCode)) return false;
    return end.exitsTimes > 0 || !countsRestarts;
  }

  /** Returns how the program in a Job's container exits by itself, or null if it might never exit. */
  #endOf(container: Container, metadata: PodTemplateSpec["metadata"]) {
    const { "exits.seatrial/after-seconds": seconds, "exits.seatrial/code": code } = metadata?.annotations ?? {};
    const within = (us: number, exitCode: number, exitsTimes = 0) =>
      us > 0 && us < WAIT_US ? { exitCode, exitsTimes } : null;
    if ((seconds ?? code) !== undefined) return within(Number(seconds ?? 1) * 1_000_000, Number(code) || 0);
    const { image = "*", exitsAfterUs = 0, exitCode = 0, exitsTimes } = this.#of(container) ?? {};
    if (exitsAfterUs > 0 || image !== "*" || metadata === undefined) return within(exitsAfterUs, exitCode, exitsTimes);
    return within(Math.max(1, sleepOf([...(container.command ?? []), ...(container.args ?? [])])), exitCode);
  }

  #of({ image = "" }: Container): Behaviour | undefined {
    return this.#byImage.getOrInsertComputed(image, () => behaviourOfImage(behavioursOf(this.#processes), image));
  }
}

/**
 * Returns the first behaviour whose pattern matches the image. A `*` at the beginning or the end of a pattern matches
 * any text.
 */
export function behaviourOfImage(behaviours: readonly Behaviour[], image: string): Behaviour | undefined {
  return behaviours.find(({ image: pattern }) => {
    const text = pattern.replace(/^\*|\*$/g, "");
    if (pattern.startsWith("*")) return pattern.endsWith("*") ? image.includes(text) : image.endsWith(text);
    return pattern.endsWith("*") ? image.startsWith(text) : image === text;
  });
}

/** Returns the program behaviours of a run. All nodes have the same ones, so they are read from the first runtime. */
function behavioursOf(processes: readonly ClusterProcess[]): readonly Behaviour[] {
  for (const { config } of processes)
    if (config.kind === "runtime" && config.behaviours !== undefined) return config.behaviours;
  return [];
}

/** Returns the shortest time after a container's start at which a probe that always fails gets the container killed. */
function patienceUs(probe: Probe | undefined): number {
  if (probe === undefined) return Infinity;
  const { initialDelaySeconds = 0, periodSeconds = 10, failureThreshold = 3 } = probe;
  return (initialDelaySeconds + (failureThreshold - 1) * periodSeconds) * 1_000_000;
}

/**
 * Whether a postStart hook fails: it sends an HTTP request before the program listens, or runs a command that the image
 * does not have.
 */
function postStartFails({ startsAfterUs, commandsFail }: Behaviour, { exec, httpGet }: LifecycleHandler): boolean {
  return (httpGet !== undefined && startsAfterUs > 0) || (exec !== undefined && commandsFail);
}

function hasNearDeadline({ activeDeadlineSeconds = Infinity }: PodSpec): boolean {
  return activeDeadlineSeconds * 1_000_000 < WAIT_US;
}

function endsAlways({ exitsAfterUs, exitsTimes }: Behaviour): boolean {
  return exitsAfterUs > 0 && exitsTimes === 0;
}

/**
 * Returns the helper that predicts, from the scenario's settings for each container image, whether a pod can ever
 * become ready or terminate. All monitors of a run share one instance.
 */
export const programsOf: (context: ClusterContext) => Programs = sharedByRun((context) => new Programs(context));
