import type { ProcessId } from "../../models/kernel/index.ts";
import type { ApiResponse, CreateRequest, ResourceName, UpdateRequest } from "../../models/machinery/api.ts";
import type { KubeObject, PodSpec } from "../../models/machinery/kinds/index.ts";
import { valueAt } from "../../models/machinery/meta.ts";
import { inEachOrder, type Refuser, refuserOf, refuserOfUpdate, storedPolicies } from "../cluster/admission.ts";
import { type ApiCall, callLedgerOf, keyOfRequest } from "../cluster/calls.ts";
import type { ClusterContext, ClusterProcess, ClusterState } from "../cluster/cluster-property.ts";
import type { ClusterLedger, Stored } from "../cluster/ledger.ts";
import { keyOf } from "../cluster/objects.ts";
import { controllerIn, openCallOf } from "../controllers/manager-steps.ts";
import type { Reason } from "./reasons.ts";

/** The resources that controllers create for a workload. */
const CREATED: readonly ResourceName[] = ["pods", "persistentvolumeclaims", "replicasets", "controllerrevisions"];

/** Maps each kind of workload to the name of its controller in the controller manager. */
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
 * The number of consecutive failures up to which a run waits for a controller's retry. The backoff is then 164 s (5 ms,
 * doubled each time). Later retries come after up to 1000 s, which is longer than most runs.
 */
const AWAITED_FAILURES = 16;

/**
 * The record of a workload controller's latest request that admission refused: the creation of an object, or the update
 * of a PersistentVolumeClaim.
 */
interface Refusal {
  readonly manager: ProcessId;
  readonly request: CreateRequest | UpdateRequest;
  /** The HTTP status code of the refusal: 403, or 422 if a default made the object invalid. */
  readonly code: number;
  /** The number of consecutive syncs that had failed before the refused one. */
  readonly failuresBefore: number;
  /**
   * For a DaemonSet, the names of the nodes in the controller manager's cache when admission refused the request. Empty
   * for other workloads.
   */
  readonly nodes: readonly string[];
}

/**
 * Tracks the workloads whose controller had a create, or an update of a claim, refused by admission, and has not
 * succeeded since.
 */
export class Refusals {
  readonly #processes: readonly ClusterProcess[];
  readonly #ledger: ClusterLedger;
  /**
   * By controller name and workload key: the last refusal, and then those of the other managers that were working at
   * that time. A former leader may still work for a while beside its successor.
   */
  readonly #refusals = new Map<string, readonly Refusal[]>();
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

  /**
   * Returns why the controller of a workload cannot create the missing objects, or null if it can or will retry soon.
   */
  obstacleOf(workload: Stored): Reason | null {
    const waiting = this.#waiting(workload);
    if (waiting === null) return null;
    const { request, code, failures } = waiting;
    if (code === 422 && isGatedOnANode(workload.object)) return "invalid";
    return this.#refuserOf(request) ?? (code === 403 && failures > AWAITED_FAILURES ? "backoff" : null);
  }

  /**
   * Whether the status of a workload stays out of date until its controller retries a refused request. That is so if
   * its last sync ended before writing the status, or if it is a DaemonSet whose status counts a deleted node. The
   * DaemonSet controller ignores deletions of nodes (NewDaemonSetsController).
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

  /**
   * Returns the kind of admission policy (limit range, priority class or quota) that could refuse a controller's
   * request if it were sent again now, or null if none could.
   */
  #refuserOf(request: Refusal["request"]): Refuser | null {
    const policies = storedPolicies(this.#ledger, request.namespace);
    if (request.verb === "create") {
      const refusers = inEachOrder(policies).map((known) => refuserOf(known, request.resource, request.object));
      return refusers.find((refuser) => refuser !== null) ?? null;
    }
    const stored = this.#ledger.byUid(request.object.metadata.uid ?? "");
    return stored ? refuserOfUpdate(policies, stored.object, request.object) : null;
  }

  /**
   * Returns the latest request of a workload's controller that admission refused, if the controller is still retrying,
   * and otherwise null. A workload whose key no working manager has in its queue is not exempt from converging.
   */
  #waiting({ key, object }: Stored): (Refusal & { readonly failures: number }) | null {
    const controller = CONTROLLERS[object.kind];
    if (this.#refusals.size === 0) return null;
    for (const refusal of this.#refusals.get(`${controller} ${key}`) ?? []) {
      const status = controllerIn(this.#stateOf(refusal.manager), controller!);
      if (status === undefined) continue;
      const failures = status.failuresOf(key);
      const isQueued = status.dueAt(key) !== null || status.worksOn(key);
      if (isQueued && failures > 0 && failures >= refusal.failuresBefore) return { ...refusal, failures };
    }
    return null;
  }

  #answered({ id, from, request }: ApiCall, response: ApiResponse): void {
    if ((request.verb !== "create" && request.verb !== "update") || request.subresource !== "") return;
    const code = response.kind === "status" ? response.status.code : 200;
    if (request.verb === "update" && (request.resource !== "persistentvolumeclaims" || code !== 403)) return;
    const state = code === 403 || code === 422 ? this.#stateOf(from) : null;
    const call = openCallOf(state, id);
    if (call === undefined) return;
    const { controller, key, view } = call;
    const failuresBefore = controllerIn(state, controller)!.failuresOf(key);
    const nodes = controller === "daemonset" ? view.all("nodes").map(keyOf) : [];
    const workload = `${controller} ${key}`;
    const isRival = ({ manager }: Refusal) =>
      manager !== from && controllerIn(this.#stateOf(manager), controller) !== undefined;
    const ofRivals = (this.#refusals.get(workload) ?? []).filter(isRival);
    this.#refusals.set(workload, [{ manager: from, request, code, failuresBefore, nodes }, ...ofRivals]);
  }

  #stateOf(id: ProcessId): ClusterState | null {
    return this.#processes.find((process) => process.id === id && process.status === "up")?.state ?? null;
  }
}

/** Whether a workload's template has a node and scheduling gates. That is valid in a template, but not in a pod. */
function isGatedOnANode(workload: KubeObject): boolean {
  const spec = valueAt(workload, ".spec.template.spec") as Partial<PodSpec> | undefined;
  return Boolean(spec?.nodeName) && (spec?.schedulingGates ?? []).length > 0;
}
