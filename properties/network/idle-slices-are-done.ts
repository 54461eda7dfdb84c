import { mapGet, mapHas } from "../../models/kernel/index.ts";
import type { WorkQueue } from "../../models/machinery/client/workqueue.ts";
import type { EndpointSlice, Service } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { isDeleting, keyOf, uidOf } from "../cluster/objects.ts";
import { eachSession, type LeaderSession } from "../workloads/lifecycle/leader-sessions.ts";
import type { Views } from "../workloads/lifecycle/views.ts";
import { hasSlices, lacksNode, managedSlices, podsBehind, SLICE_CONTROLLER, wrongSlice } from "./wanted-endpoints.ts";

/**
 * Checks that the EndpointSlices of a service are correct whenever the controller has no write planned for it. A
 * missing node makes the syncs of a service fail, but only the pods of that node may then be omitted.
 */
export const idleSlicesAreDone: ClusterProperty = {
  id: "network/idle-slices-are-done",
  kind: "always",
  summary: "A service for which no write is planned has slices that list each of its pods once, as it is now.",
  source: "kubernetes pkg/controller/endpointslice/endpointslice_controller.go, event handlers; kubernetes#107927",
  monitor: eachSession((session) => {
    const violate = session.reporter();
    let queueBefore: WorkQueue | undefined;
    let checked: readonly unknown[] = [];
    session.onStep(() => {
      const { views, ledger } = session;
      if (views.objects("services").size === 0) return;
      const slot = session.slot(SLICE_CONTROLLER);
      const before = queueBefore;
      queueBefore = slot?.queue;
      if (!slot?.started || before === undefined || !views.isCurrent("endpointslices", ledger)) return;
      const inputs = [slot.queue, ...["services", "pods", "endpointslices"].map((one) => views.objects(one))];
      if (inputs.every((input, i) => input === checked[i])) return;
      checked = inputs;
      for (const service of views.all<Service>("services")) {
        const why = workLeft(session, service, before, slot.queue);
        if (why !== null) violate(`plans no write for service ${keyOf(service)}, but ${why}`);
      }
    });
  }),
};

function workLeft(
  { views, ledger }: LeaderSession,
  service: Service,
  before: WorkQueue,
  queue: WorkQueue,
): string | null {
  const key = keyOf(service);
  if (!hasSlices(service) || isDeleting(service) || mapHas(queue.dirty, key) || mapHas(queue.processing, key))
    return null;
  const namespace = ledger.get("namespaces", service.metadata.namespace ?? "")?.object;
  if (namespace === undefined || isDeleting(namespace)) return null;
  if (!mapHas(queue.dueOf, key)) return wrongSlices(views, service, false);
  const hasFailedAtOnce =
    !mapHas(before.processing, key) && (mapGet(queue.failures, key) ?? 0) > (mapGet(before.failures, key) ?? 0);
  const isExcused = !hasFailedAtOnce || !podsBehind(views, service).some((pod) => lacksNode(views, pod));
  return isExcused ? null : wrongSlices(views, service, true);
}

/**
 * A cache that avoids checking an unchanged EndpointSlice again. It maps each slice that was found to be correct to its
 * service and that service's pods as they were at the time.
 */
const rightFor = new WeakMap<EndpointSlice, readonly object[]>();

function wrongSlices(views: Views, service: Service, isFresh: boolean): string | null {
  const slices = managedSlices(views, service);
  if (slices.length === 0) return "it has no slice";
  if (slices.some(isDeleting)) return null;
  const pods = podsBehind(views, service);
  const inputs = [service, ...pods];
  for (const slice of slices) {
    // Only a fresh slice depends on the nodes as well.
    const known = isFresh ? undefined : rightFor.get(slice);
    if (known?.length === inputs.length && known.every((input, i) => input === inputs[i])) continue;
    const wrong = wrongSlice(views, service, slice, isFresh);
    if (wrong !== null) return `slice ${slice.metadata.name} ${wrong}`;
    if (!isFresh) rightFor.set(slice, inputs);
  }
  const listed = slices.flatMap(({ endpoints }) => (endpoints ?? []).map(({ targetRef }) => targetRef?.uid));
  for (const pod of pods) {
    const times = listed.filter((uid) => uid === uidOf(pod)).length;
    const mayLack = lacksNode(views, pod) && !service.spec.publishNotReadyAddresses;
    if (times > 1 || (times === 0 && !mayLack)) return `its slices list pod ${pod.metadata.name} ${times} times`;
  }
  return null;
}
