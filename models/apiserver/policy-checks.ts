import { mapEntries } from "../kernel/index.ts";
import type { ApiRequest } from "../machinery/api.ts";
import { typeChecksDue } from "./admission/dynamic/type-checking.ts";
import { REGISTERED } from "./admission/dynamic/types.ts";
import type { ServerTurn } from "./turn.ts";

/** The resource of ValidatingAdmissionPolicies, which the server type-checks after each change. */
export const CHECKED_POLICIES = REGISTERED.validating.policies;

/**
 * Returns the status writes that record the type-checking warnings of policies. Each has an id, so that a write that is
 * already in flight can be recognized. In a real cluster, the controller manager makes these writes; here only the API
 * server has CEL.
 */
export function dueForPolicies(turn: ServerTurn): readonly (readonly [id: string, request: ApiRequest])[] {
  const libraries = turn.rules.dynamicAdmission;
  const { disableAdmissionPlugins, skipsPolicyStatus } = turn.state.config;
  if (libraries === undefined || disableAdmissionPlugins === undefined || skipsPolicyStatus === true) return [];
  const list = (resource: string) => {
    const cache = turn.cacheOf(resource);
    return cache === undefined ? [] : mapEntries(cache.objects).map(([, object]) => object);
  };
  return turn.reflector.phase === "ready" ? typeChecksDue({ list }, libraries.expressions) : [];
}
