import { canonicalJson } from "../../kernel/equality.ts";
import { copyWith, memoized } from "../../kernel/index.ts";
import type { ApiRequest } from "../../machinery/api.ts";
import { createRequest, deleteRequest, updateRequest } from "../../machinery/client/requests.ts";
import { deepEqual } from "../../machinery/equality.ts";
import { contentHash, fnv32a, safeEncode } from "../../machinery/hash.ts";
import type { ControllerRevision, Json, KubeObject, PodTemplateSpec, StringMap } from "../../machinery/kinds/index.ts";
import { compareByCreation, controllerReference } from "../../machinery/meta.ts";
import { namespaceOf } from "./pod-control.ts";

/**
 * The content of a revision: a patch that restores the template of the owner (controller/statefulset, getPatch). Its
 * fields are sorted, because clients compare its bytes with those of their own patch (daemon.Match, statefulset.Match).
 */
export const templatePatch = memoized(
  (template: PodTemplateSpec) =>
    JSON.parse(canonicalJson({ spec: { template: { ...template, $patch: "replace" } } })) as Json,
);

export function templateOf(revision: ControllerRevision): PodTemplateSpec {
  const { spec } = revision.data as unknown as { readonly spec: { readonly template: Record<string, unknown> } };
  const { $patch: _patch, ...template } = spec.template;
  return template as unknown as PodTemplateSpec;
}

/** Sorts by revision, then by creation, then by name (kubernetes pkg/controller/history, byRevision). */
export function sortRevisions(revisions: readonly ControllerRevision[]): readonly ControllerRevision[] {
  return revisions.toSorted((one, two) => one.revision - two.revision || compareByCreation(one, two));
}

/** The number after the last revision (stateful_set_utils.go, nextRevision). */
export function nextRevision(sorted: readonly ControllerRevision[]): number {
  return (sorted.at(-1)?.revision ?? 0) + 1;
}

/** Whether two revisions have the same content (history.EqualRevision, which compares the hash labels first). */
export function isEqualRevision(one: ControllerRevision, two: ControllerRevision): boolean {
  return deepEqual(one.data, two.data);
}

/**
 * Returns the hash for a ControllerRevision's name, computed from its data and its owner's `collisionCount`, so that a
 * collision leads to a different name (history.HashControllerRevision).
 */
export function revisionHash(data: Json, collisionCount: number | undefined): string {
  const hash = contentHash(data);
  return safeEncode(collisionCount === undefined ? hash : fnv32a(String(collisionCount), hash));
}

/**
 * Returns the name of a ControllerRevision: the owner's name, truncated to 223 characters, then a dash and the hash
 * (history.ControllerRevisionName).
 */
export function revisionName(prefix: string, hash: string): string {
  return `${prefix.slice(0, 223)}-${hash}`;
}

export interface RevisionInput {
  readonly owner: KubeObject;
  readonly template: PodTemplateSpec;
  readonly revision: number;
  readonly name: string;
  readonly labels: StringMap;
}

export function newRevision({ owner, template, revision, name, labels }: RevisionInput): ControllerRevision {
  const annotations = owner.metadata.annotations;
  return {
    apiVersion: "apps/v1",
    kind: "ControllerRevision",
    metadata: {
      name,
      ...namespaceOf(owner),
      labels,
      ...(annotations === undefined ? {} : { annotations }),
      ownerReferences: [controllerReference(owner)],
    },
    data: templatePatch(template),
    revision,
  };
}

export function createRevision(revision: ControllerRevision): ApiRequest {
  return createRequest(revision, revision.metadata.namespace ?? "");
}

export function renumberRevision(revision: ControllerRevision, number: number): ApiRequest {
  return updateRequest(copyWith(revision, { revision: number }) as ControllerRevision);
}

export function deleteRevision({ metadata }: ControllerRevision): ApiRequest {
  return deleteRequest("controllerrevisions", metadata.namespace ?? "", metadata.name);
}
