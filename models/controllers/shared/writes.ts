/**
 * Lets a controller wait until its caches contain its own last writes (kubernetes, feature gates
 * StaleControllerConsistency…).
 */
import type { ApiResponse } from "../../machinery/api.ts";
import { staleResource, type Writes, withoutWrites, withWrite } from "../../machinery/client/consistency.ts";
import type { KubeObject } from "../../machinery/kinds/index.ts";
import { controllerOf, isControlledBy, keyFor, keyOf } from "../../machinery/meta.ts";
import { resourceOfKind } from "../../machinery/resources.ts";
import { objectOf } from "../../machinery/status.ts";
import type { ControllerTurn, Outcome } from "../controller.ts";
import { retry } from "./answers.ts";

type Turn = ControllerTurn<{ readonly writes: Writes }, unknown>;

/**
 * Checks that the caches contain all of the controller's own writes for the owner with this key. Returns null if they
 * do, and otherwise an outcome that ends the sync and retries it.
 */
export function awaitOwnWrites(turn: Turn, key: string): Outcome<never> | null {
  const { writes } = turn.state;
  const stale = staleResource(writes, key, (resource) => turn.view(resource).version);
  if (stale !== null) return retry(`the cache of ${stale} is older than the last write`);
  const left = withoutWrites(writes, key);
  if (left !== writes) turn.state = { ...turn.state, writes: left };
  return null;
}

/**
 * Records the resourceVersion of a write made for an owner, such as a status update, a pod creation or an adoption, so
 * that later syncs wait for the cache to catch up.
 */
export function wrote(turn: Turn, owner: KubeObject, response: ApiResponse | null): void {
  const written = objectOf(response);
  if (written === null) return;
  const { name } = resourceOfKind(written.apiVersion, written.kind);
  const writes = withWrite(turn.state.writes, keyOf(owner), owner.metadata.uid, name, response);
  if (writes !== turn.state.writes) turn.state = { ...turn.state, writes };
}

/** Records the write of a pod for the controller that the pod names, even if that owner is gone (PatchPod, OnWrite). */
export function wroteForController(turn: Turn, response: ApiResponse | null): void {
  const pod = objectOf(response);
  const controller = pod && controllerOf(pod);
  if (pod === null || controller === null) return;
  const key = keyFor(pod.metadata.namespace ?? "", controller.name);
  turn.state = { ...turn.state, writes: withWrite(turn.state.writes, key, controller.uid, "pods", response) };
}

/**
 * Records a write that adopted an object, so that later syncs wait for the cache to catch up. Ignores a release,
 * because the object no longer belongs to the owner.
 */
export function wroteClaimed(turn: Turn, owner: KubeObject, response: ApiResponse | null): void {
  const written = objectOf(response);
  if (written !== null && isControlledBy(written, owner)) wrote(turn, owner, response);
}
