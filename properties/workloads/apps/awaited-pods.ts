import { mapGet } from "../../../models/kernel/index.ts";
import type { ApiRequest } from "../../../models/machinery/api.ts";
import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import { isNamespaceTerminating, isSuccess, objectOf } from "../../../models/machinery/status.ts";
import type { ClusterInput, ClusterProcess, ClusterState } from "../../cluster/cluster-property.ts";
import { apiOf } from "../../cluster/informers.ts";
import { controllerOf, isDeleting, keyOf, uidOf } from "../../cluster/objects.ts";
import { changesPods } from "./daemonsets.ts";
import type { Sync } from "./syncs.ts";

/**
 * Decides from requests and responses whether a controller may still wait for the event of a pod that it has created or
 * deleted, although its informer has seen every change (controller_utils.go, ControllerExpectations).
 */
export class AwaitedPods {
  /** How many of its lists of pods each process has had answered. */
  readonly #lists = new Map<ClusterProcess, number>();
  /** By leader and key: the last sync that created or deleted pods, and the number of lists before it did. */
  readonly #latest = new Map<string, { readonly sync: Sync; readonly lists: number }>();

  requested(sync: Sync, request: ApiRequest | null): void {
    if (request === null || !changesPods(request)) return;
    const key = `${sync.leader} ${keyOf(sync.owner)}`;
    if (this.#latest.get(key)?.sync !== sync) this.#latest.set(key, { sync, lists: this.#listsOf(sync.process) });
  }

  stepped(process: ClusterProcess, before: ClusterState, input: ClusterInput): void {
    if (input.kind !== "receive" || input.message.kind !== "apiAnswer") return;
    const api = apiOf(before);
    const call = api === null ? undefined : mapGet(api.calls, input.message.id);
    if (call?.request.resource === "pods" && call.informer >= 0) this.#lists.set(process, this.#listsOf(process) + 1);
  }

  /** Whether an event that a leader expects for an owner may never come. A list skips the events before it. */
  mayBeMissed(leader: string, owner: KubeObject): boolean {
    const { sync, lists } = this.#latest.get(`${leader} ${keyOf(owner)}`) ?? {};
    if (sync === undefined) return false;
    // A sync may go on after its owner was replaced, and its expectations then hold back the successor.
    if (uidOf(sync.owner) !== uidOf(owner)) return true;
    const hasRelisted = this.#listsOf(sync.process) !== lists;
    return sync.exchanges.some((_exchange, at) => mayCauseNoEvent(sync, at, hasRelisted));
  }

  #listsOf(process: ClusterProcess): number {
    return this.#lists.get(process) ?? 0;
  }
}

/** Whether a request of a sync counts as successful, although the owner may get no event for it afterwards. */
function mayCauseNoEvent({ owner, exchanges, moments }: Sync, at: number, hasRelisted: boolean): boolean {
  const { request, response } = exchanges[at]!;
  if (!changesPods(request)) return false;
  if (!isSuccess(response)) return isNamespaceTerminating(response);
  const pod = objectOf(response);
  if (hasRelisted || pod === null || controllerOf(pod)?.uid !== uidOf(owner)) return true;
  if (request.verb === "create") return false;
  // The informer may have shown the deletion of this pod before the sync began to expect it.
  const cached = moments[at]!.view.get("pods", request.namespace, pod.metadata.name);
  return cached === undefined || uidOf(cached) !== uidOf(pod) || isDeleting(cached);
}
