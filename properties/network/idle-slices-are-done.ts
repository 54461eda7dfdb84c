import type { EndpointSlice, Service } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { isDeleting, keyOf, uidOf } from "../cluster/objects.ts";
import type { View } from "../cluster/view.ts";
import type { LeaderSession } from "../controllers/leader-session.ts";
import { eachSession } from "../controllers/leaders.ts";
import type { ControllerStatus } from "../controllers/status.ts";
import { hasSlices, lacksNode, managedSlices, podsBehind, SLICE_CONTROLLER, wrongSlice } from "./wanted-endpoints.ts";

/**
 * Checks that the EndpointSlices of a service are correct whenever the controller has no write planned for it. A
 * missing node makes the syncs of a service fail, but only the pods of that node may then be omitted.
 */
export const idleSlicesAreDone: ClusterProperty = {
  id: "network/idle-slices-are-done",
  kind: "always",
  components: ["endpointslice"],
  summary: "A service for which no write is planned has slices that list each of its pods once, as it is now.",
  source: "kubernetes pkg/controller/endpointslice/endpointslice_controller.go, event handlers; kubernetes#107927",
  monitor: eachSession((session) => {
    const violate = session.stallReporter(SLICE_CONTROLLER);
    let statusBefore: ControllerStatus | undefined;
    let checked: readonly unknown[] = [];
    session.onStep(() => {
      const { view, ledger } = session;
      if (view.objects("services").size === 0) return;
      const status = session.controller(SLICE_CONTROLLER);
      const before = statusBefore;
      statusBefore = status;
      if (!status?.hasStarted || before === undefined || !view.isCurrent("endpointslices", ledger)) return;
      const inputs = [status.report.queue, ...["services", "pods", "endpointslices"].map((one) => view.objects(one))];
      if (inputs.every((input, i) => input === checked[i])) return;
      checked = inputs;
      for (const service of view.all<Service>("services")) {
        const why = workLeft(session, service, before, status);
        if (why !== null) violate(`plans no write for service ${keyOf(service)}, but ${why}`);
      }
    });
  }),
};

function workLeft(
  { view, ledger }: LeaderSession,
  service: Service,
  before: ControllerStatus,
  status: ControllerStatus,
): string | null {
  const key = keyOf(service);
  if (!hasSlices(service) || isDeleting(service) || status.worksOn(key)) return null;
  const namespace = ledger.get("namespaces", service.metadata.namespace ?? "")?.object;
  if (namespace === undefined || isDeleting(namespace)) return null;
  if (status.dueAt(key) === null) return wrongSlices(view, service, false);
  const hasFailedAtOnce = !before.isSyncing(key) && status.failuresOf(key) > before.failuresOf(key);
  const isExcused = !hasFailedAtOnce || !podsBehind(view, service).some((pod) => lacksNode(view, pod));
  return isExcused ? null : wrongSlices(view, service, true);
}

/**
 * A cache that avoids checking an unchanged EndpointSlice again. It maps each slice that was found to be correct to its
 * service and that service's pods as they were at the time.
 */
const rightFor = new WeakMap<EndpointSlice, readonly object[]>();

function wrongSlices(view: View, service: Service, isFresh: boolean): string | null {
  const slices = managedSlices(view, service);
  if (slices.length === 0) return "it has no slice";
  if (slices.some(isDeleting)) return null;
  const pods = podsBehind(view, service);
  const inputs = [service, ...pods];
  for (const slice of slices) {
    // Only a fresh slice depends on the nodes as well.
    const known = isFresh ? undefined : rightFor.get(slice);
    if (known?.length === inputs.length && known.every((input, i) => input === inputs[i])) continue;
    const wrong = wrongSlice(view, service, slice, isFresh);
    if (wrong !== null) return `slice ${slice.metadata.name} ${wrong}`;
    if (!isFresh) rightFor.set(slice, inputs);
  }
  const listed = slices.flatMap(({ endpoints }) => (endpoints ?? []).map(({ targetRef }) => targetRef?.uid));
  for (const pod of pods) {
    const times = listed.filter((uid) => uid === uidOf(pod)).length;
    const mayLack = lacksNode(view, pod) && !service.spec.publishNotReadyAddresses;
    if (times > 1 || (times === 0 && !mayLack)) return `its slices list pod ${pod.metadata.name} ${times} times`;
  }
  return null;
}
