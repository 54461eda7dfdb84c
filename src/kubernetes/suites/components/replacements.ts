/** Changes objects while the requests of their controller are delayed, so that a sync works with outdated ones. */
import { isDeleting } from "../../../../models/machinery/meta.ts";
import { weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { Fault } from "../../../engine/simulator/faults.ts";
import { asKubeObject } from "../../cluster/system/requests.ts";
import { refOf } from "../shared/episode.ts";
import { applying, deleting, patching } from "../shared/features/lifecycle/actions.ts";
import { overlay } from "../shared/overlay.ts";
import { inOrder } from "./changes.ts";
import type { Inputs } from "./component.ts";
import { missingEvents, TO_API } from "./connection-faults.ts";

const DELAY: Extract<Fault, { kind: "clog" }> = {
  kind: "clog",
  atMs: 0,
  durationMs: 200,
  ...TO_API,
  messages: ["apiCall create pods", "apiCall delete pods"],
};

const EDITED = { metadata: { annotations: { edited: "true" } } };

/**
 * In an eighth of the inputs, deletes the workload and creates it again during the first sync that changes a pod. In
 * half as many, it does so before the controller has seen those changes, and only a list shows the new workload.
 *
 * @param resource the resource of the workload, which is the first object of the inputs
 */
export function withReplacement(inputs: Arbitrary<Inputs>, resource: string): Arbitrary<Inputs> {
  return fc.tuple(inputs, weighted([13, null], [2, "watched"], [1, "listed"])).map(([own, how]) => {
    const { status: _, ...manifest } = own.objects[0]!;
    if (how === null || isDeleting(asKubeObject(manifest))) return own;
    const steps = inOrder([
      [50, deleting(refOf(manifest), { propagation: "Background" })],
      [100, applying(manifest)],
    ]);
    const disturbance = how === "listed" ? missingEvents(0, resource, "pods") : { faults: [DELAY] };
    return { ...own, workload: [...steps, ...(own.workload ?? [])], ...disturbance };
  });
}

/**
 * In a sixth of the inputs without operations, deletes an object of this kind while its watch misses the event. The
 * informer then reports the deletion with the last version that it has seen, and no other event follows.
 */
export function withMissedDeletion(inputs: Arbitrary<Inputs>, kind: string, resource: string): Arbitrary<Inputs> {
  return fc.tuple(inputs, weighted([5, false], [1, true]), fc.nat(5)).map(([own, isMissed, at]) => {
    const objects = own.objects.filter((one) => one.kind === kind).map(refOf);
    const object = objects[at % objects.length];
    if (!isMissed || object === undefined || own.workload?.length) return own;
    // A watch expires only if it has missed more than one event.
    const workload = inOrder([
      [300, patching(object, EDITED)],
      [310, deleting(object)],
    ]);
    return { ...own, workload, ...missingEvents(290, resource) };
  });
}

/**
 * In a twelfth of the inputs without a fault, makes the first pod an orphan, and deletes the workload before the API
 * can confirm that it exists. The adoption then fails.
 *
 * @param resource the resource of the workload, which is the first object of the inputs
 */
export function withFailedAdoption(inputs: Arbitrary<Inputs>, resource: string): Arbitrary<Inputs> {
  return fc.tuple(inputs, weighted([11, false], [1, true])).map(([own, fails]) => {
    const at = own.objects.findIndex(({ kind }) => kind === "Pod");
    if (!fails || at < 0 || own.faults !== undefined) return own;
    return {
      ...own,
      objects: own.objects.with(at, overlay(own.objects[at]!, { metadata: { ownerReferences: null } })),
      workload: deleting(refOf(own.objects[0]!), { propagation: "Foreground" })(50),
      faults: [{ ...DELAY, messages: [`apiCall get ${resource}`] }],
    };
  });
}

/**
 * In a tenth of the inputs, annotates all objects of a kind while the controller's updates of them are delayed. The API
 * then refuses its first update with a conflict.
 */
export function withConflict(inputs: Arbitrary<Inputs>, kind: string, resource: string): Arbitrary<Inputs> {
  return fc.tuple(inputs, weighted([9, false], [1, true])).map(([own, conflicts]) => {
    if (!conflicts) return own;
    return {
      ...own,
      workload: own.objects.filter((one) => one.kind === kind).flatMap((one) => patching(refOf(one), EDITED)(50)),
      faults: [{ ...DELAY, messages: [`apiCall update ${resource}`] }],
    };
  });
}
