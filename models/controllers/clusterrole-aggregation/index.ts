import { informer } from "../../machinery/client/informer-spec.ts";
import { patchRequest } from "../../machinery/client/requests.ts";
import { deepEqual } from "../../machinery/equality.ts";
import type { Json } from "../../machinery/kinds/index.ts";
import { aggregatedRules, CLUSTER_ROLES, type Role } from "../../machinery/rbac.ts";
import { isNotFound, isSuccess } from "../../machinery/status.ts";
import { type Controller, DONE, NO_SETTINGS } from "../controller.ts";
import { errorOf, retry } from "../shared/answers.ts";
import { note } from "./notes.ts";

export { NOTE_NAMES as CLUSTER_ROLE_AGGREGATION_NOTES } from "./notes.ts";

/**
 * The controller's only queue key. One key is enough, because a change to any ClusterRole may affect all aggregated
 * roles.
 */
const ALL = "roles";

/**
 * Gives each ClusterRole with an aggregation rule the rules of the roles that it selects (kubernetes
 * pkg/controller/clusterroleaggregation). The real controller has a key for each such role, and enqueues all of them.
 */
export const clusterRoleAggregation: Controller<null, readonly string[], typeof NO_SETTINGS> = {
  name: "clusterrole-aggregation",
  isDisabledByDefault: true,
  informers: [informer(CLUSTER_ROLES)],
  workers: 1,
  defaults: NO_SETTINGS,
  initial: null,
  observe: (turn) => turn.enqueue(ALL),
  sync: (turn) => aggregateNext(turn, []),
  answered(turn, _key, written, response) {
    return isSuccess(response) || isNotFound(response) ? aggregateNext(turn, written) : retry(errorOf(response));
  },
};

type Sync = typeof clusterRoleAggregation.sync;

/**
 * Updates the next aggregated ClusterRole whose rules are out of date.
 *
 * @param written the roles that this sync has already written, which the cache may not show yet
 */
function aggregateNext(turn: Parameters<Sync>[0], written: readonly string[]): ReturnType<Sync> {
  const roles = turn.view<Role>(CLUSTER_ROLES).list();
  for (const role of roles) {
    const { name } = role.metadata;
    if (role.aggregationRule === undefined || written.includes(name)) continue;
    const rules = aggregatedRules(role, roles);
    if (deepEqual(rules, role.rules ?? [])) continue;
    turn.note(note.aggregated);
    const patch = { rules: rules.length === 0 ? null : rules } as Json;
    return {
      kind: "call",
      request: patchRequest(CLUSTER_ROLES, "", name, patch, { type: "merge" }),
      task: [...written, name],
    };
  }
  return DONE;
}
