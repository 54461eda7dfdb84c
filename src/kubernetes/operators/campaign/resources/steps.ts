import type { Json, KubeObject } from "../../../../../models/machinery/kinds/index.ts";
import { mergePatchBetween } from "../../../../../models/machinery/patch.ts";
import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import { type Edit, withValueAt } from "./edits.ts";
import { hasStatusSubresource, isInStoredVersion, refusalOf, type Subject, schemaOfSpec } from "./subjects.ts";

export const AT_ONCE = { atMs: 0, session: 0 };

function target({ object: { metadata }, resource }: Subject) {
  return { ...AT_ONCE, resource, namespace: metadata.namespace ?? "", name: metadata.name };
}

export function creation(...subjects: readonly Pick<Subject, "object">[]): ClusterOperation {
  const objects = subjects.map(({ object }) => object as unknown as ManifestSpec);
  return { kind: "apply", ...AT_ONCE, objects, manifests: [] };
}

export function deletion(subject: Subject): ClusterOperation {
  return { kind: "delete", ...target(subject), wait: true };
}

/**
 * Returns the operation that changes `old` into `object`. This is a merge patch, or an apply if the object is not in
 * its storage version, because a patch names no version.
 */
export function update(old: Subject, object: KubeObject, patch = mergePatchBetween(old.object, object)) {
  const patched: ClusterOperation = { kind: "patch", ...target(old), type: "merge", patch: patch as ManifestSpec };
  return isInStoredVersion(old) ? patched : creation({ object });
}

/**
 * Returns the patch with which another controller would set the status, such as a router that admits a route. Returns
 * no operation if the resource has no status subresource.
 */
export function statusUpdate(subject: Subject, status: Json | undefined): readonly ClusterOperation[] {
  if (status === undefined || !hasStatusSubresource(subject)) return [];
  return [
    { kind: "patch", ...target(subject), type: "merge", patch: { status } as ManifestSpec, subresource: "status" },
  ];
}

/**
 * Returns one update operation for each successive value that an edit gives a field, and the object after
 * those updates. Stops before the first update that the API server would refuse.
 */
export function stepsOfEdit(subject: Subject, { path, values }: Edit) {
  const steps: ClusterOperation[] = [];
  let current = subject;
  for (const value of values) {
    // Reverting an edit also removes the parent objects that its first step has added.
    const schema = { properties: { spec: schemaOfSpec(subject) } };
    const object = withValueAt(subject.object as unknown as Json, schema, path, value) as unknown as KubeObject;
    const isBack = steps.length > 0 && value === undefined;
    const next = isBack ? subject : { ...subject, object };
    if (refusalOf(next, current.object) !== null) break;
    steps.push(update(current, next.object));
    current = next;
  }
  return { steps, after: current };
}
