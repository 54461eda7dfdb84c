import type { CreateRequest } from "../../machinery/api.ts";
import { withCondition } from "../../machinery/conditions.ts";
import type { Binding, KubeObject, Pod } from "../../machinery/kinds/index.ts";
import { failure, notFound, uidConflict, versionConflict } from "../../machinery/status.ts";
import { timeOf } from "../../machinery/time.ts";
import { note } from "../notes.ts";
import type { ServerTurn } from "../turn.ts";
import type { Flight } from "../types.ts";
import { refusal } from "./answers.ts";
import { admissionRefusal, admit } from "./chain.ts";
import { halted, type Outcome } from "./outcome.ts";
import { reviewedAtOnce } from "./reviews.ts";

/**
 * Binds a pod to a node. That is refused if the pod already has a node, is being deleted, or has scheduling gates
 * (registry/core/pod/storage, setPodNodeAndMetadata).
 */
export function bindingOf(turn: ServerTurn, flight: Flight, existing: KubeObject | null): Outcome {
  const request = flight.request as CreateRequest;
  const binding = admit(turn, flight, request.object, null) as Binding;
  if (existing === null) return refusal(notFound("pods", request.name));
  const pod = existing as Pod;
  const { uid, resourceVersion } = binding.metadata;
  if (uid !== undefined && uid !== pod.metadata.uid) {
    turn.note(note.uidConflict);
    return refusal(uidConflict("pods", request.name, uid, pod.metadata.uid ?? ""));
  }
  if (resourceVersion !== undefined && resourceVersion !== pod.metadata.resourceVersion)
    return refusal(versionConflict("pods", request.name, resourceVersion, pod.metadata.resourceVersion ?? ""));
  const error = errorOf(pod);
  if (error !== null) {
    turn.note(note.bindingRefused);
    const message = `Operation cannot be fulfilled on pods/binding "${request.name}": ${error}`;
    return refusal(failure("Conflict", 409, message, { name: request.name, kind: "pods/binding" }));
  }
  const refused = admissionRefusal(turn, flight, binding, pod);
  if (refused !== null) return refusal(refused);
  const said = reviewedAtOnce(turn, flight, binding, null);
  if (said.kind !== "passed") return halted(said);
  turn.note(note.bound);
  return { kind: "put", object: bound(turn, pod, said.value as Binding), thenRemove: false };
}

function errorOf({ metadata, spec }: Pod): string | null {
  if (metadata.deletionTimestamp !== undefined)
    return `pod ${metadata.name} is being deleted, cannot be assigned to a host`;
  if (spec.nodeName !== undefined && spec.nodeName !== "")
    return `pod ${metadata.name} is already assigned to node "${spec.nodeName}"`;
  if ((spec.schedulingGates ?? []).length > 0) return `pod ${metadata.name} has non-empty .spec.schedulingGates`;
  return null;
}

/**
 * Returns the pod bound to the binding's node. Its `nominatedNodeName` is cleared, because it is no longer needed
 * (ClearingNominatedNodeNameAfterBinding).
 */
function bound(turn: ServerTurn, pod: Pod, binding: Binding): Pod {
  const { annotations, labels } = binding.metadata;
  const condition = { type: "PodScheduled", status: "True" as const };
  const { nominatedNodeName: _, ...status } = pod.status ?? {};
  return {
    ...pod,
    metadata: {
      ...pod.metadata,
      ...(annotations === undefined ? {} : { annotations: { ...pod.metadata.annotations, ...annotations } }),
      ...(labels === undefined ? {} : { labels: { ...pod.metadata.labels, ...labels } }),
    },
    spec: { ...pod.spec, nodeName: binding.target.name },
    status: { ...status, conditions: withCondition(status.conditions, condition, timeOf(turn.wall)) },
  };
}
