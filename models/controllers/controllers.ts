import { attachDetach } from "./attach-detach/index.ts";
import { attributesClassProtection } from "./attributes-class-protection/index.ts";
import { clusterRoleAggregation } from "./clusterrole-aggregation/index.ts";
import type { Controller } from "./controller.ts";
import { cronJob } from "./cronjob/index.ts";
import { customResourceCleanup } from "./custom-resource-cleanup/index.ts";
import { daemonset } from "./daemonset/index.ts";
import { databaseOperator } from "./database-operator/index.ts";
import { deployment } from "./deployment/index.ts";
import { discovery } from "./discovery/index.ts";
import { disruption } from "./disruption/index.ts";
import { endpointsController } from "./endpoints/index.ts";
import { endpointSliceMirroring } from "./endpoints/mirroring.ts";
import { endpointSlice } from "./endpointslice/index.ts";
import { garbageCollector } from "./garbage-collector/index.ts";
import { horizontalPodAutoscaler } from "./horizontal-pod-autoscaler/index.ts";
import { jobController, ttlAfterFinished } from "./job/index.ts";
import { namespaceController } from "./namespace/index.ts";
import { rootCaPublisher, serviceAccounts } from "./namespace-contents/index.ts";
import { nodeIpam } from "./node-ipam/index.ts";
import { nodeLifecycle } from "./node-lifecycle/index.ts";
import { podGc } from "./pod-gc/index.ts";
import { replicaset, replicationController } from "./replicaset/index.ts";
import { resourceQuota } from "./resource-quota/index.ts";
import { serviceLb } from "./service-lb/index.ts";
import { serviceAccountTokens } from "./serviceaccount-token/index.ts";
import { statefulset } from "./statefulset/index.ts";
import { taintEviction } from "./taint-eviction/index.ts";
import { volumeBinding } from "./volume-binding/index.ts";

/**
 * All controllers, in the order in which the manager processes their queues. The discovery controller must precede
 * those that use it.
 */
export const CONTROLLERS: readonly Controller[] = [
  discovery,
  deployment,
  replicaset,
  statefulset,
  daemonset,
  garbageCollector,
  nodeLifecycle,
  nodeIpam,
  taintEviction,
  endpointSlice,
  jobController,
  ttlAfterFinished,
  disruption,
  namespaceController,
  podGc,
  cronJob,
  volumeBinding,
  databaseOperator,
  serviceLb,
  resourceQuota,
  horizontalPodAutoscaler,
  attachDetach,
  serviceAccounts,
  rootCaPublisher,
  customResourceCleanup,
  replicationController,
  endpointsController,
  endpointSliceMirroring,
  clusterRoleAggregation,
  serviceAccountTokens,
  attributesClassProtection,
];
