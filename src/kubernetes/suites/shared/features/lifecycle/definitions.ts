import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";

const ANY_CONTENT: object = { schema: { openAPIV3Schema: { type: "object" } } };

/**
 * The definition of a namespaced kind in `example.com/v1`.
 *
 * @param ofVersion further fields of that version. They replace the schema, which by default accepts any content.
 */
export function definitionOf(kind: string, ofVersion = ANY_CONTENT): ManifestSpec {
  const singular = kind.toLowerCase();
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${singular}s.example.com` },
    spec: {
      group: "example.com",
      scope: "Namespaced",
      names: { plural: `${singular}s`, singular, kind },
      versions: [{ name: "v1", served: true, storage: true, ...ofVersion }],
    },
  };
}
