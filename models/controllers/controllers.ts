import { ATTACH_DETACH_NOTES, attachDetach } from "./attach-detach/index.ts";
import { attributesClassProtection } from "./attributes-class-protection/index.ts";
import { CLUSTER_ROLE_AGGREGATION_NOTES, clusterRoleAggregation } from "./clusterrole-aggregation/index.ts";
import type { Controller } from "./controller.ts";
import { CRON_JOB_NOTES, cronJob } from "./cronjob/index.ts";
import { customResourceCleanup } from "./custom-resource-cleanup/index.ts";
import { DAEMONSET_NOTES, daemonset } from "./daemonset/index.ts";
import { DATABASE_OPERATOR_NOTES, databaseOperator } from "./database-operator/index.ts";
import { DEPLOYMENT_NOTES, deployment } from "./deployment/index.ts";
import { DISCOVERY_NOTES, discovery } from "./discovery/index.ts";
import { DISRUPTION_NOTES, disruption } from "./disruption/index.ts";
import { ENDPOINTS_NOTES, endpointsController } from "./endpoints/index.ts";
import { endpointSliceMirroring } from "./endpoints/mirroring.ts";
import { ENDPOINT_SLICE_NOTES, endpointSlice } from "./endpointslice/index.ts";
import { GARBAGE_COLLECTOR_NOTES, garbageCollector } from "./garbage-collector/index.ts";
import { HORIZONTAL_POD_AUTOSCALER_NOTES, horizontalPodAutoscaler } from "./horizontal-pod-autoscaler/index.ts";
import { JOB_NOTES, jobController, ttlAfterFinished } from "./job/index.ts";
import { NAMESPACE_NOTES, namespaceController } from "./namespace/index.ts";
import { NAMESPACE_CONTENTS_NOTES, rootCaPublisher, serviceAccounts } from "./namespace-contents/index.ts";
import { NODE_IPAM_NOTES, nodeIpam } from "./node-ipam/index.ts";
import { NODE_LIFECYCLE_NOTES, nodeLifecycle } from "./node-lifecycle/index.ts";
import { POD_GC_NOTES, podGc } from "./pod-gc/index.ts";
import { REPLICASET_NOTES, replicaset, replicationController } from "./replicaset/index.ts";
import { RESOURCE_QUOTA_NOTES, resourceQuota } from "./resource-quota/index.ts";
import { SERVICE_LB_NOTES, serviceLb } from "./service-lb/index.ts";
import { SERVICE_ACCOUNT_TOKEN_NOTES, serviceAccountTokens } from "./serviceaccount-token/index.ts";
import { STATEFULSET_NOTES, statefulset } from "./statefulset/index.ts";
import { TAINT_EVICTION_NOTES, taintEviction } from "./taint-eviction/index.ts";
import { VOLUME_BINDING_NOTES, volumeBinding } from "./volume-binding/index.ts";

/**
 * All controllers, in the order in which the manager processes their queues. The discovery controller must precede
 * those that use it. The first controller of a folder lists the notes of that folder, if it has any.
 */
const TABLE: readonly (readonly [controller: Controller, notes?: readonly string[]])[] = [
  [discovery, DISCOVERY_NOTES],
  [deployment, DEPLOYMENT_NOTES],
  [replicaset, REPLICASET_NOTES],
  [statefulset, STATEFULSET_NOTES],
  [daemonset, DAEMONSET_NOTES],
  [garbageCollector, GARBAGE_COLLECTOR_NOTES],
  [nodeLifecycle, NODE_LIFECYCLE_NOTES],
  [nodeIpam, NODE_IPAM_NOTES],
  [taintEviction, TAINT_EVICTION_NOTES],
  [endpointSlice, ENDPOINT_SLICE_NOTES],
  [jobController, JOB_NOTES],
  [ttlAfterFinished],
  [disruption, DISRUPTION_NOTES],
  [namespaceController, NAMESPACE_NOTES],
  [podGc, POD_GC_NOTES],
  [cronJob, CRON_JOB_NOTES],
  [volumeBinding, VOLUME_BINDING_NOTES],
  [databaseOperator, DATABASE_OPERATOR_NOTES],
  [serviceLb, SERVICE_LB_NOTES],
  [resourceQuota, RESOURCE_QUOTA_NOTES],
  [horizontalPodAutoscaler, HORIZONTAL_POD_AUTOSCALER_NOTES],
  [attachDetach, ATTACH_DETACH_NOTES],
  [serviceAccounts, NAMESPACE_CONTENTS_NOTES],
  [rootCaPublisher],
  [customResourceCleanup],
  [replicationController],
  [endpointsController, ENDPOINTS_NOTES],
  [endpointSliceMirroring],
  [clusterRoleAggregation, CLUSTER_ROLE_AGGREGATION_NOTES],
  [serviceAccountTokens, SERVICE_ACCOUNT_TOKEN_NOTES],
  [attributesClassProtection],
];

/** All controllers, in the order in which the manager processes their queues. */
export const CONTROLLERS: readonly Controller[] = TABLE.map(([controller]) => controller);

/** The notes of all controllers, which coverage counts as rules. */
export const CONTROLLER_NOTES: readonly string[] = TABLE.flatMap(([, notes = []]) => notes);
