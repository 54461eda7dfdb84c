import type { Micros } from "../../models/kernel/index.ts";
import type { Job, Pod, StringMap, Uid } from "../../models/machinery/kinds/index.ts";
import { JOB_INDEX_ANNOTATION } from "../../models/machinery/well-known.ts";
import type { Revision } from "../../models/store/types.ts";
import { callLedgerOf } from "../cluster/calls.ts";
import type { ClusterContext, ClusterProperty } from "../cluster/cluster-property.ts";
import { type Change, type ClusterLedger, subMap } from "../cluster/ledger.ts";
import {
  controllerOf,
  isActive,
  isDeleting,
  isTerminal,
  isTrue,
  keyOf,
  microsOf,
  phaseOf,
  selects,
  uidOf,
} from "../cluster/objects.ts";
import { RecentNumbers } from "../cluster/recent.ts";
import type { LeaderSession } from "../controllers/leader-session.ts";
import { leadersOf } from "../controllers/leaders.ts";
import { answerOf, type Exchange } from "../controllers/sync.ts";
import { indexesIn, isManagedElsewhere } from "./batch/job-facts.ts";
import { type JobSync, jobSyncsOf, podCreated } from "./batch/job-syncs.ts";
import { creationsOf, watchingCreations } from "./creations.ts";
import { LateCreations } from "./late-creations.ts";

/**
 * How long a sync of the Job controller may continue to use an earlier `parallelism` or `completions`. The checks of a
 * Job's pod creations allow for any value within this window.
 */
const SYNC_US: Micros = 30_000_000;

/**
 * The age from which a leader must have heard of a pod. A younger pod may not have reached its cache yet, or may come
 * from a former leader.
 */
const SETTLED_US: Micros = 4_000_000;

/**
 * Checks that a Job never counts more successes than pods that succeeded, nor more failures than pods that failed or
 * were deleted. It may have more successes than completions (`recordJobFinished` then sends the event
 * TooManySucceededPods) only through pods that its controller could not plan for: adopted ones, those of a former
 * leader or of a request without a clear response, and deleted or failed ones that it may have replaced before they
 * succeeded. A finished Job must stay finished.
 *
 * The controller also must not create too many pods right after it has become the leader, and none after it has seen or
 * written the end of the Job.
 */
export const jobCountsOnce: ClusterProperty = {
  id: "workloads/job-counts-once",
  kind: "always",
  summary: "A Job counts each pod once, never counts down, and requests no pod beyond what is left to do.",
  source:
    "kubernetes pkg/controller/job/job_controller.go, trackJobStatusAndRemoveFinalizers, manageJob; KEP-2307; kubernetes#105200, #99963, #109485",
  monitor(context) {
    const calls = callLedgerOf(context);
    const pods = new Map<Uid, Map<Uid, Outcome>>();
    const parallelism = new RecentNumbers(SYNC_US);
    /**
     * For each Job UID, the process ID and incarnation of the controller manager that has sent the status that ends the
     * Job. That manager must create no more pods for it.
     */
    const ended = new Map<Uid, string>();
    const late = new LateCreations(calls);
    const completions = new RecentNumbers(SYNC_US);
    /**
     * For each Job UID, how many pods the Job has adopted, or has requested without learning the outcome. The
     * controller could not plan for these pods, so they may take its successes above `completions`.
     */
    const unplanned = new Map<Uid, number>();
    const addUnplanned = (uid: Uid) => unplanned.set(uid, (unplanned.get(uid) ?? 0) + 1);
    /** By pod: when it got its controller. */
    const ownedAt = new Map<Uid, Revision>();
    /**
     * For each leader and Job key, the revision at which the leader began to work on the Job. It learns of pods that
     * others create after that only from its informer.
     */
    const begunAt = new Map<LeaderSession, Map<string, Revision>>();
    const jobSyncs = jobSyncsOf(context);
    leadersOf(context).listen("job", {
      requested({ leader, key }) {
        const begun = subMap(begunAt, leader);
        if (!begun.has(key)) begun.set(key, calls.ledger.revision);
      },
      answered(_sync, exchange) {
        const pod = podCreated(exchange);
        if (pod !== undefined && isInDoubt(exchange)) addUnplanned(controllerOf(pod)?.uid ?? "");
      },
    });
    calls.ledger.on<Pod>("pods", (change) => {
      if (change.after === null) ownedAt.delete(uidOf(change.before!));
      else if (change.before === null || !controllerOf(change.before))
        ownedAt.set(uidOf(change.after), change.revision);
      const owner = change.before === null ? controllerOf(change.after!) : undefined;
      if (owner?.kind === "Job") late.made(owner.uid);
      const adopter = change.before && change.after && !controllerOf(change.before) && controllerOf(change.after);
      if (adopter) addUnplanned(adopter.uid);
      followPod(pods, change);
    });
    calls.ledger.on<Job>("jobs", (change) => {
      const { before, after, atUs } = change;
      const uid = (after ?? before)?.metadata.uid ?? "";
      if (after === null) {
        pods.delete(uid);
        late.forget(uid);
        parallelism.forget(uid);
        completions.forget(uid);
        unplanned.delete(uid);
        ended.delete(uid);
        return;
      }
      parallelism.set(uid, after.spec.parallelism ?? 1, atUs);
      completions.set(uid, after.spec.completions ?? 0, atUs);
      if (isManagedElsewhere(after)) return;
      checkCounts(context, change, pods.get(uid) ?? new Map(), late.of(uid) + (unplanned.get(uid) ?? 0));
    });
    calls.listen({
      resources: ["jobs"],
      called({ request }, { id, incarnation }) {
        if (request.verb !== "update" || request.resource !== "jobs" || request.subresource !== "status") return;
        if (hasEnded(request.object as Job)) ended.set(request.object.metadata.uid ?? "", `${id} ${incarnation}`);
      },
    });
    creationsOf(context).listen(({ process, owner, ownerSeen, pod, known, seen }) => {
      if (owner.kind !== "Job" || ownerSeen === null) return;
      const jobSync = jobSyncs.latest(process.id, keyOf(ownerSeen));
      const job = jobSync?.facts.job ?? (ownerSeen as Job);
      const now = calls.ledger.get<Job>("jobs", `${job.metadata.namespace}/${owner.name}`)?.object;
      const wroteEnd =
        ended.get(owner.uid) === `${process.id} ${process.incarnation}` && now !== undefined && hasEnded(now);
      if (hasEnded(job) || wroteEnd) {
        context.violate(`${process.id} creates another pod for Job ${owner.name}, which it knows has ended`, {
          uid: owner.uid,
        });
        return;
      }
      const index = pod.metadata.annotations?.[JOB_INDEX_ANNOTATION];
      const { completedIndexes = "", failedIndexes = "" } = job.status ?? {};
      if (index !== undefined && indexesIn(`${completedIndexes},${failedIndexes}`).includes(Number(index))) {
        context.violate(
          `${process.id} creates another pod for index ${index} of Job ${owner.name}, which it knows has ended`,
        );
        return;
      }
      const most = Math.max(job.spec.parallelism ?? 1, parallelism.max(owner.uid, context.now()) ?? 0);
      const needed = Math.max(job.spec.completions ?? 0, completions.max(owner.uid, context.now()) ?? 0);
      const left = job.spec.completions === undefined ? most : needed - (job.status?.succeeded ?? 0);
      const begun = (jobSync && begunAt.get(jobSync.sync.leader)?.get(keyOf(job))) ?? Number.POSITIVE_INFINITY;
      const settled = settledPods(calls.ledger, job, context.now());
      const there = settled.filter((one) => ownedAt.get(uidOf(one))! <= begun).length;
      const knows = known.filter(
        (one, at) => isOwn(job, one.metadata.labels) && (at >= seen || isCounted(jobSync, one)),
      ).length;
      if (there >= Math.min(most, left))
        context.violate(
          `${process.id} creates another pod for Job ${owner.name}, which needs ${left} more completions and runs ${most} pods at a time, but ${there} pods have existed for some time`,
          { uid: owner.uid },
        );
      else if (knows >= Math.min(most, left))
        context.violate(
          `${process.id} creates another pod for Job ${owner.name}, which needs ${left} more completions and runs ${most} pods at a time, but it knows of ${knows} pods`,
          { uid: owner.uid },
        );
    });
    return leadersOf(context).with(watchingCreations(context));
  },
};

/** Whether a request may have been carried out although its sender takes it for failed. */
function isInDoubt({ response }: Exchange): boolean {
  return response === null || (response.kind === "status" && response.status.code >= 500);
}

/**
 * Whether a sync must have counted a pod. A sync counts the pods that it sees when it begins, and those that it has
 * written itself. It cannot count pods that appear later.
 */
function isCounted(jobSync: JobSync | undefined, pod: Pod): boolean {
  if (jobSync === undefined) return true;
  const answers = jobSync.sync.sent.flatMap((exchange) => answerOf(exchange) ?? []);
  // The answer to a release has no owner.
  const own = answers.filter((one) => controllerOf(one)?.uid === uidOf(jobSync.facts.job));
  return [...jobSync.facts.pods, ...own].some((one) => uidOf(one) === uidOf(pod));
}

/**
 * Returns the active pods of a Job that are so old that a newly elected controller manager could have heard of them
 * before it created further pods.
 */
function settledPods(ledger: ClusterLedger, job: Job, now: Micros): readonly Pod[] {
  const pods = ledger.podsOf(uidOf(job)).map(({ object }) => object);
  return pods.filter(
    (pod) =>
      isActive(pod) &&
      isOwn(job, pod.metadata.labels) &&
      now - microsOf(pod.metadata.creationTimestamp ?? "") > SETTLED_US,
  );
}

/** Whether a Job selects a pod with these labels. A Job releases the pods that it no longer selects. */
function isOwn({ spec }: Job, labels: StringMap | undefined): boolean {
  return selects(spec.selector ?? {}, labels);
}

export function hasEnded({ status }: Job): boolean {
  return isTrue(status?.conditions, "Complete") || isTrue(status?.conditions, "Failed");
}

/**
 * Whether a Job's pod may be counted as succeeded, and as failed. A deleted pod counts as failed at once; it may still
 * succeed, and then both are true.
 */
interface Outcome {
  succeeded: boolean;
  failed: boolean;
}

function followPod(pods: Map<Uid, Map<Uid, Outcome>>, { before, after, revision }: Change<Pod>): void {
  const pod = after ?? before!;
  const owner = controllerOf(pod);
  const { uid } = pod.metadata;
  if (uid === undefined || (owner !== undefined && owner.kind !== "Job")) return;
  // An orphaned pod may still count for its former Job, whose controller may not have heard of the change.
  const known = owner === undefined ? formerJobOf(pods, uid) : subMap(pods, owner.uid);
  if (known === undefined) return;
  const outcome = known.get(uid) ?? { succeeded: false, failed: false };
  known.set(uid, outcome);
  // Adoption gives a pod a new tracking finalizer, even if it has ended. So a pod that was counted before it lost its
  // owner counts once more (job_controller.go, getPodsForJob).
  if (
    owner !== undefined &&
    before !== null &&
    controllerOf(before) === undefined &&
    (outcome.succeeded || outcome.failed)
  )
    known.set(`${uid} before ${revision}`, { ...outcome });
  if (phaseOf(pod) === "Succeeded") outcome.succeeded = true;
  else if (after === null || isDeleting(pod) || isTerminal(pod)) outcome.failed = true;
}

function formerJobOf(pods: Map<Uid, Map<Uid, Outcome>>, uid: Uid): Map<Uid, Outcome> | undefined {
  for (const known of pods.values()) if (known.has(uid)) return known;
  return undefined;
}

function checkCounts(
  context: ClusterContext,
  { key, before, after }: Change<Job>,
  pods: ReadonlyMap<Uid, Outcome>,
  extra: number,
): void {
  const { spec, status } = after!;
  const succeeded = status?.succeeded ?? 0;
  const failed = status?.failed ?? 0;
  let successes = 0;
  let failures = 0;
  let replaced = 0;
  for (const outcome of pods.values()) {
    if (outcome.succeeded) successes++;
    if (outcome.succeeded && outcome.failed) replaced++;
    // A Job that fails counts the pods that it has not seen succeed.
    if (outcome.failed || isTrue(status?.conditions, "FailureTarget")) failures++;
  }
  const evidence = { succeeded, failed, pods: pods.size, successes, failures };
  const say = (what: string) => context.violate(`Job ${key} ${what}`, evidence);
  // The status of an Indexed Job that shrinks follows with the next write.
  const hasGrown = succeeded > (before?.status?.succeeded ?? 0);
  if (hasGrown && spec.completions !== undefined && succeeded > spec.completions + extra + replaced)
    say(`counts ${succeeded} successes, but wants only ${spec.completions}`);
  else if (succeeded > successes) say(`counts ${succeeded} successes, but only ${successes} of its pods succeeded`);
  else if (failed > failures) say(`counts ${failed} failures, but only ${failures} of its pods failed or were deleted`);
  if (before === null || before.metadata.uid !== after!.metadata.uid) return;
  if (succeeded < (before.status?.succeeded ?? 0) && spec.completionMode !== "Indexed")
    say(`counted ${before.status?.succeeded} successes, and now only ${succeeded}`);
  else if (failed < (before.status?.failed ?? 0))
    say(`counted ${before.status?.failed} failures, and now only ${failed}`);
  else if (hasEnded(before) && !hasEnded(after!)) say("had ended, but its status does not say so any more");
}
