import type { Micros } from "../../kernel/index.ts";
import type { ResourceName } from "../../machinery/api.ts";
import { isConditionTrue } from "../../machinery/conditions.ts";
import type { ControllerRevision, KubeObject, Pod } from "../../machinery/kinds/index.ts";
import { isDeleting, keyOf } from "../../machinery/meta.ts";
import type { FakeApi } from "../../machinery/testing/fake-api.ts";
import { timeOf } from "../../machinery/time.ts";
import { inPhase, onNode } from "./objects.ts";

/**
 * The parts of a controller test harness that the helpers for simulating users and kubelets need: its fake API and its
 * clocks.
 */
export interface Surroundings {
  readonly api: FakeApi;
  readonly now: Micros;
  /** The wall-clock time. Defaults to `now`. */
  readonly wall?: Micros;
}

export const podsOf = ({ api }: Surroundings): readonly Pod[] => api.list<Pod>("pods");
export const imagesOf = (of: Surroundings): (string | undefined)[] =>
  podsOf(of).map(({ spec }) => spec.containers[0]!.image);
export const revisionsOf = ({ api }: Surroundings): readonly ControllerRevision[] => api.list("controllerrevisions");

/** Changes the spec of an object in the fake API, as a user would. */
export function changeSpec<O extends KubeObject & { readonly spec: object }>(
  { api }: Surroundings,
  resource: ResourceName,
  key: string,
  spec: Partial<O["spec"]>,
): void {
  api.edit<O>(resource, key, (one) => ({
    ...one,
    metadata: { ...one.metadata, generation: one.metadata.generation! + 1 },
    spec: { ...one.spec, ...spec },
  }));
}

/** Options for how the simulated scheduler and kubelets treat pods. */
export interface Kubelets {
  /** Chooses the node for a pod that has none, as a scheduler would. */
  readonly nodeOf?: (pod: Pod) => string;
  /**
   * Decides which pods become ready, including pods that are already running. By default, all newly started pods do.
   */
  readonly isReady?: (pod: Pod) => boolean;
}

/**
 * Simulates one round of the scheduler and the kubelets: binds and starts new pods, and removes those that are being
 * deleted.
 */
export function kubelets(of: Surroundings, { nodeOf = () => "", isReady }: Kubelets = {}): void {
  const now = timeOf(of.wall ?? of.now);
  for (const pod of podsOf(of)) {
    const { phase, conditions } = pod.status ?? {};
    const isNew = phase === undefined || phase === "Pending";
    if (isDeleting(pod)) of.api.remove("pods", keyOf(pod));
    else if (isNew || (phase === "Running" && isReady?.(pod) === true && !isConditionTrue(conditions, "Ready"))) {
      const node = pod.spec.nodeName ?? (nodeOf(pod) || "node-1");
      of.api.edit<Pod>("pods", keyOf(pod), (one) => inPhase(onNode(one, node), "Running", now, isReady?.(pod) ?? true));
    }
  }
}

/**
 * Alternates between running the controller until it is idle and calling `others`, which simulates the rest of the
 * cluster, for `rounds` rounds.
 */
export function converge(harness: Surroundings & { settle(): void }, others: () => void, rounds = 20): void {
  for (let round = 0; round < rounds; round++) {
    harness.settle();
    others();
  }
  harness.settle();
}
