import { CLUSTER_ROLES, type PolicyRule, type Role } from "../../../models/machinery/rbac.ts";
import { describeMismatch } from "../../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { same, selects, versionOf } from "../../cluster/objects.ts";
import { eachSession } from "../../controllers/leaders.ts";
import { expectInTime } from "../lifecycle/expected-actions.ts";

const CONTROLLER = "clusterrole-aggregation";

export const rolesAreAggregated: ClusterProperty = {
  id: "workloads/security/roles-are-aggregated",
  kind: "always",
  components: ["clusterrole-aggregation"],
  summary: "A ClusterRole with an aggregation rule gets exactly the rules of the other roles that it selects.",
  source: "kubernetes reference, Using RBAC Authorization: Aggregated ClusterRoles",
  monitor: eachSession((session) => {
    const wrongRules = ({ metadata, aggregationRule }: Role, given: readonly PolicyRule[]) => {
      const isSelected = (other: Role) =>
        other.metadata.name !== metadata.name &&
        aggregationRule?.clusterRoleSelectors?.some((selector) => selects(selector, other.metadata.labels));
      const due = session.view
        .all<Role>(CLUSTER_ROLES)
        .flatMap((other) => (isSelected(other) ? (other.rules ?? []) : []));
      return includes(due, given) && includes(given, due) ? null : describeMismatch("rules", due, given);
    };
    session.checkRequests(CONTROLLER, (request) => {
      if (request.verb !== "patch") return null;
      const role = session.view.get<Role>(CLUSTER_ROLES, request.name);
      if (role?.aggregationRule === undefined) return `writes ClusterRole ${request.name}, which aggregates nothing`;
      const { rules } = request.patch as Pick<Role, "rules">;
      const wrong = wrongRules(role, rules ?? []);
      return wrong && `gives ClusterRole ${request.name} the wrong ${wrong}`;
    });
    expectInTime(session, CONTROLLER, [CLUSTER_ROLES], function* () {
      for (const role of session.view.all<Role>(CLUSTER_ROLES))
        if (role.aggregationRule !== undefined && wrongRules(role, role.rules ?? []) !== null)
          yield { what: `aggregated the rules of ClusterRole ${role.metadata.name}`, version: versionOf(role) };
    });
  }),
};

function includes(all: readonly PolicyRule[], some: readonly PolicyRule[]): boolean {
  return some.every((rule) => all.some((other) => same(rule, other)));
}
