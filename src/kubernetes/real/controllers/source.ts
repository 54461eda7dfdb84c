/** The part of Kubernetes' source that has the real controllers, with the fixes of their known findings. */
import type { GoEdit } from "../../../programs/sandbox/go/fixes.ts";
import { editsBelow, type RealSource } from "../build/source.ts";

const ROOT = "pkg/controller";
const { replacing, before, after, and, first, wrapping } = editsBelow(ROOT);

const DEPLOYMENT = "deployment/deployment_controller";
const REPLICASET = "replicaset/replica_set";
const DAEMON = "daemon/daemon_controller";
const JOB = "job/job_controller";
const STATEFULSET = "statefulset/stateful_set";
const CONTROL = "statefulset/stateful_set_control";
const UTILS = "statefulset/stateful_set_utils";

const COLLECTOR = "garbagecollector/garbagecollector";
const GRAPH = "garbagecollector/graph_builder";

const ADD_POD = "addPod(logger klog.Logger, obj interface{})";
const UPDATE_POD = "updatePod(logger klog.Logger, old, cur interface{})";
const DELETE_POD = "deletePod(logger klog.Logger, obj interface{})";
const EXPECT_DAEMON_PODS = "dsc.expectations.SetExpectations(logger, dsKey, createDiff, deleteDiff)";

const AWAITS_CREATIONS = after(
  "controller_utils",
  '"Created pod: %v", newPod.Name)',
  "go awaitCreation(newPod, controllerRef)",
);

function countingHiddenPods(file: string, receiver: string): readonly GoEdit[] {
  return [
    AWAITS_CREATIONS,
    first(file, "Run(ctx context.Context, workers int)", `${receiver}.countHiddenPods()`),
    first(file, ADD_POD, "controller.NoteAddedPod(obj)"),
  ];
}

const tellingFormerOwner = (file: string, deletion: string) =>
  first(file, UPDATE_POD, `if controller.TellsFormerOwner(old, cur) { ${deletion} }`);

const retryingSoon = (file: string, queue: string, key: string) =>
  before(
    file,
    `${queue}.AddRateLimited(${key})`,
    `if controller.RetriesWithoutBackoff(${queue}, ${key}, err) { return true }`,
  );

const IS_SCALED = "*(activeOrLatest.Spec.Replicas) == *(deployment.Spec.Replicas)";

const FIXES: RealSource["fixes"] = {
  "adopted-during-a-second-deletion": [
    replacing(
      "garbagecollector/operations",
      'gc.deleteObject(item, "", nil, policy)',
      "gc.deleteObject(item, versionForRetry(liveObject), ownersAtResourceVersion, policy)",
    ),
  ],
  "adopted-object-gone-before-it-was-seen": [
    first(DEPLOYMENT, "deleteReplicaSet(logger klog.Logger, obj interface{})", "dc.enqueueAdopters(logger, obj)"),
  ],
  "adopted-pod-gone-before-it-was-seen": [
    first(REPLICASET, DELETE_POD, "rsc.observeDeletedOrphan(logger, controller.PodIn(obj))"),
  ],
  "cycle-with-an-unobserved-reference": [
    before(
      COLLECTOR,
      "patch, err := item.unblockOwnerReferencesStrategicMergePatch()",
      "item := withLatestOwners(item, ownerReferences)",
    ),
  ],
  "daemonset-counts-a-pod-of-its-predecessor": [
    before(
      DAEMON,
      "podsByDS[dsKey] = append(podsByDS[dsKey], pod)",
      "if dsc.isGone(pod.Namespace, controllerRef) { continue }",
    ),
  ],
  "daemonset-deletes-a-pod-again": [and(DAEMON, "if len(pod.Spec.NodeName) == 0", "!isLeftAlone(pod)")],
  "daemonset-expects-pods-of-its-predecessor": [
    before(
      DAEMON,
      EXPECT_DAEMON_PODS,
      'if createDiff+deleteDiff > 0 && dsc.isReplaced(ds) { return fmt.Errorf("the DaemonSet has been replaced") }',
    ),
  ],
  "daemonset-ignores-a-deleted-node": [
    after(DAEMON, "dsc.nodeLister = nodeInformer.Lister()", "dsc.watchDeletedNodes(nodeInformer.Informer())"),
  ],
  "daemonset-miscounts-deletions": [
    before(DAEMON, EXPECT_DAEMON_PODS, "expectDeletions(ds, podsToDelete[:deleteDiff])"),
    before(DAEMON, 'logger.V(4).Info("Pod deleted"', "forgetDeletion(ds, pod.Name)"),
    first(DAEMON, "podsToDelete[ix], ds); err != nil", "forgetDeletion(ds, podsToDelete[ix])"),
    and(DAEMON, "SatisfiedExpectations(klog.FromContext(ctx), key)", "!awaitsDeletion(ds)"),
    replacing(
      DAEMON,
      "SatisfiedExpectations(logger, dsKey)",
      "SatisfiedExpectations(logger, dsKey) || awaitsDeletion(ds)",
    ),
  ],
  "daemonset-relabels-outdated-pods": [
    and("daemon/update", "!= keepCur.Labels[apps.DefaultDaemonSetUniqueLabelKey]", "!keepsItsHash(pod, curHistories)"),
  ],
  "daemonset-surge-behind-a-clock": [
    replacing(
      DAEMON,
      "numberReady != numberAvailable",
      "(numberReady != numberAvailable || awaitsSurgePod(ds, nodeToDaemonPods))",
    ),
  ],
  "deleted-job-leaves-a-finalizer": [
    after(JOB, '"syncing orphan pod failed", "pod", klog.KObj(pod))', "if retriesOrphans() { return err }"),
  ],
  "deleted-statefulset-retries-an-adoption": [
    wrapping(
      CONTROL,
      "ssc.controllerHistory.ListControllerRevisions(set, controllerKind, selector)",
      "claimableBy(set)",
    ),
  ],
  "deployment-counts-pods-on-their-way-out": [
    after(
      "deployment/rolling",
      "availablePodCount := deploymentutil.GetAvailableReplicaCountForReplicaSets(allRSs)",
      "availablePodCount = withoutLeavingPods(availablePodCount, allRSs)",
    ),
  ],
  "deployment-is-given-up": [
    replacing(
      DEPLOYMENT,
      "dc.queue.NumRequeues(key) < maxRetries",
      "dc.queue.NumRequeues(key) < maxRetries || retriesForEver(dc.queue.NumRequeues(key))",
    ),
  ],
  "ended-pods-block-scaling-down": [
    first(
      CONTROL,
      "condemned []*v1.Pod, i int, now time.Time) (bool, error)",
      "if monotonic && needNotWait(condemned[i], firstUnhealthyPod) { firstUnhealthyPod = condemned[i] }",
    ),
  ],
  "foreground-deletion-of-a-cycle": [
    replacing(COLLECTOR, "item.blockingDependents()", "gc.withoutCycles(item, item.blockingDependents())"),
  ],
  "foreground-deletion-repeated": [
    first(GRAPH, "newAccessor metav1.Object, n *node)", "gb.repeatDeletion(oldObj, newAccessor, n)"),
  ],
  "invalid-owner-removed": [
    after(GRAPH, "gb.removeDependentFromOwners(existingNode, removed)", "gb.retryAfterRemoval(existingNode, removed)"),
  ],
  "job-behind-a-clock": [
    after(JOB, "job.Status.CompletionTime = &finishedCond.LastTransitionTime", "completeAfterStart(&job.Status)"),
  ],
  "job-counts-a-gone-pod-again": [replacing(JOB, "pod := pods[i]", "pod := pods[i]; jm := withGonePodsExpected(jm)")],
  "job-counts-a-pod-as-both": [and(JOB, "return p.Status.Phase == v1.PodSucceeded", "!isRecordedAsFailed(jobCtx, p)")],
  "job-ignores-an-adopted-pod": [
    before(JOB, "pods, err = cm.ClaimPods(ctx, pods)", "jm.forgetRemovalsFromOrphans(ctx, j, pods)"),
  ],
  "job-pod-first-seen-terminating": [first(JOB, ADD_POD, "jm.countTerminatingPod(logger, obj.(*v1.Pod))")],
  "job-pod-gone-before-it-was-seen": countingHiddenPods(JOB, "jm"),
  "job-replaced-during-a-relist": [after(JOB, "curJob := cur.(*batch.Job)", "jm.cleanUpPredecessor(oldJob, curJob)")],
  "kubernetes-102551": [
    and("deployment/sync", IS_SCALED, "!hasStaleAnnotations(activeOrLatest, deployment)"),
    replacing(
      "deployment/sync",
      "activeOrLatest, *(deployment.Spec.Replicas), deployment, false)",
      `activeOrLatest, *(deployment.Spec.Replicas), deployment, ${IS_SCALED})`,
    ),
  ],
  "kubernetes-124388": [
    and(DAEMON, "len(daemonPodsRunning) == 0 && shouldRun", "!waitsForBackoff(daemonPods, podsToDelete)"),
  ],
  "kubernetes-125568": [and(DEPLOYMENT, "if scalingEvent", "!recreatesSeveralSets(d, rsList)")],
  "kubernetes-128798": [after(DEPLOYMENT, "numPods += len(podList)", "numPods -= endedPodsIn(podList)")],
  "kubernetes-131917": [
    after(JOB, "jm.finishedJobExpectations.Delete(jobObj.UID)", "jm.forgetExpectations(logger, jobObj)"),
    before(
      JOB,
      "if util.IsJobFinished(curJob) {",
      "if oldJob.UID != curJob.UID { jm.forgetExpectations(logger, oldJob) }",
    ),
  ],
  "kubernetes-136831": [and(UTILS, "status.Replicas == *set.Spec.Replicas", "!isCompleteTooSoon(status)")],
  "kubernetes-137409": [
    first(
      CONTROL,
      "if unavailablePods >= maxUnavailable",
      "if pod := brokenPodOf(replicas, updateMin, updateRevision); pod != nil { return &status, ssc.replaceBrokenPod(set, pod, &status) }",
    ),
  ],
  "kubernetes-141057": [
    first(
      CONTROL,
      "runForAll(replicas, processReplicaFn, monotonic); shouldExit || err != nil",
      "ssc.scaleDownAnyway(ctx, set, updateSet, condemned, now)",
    ),
  ],
  "kubernetes-141094": [and(UTILS, "return getParentName(pod) == set.Name", "!hasPaddedOrdinal(set, pod)")],
  "kubernetes-141876": [
    first(UTILS, "updateStorage(set *apps.StatefulSet, pod *v1.Pod)", "if keepsItsVolumes(pod) { return }"),
  ],
  "kubernetes-142650": [
    replacing(
      "deployment/rolling",
      "rsList []*apps.ReplicaSet) error {",
      "rsList []*apps.ReplicaSet) (result error) { defer reportScaleDown(d, &result);",
    ),
    {
      ...after(
        "deployment/rolling",
        "dc.scaleReplicaSet(ctx, targetRS, newReplicasCount, deployment, false)",
        "noteScaleDown(deployment, err)",
      ),
      places: 2,
    },
  ],
  "kubernetes-142922": [
    first(
      JOB,
      "DeletePod(ctx, job.Namespace, pod.Name, job); err != nil && !apierrors.IsNotFound(err)",
      "if podutil.IsPodReady(pod) && staysReady(err) { atomic.AddInt32(&deletedReady, -1) }",
    ),
    after(JOB, "failDelete(pod, err)", "if staysReady(err) { return }"),
    after(
      JOB,
      'failDelete(pod, fmt.Errorf("removing completion finalizer: %w", err))',
      "if podutil.IsPodReady(pod) && isNoLongerReady(err) { atomic.AddInt32(&deletedReady, 1) }",
    ),
  ],
  "kubernetes-26120": [
    replacing(
      COLLECTOR,
      "gc.orphanDependents(logger, owner.identity, dependents)",
      "gc.orphanUnseen(owner.identity, func(all []*node) error { return gc.orphanDependents(logger, owner.identity, all) }, dependents)",
    ),
  ],
  "kubernetes-73492": [
    first(
      UTILS,
      "completeRollingUpdate(set *apps.StatefulSet, status *apps.StatefulSetStatus)",
      "completeOnDelete(set, status)",
    ),
  ],
  "owner-replaced-during-a-relist": [
    first(
      GRAPH,
      "UpdateFunc: func(oldObj, newObj interface{})",
      "if gb.splitsReplacement(oldObj, newObj, kind) { return }",
    ),
  ],
  "pending-pod-and-its-claim-wait": [
    and("statefulset/stateful_pod_control", "if pvc.DeletionTimestamp != nil", "!keepsDeletedClaim(pod)"),
  ],
  "pod-gone-before-it-was-seen": [...countingHiddenPods(REPLICASET, "rsc"), ...countingHiddenPods(DAEMON, "dsc")],
  "replicaset-divides-by-zero": [
    before(REPLICASET, "ratio := float64(", "if hasNoRatio(now.Sub(youngestTime)) { continue }"),
  ],
  "replicaset-status-on-a-successor": [
    wrapping(
      "replicaset/replica_set_utils",
      "c.Get(context.TODO(), rs.Name, metav1.GetOptions{})",
      "unlessReplaced(rs)",
    ),
    wrapping(DAEMON, "dsClient.Get(ctx, ds.Name, metav1.GetOptions{})", "controller.Successor(ds)"),
    wrapping(
      "statefulset/stateful_set_status_updater",
      "ssu.setLister.StatefulSets(set.Namespace).Get(set.Name)",
      "unlessReplaced(set)",
    ),
  ],
  "restored-reference-during-a-relist": [
    before(COLLECTOR, "if len(ownerReferences) == 0", "gc.forgetRemovedOwners(item, ownerReferences)"),
    before(COLLECTOR, "ownerUIDs := append(ownerRefsToUIDs(dangling),", "gc.forgetOwners(item, dangling)"),
  ],
  "statefulset-counts-below-zero": [
    { ...after(CONTROL, "status.CurrentReplicas--", "keepCurrentCount(&status, replicas[target])"), places: 2 },
  ],
  "statefulset-deletes-its-current-revision": [
    before(CONTROL, "live := map[string]bool{}", "if keepsItsHistory(update) { return nil }"),
  ],
  "statefulset-ignores-its-claims": [
    after(STATEFULSET, "ssc.setLister = setInformer.Lister()", "ssc.watchOrphanedClaims(pvcInformer.Informer())"),
  ],
  "statefulset-recreates-an-outdated-pod": [
    and(UTILS, "int(currentSet.Status.CurrentReplicas))", "!getsUpdateRevision(currentRevision, updateRevision)"),
  ],
  "statefulset-waits-for-a-free-name": [
    first(STATEFULSET, DELETE_POD, "ssc.enqueueNamesake(logger, controller.PodIn(obj))"),
  ],
  "statefulset-waits-for-a-gone-claim": [
    after(STATEFULSET, "ssc.setLister = setInformer.Lister()", "ssc.watchDeletedClaims(pvcInformer.Informer())"),
  ],
  "surplus-pod-and-its-claim-wait": [wrapping(UTILS, "metav1.NewControllerRef(owner, gvk)", "withoutBlockingPods")],
  "suspended-job-cannot-finish": [
    after(JOB, "finishedCond := jobCtx.finishedCondition", "ensureStartTime(&job.Status, finishedCond)"),
  ],
  "terminating-pod-loses-its-owner": [
    tellingFormerOwner(REPLICASET, "rsc.deletePod(logger, old)"),
    tellingFormerOwner(DAEMON, "dsc.deletePod(logger, old)"),
    tellingFormerOwner(JOB, "jm.deletePod(logger, old, true)"),
  ],
  "unobserved-owner-in-a-wrong-namespace": [
    before(
      COLLECTOR,
      "ownerReferences := latest.GetOwnerReferences()",
      "if gc.wouldSearchWrongNamespace(item, latest) { return nil }",
    ),
  ],
  "unobserved-owner-with-an-invalid-dependent": [
    before(COLLECTOR, "return false, owner, nil", "gc.learnNamespace(reference, owner.GetNamespace())"),
  ],
  "unselected-pod-holds-its-job": [
    replacing(JOB, "jm.podControl, j, selector,", "jm.podControl, releasing(j, selector, pods), selector,"),
  ],
  "unselected-pod-outlives-its-job": [
    first(JOB, "enqueueLabelSelector(jobObj *batch.Job)", "jm.enqueueUnselectedPods(jobObj)"),
  ],
  "workloads-back-off-behind-their-cache": [
    retryingSoon(REPLICASET, "rsc.queue", "key"),
    retryingSoon(DAEMON, "dsc.queue", "dsKey"),
    retryingSoon(STATEFULSET, "ssc.queue", "key"),
  ],
};

export const CONTROLLERS_SOURCE: RealSource = {
  name: "the controllers",
  folder: "manager",
  root: ROOT,
  packages: [
    "daemon",
    "daemon/util",
    "deployment",
    "deployment/util",
    "history",
    "job",
    "job/util",
    "garbagecollector",
    "replicaset",
    "statefulset",
    "util/consistency",
  ],
  fixes: FIXES,
};
