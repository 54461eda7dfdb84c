/**
 * Before an object is created, each quota that it counts in is charged for it, so that several servers cannot exceed a
 * quota together (apiserver pkg/admission/plugin/resourcequota/controller.go, checkQuotas). If the create then fails, the
 * quota controller corrects the status.
 */
import type { CreateRequest } from "../../machinery/api.ts";
import type { KubeObject, ResourceQuota } from "../../machinery/kinds/index.ts";
import { forbidden, objectResponse } from "../../machinery/status.ts";
import { chargeOf } from "../admission/resource-quota.ts";
import type { ServerTurn } from "../turn.ts";
import type { Flight } from "../types.ts";
import { answer, refusal } from "./answers.ts";
import { contextOf } from "./chain.ts";
import type { Outcome } from "./outcome.ts";

export const QUOTAS = "resourcequotas";

/**
 * Returns the names of the ResourceQuotas that must be charged for an object that is being created. A dry run charges
 * none.
 */
export function quotasFor(turn: ServerTurn, flight: Flight, object: KubeObject): readonly string[] {
  const { resource, dryRun } = flight.request as CreateRequest;
  const { namespace } = object.metadata;
  if (dryRun || namespace === undefined || resource === "events") return [];
  const quotas = contextOf(turn, flight).list(QUOTAS, namespace) as readonly ResourceQuota[];
  return quotas
    .filter((quota) => chargeOf(quota, resource, object, null) !== null)
    .map(({ metadata: { name } }) => name);
}

/**
 * Returns the write that adds the object's usage to the quota's status, or a rejection if that would exceed the quota.
 * A quota that was deleted limits nothing.
 */
export function chargedQuota({ request }: Flight, object: KubeObject, existing: KubeObject | null): Outcome {
  const charge = existing === null ? null : chargeOf(existing as ResourceQuota, request.resource, object, null);
  if (existing === null || charge === null) return answer(objectResponse(existing ?? object));
  if (typeof charge === "string") return refusal(forbidden(request.resource, object.metadata.name, charge));
  const { status } = existing as ResourceQuota;
  return {
    kind: "put",
    object: { ...existing, status: { ...status, used: charge } } as ResourceQuota,
    thenRemove: false,
  };
}
