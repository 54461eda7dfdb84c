/** Replaces a workload while the requests of its controller are delayed, so that a sync outlives the workload. */
import { weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/fast-check.ts";
import type { Fault } from "../../../engine/simulator/faults.ts";
import type { ScenarioError } from "../../../raft/etcd/name-checks.ts";
import type { ClusterScenario } from "../../cluster/scenario/scenario.ts";
import { asKubeObject } from "../../cluster/system/requests.ts";
import { objectRef } from "../shared/episode.ts";
import { applying, deleting, inOrder, LAST_CHANGE_MS } from "./changes.ts";
import type { Component, Inputs } from "./component.ts";

const [MANAGER, API] = ["controller-manager-1", "api-1"];

const DELAY: Fault = {
  kind: "clog",
  atMs: 0,
  durationMs: 200,
  from: MANAGER,
  to: API,
  messages: ["apiCall create pods", "apiCall delete pods"],
};

/**
 * In an eighth of the inputs, deletes the workload and creates it again during the first sync that changes a pod.
 *
 * @param resource the resource of the workload, which is the first object of the inputs
 */
export function withReplacement(inputs: Arbitrary<Inputs>, resource: string): Arbitrary<Inputs> {
  return fc.tuple(inputs, weighted([7, false], [1, true])).map(([own, isReplaced]) => {
    const { status: _, ...manifest } = own.objects[0]!;
    const { name, deletionTimestamp } = asKubeObject(manifest).metadata;
    if (!isReplaced || deletionTimestamp !== undefined) return own;
    const steps = inOrder([
      [50, deleting(objectRef(resource, "default", name), { propagation: "Background" })],
      [100, applying(manifest)],
    ]);
    return { ...own, workload: [...steps, ...(own.workload ?? [])], faults: [DELAY] };
  });
}

/** Returns an error for any fault but a delay of the controller's requests that ends in time for the checks. */
function scenarioError({ faults }: ClusterScenario): ScenarioError | null {
  const isDelay = (one: Fault) =>
    one.kind === "clog" &&
    one.from === MANAGER &&
    one.to === API &&
    one.on === undefined &&
    one.atMs + one.durationMs <= LAST_CHANGE_MS;
  const message = `Not valid with this \`component\`: its only fault is a clog from ${MANAGER} to ${API} without \`on\`, which ends by ${LAST_CHANGE_MS} ms`;
  return faults.every(isDelay) ? null : { path: ["faults"], message };
}

/** The fields of a component whose inputs come from {@link withReplacement}. */
export const TAKES_DELAYS: Pick<Component, "takesFaults" | "scenarioError"> = { takesFaults: true, scenarioError };
