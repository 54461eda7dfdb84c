import type { ApiRequest } from "../../../models/machinery/api.ts";
import type { Node, Taint } from "../../../models/machinery/kinds/index.ts";
import type { Sync } from "../../controllers/sync.ts";
import { LIFECYCLE_TAINTS } from "../recovered-nodes-are-untainted.ts";

/** The changes that a request makes to a node's taints, relative to the version of the node on which it is based. */
interface TaintChange {
  readonly node: Node;
  readonly added: readonly Taint[];
  readonly removed: readonly Taint[];
  /** Whether the request fails if the node has changed meanwhile. */
  readonly isConditional: boolean;
}

/** Returns the changes that a request makes to a node's taints, or null if it does not write taints. */
export function taintChangeOf(request: ApiRequest, sync: Sync): TaintChange | null {
  if (request.verb !== "patch" || request.resource !== "nodes") return null;
  const { metadata, spec } = request.patch as Partial<Node>;
  const node = sync.known<Node>("nodes", request.name);
  if (node === undefined || spec?.taints === undefined) return null;
  const before = taintsOf(node);
  const after = spec.taints ?? [];
  return {
    node,
    added: after.filter((taint) => !includesTaint(before, taint)),
    removed: before.filter((taint) => !includesTaint(after, taint)),
    isConditional: metadata?.resourceVersion === node.metadata.resourceVersion,
  };
}

export function taintsOf({ spec }: Node): readonly Taint[] {
  return spec?.taints ?? [];
}

export function includesTaint(taints: readonly Taint[], { key, effect }: Taint): boolean {
  return taints.some((taint) => taint.key === key && taint.effect === effect);
}

export function nameOfTaint({ key, effect }: Taint): string {
  return `${key}:${effect}`;
}

/**
 * Whether a taint is one of the two NoExecute taints (not-ready and unreachable) that evict the pods of a lost node.
 */
export function evicts({ key, effect }: Taint): boolean {
  return effect === "NoExecute" && LIFECYCLE_TAINTS.includes(key);
}
