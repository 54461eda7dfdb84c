import type { OwnerReference } from "../../machinery/kinds/index.ts";
import { parseApiVersion, type ResourceNames, resourceOfKind } from "../../machinery/resources.ts";
import type { ControllerTurn } from "../controller.ts";

/**
 * The resource of a kind in any of its versions, or null if the API does not serve the kind (meta.RESTMapper). Without
 * discovery, the resource of an unknown kind is guessed.
 */
export function mappingOf(
  { discovery }: Pick<ControllerTurn, "discovery">,
  { apiVersion, kind }: Pick<OwnerReference, "apiVersion" | "kind">,
): ResourceNames | null {
  if (discovery === undefined) return resourceOfKind(apiVersion, kind);
  const { group } = parseApiVersion(apiVersion);
  return discovery.resources.find((one) => one.kind === kind && one.group === group) ?? null;
}
