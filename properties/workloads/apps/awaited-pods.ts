import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import { isNamespaceTerminating, isSuccess, objectOf } from "../../../models/machinery/status.ts";
import { controllerOf, isDeleting, keyOf, uidOf } from "../../cluster/objects.ts";
import type { LeaderSession } from "../../controllers/leader-session.ts";
import { type Exchange, resourceOf, type Sync } from "../../controllers/sync.ts";
import { changesPods } from "./daemonsets.ts";

/**
 * Decides from requests and responses whether a controller may still wait for the event of a pod that it has created or
 * deleted, although its informer has seen every change (controller_utils.go, ControllerExpectations).
 */
export class AwaitedPods {
  readonly #leader: LeaderSession;
  /** By key: the last sync that created or deleted pods, and the number of lists of pods before it did. */
  readonly #latest = new Map<string, { readonly sync: Sync; readonly lists: number }>();

  constructor(leader: LeaderSession, controller: string) {
    this.#leader = leader;
    leader.listen(controller, {
      requested: (sync, { request }) => {
        if (changesPods(request) && this.#latest.get(sync.key)?.sync !== sync)
          this.#latest.set(sync.key, { sync, lists: leader.listsOf("pods") });
      },
    });
  }

  /** Whether an event that the controller expects for an owner may never come. A list skips the events before it. */
  mayBeMissed(owner: KubeObject): boolean {
    const { sync, lists } = this.#latest.get(keyOf(owner)) ?? {};
    if (sync === undefined) return false;
    // A sync may go on after its owner was replaced, and its expectations then hold back the successor.
    if (uidOf(sync.owner) !== uidOf(owner)) return mayExpectForSuccessor(sync);
    const hasRelisted = this.#leader.listsOf("pods") !== lists;
    return sync.exchanges.some((exchange) => mayCauseNoEvent(owner, exchange, hasRelisted));
  }
}

/**
 * Whether a sync may have set expectations after its owner had left the cache. The deletion event clears earlier ones
 * (replica_set.go, deleteRS). A ReplicaSet's sync sets them once, before its first change of a pod. A DaemonSet's sync
 * may set them again for its rolling update, and its requests do not show where that begins (daemon_controller.go,
 * syncNodes).
 */
function mayExpectForSuccessor({ owner, controller, key, sent }: Sync): boolean {
  if (owner.kind !== "ReplicaSet" && owner.kind !== "DaemonSet") return true;
  const changes = sent.filter(({ request }) => changesPods(request));
  const cached = changes.at(owner.kind === "ReplicaSet" ? 0 : -1)!.view.get(resourceOf(controller), key);
  return cached === undefined || uidOf(cached) !== uidOf(owner);
}

/** Whether a request of a sync counts as successful, although the owner may get no event for it afterwards. */
function mayCauseNoEvent(owner: KubeObject, { request, response, view }: Exchange, hasRelisted: boolean): boolean {
  if (!changesPods(request)) return false;
  if (!isSuccess(response)) return isNamespaceTerminating(response);
  const pod = objectOf(response);
  if (hasRelisted || pod === null || controllerOf(pod)?.uid !== uidOf(owner)) return true;
  if (request.verb === "create") return false;
  // The informer may have shown the deletion of this pod before the sync began to expect it.
  const cached = view.named("pods", request.namespace, pod.metadata.name);
  return cached === undefined || uidOf(cached) !== uidOf(pod) || isDeleting(cached);
}
