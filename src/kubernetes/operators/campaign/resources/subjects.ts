import {
  type Definition,
  type Schema,
  storedVersionOf,
  versionOf,
} from "../../../../../models/apiserver/kinds/custom/schema.ts";
import type { KubeObject, UnstructuredObject } from "../../../../../models/machinery/kinds/index.ts";
import { withMeta, withoutMeta } from "../../../../../models/machinery/meta.ts";
import { parseApiVersion, resourceNamed } from "../../../../../models/machinery/resources.ts";
import { strategyWithRules } from "../../../cluster/http/validation-rules.ts";

/** A custom resource that a workload acts on. */
export interface Subject {
  readonly object: KubeObject;
  readonly definition: Definition;
  /** Whether the resource is among the cluster's initial objects. */
  readonly existsAtStart?: boolean;
}

/**
 * Pairs a custom resource with its definition, and sets its namespace to match the definition's scope. Returns null if
 * `objects` do not define its kind.
 */
export function subjectOf(object: KubeObject, objects: readonly KubeObject[], namespace = "default"): Subject | null {
  const { group } = parseApiVersion(object.apiVersion);
  const definition = (objects as readonly Definition[]).find(
    ({ kind, spec }) => kind === "CustomResourceDefinition" && spec.group === group && spec.names.kind === object.kind,
  );
  if (definition === undefined) return null;
  // kubebuilder's samples begin with a spec that has only a comment.
  const needsSpec = versionOf(definition, object.apiVersion)?.schema?.openAPIV3Schema?.required?.includes("spec");
  const whole = needsSpec === true ? { ...object, spec: (object as UnstructuredObject).spec ?? {} } : object;
  const placed =
    definition.spec.scope === "Cluster"
      ? withoutMeta(whole, "namespace")
      : withMeta(whole, { namespace: object.metadata.namespace ?? namespace });
  return { object: placed, definition };
}

/** Returns the kind and name of a custom resource, such as `Vault sample`. */
export function labelOf({ object }: Subject): string {
  return `${object.kind} ${object.metadata.name}`;
}

/** Returns a key for a custom resource that is the same for all API versions of the object. */
export function identityOf({ object: { metadata }, definition }: Subject): string {
  return `${definition.metadata.name}/${metadata.namespace ?? ""}/${metadata.name}`;
}

export function isInStoredVersion({ object, definition }: Subject): boolean {
  return parseApiVersion(object.apiVersion).version === storedVersionOf(definition)?.name;
}

export function hasStatusSubresource({ object, definition }: Subject): boolean {
  return versionOf(definition, object.apiVersion)?.subresources?.status !== undefined;
}

export function schemaOfSpec({ object, definition }: Subject): Schema {
  return versionOf(definition, object.apiVersion)?.schema?.openAPIV3Schema?.properties?.["spec"] ?? {};
}

/**
 * Returns the reason why the schema or a CEL rule refuses the object, or null if it is valid.
 *
 * @param old the previous object, for an update; omit it to validate a creation
 */
export function refusalOf({ object, definition }: Subject, old?: KubeObject): string | null {
  const strategy = strategyWithRules(resourceNamed(definition.metadata.name), object, definition);
  const stored = (one: KubeObject) => withMeta(strategy.defaults(one), { uid: "0", resourceVersion: "1" });
  const [error] =
    old === undefined ? strategy.validate(stored(object)) : strategy.validateUpdate(stored(object), stored(old));
  return error === undefined ? null : `${error.field}: ${error.message}`;
}

/**
 * Returns the other custom resources that this one refers to by name, directly or indirectly, in the order in which to
 * create them.
 */
export function referencesOf(subject: Subject, all: readonly Subject[]): readonly Subject[] {
  const found = [subject];
  for (const { object } of found) {
    const { metadata: _, ...content } = object;
    const text = JSON.stringify(content);
    const isNamed = (other: Subject) => text.includes(`:${JSON.stringify(other.object.metadata.name)}`);
    found.push(...all.filter((other) => other.object.kind !== object.kind && !found.includes(other) && isNamed(other)));
  }
  return found.slice(1).reverse();
}
