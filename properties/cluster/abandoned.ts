import type { ApiRequest } from "../../models/machinery/api.ts";
import type { Eviction, Node, Pod, Uid } from "../../models/machinery/kinds/index.ts";
import { type CallLedger, callLedgerOf, keyOfRequest } from "./calls.ts";
import type { ClusterContext, ClusterProcess } from "./cluster-property.ts";
import { isTerminal, uidOf } from "./objects.ts";
import { sharedByRun } from "./shared.ts";
import { isOutOfService } from "./tolerations.ts";

/**
 * Tracks the pods that were removed without confirmation from their kubelet: a person force-deleted them (grace period
 * 0), or their Node was deleted or declared out of service. "Force deletions do not wait for confirmation from the
 * kubelet" (kubernetes tasks, Force Delete StatefulSet Pods). The person who does that must make sure that the pod has
 * stopped, so Kubernetes guarantees nothing about these pods.
 *
 * A pod also counts as abandoned if its terminal phase is stored only after the kubelet that sent it has restarted. A
 * kubelet does not persist its decisions, so it may have admitted the pod again (pkg/kubelet/kubelet.go,
 * HandlePodAdditions).
 */
export class Abandoned {
  readonly #uids = new Set<Uid>();
  /** The nodes that have ever been deleted or out of service, and whether each of them still is. */
  readonly #nodes = new Map<string, boolean>();

  constructor(context: ClusterContext) {
    const calls = callLedgerOf(context);
    const { ledger } = calls;
    calls.listen({
      resources: ["pods"],
      called: ({ request }, process) => {
        if (request.resource !== "pods" || process.config.kind !== "kubectl") return;
        if (request.verb === "delete" && request.options.gracePeriodSeconds === 0)
          this.#give(ledger.get("pods", keyOfRequest(request)));
        else if (request.verb === "deletecollection" && request.options.gracePeriodSeconds === 0) {
          for (const stored of ledger.all("pods").values())
            if (["", stored.object.metadata.namespace].includes(request.namespace)) this.#give(stored);
        } else if (request.verb === "create" && request.subresource === "eviction") {
          if ((request.object as Eviction).deleteOptions?.gracePeriodSeconds === 0)
            this.#give(ledger.get("pods", keyOfRequest(request)));
        }
      },
    });
    this.#watchLateEnds(calls);
    this.#watchLateNodes(calls);
    ledger.on<Node>("nodes", ({ key, after }) => {
      const isLost = after === null || isOutOfService(after);
      if (isLost || this.#nodes.has(key)) this.#nodes.set(key, isLost);
    });
    ledger.on<Pod>("pods", ({ key, before }) => {
      const isLost = this.#nodes.get(before?.spec.nodeName ?? "");
      // The pod garbage collector may act after the node is back.
      if (isLost === true || (isLost === false && isBeingCollected(context, calls, key)))
        this.#uids.add(uidOf(before!));
    });
  }

  has(uid: Uid): boolean {
    return this.#uids.has(uid);
  }

  /** Whether the Node of this name is deleted, or out of service. */
  hasNode(node: string): boolean {
    return this.#nodes.get(node) === true;
  }

  /**
   * Also counts pods as abandoned that the pod garbage collector removes because their node registers late (podgc,
   * gcOrphaned).
   */
  #watchLateNodes(calls: CallLedger): void {
    const nodeless = new Set<Uid>();
    calls.ledger.on<Pod>("pods", ({ after }) => {
      const node = after?.spec.nodeName;
      if (node && calls.ledger.get("nodes", node) === undefined) nodeless.add(uidOf(after));
    });
    calls.listen({
      resources: ["pods"],
      called: ({ request }, { config }) => {
        const uid = config.kind === "controllerManager" ? endedBy(request) : null;
        if (uid !== null && nodeless.has(uid)) this.#uids.add(uid);
      },
    });
  }

  #watchLateEnds(calls: CallLedger): void {
    /** For each pod, the kubelet that last asked to give it a terminal phase. */
    const senders = new Map<Uid, { readonly process: ClusterProcess; readonly incarnation: number }>();
    calls.listen({
      resources: ["pods"],
      called({ request }, process) {
        const uid = process.config.kind === "kubelet" ? endedBy(request) : null;
        if (uid !== null) senders.set(uid, { process, incarnation: process.incarnation });
      },
    });
    calls.ledger.on<Pod>("pods", ({ before, after }) => {
      if (before === null || (after !== null && !isTerminal(after))) return;
      const { process, incarnation } = senders.get(uidOf(before)) ?? {};
      senders.delete(uidOf(before));
      if (after !== null && !isTerminal(before) && process?.status === "up" && process.incarnation !== incarnation)
        this.#uids.add(uidOf(after));
    });
  }

  #give(stored: { readonly object: { readonly metadata: { readonly uid?: Uid } } } | undefined): void {
    const uid = stored?.object.metadata.uid;
    if (uid !== undefined) this.#uids.add(uid);
  }
}

/** Whether a controller manager's request to end a pod, or to delete it by force, may be taking effect. */
function isBeingCollected({ processes }: ClusterContext, calls: CallLedger, key: string): boolean {
  return [...calls.unsettled()].some(
    ({ from, request }) =>
      request.resource === "pods" &&
      keyOfRequest(request) === key &&
      (request.verb === "delete" ? request.options.gracePeriodSeconds === 0 : endedBy(request) !== null) &&
      processes.some(({ id, config }) => id === from && config.kind === "controllerManager"),
  );
}

/** Returns the UID of the pod to which a request gives a terminal phase, or null. */
function endedBy(request: ApiRequest): Uid | null {
  if (request.verb !== "patch" || request.subresource !== "status") return null;
  const patch = request.patch as unknown as Partial<Pod>;
  return isTerminal(patch as Pod) ? (patch.metadata?.uid ?? null) : null;
}

/**
 * Returns the record, shared by a run's properties, of the pods that were removed without confirmation from their
 * kubelet, as by a force deletion. A monitor that uses it must forward its events to the run's tracker of API calls
 * (`CallLedger`).
 */
export const abandonedOf: (context: ClusterContext) => Abandoned = sharedByRun((context) => new Abandoned(context));
