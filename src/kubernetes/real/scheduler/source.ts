/** The part of Kubernetes' source that has the real scheduler, with the fixes of its known findings. */
import { editsBelow, type RealSource } from "../build/source.ts";

const ROOT = "pkg/scheduler";
const { replacing, before, after, and, first } = editsBelow(ROOT);

const PREEMPTION = "framework/plugins/defaultpreemption/default_preemption";

const PLUGINS = [
  "defaultbinder",
  "defaultpreemption",
  "helper",
  "imagelocality",
  "interpodaffinity",
  "nodeaffinity",
  "nodename",
  "nodeports",
  "noderesources",
  "nodeunschedulable",
  "nodevolumelimits",
  "podtopologyspread",
  "queuesort",
  "schedulinggates",
  "tainttoleration",
  "volumebinding",
  "volumerestrictions",
  "volumezone",
];

/** The fixes of these findings retry pods after an event that the scheduler ignores. */
const MISSED_EVENTS = [
  "disk-of-another-namespace",
  "kubernetes-139161",
  "kubernetes-141354",
  "kubernetes-141953",
  "node-for-an-avoided-pod",
  "nominated-pod-changes",
  "pods-of-a-deleted-node-in-the-way",
  "room-of-a-pod-bound-elsewhere",
  "spread-after-a-node-is-excluded",
  "spread-waits-for-a-terminating-pod",
  "volume-limit-and-a-new-node",
  "driver-stops-publishing-capacity",
  "victim-takes-back-its-claim",
];

export const SCHEDULER_SOURCE: RealSource = {
  name: "the scheduler",
  folder: "scheduler",
  root: ROOT,
  packages: [
    "backend/cache",
    "backend/queue",
    "framework",
    "framework/preemption",
    "framework/runtime",
    ...PLUGINS.map((name) => `framework/plugins/${name}`),
  ],
  fixes: {
    ...Object.fromEntries(MISSED_EVENTS.map((id) => [id, []])),
    "assumed-pod-turns-out-otherwise": [
      first("eventhandlers", "addAssignedPodToCache(pod *v1.Pod)", "sched.releaseAssumedForm(pod)"),
    ],
    "host-port-of-two-pods": [after("framework/types", "n.update(removedPod, -1)", "n.keepPortsOfOthers()")],
    "image-score-of-an-unchanged-node": [
      replacing(
        "framework/plugins/imagelocality/image_locality",
        "sumImageScores(nodeInfo, pod, totalNumNodes)",
        "sumImageScores(withCurrentCounts(nodeInfo, nodeInfos), pod, totalNumNodes)",
      ),
    ],
    "kubernetes-138951": [
      replacing(
        "framework/plugins/imagelocality/image_locality",
        "calculatePriority(imageScores, ",
        "calculatePriority(imageScores, imageVolumesOf(pod)+",
      ),
    ],
    "kubernetes-141255": [
      first(
        "eventhandlers",
        "updatePod(oldObj, newObj interface{})",
        "if sched.splitsReplacement(oldObj, newObj) { return }",
      ),
    ],
    "kubernetes-141340": [
      first(
        "framework/plugins/podtopologyspread/common",
        "selector labels.Selector, ns string) int",
        "selector = countingAllIfEmpty(selector)",
      ),
    ],
    "kubernetes-141526": [
      before("framework/plugins/interpodaffinity/filtering", "s.namespaceLabels = ", "clearSelectors(s.podInfo)"),
      before(
        "framework/plugins/interpodaffinity/scoring",
        "state.namespaceLabels = ",
        "clearPreferredSelectors(state.podInfo)",
      ),
    ],
    "kubernetes-141694": [
      replacing(
        "framework/preemption/executor",
        "if result == metrics.GoroutineResultError",
        "if result == metrics.GoroutineResultError || activatesAfterSuccess()",
      ),
    ],
    "kubernetes-141785": [
      replacing(PREEMPTION, "if len(pod.Labels) != 0", "if len(pod.Labels) != 0 || followsEverySelector()"),
      and(PREEMPTION, "if selector.Empty()", "!followsEverySelector()"),
    ],
    "nominated-pod-loses-its-claim": [
      after(
        "schedule_one",
        "var nominatingInfo *fwk.NominatingInfo",
        "nominatingInfo = clearedAfterPreFilter(pod, fitError, status)",
      ),
    ],
    "nomination-of-a-pod-that-never-preempts": [
      replacing(
        "framework/preemption/preemption",
        "return nil, fwk.NewStatus(fwk.Unschedulable, msg)",
        "return clearedWithoutVictims(pod), fwk.NewStatus(fwk.Unschedulable, msg)",
      ),
    ],
    "preemption-counts-one-user-of-a-claim": [
      replacing(
        "framework/plugins/volumerestrictions/volume_restrictions",
        "conflictingPVCRefCount += 1",
        "conflictingPVCRefCount += pl.usersOf(key)",
      ),
    ],
    "preemption-counts-terminating-pods": [
      replacing(
        "framework/plugins/podtopologyspread/filtering",
        "!constraint.Selector.Matches(podLabelSet)",
        "!constraint.Selector.Matches(podLabelSet) || isNeverCounted(updatedPod)",
      ),
    ],
    "replacement-of-a-victim-is-deleted": ["skipAPICall := false", "if err := util.DeletePod("].map((text) =>
      before("framework/preemption/executor", text, "if e.sparesReplacement(victim) { return nil }"),
    ),
    "score-ignores-pod-level-requests": [
      replacing(
        "framework/plugins/noderesources/resource_allocation",
        "!r.enablePodLevelResources",
        "!r.enablePodLevelResources && !countsPodLevel(pod)",
      ),
    ],
    "victim-returns-despite-anti-affinity": [
      replacing(
        "framework/plugins/interpodaffinity/filtering",
        "len(s.podInfo.GetRequiredAntiAffinityTerms()) == 0",
        "len(s.podInfo.GetRequiredAntiAffinityTerms()) == 0 && !awaitsNominatedPods()",
      ),
    ],
    "volume-of-a-failed-binding": [
      before(
        "schedule_one",
        "sched.FailureHandler(ctx, fwk, podInfo, status, clearNominatedNode, start)",
        "sched.offerFreedVolumes(state, scheduleResult.SuggestedHost)",
      ),
    ],
  },
};
