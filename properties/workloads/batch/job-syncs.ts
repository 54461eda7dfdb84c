/** The syncs of the Job controller, each with the facts on which it must decide. */
import type { ClusterTypes } from "../../../models/cluster/types.ts";
import type { Micros, ProcessId } from "../../../models/kernel/index.ts";
import type { Job, Pod, Uid } from "../../../models/machinery/kinds/index.ts";
import type { Monitor } from "../../../src/engine/checkers/property.ts";
import type { ClusterContext } from "../../cluster/cluster-property.ts";
import { subMap } from "../../cluster/ledger.ts";
import { controllerOf, isActive, isDeleting, uidOf } from "../../cluster/objects.ts";
import { sharedByRun } from "../../cluster/shared.ts";
import type { Owner, View } from "../../cluster/view.ts";
import type { LeaderSession } from "../../controllers/leader-session.ts";
import { leadersOf } from "../../controllers/leaders.ts";
import { type Exchange, failsWith, isAccepted, type Sync, statusWritten } from "../../controllers/sync.ts";
import { NO_STREAK, type Streak, streakAfter } from "./job-backoff.ts";
import { type Ending, JobFacts } from "./job-facts.ts";

/** A sync of a Job, as of the moment at which it read its caches. */
export interface JobSync {
  readonly sync: Sync;
  readonly view: View;
  readonly wall: Micros;
  readonly facts: JobFacts;
  readonly ending: Ending | null;
  /**
   * The number of the Job's pod failures since the last success, and the time of the last one, as the leading
   * controller manager has seen them. They determine the backoff. Null if unknown.
   */
  readonly streak: Streak | null;
}

/** The facts that a leader has learned about a Job from the responses to its own requests. */
interface Memory {
  readonly released: Set<Uid>;
  streak: Streak | null;
}

/** Describes what is wrong with a request, as in `creates a pod although…`, or returns null if it is correct. */
type RequestCheck = (jobSync: JobSync, exchange: Exchange) => string | null;

class JobSyncs {
  readonly #checks: ((jobSync: JobSync, exchange: Exchange) => void)[] = [];
  readonly #memories = new Map<LeaderSession, Map<Uid, Memory>>();
  /** The latest sync of each Job, by manager and key. */
  readonly #latest = new Map<string, JobSync>();

  constructor(context: ClusterContext) {
    leadersOf(context).listen("job", {
      requested: (sync, exchange) => this.#requested(sync, exchange),
      answered: (sync, exchange) => this.#answered(sync, exchange),
    });
  }

  /**
   * Returns a monitor that applies `checkRequest` to each request of the Job controller. A sync that adopts or releases
   * pods is not checked, because its caches do not show which pods it owns; the next sync is.
   */
  checkExchanges(context: ClusterContext, checkRequest: RequestCheck): Monitor<ClusterTypes> {
    this.#checks.push((jobSync, exchange) => {
      const { leader, key } = jobSync.sync;
      const violation = checkRequest(jobSync, exchange);
      if (violation !== null) context.violate(`Job ${key}: ${leader.id} ${violation}`);
    });
    return leadersOf(context).with();
  }

  /** The last sync of a Job in which a manager has made a request. */
  latest(manager: ProcessId, key: string): JobSync | undefined {
    return this.#latest.get(`${manager} ${key}`);
  }

  /**
   * Returns what a leading controller manager can derive about a Job from its caches: the state of the Job and its
   * pods, and the consecutive pod failures that determine the backoff.
   */
  factsOf(leader: LeaderSession, view: View, job: Job): Pick<JobSync, "facts" | "streak"> {
    const { released, streak } = this.#memoryOf(leader, job);
    const facts = new JobFacts(job, view.membersOf<Pod>("pods", job as Owner), released);
    return { facts, streak: streak && streakAfter(streak, facts) };
  }

  #requested(sync: Sync, exchange: Exchange): void {
    const { leader, key, sent } = sync;
    const name = `${leader.id} ${key}`;
    // After it has listed the pods, the controller reads its caches again.
    if (sent.length === 1 || sent.at(-2)?.request.verb === "list") {
      const { view, wall } = exchange;
      const job = view.get<Job>("jobs", key);
      if (job === undefined) return;
      const { facts, streak } = this.factsOf(leader, view, job);
      this.#latest.set(name, { sync, view, wall, facts, streak, ending: facts.endingAt(wall) });
    }
    const jobSync = this.#latest.get(name);
    if (jobSync?.sync !== sync) return;
    const memory = this.#memoryOf(leader, jobSync.facts.job);
    // An adoption adds the finalizer again (getPodsForJob), so the pod must be counted again.
    const { request } = exchange;
    const claimed = changesOwner(exchange) && "name" in request ? `${request.namespace}/${request.name}` : null;
    const pod = claimed === null ? undefined : jobSync.view.get<Pod>("pods", claimed);
    if (pod !== undefined && controllerOf(pod) === undefined) memory.released.delete(uidOf(pod));
    if (sent.some(changesOwner)) memory.streak = null;
    else for (const checkRequest of this.#checks) checkRequest(jobSync, exchange);
  }

  #answered(sync: Sync, exchange: Exchange): void {
    const jobSync = this.#latest.get(`${sync.leader.id} ${sync.key}`);
    if (jobSync?.sync !== sync) return;
    const { facts, streak, ending } = jobSync;
    const memory = this.#memoryOf(sync.leader, facts.job);
    const pod = podUntracked(facts, exchange);
    if (pod !== undefined) {
      // A pod that turns out to be gone is counted all the same, unless it was a surplus one.
      const isCounted = !isActive(pod) || ending !== null || isDeleting(facts.job);
      if (isAccepted(exchange) || (isCounted && failsWith(exchange, "NotFound"))) memory.released.add(uidOf(pod));
    }
    if (statusWritten(exchange) === null || !isAccepted(exchange) || memory.streak === null) return;
    // The controller remembers failures with the write that precedes the removal of their finalizers.
    const untracked = sync.sent.flatMap((one) => podUntracked(facts, one) ?? []);
    if (untracked.every(isActive)) memory.streak = streak;
  }

  #memoryOf(leader: LeaderSession, job: Job): Memory {
    return subMap(this.#memories, leader).getOrInsert(uidOf(job), { released: new Set(), streak: NO_STREAK });
  }
}

export const jobSyncsOf: (context: ClusterContext) => JobSyncs = sharedByRun((context) => new JobSyncs(context));

function patchesMetadata({ request }: Exchange, field: string): boolean {
  if (request.verb !== "patch" || request.resource !== "pods") return false;
  return field in ((request.patch as { readonly metadata?: object }).metadata ?? {});
}

export function changesOwner(exchange: Exchange): boolean {
  return patchesMetadata(exchange, "ownerReferences");
}

export function removesFinalizer(exchange: Exchange): boolean {
  return patchesMetadata(exchange, "$deleteFromPrimitiveList/finalizers");
}

/** The pod of the Job whose finalizer a request removes. */
export function podUntracked(facts: JobFacts, exchange: Exchange): Pod | undefined {
  return removesFinalizer(exchange) ? podNamed(facts, exchange) : undefined;
}

/** The pod of the Job that a request deletes. */
export function podDeleted(facts: JobFacts, exchange: Exchange): Pod | undefined {
  return exchange.request.verb === "delete" ? podNamed(facts, exchange) : undefined;
}

function podNamed({ pods }: JobFacts, { request }: Exchange): Pod | undefined {
  return pods.find(({ metadata }) => "name" in request && metadata.name === request.name);
}

/** The pod that a request creates. */
export function podCreated({ request }: Exchange): Pod | undefined {
  return request.verb === "create" && request.resource === "pods" ? (request.object as Pod) : undefined;
}

/**
 * Returns the namespace in a queue key that stands for all pods of a Job's selector, or null for any other key. Only
 * the real controller has such keys, which have the form `orphan:<namespace>/?<selector>`.
 */
export function namespaceOfSelectorKey(key: string): string | null {
  return /^orphan:([^/]*)\/\?/.exec(key)?.[1] ?? null;
}
