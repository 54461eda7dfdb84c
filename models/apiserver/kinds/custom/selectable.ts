/** The fields of a custom resource that field selectors can use (registry/customresource/strategy.go). */
import type { KubeObject } from "../../../machinery/kinds/index.ts";
import { valueAt } from "../../../machinery/meta.ts";
import { type Definition, versionOf } from "./schema.ts";

/**
 * Returns the names of the fields that field selectors can use in one version of a custom resource, such as
 * `spec.color`.
 */
export function selectableFields(definition: KubeObject, apiVersion: string | undefined): readonly string[] {
  const { spec } = definition as Definition;
  const own = versionOf(definition as Definition, apiVersion)?.selectableFields ?? [];
  const meta = spec.scope === "Cluster" ? ["metadata.name"] : ["metadata.name", "metadata.namespace"];
  return [...meta, ...own.map(({ jsonPath = "" }) => jsonPath.slice(1))];
}

/** Returns the values of an object's selectable fields, by field name. A missing field has the value "". */
export function selectableValues(definition: KubeObject, object: KubeObject): Readonly<Record<string, string>> {
  const names = selectableFields(definition, object.apiVersion);
  return Object.fromEntries(names.map((name) => [name, String(valueAt(object, `.${name}`) ?? "")]));
}
