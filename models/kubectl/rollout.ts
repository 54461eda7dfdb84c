import { getRequest, listRequest, patchRequest } from "../machinery/client/requests.ts";
import { deepEqual } from "../machinery/equality.ts";
import type {
  ControllerRevision,
  Deployment,
  Json,
  KubeObject,
  PodTemplateSpec,
  ReplicaSet,
} from "../machinery/kinds/index.ts";
import { annotationOf, isControlledBy } from "../machinery/meta.ts";
import { mergePatchBetween, strategicMergePatch } from "../machinery/patch.ts";
import { formatLabelSelector } from "../machinery/selectors.ts";
import { badRequest, isConflict, objectOf } from "../machinery/status.ts";
import { POD_TEMPLATE_HASH_LABEL as HASH_LABEL, REVISION_ANNOTATION as REVISION } from "../machinery/well-known.ts";
import { note } from "./notes.ts";
import { ask, type CommandRules, DONE, finished, type Outcome } from "./outcome.ts";
import type { KubectlTurn } from "./turn.ts";
import type { Command } from "./types.ts";

type Undo = Extract<Command, { readonly kind: "rolloutUndo" }>;

/**
 * `kubectl rollout undo` restores the pod template of an earlier revision (kubectl pkg/polymorphichelpers/rollback.go).
 * The revisions of a Deployment are its ReplicaSets, those of other workloads are ControllerRevisions.
 *
 * Unlike kubectl, this reads the object again if it has changed since it was read.
 */
export const undo: CommandRules<Undo> = {
  begin: (command) => read(command),
  answered(command, { stage }, response, turn) {
    switch (stage.kind) {
      case "reading": {
        const object = objectOf<KubeObject>(response);
        if (object === null) return finished(response);
        const labelSelector = formatLabelSelector((object as Deployment).spec.selector);
        const { namespace } = command;
        const resource = command.resource === "deployments" ? "replicasets" : "controllerrevisions";
        return ask(listRequest(resource, { namespace, labelSelector }), { kind: "history", object });
      }
      case "history":
        return response.kind === "list" ? rollBack(command, stage.object, response.items, turn) : finished(response);
      default:
        if (!isConflict(response)) return finished(response);
        turn.note(note.conflict);
        return read(command);
    }
  },
};

function rollBack(command: Undo, object: KubeObject, items: readonly KubeObject[], turn: KubectlTurn): Outcome {
  const mine = items.filter((item) => isControlledBy(item, object));
  const wanted =
    command.resource === "deployments"
      ? withTemplateOf(object as Deployment, mine as unknown as readonly ReplicaSet[], command.toRevision)
      : withRevision(object, mine as unknown as readonly ControllerRevision[], command.toRevision);
  if (typeof wanted === "string") return { kind: "failed", status: badRequest(wanted) };
  const patch = mergePatchBetween(object, wanted) as { readonly [key: string]: Json } | null;
  if (patch === null) {
    turn.note(note.undoneBefore);
    return DONE;
  }
  turn.note(note.undone);
  const { namespace, name, resource } = command;
  const metadata = { resourceVersion: object.metadata.resourceVersion ?? "" };
  return ask(patchRequest(resource, namespace, name, { ...patch, metadata }), { kind: "writing" });
}

/**
 * Rolls a Deployment back: returns it with the pod template of the ReplicaSet that has the revision `toRevision`, or
 * the previous revision if that is 0, without the `pod-template-hash` label. Returns an error message if the Deployment
 * is paused or has no such revision.
 */
function withTemplateOf(deployment: Deployment, sets: readonly ReplicaSet[], toRevision: number): KubeObject | string {
  if (deployment.spec.paused === true)
    return "you cannot rollback a paused deployment; resume it first with 'kubectl rollout resume'";
  const found = revisionFrom(sets, (set) => Number(annotationOf(set, REVISION) ?? 0), toRevision);
  if (typeof found === "string") return found;
  const template = withoutHash(found.spec.template);
  return deepEqual(template, withoutHash(deployment.spec.template))
    ? deployment
    : ({ ...deployment, spec: { ...deployment.spec, template } } as KubeObject);
}

function withRevision(
  object: KubeObject,
  revisions: readonly ControllerRevision[],
  toRevision: number,
): KubeObject | string {
  const found = revisionFrom(revisions, ({ revision }) => revision, toRevision);
  if (typeof found === "string") return found;
  return strategicMergePatch(object as unknown as Json, (found.data ?? {}) as Json) as unknown as KubeObject;
}

/**
 * Finds the revision to roll back to in a workload's history: the one numbered `toRevision`, or the second newest if
 * that is 0. Returns an error message if there is none.
 */
function revisionFrom<O extends KubeObject>(
  history: readonly O[],
  numberOf: (one: O) => number,
  toRevision: number,
): O | string {
  const sorted = history.toSorted((a, b) => numberOf(b) - numberOf(a));
  const found = toRevision === 0 ? sorted[1] : sorted.find((one) => numberOf(one) === toRevision);
  if (found !== undefined) return found;
  return toRevision === 0 ? "no rollout history found" : `unable to find specified revision ${toRevision} in history`;
}

function withoutHash(template: PodTemplateSpec | undefined): PodTemplateSpec | undefined {
  const labels = template?.metadata?.labels;
  if (template === undefined || labels === undefined || !Object.hasOwn(labels, HASH_LABEL)) return template;
  const { [HASH_LABEL]: _, ...rest } = labels;
  return { ...template, metadata: { ...template.metadata, labels: rest } };
}

function read({ resource, namespace, name }: Undo): Outcome {
  return ask(getRequest(resource, namespace, name), { kind: "reading" });
}
