import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";

/** The definition of a namespaced kind in `example.com/v1` that accepts any content. */
export function definitionOf(kind: string): ManifestSpec {
  const singular = kind.toLowerCase();
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${singular}s.example.com` },
    spec: {
      group: "example.com",
      scope: "Namespaced",
      names: { plural: `${singular}s`, singular, kind },
      versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }],
    },
  };
}
