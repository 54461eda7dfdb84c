import type { Micros } from "../../models/kernel/index.ts";
import type { Job, Pod, Uid } from "../../models/machinery/kinds/index.ts";
import { JOB_INDEX_ANNOTATION } from "../../models/machinery/well-known.ts";
import { callLedgerOf } from "../cluster/calls.ts";
import type { ClusterContext, ClusterProperty } from "../cluster/cluster-property.ts";
import { type Change, clusterLedgerOf, subMap } from "../cluster/ledger.ts";
import {
  controllerOf,
  isActive,
  isDeleting,
  isTerminal,
  isTrue,
  microsOf,
  phaseOf,
  selects,
  uidOf,
} from "../cluster/objects.ts";
import type { Owner } from "../cluster/view.ts";
import type { LeaderSession } from "../controllers/leader-session.ts";
import { leadersOf } from "../controllers/leaders.ts";
import { answerOf, statusWritten } from "../controllers/sync.ts";
import { indexesIn, isManagedElsewhere } from "./batch/job-facts.ts";
import { jobSyncsOf, podCreated } from "./batch/job-syncs.ts";
import { checkCreations } from "./known-pods.ts";
import { LateCreations } from "./late-creations.ts";

/**
 * The age from which a leader must have heard of a pod. A younger pod may not have reached its cache yet, or may come
 * from a former leader.
 */
const SETTLED_US: Micros = 4_000_000;

/**
 * Checks that a Job never counts more successes than pods that succeeded, nor more failures than pods that failed or
 * were deleted. It may have more successes than completions only through pods that its controller could not plan for,
 * or may have replaced before they succeeded. A finished Job must stay finished.
 *
 * The controller must also allow for what its cache does not show yet: its own pods, those of a former leader, and the
 * end that it has written. `workloads/batch/job-creates-needed-pods` checks each creation against the cache.
 */
export const jobCountsOnce: ClusterProperty = {
  id: "workloads/job-counts-once",
  kind: "always",
  components: "cluster",
  summary: "A Job counts each pod once, never counts down, and requests no pod beyond what is left to do.",
  source:
    "kubernetes pkg/controller/job/job_controller.go, trackJobStatusAndRemoveFinalizers, manageJob; KEP-2307; kubernetes#105200, #99963, #109485",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    const pods = new Map<Uid, Map<Uid, Outcome>>();
    const unplannedOf = countUnplanned(context);
    ledger.on<Pod>("pods", (change) => followPod(pods, change));
    ledger.on<Job>("jobs", (change) => {
      const uid = uidOf(change.after ?? change.before!);
      if (change.after === null) pods.delete(uid);
      else if (!isManagedElsewhere(change.after)) checkCounts(context, change, subMap(pods, uid), unplannedOf(uid));
    });
    const jobSyncs = jobSyncsOf(context);
    leadersOf(context).watch(context, (session) => watchCreations(context, session, jobSyncs));
    return leadersOf(context).with(callLedgerOf(context).with());
  },
};

/**
 * Counts the pods of each Job that its controller could not plan for: adopted ones, those of a former leader, and those
 * of a request without a clear response.
 */
function countUnplanned(context: ClusterContext): (job: Uid) => number {
  const late = new LateCreations(callLedgerOf(context));
  const counts = new Map<Uid, number>();
  const add = (job: Uid) => counts.set(job, (counts.get(job) ?? 0) + 1);
  leadersOf(context).listen("job", {
    answered(_sync, exchange) {
      const { response } = exchange;
      const isInDoubt = response === null || (response.kind === "status" && response.status.code >= 500);
      const pod = podCreated(exchange);
      if (pod && isInDoubt) add(controllerOf(pod)?.uid ?? "");
    },
  });
  clusterLedgerOf(context).on<Pod>("pods", ({ before, after }) => {
    const owner = after && controllerOf(after);
    if (owner?.kind !== "Job") return;
    if (before === null) late.made(owner.uid);
    else if (!controllerOf(before)) add(owner.uid);
  });
  return (job) => late.of(job) + (counts.get(job) ?? 0);
}

function watchCreations(
  context: ClusterContext,
  session: LeaderSession,
  jobSyncs: ReturnType<typeof jobSyncsOf>,
): void {
  const storedPods = (job: Job) => session.ledger.podsOf(uidOf(job)).map(({ object }) => object);
  /** For each Job, the pods that it had when this leader began to work on it. */
  const inherited = new Map<Uid, readonly Uid[]>();
  const ended = new Set<Uid>();
  session.listen<Job>("job", {
    requested({ owner }) {
      if (owner && !inherited.has(uidOf(owner))) inherited.set(uidOf(owner), storedPods(owner).map(uidOf));
    },
    answered(_sync, exchange) {
      const job = statusWritten(exchange) && answerOf<Job>(exchange);
      if (job && hasEnded(job)) ended.add(uidOf(job));
    },
  });
  checkCreations<Job & Owner>(session, "job", ({ key }, known, { metadata }) => {
    const { job, wanted } = jobSyncs.latest(session.id, key)!.facts;
    if (hasEnded(job) || ended.has(uidOf(job))) return ", which it knows has ended";
    const index = Number(metadata.annotations?.[JOB_INDEX_ANNOTATION]);
    const { completedIndexes = "", failedIndexes = "" } = job.status ?? {};
    if (indexesIn(`${completedIndexes},${failedIndexes}`).includes(index))
      return `, whose index ${index} it knows has ended`;
    if (known.length >= wanted) return `, which needs ${wanted} active pods, but it knows of ${known.length} pods`;
    const settled = storedPods(job).filter(
      (pod) =>
        inherited.get(uidOf(job))?.includes(uidOf(pod)) &&
        isActive(pod) &&
        selects(job.spec.selector, pod.metadata.labels) &&
        context.now() - microsOf(pod.metadata.creationTimestamp ?? "") > SETTLED_US,
    );
    if (settled.length < wanted) return null;
    return `, which needs ${wanted} active pods, but ${settled.length} pods have existed for some time`;
  });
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
  const known = owner === undefined ? pods.values().find((ofJob) => ofJob.has(uid)) : subMap(pods, owner.uid);
  if (known === undefined) return;
  const outcome = known.getOrInsert(uid, { succeeded: false, failed: false });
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

function checkCounts(
  context: ClusterContext,
  { key, before, after }: Change<Job>,
  pods: ReadonlyMap<Uid, Outcome>,
  unplanned: number,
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
  if (succeeded > successes) say(`counts ${succeeded} successes, but only ${successes} of its pods succeeded`);
  else if (failed > failures) say(`counts ${failed} failures, but only ${failures} of its pods failed or were deleted`);
  else if (hasGrown && spec.completions !== undefined && succeeded > spec.completions + unplanned + replaced)
    say(`counts ${succeeded} successes, but wants only ${spec.completions}`);
  if (before === null || before.metadata.uid !== after!.metadata.uid) return;
  if (succeeded < (before.status?.succeeded ?? 0) && spec.completionMode !== "Indexed")
    say(`counted ${before.status?.succeeded} successes, and now only ${succeeded}`);
  else if (failed < (before.status?.failed ?? 0))
    say(`counted ${before.status?.failed} failures, and now only ${failed}`);
  else if (hasEnded(before) && !hasEnded(after!)) say("had ended, but its status does not say so any more");
}
