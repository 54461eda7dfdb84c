import { mapHas, type RequestId } from "../../models/kernel/index.ts";
import type { Uid } from "../../models/machinery/kinds/index.ts";
import type { CallLedger } from "../cluster/calls.ts";
import type { ClusterProcess } from "../cluster/cluster-property.ts";
import { apiOf } from "../cluster/informers.ts";
import { subMap } from "../cluster/ledger.ts";
import { controllerOf } from "../cluster/objects.ts";
import { leadOf } from "./leaders.ts";

/**
 * Counts the pods that an owner got from requests of former leaders: another process leads by now, or the sender has
 * restarted or no longer waits for the response. Nothing fences such a request, so the pod is created twice.
 */
export class LateCreations {
  readonly #calls: CallLedger;
  /** By owner: requests without an answer, and the process that sent each. */
  readonly #open = new Map<Uid, Map<RequestId, ClusterProcess>>();
  readonly #late = new Map<Uid, Set<RequestId>>();

  constructor(calls: CallLedger) {
    this.#calls = calls;
    calls.listen({
      resources: ["pods"],
      called: ({ id, request }, process) => {
        if (request.verb !== "create" || request.resource !== "pods" || request.subresource !== "") return;
        subMap(this.#open, controllerOf(request.object)?.uid ?? "").set(id, process);
      },
      answered: ({ id, request }) => {
        if (request.verb === "create" && request.resource === "pods")
          this.#open.get(controllerOf(request.object)?.uid ?? "")?.delete(id);
      },
    });
  }

  /** Records that a pod of this owner was stored. Must be called for each new pod of the owner. */
  made(owner: Uid): void {
    for (const [id, process] of this.#open.get(owner) ?? [])
      if (this.#isLate(id, process)) this.#late.getOrInsert(owner, new Set()).add(id);
  }

  /** Returns the maximum number of an owner's pods that may have come from requests of former leaders. */
  of(owner: Uid): number {
    return this.#late.get(owner)?.size ?? 0;
  }

  #isLate(id: RequestId, process: ClusterProcess): boolean {
    const api = apiOf(process.state);
    if (api === null || !mapHas(api.calls, id)) return true;
    const lead = leadOf(this.#calls.ledger, process);
    return lead !== null && lead.holder !== lead.identity;
  }
}
