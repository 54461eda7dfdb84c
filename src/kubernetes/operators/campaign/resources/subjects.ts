import {
  type Definition,
  type Schema,
  storedVersionOf,
  versionOf,
} from "../../../../../models/apiserver/kinds/custom/schema.ts";
import { memoized } from "../../../../../models/kernel/index.ts";
import type { ResourceName } from "../../../../../models/machinery/api.ts";
import type { KubeObject, UnstructuredObject } from "../../../../../models/machinery/kinds/index.ts";
import { withMeta, withoutMeta } from "../../../../../models/machinery/meta.ts";
import {
  DEFINITIONS,
  parseApiVersion,
  resourceNamed,
  STORED_RESOURCES,
} from "../../../../../models/machinery/resources.ts";
import { strategyWithRules } from "../../../cluster/http/validation-rules.ts";

/** An object that a workload acts on. */
export interface Subject {
  readonly object: KubeObject;
  readonly resource: ResourceName;
  /** The definition of a custom resource, as the API server stores it. Undefined for a built-in kind. */
  readonly definition?: Definition;
  /** Whether the resource is among the cluster's initial objects. */
  readonly existsAtStart?: boolean;
  /** The position of a sample among those of its kind and name, counted from 1. Set only for the later ones. */
  readonly ordinal?: number;
}

/** Decodes a definition as the API server does, which turns a null in a schema into an empty schema. */
const storedDefinition = memoized(
  (written: Definition) => strategyWithRules(resourceNamed(DEFINITIONS)).defaults(written) as Definition,
);

/**
 * Pairs an object with its resource, and sets its namespace to match the resource's scope. Returns null if its kind is
 * neither built in nor defined by `objects`.
 */
export function subjectOf(object: KubeObject, objects: readonly KubeObject[], namespace = "default"): Subject | null {
  const { group } = parseApiVersion(object.apiVersion);
  const written = (objects as readonly Definition[]).find(
    ({ kind, spec }) => kind === "CustomResourceDefinition" && spec.group === group && spec.names.kind === object.kind,
  );
  const placed = (whole: KubeObject, isNamespaced: boolean) =>
    isNamespaced
      ? withMeta(whole, { namespace: object.metadata.namespace ?? namespace })
      : withoutMeta(whole, "namespace");
  if (written === undefined) {
    const builtIn = STORED_RESOURCES.find((one) => one.apiVersion === object.apiVersion && one.kind === object.kind);
    return builtIn === undefined ? null : { object: placed(object, builtIn.namespaced), resource: builtIn.name };
  }
  const definition = storedDefinition(written);
  // kubebuilder's samples begin with a spec that has only a comment.
  const needsSpec = versionOf(definition, object.apiVersion)?.schema?.openAPIV3Schema?.required?.includes("spec");
  const whole = needsSpec === true ? { ...object, spec: (object as UnstructuredObject).spec ?? {} } : object;
  return { object: placed(whole, definition.spec.scope !== "Cluster"), resource: definition.metadata.name, definition };
}

/** Returns the kind and name of an object, such as `Vault sample`. */
export function labelOf({ object, ordinal }: Subject): string {
  return `${object.kind} ${object.metadata.name}${ordinal === undefined ? "" : ` (no. ${ordinal})`}`;
}

/** Returns a key for an object that is the same for all its API versions. */
export function identityOf({ object: { metadata }, resource }: Subject): string {
  return `${resource}/${metadata.namespace ?? ""}/${metadata.name}`;
}

export function isInStoredVersion({ object, definition }: Subject): boolean {
  return definition === undefined || parseApiVersion(object.apiVersion).version === storedVersionOf(definition)?.name;
}

export function hasStatusSubresource({ object, resource, definition }: Subject): boolean {
  if (definition === undefined) return resourceNamed(resource).hasStatus;
  return versionOf(definition, object.apiVersion)?.subresources?.status !== undefined;
}

export function schemaOfSpec({ object, definition }: Subject): Schema {
  return (definition && versionOf(definition, object.apiVersion))?.schema?.openAPIV3Schema?.properties?.["spec"] ?? {};
}

/**
 * Returns the reason why the validation of its kind refuses the object, or null if it is valid.
 *
 * @param old the previous object, for an update; omit it to validate a creation
 */
export function refusalOf({ object, resource, definition }: Subject, old?: KubeObject): string | null {
  const strategy = strategyWithRules(resourceNamed(resource), object, definition);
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
