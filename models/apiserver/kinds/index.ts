import type { ResourceName } from "../../machinery/api.ts";
import type { KubeObject } from "../../machinery/kinds/index.ts";
import { CLUSTER_ROLE_BINDINGS, CLUSTER_ROLES, RBAC_GROUP, ROLE_BINDINGS, ROLES } from "../../machinery/rbac.ts";
import { DEFINITIONS, type ResourceInfo, resourceNamed, resourceOfKind } from "../../machinery/resources.ts";
import { structOfKind } from "../../machinery/types/index.ts";
import type { Strategy } from "../strategy.ts";
import { customStrategy, type KindRules, kindStrategy } from "./base.ts";
import { SIGNING_REQUEST, SIGNING_REQUESTS } from "./certificates.ts";
import { PRIORITY_CLASS, STORAGE_CLASS } from "./classes.ts";
import { CONFIG_MAP, SECRET } from "./configuration.ts";
import { CRON_JOB } from "./cronjob.ts";
import { API_SERVICE } from "./custom/api-service.ts";
import { CUSTOM_RESOURCE_DEFINITION } from "./custom/definition.ts";
import { definedStrategy } from "./custom/strategy.ts";
import { DAEMON_SET } from "./daemonset.ts";
import { DEPLOYMENT } from "./deployment.ts";
import { POD_DISRUPTION_BUDGET } from "./disruption-budget.ts";
import { ENDPOINT_SLICE } from "./endpoints.ts";
import { HORIZONTAL_POD_AUTOSCALER } from "./horizontal-pod-autoscaler.ts";
import { INGRESS } from "./ingress.ts";
import { JOB } from "./job.ts";
import { NAMESPACE } from "./namespace.ts";
import { NODE } from "./node.ts";
import { PERSISTENT_VOLUME } from "./persistent-volume.ts";
import { PERSISTENT_VOLUME_CLAIM } from "./persistent-volume-claim.ts";
import { POD } from "./pod.ts";
import { LIMIT_RANGE, RESOURCE_QUOTA } from "./quota.ts";
import { CLUSTER_ROLE, CLUSTER_ROLE_BINDING, ROLE, ROLE_BINDING } from "./rbac.ts";
import { REPLICA_SET } from "./replicaset.ts";
import { REPLICATION_CONTROLLER } from "./replication-controller.ts";
import { SERVICE } from "./service.ts";
import { SERVICE_ACCOUNT } from "./service-account.ts";
import { CONTROLLER_REVISION, EVENT, LEASE } from "./small-kinds.ts";
import { GATED_STATEFUL_SET, STATEFUL_SET } from "./statefulset.ts";
import { STORED_KINDS } from "./stored-kinds.ts";

const STRATEGIES: ReadonlyMap<string, Strategy> = new Map(
  [
    kind("namespaces", NAMESPACE),
    kind("nodes", NODE),
    kind("pods", POD),
    kind("services", SERVICE),
    kind("configmaps", CONFIG_MAP),
    kind("secrets", SECRET),
    kind("persistentvolumes", PERSISTENT_VOLUME),
    kind("persistentvolumeclaims", PERSISTENT_VOLUME_CLAIM),
    kind("events", EVENT),
    kind("replicasets", REPLICA_SET),
    kind("deployments", DEPLOYMENT),
    {
      ...kind("statefulsets", STATEFUL_SET),
      gated: { gate: "MaxUnavailableStatefulSet", strategy: kind("statefulsets", GATED_STATEFUL_SET) },
    },
    kind("daemonsets", DAEMON_SET),
    kind("controllerrevisions", CONTROLLER_REVISION),
    kind("jobs", JOB),
    kind("cronjobs", CRON_JOB),
    kind("endpointslices", ENDPOINT_SLICE),
    kind("leases", LEASE),
    kind("poddisruptionbudgets", POD_DISRUPTION_BUDGET),
    kind("priorityclasses", PRIORITY_CLASS),
    kind("storageclasses", STORAGE_CLASS),
    kind("resourcequotas", RESOURCE_QUOTA),
    kind("limitranges", LIMIT_RANGE),
    kind("horizontalpodautoscalers", HORIZONTAL_POD_AUTOSCALER),
  ].map((strategy) => [strategy.resource.name, strategy]),
);

export { DEFINITIONS };

/** The API server's strategies, by resource name, for the built-in kinds that no component of the simulation uses. */
const OTHERS: ReadonlyMap<ResourceName, Strategy> = new Map([
  other(DEFINITIONS, "apiextensions.k8s.io/v1", "CustomResourceDefinition", CUSTOM_RESOURCE_DEFINITION),
  other("apiservices.apiregistration.k8s.io", "apiregistration.k8s.io/v1", "APIService", API_SERVICE),
  other("replicationcontrollers", "v1", "ReplicationController", REPLICATION_CONTROLLER),
  other(ROLES, `${RBAC_GROUP}/v1`, "Role", ROLE),
  other(CLUSTER_ROLES, `${RBAC_GROUP}/v1`, "ClusterRole", CLUSTER_ROLE),
  other(ROLE_BINDINGS, `${RBAC_GROUP}/v1`, "RoleBinding", ROLE_BINDING),
  other(CLUSTER_ROLE_BINDINGS, `${RBAC_GROUP}/v1`, "ClusterRoleBinding", CLUSTER_ROLE_BINDING),
  other("serviceaccounts", "v1", "ServiceAccount", SERVICE_ACCOUNT),
  other(SIGNING_REQUESTS, "certificates.k8s.io/v1", "CertificateSigningRequest", SIGNING_REQUEST),
  ...Object.entries(STORED_KINDS).flatMap(([apiVersion, kinds]) =>
    Object.entries(kinds).map(([kind, rules]) => other(resourceOfKind(apiVersion, kind).name, apiVersion, kind, rules)),
  ),
  other("ingresses.networking.k8s.io", "networking.k8s.io/v1", "Ingress", INGRESS),
]);

function other<O extends KubeObject>(
  name: ResourceName,
  apiVersion: string,
  kind: string,
  rules: KindRules<O>,
): readonly [ResourceName, Strategy] {
  const hasStatus = structOfKind(apiVersion, kind)!.fields.has("status");
  const unconditionalUpdate = rules.needsVersion !== true;
  return [name, kindStrategy({ ...resourceNamed(name), apiVersion, kind, hasStatus, unconditionalUpdate }, rules)];
}

function kind<O extends KubeObject>(name: ResourceName, rules: KindRules<O>): Strategy {
  return kindStrategy(resourceNamed(name), rules);
}

/**
 * The rules for the objects of a resource: those of its kind, or those for custom resources.
 *
 * @param object one of its objects
 * @param definition the definition of a custom resource
 */
export function strategyFor(resource: ResourceInfo, object?: KubeObject, definition?: KubeObject): Strategy {
  const known = STRATEGIES.get(resource.name) ?? OTHERS.get(resource.name);
  if (known !== undefined) return known;
  return definition === undefined
    ? customStrategy(resource, object)
    : definedStrategy(resource, definition, object?.apiVersion);
}

export { SYSTEM_PRIORITY_CLASSES } from "./classes.ts";
