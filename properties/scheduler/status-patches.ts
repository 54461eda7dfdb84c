import type { ApiRequest } from "../../models/machinery/api.ts";
import type { Condition, Uid } from "../../models/machinery/kinds/index.ts";

/** The changes that a patch request makes to the status of a pod. */
export interface StatusPatch {
  /** The UID that the patch requires. Empty if it names none, and so applies to any pod of that name. */
  readonly uid: Uid;
  readonly conditions: readonly Condition[];
  /** The new nominated node; empty for none, null if it stays as it is. */
  readonly nominated: string | null;
}

interface Body {
  readonly metadata?: { readonly uid?: Uid };
  readonly status?: { readonly conditions?: readonly Condition[]; readonly nominatedNodeName?: string | null };
}

/** Parses a patch of a pod's status. Returns null for any other request. */
export function statusPatchIn(request: ApiRequest): StatusPatch | null {
  if (request.verb !== "patch" || request.resource !== "pods" || request.subresource !== "status") return null;
  const { metadata, status: { conditions = [], nominatedNodeName } = {} } = request.patch as Body;
  const nominated = nominatedNodeName === undefined ? null : (nominatedNodeName ?? "");
  return { uid: metadata?.uid ?? "", conditions, nominated };
}
