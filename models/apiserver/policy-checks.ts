import { mapEntries } from "../kernel/index.ts";
import type { ApiRequest } from "../machinery/api.ts";
import { typeChecksDue } from "./admission/dynamic/type-checking.ts";
import { REGISTERED } from "./admission/dynamic/types.ts";
import type { ServerTurn } from "./turn.ts";

/** The resource whose objects the server checks after each change. */
export const CHECKED_POLICIES = REGISTERED.validating.policies;

/**
 * The writes that give policies their type warnings, with ids by which one that is in flight is known. In a real
 * cluster, the controller manager makes them; here only the API server has CEL.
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
