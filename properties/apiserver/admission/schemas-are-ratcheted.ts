import { isObject } from "../../../models/kernel/index.ts";
import { DEFINITIONS } from "../../../models/machinery/resources.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { same } from "../../cluster/objects.ts";
import { satisfies } from "../kinds/schemas.ts";
import type { Value } from "../kinds/shape.ts";
import { checkedBy } from "./writes.ts";

/**
 * The name of the custom resource with which generated runs test validation ratcheting, by making its schema stricter.
 * It has no defaults, no CEL rules and no subresources.
 */
const DIALS = "dials.ratchets.seatrial.io";

export const schemasAreRatcheted: ClusterProperty = {
  id: "apiserver/admission/schemas-are-ratcheted",
  summary:
    "A custom resource of the generated kind Dial is refused exactly if a value that is new or has changed breaks its schema. Items of a list count as unchanged only if the whole list is, or if they have keys.",
  source: "kubernetes tasks, CustomResourceDefinitions: Validation ratcheting",
  ...checkedBy({
    resources: [DIALS],
    refusal: /is invalid: \[?spec\b/,
    violationOf({ asked, old }, known) {
      const schema = known.get(DEFINITIONS, DIALS)?.spec.versions[0].schema.openAPIV3Schema.properties?.spec;
      if (schema === undefined || asked.spec === undefined) return undefined;
      const [path] = errorsOf(schema, asked.spec, old?.spec, "spec");
      return path === undefined ? null : `its new value of ${path} breaks the schema`;
    },
  }),
};

/**
 * Returns the paths of the changed values that violate their schema constraints. Unchanged values are not validated.
 */
function errorsOf(schema: Value, value: Value, old: Value, path: string): readonly string[] {
  if (same(value, old)) return [];
  const { items = {}, properties, additionalProperties = {}, ...own } = schema;
  const keys: readonly string[] | undefined = schema["x-kubernetes-list-map-keys"];
  const before = (item: Value) => keys && old?.find((one: Value) => keys.every((key) => one[key] === item[key]));
  const inner = Array.isArray(value)
    ? value.flatMap((item, i) => errorsOf(items, item, before(item), `${path}[${i}]`))
    : Object.entries(isObject(value) ? value : {}).flatMap(([name, part]) =>
        errorsOf(properties?.[name] ?? additionalProperties, part, old?.[name], `${path}.${name}`),
      );
  return satisfies(own, value) ? inner : [path, ...inner];
}
