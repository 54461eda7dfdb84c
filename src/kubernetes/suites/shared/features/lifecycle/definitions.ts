import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import { manifest } from "../../workloads.ts";

const ANY_CONTENT: object = { schema: { openAPIV3Schema: { type: "object" } } };

/**
 * The definition of a namespaced kind in `example.com/v1`.
 *
 * @param ofVersion further fields of that version. They replace the schema, which by default accepts any content.
 */
export function definitionOf(kind: string, ofVersion = ANY_CONTENT): ManifestSpec {
  const singular = kind.toLowerCase();
  return definitionIn("example.com", { plural: `${singular}s`, singular, kind }, ofVersion);
}

/** The definition of a namespaced kind whose only version is `v1`. */
export function definitionIn(group: string, names: ManifestSpec, ofVersion: object): ManifestSpec {
  const versions = [{ name: "v1", served: true, storage: true, ...ofVersion }];
  const spec = { group, scope: "Namespaced", names, versions };
  return manifest("apiextensions.k8s.io/v1", "CustomResourceDefinition", "", `${names["plural"]}.${group}`, { spec });
}
