import { mapGet, mapHas, type ProcessId } from "../../models/kernel/index.ts";
import type { ApiResponse, CreateRequest, ResourceName, UpdateRequest } from "../../models/machinery/api.ts";
import { type Refuser, refuserOf, refuserOfUpdate, storedPolicies } from "../cluster/admission.ts";
import { type ApiCall, callLedgerOf, keyOfRequest } from "../cluster/calls.ts";
import type { ClusterContext, ClusterProcess } from "../cluster/cluster-property.ts";
import { cachedKeys } from "../cluster/informers.ts";
import type { ClusterLedger, Stored } from "../cluster/ledger.ts";
import type { Reason } from "./reasons.ts";

/** What controllers create for a workload. */
const CREATED: readonly ResourceName[] = ["pods", "persistentvolumeclaims", "replicasets", "controllerrevisions"];

/** The controllers of workloads, by kind. */
const CONTROLLERS: Readonly<Record<string, string>> = {
  ReplicaSet: "replicaset",
  ReplicationController: "replicationcontroller",
  Deployment: "deployment",
  StatefulSet: "statefulset",
  DaemonSet: "daemonset",
  Job: "job",
  Database: "database-operator",
};

/**
 * After this many failures in a row, a controller waits 164 s (5 ms, doubled each time). A run waits for such a retry.
 * Later ones come after up to 1000 s, which is longer than most runs.
 */
const AWAITED_FAILURES = 16;

/** The last create of a sync, or update of a claim, that admission refused. */
interface Refusal {
  readonly manager: ProcessId;
  readonly request: CreateRequest | UpdateRequest;
  /** 403, or 422 if a default made the object invalid. */
  readonly code: number;
  /** How many syncs in a row had failed before that one. */
  readonly failuresBefore: number;
  /** For a DaemonSet, the nodes in the manager's cache at that time. */
  readonly nodes: readonly string[];
}

/** The workloads whose controller was refused a new object or a changed claim, and has not succeeded since. */
export class Refusals {
  readonly #processes: readonly ClusterProcess[];
  readonly #ledger: ClusterLedger;
  /** By controller and key. */
  readonly #refusals = new Map<string, Refusal>();
  /** By resource and key: the workloads whose last status write has not succeeded. */
  readonly #unwritten = new Set<string>();

  constructor(context: ClusterContext) {
    const calls = callLedgerOf(context);
    this.#processes = context.processes;
    this.#ledger = calls.ledger;
    calls.listen({ resources: CREATED, answered: (call, response) => this.#answered(call, response) });
    const nameOf = ({ request }: ApiCall) => `${request.resource} ${keyOfRequest(request)}`;
    const isStatus = ({ request }: ApiCall) => "subresource" in request && request.subresource === "status";
    calls.listen({
      resources: ["replicasets", "replicationcontrollers", "statefulsets", "daemonsets"],
      called: (call) => {
        if (isStatus(call)) this.#unwritten.add(nameOf(call));
      },
      answered: (call, { kind }) => {
        if (isStatus(call) && kind === "object") this.#unwritten.delete(nameOf(call));
      },
    });
  }

  /** Why the controller of a workload cannot create what it lacks; null: it can, or it will try again soon. */
  obstacleOf(workload: Stored): Reason | null {
    const waiting = this.#waiting(workload);
    if (waiting === null) return null;
    const { request, code, failures } = waiting;
    return this.#refuserOf(request) ?? (code === 403 && failures > AWAITED_FAILURES ? "backoff" : null);
  }

  /**
   * Whether the status of a refused workload waits for the retry: its last sync ended before it wrote the status, or it
   * is a DaemonSet and counts a node that is gone. That controller ignores deletions of nodes (NewDaemonSetsController).
   */
  isStatusLate(workload: Stored): boolean {
    const waiting = this.#waiting(workload);
    if (waiting === null || this.obstacleOf(workload) === null) return false;
    return (
      waiting.failures > waiting.failuresBefore + 1 ||
      waiting.request.resource === "controllerrevisions" ||
      (workload.resource === "daemonsets" && waiting.nodes.some((node) => !this.#ledger.get("nodes", node))) ||
      this.#unwritten.has(`${workload.resource} ${workload.key}`)
    );
  }

  /** What would refuse the request now. */
  #refuserOf(request: Refusal["request"]): Refuser | null {
    const policies = storedPolicies(this.#ledger, request.namespace);
    if (request.verb === "create") return refuserOf(policies, request.resource, request.object);
    const stored = this.#ledger.byUid(request.object.metadata.uid ?? "");
    return stored ? refuserOfUpdate(policies, stored.object, request.object) : null;
  }

  /** The refusal after which the controller still retries. A controller that has dropped the key is not exempt. */
  #waiting({ key, object }: Stored): (Refusal & { readonly failures: number }) | null {
    const controller = CONTROLLERS[object.kind];
    const refusal = this.#refusals.size === 0 ? undefined : this.#refusals.get(`${controller} ${key}`);
    if (refusal === undefined) return null;
    const queue = this.#leader(refusal.manager)?.slots.find(({ name }) => name === controller)?.queue;
    if (queue === undefined) return null;
    const failures = mapGet(queue.failures, key) ?? 0;
    const isQueued = mapHas(queue.dueOf, key) || mapHas(queue.dirty, key) || mapHas(queue.processing, key);
    return isQueued && failures > 0 && failures >= refusal.failuresBefore ? { ...refusal, failures } : null;
  }

  #answered({ id, from, request }: ApiCall, response: ApiResponse): void {
    if ((request.verb !== "create" && request.verb !== "update") || request.subresource !== "") return;
    const code = response.kind === "status" ? response.status.code : 200;
    if (request.verb === "update" && (request.resource !== "persistentvolumeclaims" || code !== 403)) return;
    const manager = code === 403 || code === 422 ? this.#leader(from) : null;
    if (manager === null) return;
    const tag = mapGet(manager.api.calls, id)?.tag as { readonly slot?: number; readonly key: string } | undefined;
    const slot = manager.slots[tag?.slot ?? -1];
    if (tag === undefined || slot === undefined) return;
    const failuresBefore = mapGet(slot.queue.failures, tag.key) ?? 0;
    const nodes = slot.name === "daemonset" ? cachedKeys(manager, "nodes") : [];
    this.#refusals.set(`${slot.name} ${tag.key}`, { manager: from, request, code, failuresBefore, nodes });
  }

  #leader(id: ProcessId) {
    const state = this.#processes.find((process) => process.id === id && process.status === "up")?.state;
    return state?.kind === "controllerManager" && state.phase === "leading" ? state : null;
  }
}
