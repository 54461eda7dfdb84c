import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { attachmentsFollowPods } from "./attachments-follow-pods.ts";
import { attributesClassesAreProtected } from "./attributes-classes-are-protected.ts";
import { claimsGetTheBestVolume } from "./claims-get-the-best-volume.ts";
import { collectionFollowsPolicy } from "./collection-follows-policy.ts";
import { deletionsLeaveNoOrphans } from "./deletions-leave-no-orphans.ts";
import { evictionTaintsFollowReadiness } from "./eviction-taints-follow-readiness.ts";
import { garbageGoesAtOnce } from "./garbage-goes-at-once.ts";
import { leasesAreRespected } from "./leases-are-respected.ts";
import { namespacesEmptyInOrder } from "./namespaces-empty-in-order.ts";
import { namespacesHaveTheirContents } from "./namespaces-have-their-contents.ts";
import { operatorStepsAreJustified } from "./operator-steps-are-justified.ts";
import { podGcTakesWhatIsDue } from "./pod-gc-takes-what-is-due.ts";
import { podReadinessFollowsNodes } from "./pod-readiness-follows-nodes.ts";
import { silentNodesBecomeUnknown } from "./silent-nodes-become-unknown.ts";
import { taintsFollowConditions } from "./taints-follow-conditions.ts";
import { tolerationsLastTheirTime } from "./tolerations-last-their-time.ts";
import { volumesAreReclaimedByPolicy } from "./volumes-are-reclaimed-by-policy.ts";

/** The documented promises of garbage collection, namespaces, nodes, volumes and leader election. */
export const lifecycleProperties: readonly ClusterProperty[] = [
  silentNodesBecomeUnknown,
  podReadinessFollowsNodes,
  taintsFollowConditions,
  evictionTaintsFollowReadiness,
  tolerationsLastTheirTime,
  podGcTakesWhatIsDue,
  collectionFollowsPolicy,
  deletionsLeaveNoOrphans,
  garbageGoesAtOnce,
  namespacesEmptyInOrder,
  namespacesHaveTheirContents,
  claimsGetTheBestVolume,
  volumesAreReclaimedByPolicy,
  attachmentsFollowPods,
  attributesClassesAreProtected,
  leasesAreRespected,
  operatorStepsAreJustified,
];
