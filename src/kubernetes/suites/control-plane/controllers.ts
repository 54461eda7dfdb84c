/** The descriptors of all controllers, and the parts of the suite that are derived from them. */

import type { ClusterProperty } from "../../../../properties/cluster/cluster-property.ts";
import { CLUSTER_STATE } from "../../../../properties/cluster/state-format.ts";
import { controlPlaneProperties } from "../../../../properties/control-plane.ts";
import { endpointsAreMirrored } from "../../../../properties/workloads/endpoints-are-mirrored.ts";
import { endpointsObjectsFollowPods } from "../../../../properties/workloads/endpoints-objects-follow-pods.ts";
import { attributesClassesAreProtected } from "../../../../properties/workloads/lifecycle/attributes-classes-are-protected.ts";
import { deletionsLeaveNoOrphans } from "../../../../properties/workloads/lifecycle/deletions-leave-no-orphans.ts";
import { namespacesEmptyInOrder } from "../../../../properties/workloads/lifecycle/namespaces-empty-in-order.ts";
import { namespacesHaveTheirContents } from "../../../../properties/workloads/lifecycle/namespaces-have-their-contents.ts";
import { operatorStepsAreJustified } from "../../../../properties/workloads/lifecycle/operator-steps-are-justified.ts";
import { replicationControllersConverge } from "../../../../properties/workloads/replication-controllers-converge.ts";
import { rolesAreAggregated } from "../../../../properties/workloads/security/roles-are-aggregated.ts";
import { tokensFollowAccounts } from "../../../../properties/workloads/security/tokens-follow-accounts.ts";
import { reading } from "../../../engine/checkers/state-format.ts";
import { AUTOSCALER } from "../components/autoscaler.ts";
import { CRON_JOB, DISRUPTION, TTL_AFTER_FINISHED } from "../components/batch.ts";
import type { Component } from "../components/component.ts";
import { QUOTA, REPLICASET } from "../components/controllers.ts";
import { DEPLOYMENT } from "../components/deployments.ts";
import { ENDPOINT_SLICE } from "../components/endpoints.ts";
import { JOB } from "../components/jobs.ts";
import { NODE_LIFECYCLE, POD_GC, TAINT_EVICTION } from "../components/nodes.ts";
import { GARBAGE_COLLECTOR } from "../components/owners.ts";
import { DAEMONSET, STATEFULSET } from "../components/sets.ts";
import { ATTACH_DETACH, VOLUME_BINDER } from "../components/volumes.ts";
import { type Area, COMMON_AREAS } from "../shared/areas.ts";
import { APPS_FEATURES } from "../shared/features/apps.ts";
import { BUDGET_FEATURES } from "../shared/features/batch/budgets.ts";
import { CRON_JOB_FEATURES } from "../shared/features/batch/cron-jobs.ts";
import { JOB_FEATURES } from "../shared/features/batch/jobs.ts";
import { type FeatureTable, SERVING_KINDS } from "../shared/features/feature.ts";
import { FEATURES } from "../shared/features/index.ts";
import type { WorldSpec } from "../small-worlds/types.ts";
import { APPS_WORLDS } from "../small-worlds/worlds/apps.ts";
import { BATCH_WORLDS } from "../small-worlds/worlds/batch.ts";
import { LIFECYCLE_WORLDS } from "../small-worlds/worlds/lifecycle.ts";
import { SERVICE_WORLDS } from "../small-worlds/worlds/services.ts";
import { STORAGE_WORLDS } from "../small-worlds/worlds/storage.ts";

/** Describes how the suite `control-plane` tests one controller. */
interface ControllerDescriptor {
  /** A list with at least one small world whose subject is the controller. Several controllers may share a list. */
  readonly worlds: readonly WorldSpec[];
  /** The inputs of its component runs, with the ids of their properties, or null if this suite makes no such runs. */
  readonly component: Component | null;
  /** Properties that judge it in a whole cluster. The suite adds those that `controlPlaneProperties` lacks. */
  readonly properties?: readonly ClusterProperty[];
  /** The workloads, features and episodes that exercise it in a whole cluster, unless another area has them. */
  readonly area?: Area;
}

/** The descriptors by the names of their controllers. Their order determines the random draws. */
export const DESCRIPTORS: Readonly<Record<string, ControllerDescriptor>> = {
  replicaset: { worlds: APPS_WORLDS, component: REPLICASET },
  replicationcontroller: { worlds: APPS_WORLDS, component: null, properties: [replicationControllersConverge] },
  deployment: {
    worlds: APPS_WORLDS,
    component: DEPLOYMENT,
    area: {
      weight: 3,
      workloads: [["Deployment"], ["Deployment", "ReplicaSet"]],
      features: APPS_FEATURES,
      episodes: ["badRollout", "rollover", "rivals", "orphaned", "answerNotHeard", "managerDies", "eventsLost"],
    },
  },
  statefulset: {
    worlds: APPS_WORLDS,
    component: STATEFULSET,
    area: {
      weight: 2,
      workloads: [["StatefulSet"], ["StatefulSet"]],
      features: APPS_FEATURES,
      episodes: ["identityCutOff", "podsDeletedInUpdate", "badRollout", "answerNotHeard", "contested"],
    },
  },
  daemonset: {
    worlds: APPS_WORLDS,
    component: DAEMONSET,
    area: {
      weight: 2,
      workloads: [["DaemonSet"], ["DaemonSet"]],
      features: APPS_FEATURES,
      episodes: ["nodeGoesDuringRollout", "badRollout", "managerDies", "cutWatch"],
      nodesMin: 2,
    },
  },
  job: {
    worlds: BATCH_WORLDS,
    component: JOB,
    area: {
      weight: 3,
      workloads: [["Job"], ["Job"], ["CronJob"]],
      features: { ...JOB_FEATURES, ...CRON_JOB_FEATURES },
      episodes: ["jobUnseen", "eventsLost", "ownerGoesUnseen"],
    },
  },
  cronjob: {
    worlds: BATCH_WORLDS,
    component: CRON_JOB,
    area: {
      weight: 1,
      workloads: [["CronJob"], ["CronJob"], ["Job"]],
      features: { ...JOB_FEATURES, ...CRON_JOB_FEATURES },
      episodes: ["jobUnseen", "clocksOff"],
    },
  },
  "ttl-after-finished": { worlds: BATCH_WORLDS, component: TTL_AFTER_FINISHED },
  disruption: {
    worlds: BATCH_WORLDS,
    component: DISRUPTION,
    area: {
      weight: 1,
      workloads: [SERVING_KINDS, ["Deployment", "ReplicaSet", "StatefulSet"]],
      features: BUDGET_FEATURES,
      episodes: ["drained", "budgetChanges", "staleCaches"],
      nodesMin: 2,
    },
  },
  "horizontal-pod-autoscaler": { worlds: APPS_WORLDS, component: AUTOSCALER },
  "database-operator": { worlds: APPS_WORLDS, component: null, properties: [operatorStepsAreJustified] },
  "service-lb-controller": { worlds: SERVICE_WORLDS, component: null },
  "node-ipam": { worlds: SERVICE_WORLDS, component: null },
  resourcequota: { worlds: LIFECYCLE_WORLDS, component: QUOTA },
  endpointslice: { worlds: SERVICE_WORLDS, component: ENDPOINT_SLICE },
  endpoints: { worlds: SERVICE_WORLDS, component: null, properties: [endpointsObjectsFollowPods] },
  "endpointslice-mirroring": { worlds: SERVICE_WORLDS, component: null, properties: [endpointsAreMirrored] },
  "garbage-collector": { worlds: LIFECYCLE_WORLDS, component: GARBAGE_COLLECTOR },
  discovery: { worlds: LIFECYCLE_WORLDS, component: null },
  "custom-resource-cleanup": { worlds: LIFECYCLE_WORLDS, component: null },
  namespace: { worlds: LIFECYCLE_WORLDS, component: null, properties: [namespacesEmptyInOrder] },
  serviceaccount: { worlds: LIFECYCLE_WORLDS, component: null, properties: [namespacesHaveTheirContents] },
  "root-ca-certificate-publisher": {
    worlds: LIFECYCLE_WORLDS,
    component: null,
    properties: [namespacesHaveTheirContents],
  },
  "serviceaccount-token": { worlds: LIFECYCLE_WORLDS, component: null, properties: [tokensFollowAccounts] },
  "clusterrole-aggregation": { worlds: LIFECYCLE_WORLDS, component: null, properties: [rolesAreAggregated] },
  "node-lifecycle": { worlds: LIFECYCLE_WORLDS, component: NODE_LIFECYCLE },
  "taint-eviction": { worlds: LIFECYCLE_WORLDS, component: TAINT_EVICTION },
  "pod-garbage-collector": { worlds: LIFECYCLE_WORLDS, component: POD_GC },
  "persistentvolume-binder": { worlds: STORAGE_WORLDS, component: VOLUME_BINDER },
  "persistentvolume-attach-detach": { worlds: STORAGE_WORLDS, component: ATTACH_DETACH },
  "volumeattributesclass-protection": {
    worlds: STORAGE_WORLDS,
    component: null,
    properties: [attributesClassesAreProtected],
  },
};

const descriptors = Object.values(DESCRIPTORS);
const ownAreas = descriptors.flatMap(({ area }) => area ?? []);

export const WORLDS: readonly WorldSpec[] = [...new Set(descriptors.flatMap(({ worlds }) => worlds))];

export const CONTROLLER_COMPONENTS: Readonly<Record<string, Component>> = Object.fromEntries(
  Object.entries(DESCRIPTORS).flatMap(([name, { component }]) =>
    component === null ? [] : [[name, withCommonProperties(component)]],
  ),
);

/** Adds the properties that judge every controller alike. */
function withCommonProperties(component: Component): Component {
  return { ...component, properties: [...component.properties, deletionsLeaveNoOrphans.id] };
}

export const PROPERTIES: readonly ClusterProperty[] = reading(CLUSTER_STATE, [
  ...new Set([...controlPlaneProperties, ...descriptors.flatMap(({ properties = [] }) => properties)]),
]);

export const AREAS: readonly Area[] = [...ownAreas, ...Object.values(COMMON_AREAS)];

/** The features that all cluster suites share, and those that only a descriptor has. */
export const CONTROL_PLANE_FEATURES: FeatureTable = Object.assign(
  {},
  FEATURES,
  ...ownAreas.map(({ features }) => features),
);
