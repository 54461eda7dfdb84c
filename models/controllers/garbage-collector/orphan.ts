/**
 * Handles deletions with the Orphan policy, which keep the dependents (kubernetes pkg/controller/garbagecollector,
 * garbagecollector.go, attemptToOrphanWorker).
 */
import type { ApiResponse, ResourceName } from "../../machinery/api.ts";
import { listRequest } from "../../machinery/client/requests.ts";
import { RESOURCES, type ResourceNames } from "../../machinery/resources.ts";
import { isNotFound, isSuccess } from "../../machinery/status.ts";
import type { Outcome } from "../controller.ts";
import { errorOf, retry } from "../shared/answers.ts";
import { type GraphTurn, ORPHAN } from "./builder.ts";
import { dependentsOf, type GraphNode, type Identity, identityOf } from "./graph.ts";
import { note } from "./notes.ts";
import { type GcTask, patchOwnersOut, read, type TaskOf } from "./task.ts";

type Result = Outcome<GcTask>;

/**
 * Orphans the dependents of an object: first removes their references to it, and then removes its orphan finalizer
 * (garbagecollector.go, attemptToOrphanItem).
 */
export function attemptOrphan(turn: GraphTurn, node: GraphNode): Result {
  const dependents = dependentsOf(turn.state, node.identity.uid).map(({ identity }) => identity);
  return orphanNext(turn, node, dependents);
}

function orphanNext(turn: GraphTurn, node: GraphNode, dependents: readonly Identity[]): Result {
  const [next, ...rest] = dependents;
  if (next === undefined) return lookForUnseen(turn, node);
  turn.note(note.orphaned);
  return { kind: "call", request: patchOwnersOut(next, [node.identity.uid]), task: { step: "orphan", rest } };
}

export function orphanAnswered(
  turn: GraphTurn,
  node: GraphNode,
  { rest }: TaskOf<"orphan">,
  response: ApiResponse | null,
): Result {
  if (!isSuccess(response) && !isNotFound(response)) return retry(errorOf(response));
  return orphanNext(turn, node, rest);
}

/**
 * The resources whose objects get owners only from clients outside the cluster. Without discovery, the garbage
 * collector skips them when it lists objects to find dependents that must be orphaned.
 */
const NEVER_OWNED: readonly ResourceName[] = ["events", "namespaces", "nodes", "priorityclasses", "storageclasses"];
const USUALLY_OWNED: readonly ResourceNames[] = RESOURCES.filter(({ name }) => !NEVER_OWNED.includes(name));

/**
 * Lists objects from the API to find dependents that no informer has observed yet, so that they are orphaned too.
 * Otherwise they would be deleted as soon as their owner is gone. The real collector has this race, "which we expect to
 * be rare" (kubernetes#26120).
 */
function lookForUnseen(turn: GraphTurn, node: GraphNode): Result {
  const namespaced = node.identity.namespace !== "";
  const all = turn.discovery?.resources.filter(({ name }) => name !== "events") ?? USUALLY_OWNED;
  const resources = all.filter((one) => !namespaced || one.namespaced);
  return listNext(
    node,
    resources.map(({ name }) => name),
  );
}

function listNext(node: GraphNode, resources: readonly ResourceName[]): Result {
  const [next, ...rest] = resources;
  if (next === undefined)
    return { kind: "call", request: read(node.identity), task: { step: "finalizer", finalizer: ORPHAN } };
  const request = listRequest(next, { namespace: node.identity.namespace });
  return { kind: "call", request, task: { step: "unseen", resource: next, rest } };
}

export function unseenListed(
  turn: GraphTurn,
  node: GraphNode,
  { resource, rest }: TaskOf<"unseen">,
  response: ApiResponse | null,
): Result {
  if (response?.kind !== "list") return retry(errorOf(response));
  const { uid } = node.identity;
  const dependents = response.items.filter(({ metadata }) => metadata.ownerReferences?.some((one) => one.uid === uid));
  return orphanUnseen(
    turn,
    node,
    dependents.map((one) => identityOf(one, resource)),
    rest,
  );
}

function orphanUnseen(
  turn: GraphTurn,
  node: GraphNode,
  dependents: readonly Identity[],
  rest: readonly ResourceName[],
): Result {
  const [next, ...left] = dependents;
  if (next === undefined) return listNext(node, rest);
  turn.note(note.orphanedUnseen);
  const request = patchOwnersOut(next, [node.identity.uid]);
  return { kind: "call", request, task: { step: "orphanUnseen", left, rest } };
}

export function orphanUnseenAnswered(
  turn: GraphTurn,
  node: GraphNode,
  { left, rest }: TaskOf<"orphanUnseen">,
  response: ApiResponse | null,
): Result {
  if (!isSuccess(response) && !isNotFound(response)) return retry(errorOf(response));
  return orphanUnseen(turn, node, left, rest);
}
