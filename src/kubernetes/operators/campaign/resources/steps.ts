import type { Json, KubeObject, UnstructuredObject } from "../../../../../models/machinery/kinds/index.ts";
import { mergePatchBetween } from "../../../../../models/machinery/patch.ts";
import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import { type Edit, withValueAt } from "./edits.ts";
import { hasStatusSubresource, isInStoredVersion, refusalOf, type Subject, schemaOfSpec } from "./subjects.ts";

const AT_ONCE = { atMs: 0, session: 0 };

function target({ object: { metadata }, definition }: Subject) {
  return { ...AT_ONCE, resource: definition.metadata.name, namespace: metadata.namespace ?? "", name: metadata.name };
}

export function creation({ object }: Pick<Subject, "object">): ClusterOperation {
  return { kind: "apply", ...AT_ONCE, objects: [object as unknown as ManifestSpec], manifests: [] };
}

export function deletion(subject: Subject): ClusterOperation {
  return { kind: "delete", ...target(subject), wait: true };
}

/** A patch names no version, so an object in a version that is not stored is applied. */
export function update(old: Subject, object: KubeObject, patch = mergePatchBetween(old.object, object)) {
  const patched: ClusterOperation = { kind: "patch", ...target(old), type: "merge", patch: patch as ManifestSpec };
  return isInStoredVersion(old) ? patched : creation({ object });
}

/** The write of another controller, such as a router that admits a route. None if `status` is an ordinary field. */
export function statusUpdate(subject: Subject, status: Json | undefined): readonly ClusterOperation[] {
  if (status === undefined || !hasStatusSubresource(subject)) return [];
  return [
    { kind: "patch", ...target(subject), type: "merge", patch: { status } as ManifestSpec, subresource: "status" },
  ];
}

export function specOf({ object }: Subject): Json | undefined {
  return (object as UnstructuredObject).spec as Json | undefined;
}

/** The steps of an edit up to the first that the API server would refuse, and the resource after them. */
export function stepsOfEdit(subject: Subject, { path, values }: Edit) {
  const steps: ClusterOperation[] = [];
  let current = subject;
  for (const value of values) {
    // Going back also removes the objects that the first step has added.
    const spec = withValueAt(specOf(subject), schemaOfSpec(subject), path, value);
    const isBack = steps.length > 0 && value === undefined;
    const next = isBack ? subject : { ...subject, object: { ...subject.object, spec } as KubeObject };
    if (refusalOf(next, current.object) !== null) break;
    steps.push(update(current, next.object));
    current = next;
  }
  return { steps, after: current };
}
