import type { Lease, Node, PersistentVolumeClaim, Pod } from "../../../models/machinery/kinds/index.ts";
import { SELECTED_NODE_ANNOTATION } from "../../../models/machinery/well-known.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import type { Change } from "../../cluster/ledger.ts";
import { conditionOf } from "../../cluster/objects.ts";
import { becomes, type Situation, sometimes, watchNote } from "../../cluster/situation.ts";
import { statusPatchIn } from "../status-patches.ts";

const scheduledOf = (pod: Pod | null) => conditionOf(pod?.status?.conditions, "PodScheduled");
const nodeOf = (pod: Pod | null) => pod?.spec.nodeName ?? "";
const nominatedOf = (pod: Pod | null) => pod?.status?.nominatedNodeName ?? "";
const gatesOf = (pod: Pod | null) => pod?.spec.schedulingGates ?? [];
const isBound = ({ before, after }: Change<Pod>) => before !== null && nodeOf(before) === "" && nodeOf(after) !== "";

/**
 * Defines a coverage goal (a situation) that is reached when a stored change of a pod satisfies the predicate `shows`.
 */
function ofPods(name: string, source: string, shows: (change: Change<Pod>) => boolean): Situation {
  return { id: `scheduler/sometimes/${name}`, components: ["scheduler"], source, changes: ["pods", shows] };
}

/**
 * Defines a coverage goal (a situation) that is reached when a scheduler emits the given note, which is a marker that
 * it has applied a rule.
 */
function noted(name: string, source: string, note: string): Situation {
  return {
    id: `scheduler/sometimes/${name}`,
    components: ["scheduler", "first-decisions"],
    source,
    watch: watchNote(note),
  };
}

/**
 * Returns a situation that is reached when a scheduler gives a pod's PodScheduled condition a message that matches
 * `reason`. It reads the request, because the API of `first-decisions` stores no writes.
 */
function refused(name: string, plugin: string, reason: RegExp): Situation {
  return {
    id: `scheduler/sometimes/refused-for-${name}`,
    components: ["scheduler", "first-decisions"],
    source: `kubernetes pkg/scheduler/framework/plugins/${plugin}`,
    calls: (reach) => ({
      resources: ["pods"],
      called({ request }, { config }) {
        if (config.kind !== "scheduler") return;
        const condition = conditionOf(statusPatchIn(request)?.conditions, "PodScheduled");
        if (reason.test(condition?.message ?? "")) reach();
      },
    }),
  };
}

const PREEMPTION = "kubernetes concepts, Pod Priority and Preemption";
const QUEUE = "kubernetes pkg/scheduler/backend/queue/scheduling_queue.go";
const CYCLE = "kubernetes pkg/scheduler/schedule_one.go";

const SITUATIONS: readonly Situation[] = [
  ofPods("preempted", PREEMPTION, (change) =>
    becomes(
      change,
      ({ status }) => conditionOf(status?.conditions, "DisruptionTarget")?.reason === "PreemptionByScheduler",
    ),
  ),
  ofPods("nominated", PREEMPTION, (change) => becomes(change, (pod) => nominatedOf(pod) !== "" && nodeOf(pod) === "")),
  ofPods(
    "bound-where-nominated",
    PREEMPTION,
    (change) => isBound(change) && nominatedOf(change.before) === nodeOf(change.after),
  ),
  ofPods(
    "bound-elsewhere-than-nominated",
    PREEMPTION,
    (change) =>
      isBound(change) && nominatedOf(change.before) !== "" && nominatedOf(change.before) !== nodeOf(change.after),
  ),
  ofPods(
    "nomination-let-go",
    PREEMPTION,
    ({ before, after }) =>
      after !== null && nodeOf(after) === "" && nominatedOf(before) !== "" && nominatedOf(after) === "",
  ),
  ofPods(
    "preemptor-deleted",
    "kubernetes#102339",
    ({ before, after }) => after === null && nominatedOf(before) !== "" && nodeOf(before) === "",
  ),
  ofPods(
    "gate-lifted",
    "kubernetes concepts, Pod Scheduling Readiness",
    ({ before, after }) => after !== null && gatesOf(before).length > 0 && gatesOf(after).length === 0,
  ),
  ofPods(
    "bound-after-it-had-not-fitted",
    QUEUE,
    (change) => isBound(change) && scheduledOf(change.before)?.status === "False",
  ),
  refused("room", "noderesources/fit.go", /Insufficient (cpu|memory)/),
  refused("extended-resource", "noderesources/fit.go", /Insufficient example\.com/),
  refused("labels", "nodeaffinity", /didn't match Pod's node affinity\/selector/),
  refused("taint", "tainttoleration", /untolerated taint/),
  refused("affinity", "interpodaffinity", /didn't match pod affinity rules/),
  refused(
    "anti-affinity",
    "interpodaffinity",
    /didn't (match pod anti-affinity rules|satisfy existing pods anti-affinity)/,
  ),
  refused("spread", "podtopologyspread", /didn't match pod topology spread constraints/),
  refused("port", "nodeports", /didn't have free ports/),
  refused("volume-limit", "nodevolumelimits", /exceed max volume count/),
  refused("volume-zone", "volumezone", /no available volume zone/),
  refused("disk", "volumerestrictions", /no available disk|ReadWriteOncePod/),
  refused("volume", "volumebinding", /persistent volume|PersistentVolume's node affinity/),
  {
    id: "scheduler/sometimes/node-came-back",
    components: ["scheduler"],
    source: "kubernetes#63262",
    changes: [
      "nodes",
      ({ before, after, previousRevision }: Change<Node>) => before === null && after !== null && previousRevision > 0,
    ],
  },
  {
    id: "scheduler/sometimes/claim-promised-to-a-node",
    components: ["scheduler"],
    source: "kubernetes pkg/scheduler/framework/plugins/volumebinding/binder.go, AnnSelectedNode",
    changes: [
      "persistentvolumeclaims",
      ({ after }: Change<PersistentVolumeClaim>) =>
        after?.metadata.annotations?.[SELECTED_NODE_ANNOTATION] !== undefined,
    ],
  },
  {
    id: "scheduler/sometimes/another-took-over",
    components: "cluster",
    source: "kubernetes client-go tools/leaderelection",
    changes: [
      "leases",
      ({ key, before, after }: Change<Lease>) => {
        const held = before?.spec?.holderIdentity ?? "";
        return key === "kube-system/kube-scheduler" && held !== "" && (after?.spec?.holderIdentity ?? held) !== held;
      },
    ],
  },
  {
    id: "scheduler/sometimes/binding-refused",
    components: ["scheduler"],
    source: "kubernetes pkg/registry/core/pod/storage/storage.go, BindingREST.assignPod",
    calls: (reach) => ({
      answered: ({ request }, response) => {
        if (!("subresource" in request) || request.subresource !== "binding") return;
        // A successful binding is answered with a Status, too.
        if (response.kind === "status" && response.status.code >= 400) reach();
      },
    }),
  },
  noted("bind-failed", `${CYCLE}, handleBindingCycleError`, "scheduler/bind-failed"),
  noted("bind-unknown", `${CYCLE}; kubernetes#101877`, "scheduler/bind-unknown"),
  noted(
    "assumed-pod-forgotten",
    "kubernetes pkg/scheduler/backend/cache/cache.go, ForgetPod",
    "scheduler/assumed-forgotten",
  ),
  noted(
    "event-came-in-flight",
    `${QUEUE}, inFlightEvents; kubernetes#72122`,
    "scheduler/queue/event-during-an-attempt",
  ),
  noted(
    "event-came-just-in-time",
    `${QUEUE}, determineSchedulingHintForInFlightPod`,
    "scheduler/queue/requeued-by-event-during-its-attempt",
  ),
  noted("event-was-no-hint", "kubernetes KEP-4247, QueueingHint", "scheduler/queue/not-worth-a-try"),
  noted("backed-off", `${QUEUE}, flushBackoffQCompleted`, "scheduler/queue/backoff-over"),
  noted("leftover-flushed", `${QUEUE}, flushUnschedulablePodsLeftover`, "scheduler/queue/flushed-after-5-min"),
  noted(
    "node-gone-with-pods",
    "kubernetes pkg/scheduler/backend/cache/cache.go, RemoveNode",
    "scheduler/node-gone-with-pods",
  ),
  noted(
    "volumes-bound-late",
    "kubernetes pkg/scheduler/framework/plugins/volumebinding, PreBind",
    "scheduler/volumes-bound",
  ),
  noted(
    "preemption-failed",
    "kubernetes pkg/scheduler/framework/preemption/executor.go",
    "scheduler/preemption-failed",
  ),
];

export const schedulerSituations: readonly ClusterProperty[] = SITUATIONS.map(sometimes);
