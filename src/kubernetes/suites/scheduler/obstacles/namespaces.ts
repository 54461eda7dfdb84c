/** A second namespace, for pods and budgets that differ from those of `default` in nothing else. */
import { NAMESPACE_NAME_LABEL } from "../../../../../models/machinery/well-known.ts";
import { weighted } from "../../../../engine/generators/arbitrary.ts";
import { fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import { TEAM } from "../../shared/features/scheduling/topology.ts";
import { overlay } from "../../shared/overlay.ts";
import { namespaceManifest } from "../../shared/workloads.ts";

const SECOND = "second-namespace";

/** The manifest of the second namespace. Unlike `default`, it has the team label. */
export const SECOND_NAMESPACE = overlay(namespaceManifest(SECOND), { metadata: { labels: { [TEAM]: "b" } } });

export const anyNamespace = weighted([2, "default"], [1, SECOND]);

export function inNamespace(namespace: string, object: ManifestSpec): ManifestSpec {
  return overlay(object, { metadata: { namespace } });
}

function selecting(key: string, operator: string, values?: readonly string[]) {
  return { namespaceSelector: { matchExpressions: [{ key, operator, ...(values !== undefined && { values }) }] } };
}

/**
 * Generates the `namespaces` and `namespaceSelector` fields of a pod affinity term. Negative selectors also match
 * absent labels.
 */
export const namespacesOfTerm = fc.constantFrom<object[]>(
  {},
  { namespaces: [SECOND] },
  { namespaceSelector: {} },
  selecting(TEAM, "Exists"),
  selecting(TEAM, "DoesNotExist"),
  selecting(TEAM, "NotIn", ["b"]),
  selecting(NAMESPACE_NAME_LABEL, "NotIn", ["default"]),
  selecting(NAMESPACE_NAME_LABEL, "NotIn", [SECOND]),
  { namespaces: [SECOND], ...selecting(TEAM, "DoesNotExist") },
);
