import type { JobConfig } from "../../../models/controllers/job/types.ts";
import type { Job, Pod } from "../../../models/machinery/kinds/index.ts";
import { describeMismatch } from "../../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { controllerOf, isDeleting, isReady, isTrue, joinKey, keyOf, uidOf } from "../../cluster/objects.ts";
import type { Owner } from "../../cluster/view.ts";
import type { LeaderSession } from "../../controllers/leader-session.ts";
import { leadersOf } from "../../controllers/leaders.ts";
import { failsWith, type Sync } from "../../controllers/sync.ts";
import { unclaimed } from "../apps/idle.ts";
import { mayHaveMissedEvents, type Poll, wasRefused, watchExpectedActions } from "./expected-actions.ts";
import { backoffEnds, type Streak } from "./job-backoff.ts";
import { announcedEnding, finalConditionOf, isManagedElsewhere, isTracked, type JobFacts } from "./job-facts.ts";
import { jobSyncsOf, namespaceOfSelectorKey, podCreated } from "./job-syncs.ts";

/**
 * Checks that, within seconds, a Job ends at its deadline or limit, adjusts its pods to its spec, and updates its
 * status. If a relist may have hidden the creation of a pod, or a terminating namespace has refused it, the controller
 * waits for that pod for minutes (its expectations). Even then it must stop the pods of a Job that ends, and keep the
 * counts up to date.
 */
export const jobsActInTime: ClusterProperty = {
  id: "workloads/batch/jobs-act-in-time",
  kind: "always",
  components: ["job"],
  summary:
    "Within seconds, a Job ends at its deadline or limit, follows its spec with its pods, and updates its status.",
  source:
    'kubernetes concepts, Jobs: "Once a Job reaches activeDeadlineSeconds, all of its running Pods are terminated"; pkg/controller/job/job_controller.go, syncJob; kubernetes#110239',
  monitor(context) {
    const jobSyncs = jobSyncsOf(context);
    /** By manager and key: the last sync that created a pod. */
    const creations = new Map<string, Sync>();
    leadersOf(context).listen("job", {
      requested(sync, exchange) {
        if (podCreated(exchange) !== undefined) creations.set(`${sync.leader.id} ${sync.key}`, sync);
      },
    });
    /** The pods that a leader had in its cache when it saw a change of their finished Job. */
    const leftBehind = new Set<string>();
    leadersOf(context).watch(context, (leader) =>
      leader.onSeen<Job>("jobs", (_key, before, job) => {
        if (before === undefined || job === undefined || finalConditionOf(job) === undefined) return;
        for (const pod of leader.view.membersOf("pods", job as Owner))
          leftBehind.add(`${leader.identity} ${uidOf(pod)}`);
      }),
    );
    leadersOf(context).watch(context, checkNewJobs);
    watchExpectedActions(context, "job", ["jobs", "pods"], function* (poll) {
      for (const job of poll.view.all<Job>("jobs")) {
        if (finalConditionOf(job) !== undefined || isDeleting(job) || isManagedElsewhere(job)) continue;
        const key = keyOf(job);
        const { facts, streak } = jobSyncs.factsOf(poll.leader, poll.view, job);
        const creation = creations.get(`${poll.leader.id} ${key}`);
        const mayWait =
          creation?.leader === poll.leader &&
          (mayHaveMissedEvents(creation) || creation.exchanges.some((one) => failsWith(one, "NamespaceTerminating")));
        const omission = overdueAlways(facts, poll) ?? (mayWait ? null : overdueUnlessWaiting(facts, streak, poll));
        if (omission !== null) yield [key, `leaves Job ${key} ${omission}`];
      }
      // The real controller also queues all pods of a Job under one key.
      const { syncingKeys } = poll.leader.controller("job")!;
      const maySync = (pod: Pod) => syncingKeys.some((key) => namespaceOfSelectorKey(key) === pod.metadata.namespace);
      for (const pod of poll.view.all<Pod>("pods").filter((one) => !maySync(one)))
        if (isTracked(pod) && isAbandoned(pod, poll, leftBehind.has(`${poll.leader.identity} ${uidOf(pod)}`)))
          yield [`orphan:${keyOf(pod)}`, `leaves its finalizer on pod ${keyOf(pod)}, which no Job will count`];
    });
    return leadersOf(context).with();
  },
};

/**
 * Checks that the first sync of a new Job does not wait for the period in which other changes are batched
 * (job_controller.go, addJob). That sync writes the start time, so it makes a request.
 */
function checkNewJobs(leader: LeaderSession): void {
  if (leader.controller("job") === undefined) return;
  const violate = leader.reporter();
  const added = new Set<string>();
  leader.onSeen("jobs", (key, before) => before === undefined && added.add(key));
  leader.listen("job", { requested: ({ key }) => added.delete(key) });
  leader.afterStep(() => {
    if (added.size === 0) return;
    const status = leader.controller("job")!;
    if (!status.hasStarted) return;
    for (const key of added) {
      const job = leader.view.get<Job>("jobs", key);
      if (job === undefined || status.isBusy(key) || status.dueAt(key) === null) continue;
      const isNew = Object.keys(job.status ?? {}).length === 0;
      if (isNew && job.spec.suspend !== true && !isDeleting(job) && !isManagedElsewhere(job))
        violate(`delays the first sync of the new Job ${key}`);
    }
    added.clear();
  });
}

/**
 * Whether no running Job tracks a pod any more: the pod has no controller, or its Job has finished or is gone
 * (kubernetes#108752). If the Job is gone, the controller may wait until the garbage collector has deleted the pod.
 * For a pod that shows up after its Job has finished, it may wait until that pod is deleted (job_controller.go, addPod).
 */
function isAbandoned(pod: Pod, { view }: Poll, isLeftBehind: boolean): boolean {
  const owner = controllerOf(pod);
  if (owner === undefined) return true;
  const job = view.get<Job>("jobs", joinKey(pod.metadata.namespace, owner.name));
  if (job === undefined || job.metadata.uid !== owner.uid) return owner.kind === "Job" && isDeleting(pod);
  return finalConditionOf(job) !== undefined && !isManagedElsewhere(job) && (isLeftBehind || isDeleting(pod));
}

function overdueAlways(facts: JobFacts, { timerWall, view, lastSync }: Poll): string | null {
  const { job, active, terminating, newSuccesses, newFailures } = facts;
  const { status = {} } = job;
  const ending = facts.endingAt(timerWall);
  if (ending !== null && active.length > 0) return `with active pods although it must end with ${ending.reason}`;
  const seen = { active: active.length, ready: active.filter(isReady).length, terminating: terminating.length };
  // A pod that a terminating namespace refuses counts as active (manageJob). If the status thus stays the same, no event
  // causes another sync.
  const refused = lastSync(keyOf(job))?.exchanges.filter((one) => failsWith(one, "NamespaceTerminating")) ?? [];
  if (status.active === seen.active + refused.length) seen.active = status.active;
  const wrong = (["active", "ready", "terminating"] as const).find((field) => (status[field] ?? 0) !== seen[field]);
  if (wrong !== undefined)
    return `with the wrong ${describeMismatch(`status.${wrong}`, seen[wrong], status[wrong] ?? 0)}`;
  const [finished] = [
    ...newSuccesses,
    ...newFailures.filter((pod) => facts.predecessorsOf(facts.indexOf(pod)).length === 0),
  ];
  if (finished !== undefined) return `without counting pod ${finished.metadata.name}`;
  const { succeeded = [], failed = [] } = status.uncountedTerminatedPods ?? {};
  const awaits = (uid: string) =>
    facts.pods.some((pod) => uidOf(pod) === uid && facts.predecessorsOf(facts.indexOf(pod)).includes(pod));
  if (![...succeeded, ...failed].every(awaits)) return "with pods in uncountedTerminatedPods";
  const claim = unclaimed({ owner: job as Owner, view }, "pods");
  if (claim !== null) return `idle although ${claim}`;
  // A resumed Job gets its start time when it loses the condition Suspended, which may wait for the expectations. A Job
  // that is resumed while it ends gets the time with its next status.
  const runs = ending === null && job.spec.suspend !== true && !isTrue(status.conditions, "Suspended");
  return runs && status.startTime === undefined ? "without a start time" : null;
}

function overdueUnlessWaiting(facts: JobFacts, streak: Streak | null, poll: Poll): string | null {
  const { job, active, terminating, wanted } = facts;
  const ending = facts.endingAt(poll.timerWall);
  if (ending !== null || (facts.hasEnoughSuccesses && active.length === 0)) {
    const reason = ending?.reason ?? "CompletionsReached";
    if (announcedEnding(job) === null) return `running although it must end with ${reason}`;
    return terminating.length === 0 ? "unfinished although all its pods have ended" : null;
  }
  // After a jump of its clock, the controller may already be past the deadline.
  if (facts.endingAt(poll.wall) !== null) return null;
  const suspend = job.spec.suspend === true;
  if (isTrue(job.status?.conditions, "Suspended") !== suspend) return `without the condition Suspended=${suspend}`;
  if (active.length > (suspend ? 0 : wanted))
    return `with ${active.length} active pods, but it wants ${suspend ? 0 : wanted}`;
  const indexes = new Set(active.map((pod) => facts.indexOf(pod)));
  if (facts.isIndexed && (indexes.has(null) || indexes.size < active.length))
    return "with a pod for no index of its own";
  if (suspend || facts.missing <= 0 || streak === null || wasRefused(poll.lastSync(keyOf(job)))) return null;
  const isDue = (index: number | null) => Math.max(...backoffEnds(facts, streak, index, poll.config)) <= poll.timerWall;
  // A sync picks only so many indexes, and then drops those that have to wait (manageJob).
  const { burst } = poll.config as JobConfig;
  return (facts.isIndexed ? facts.nextIndexes.slice(0, burst) : [null]).some(isDue)
    ? `with ${active.length} active pods, but it wants ${wanted} and no backoff is left`
    : null;
}
