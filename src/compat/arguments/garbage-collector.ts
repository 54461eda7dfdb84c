import type { GraphTurn } from "../../../models/controllers/garbage-collector/builder.ts";
import * as collect from "../../../models/controllers/garbage-collector/collect.ts";
import * as graph from "../../../models/controllers/garbage-collector/graph.ts";
import * as orphan from "../../../models/controllers/garbage-collector/orphan.ts";
import type { GcTask } from "../../../models/controllers/garbage-collector/task.ts";
import type { ApiResponse } from "../../../models/machinery/api.ts";
import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import { resourceOfKind } from "../../../models/machinery/resources.ts";
import { type Released, upgradeArgument } from "./upgrade.ts";

type Task<Step extends GcTask["step"]> = Extract<GcTask, { readonly step: Step }>;
type ReleasedOwnerTask = Released<Task<"owner">, "namespace">;
type ReleasedUnseenTask = Released<Task<"unseen">, "resource">;
type ReleasedTask = GcTask | Released<Task<"item">, "identity"> | ReleasedOwnerTask | ReleasedUnseenTask;
type AnswerArguments = [turn: GraphTurn, uid: string, task: unknown, response: ApiResponse | null];

/**
 * Converts a UID, which callers of an earlier release pass, into the identity of an object in the garbage collector's
 * graph. For an object that has left the graph, only the UID is filled in, because nothing else is read.
 */
function upgradeUid(item: string | graph.Identity, [turn]: [GraphTurn, ...unknown[]]): graph.Identity {
  if (typeof item !== "string") return item;
  return graph.nodeOf(turn.state, item)?.identity ?? { apiVersion: "", kind: "", namespace: "", name: "", uid: item };
}

/**
 * Converts a garbage collector task that reads an owner from an earlier release's form, by adding the missing
 * `namespace`. The owner was read in the namespace of its dependent, unless its kind is cluster-scoped.
 */
function upgradeOwnerTask(task: ReleasedOwnerTask, [turn, uid]: AnswerArguments): Task<"owner"> {
  const { apiVersion, kind } = task.latest.ownerReferences[task.at]!;
  const dependent = graph.nodeOf(turn.state, uid);
  const namespace = resourceOfKind(apiVersion, kind).namespaced ? (dependent?.identity.namespace ?? "") : "";
  return { namespace, ...task };
}

/**
 * Converts a garbage collector task that lists objects from an earlier release's form, by adding the missing
 * `resource`. It is derived from the kind of the listed objects; for an empty list, it is never read.
 */
function upgradeUnseenTask(task: ReleasedUnseenTask, [, , , response]: AnswerArguments): Task<"unseen"> {
  const first = response?.kind === "list" ? response.items[0] : undefined;
  return { resource: first === undefined ? "" : resourceOfKind(first.apiVersion, first.kind).name, ...task };
}

export const itemAnswered = upgradeArgument(collect.itemAnswered, 1, upgradeUid);
export const ownerAnswered = upgradeArgument(collect.ownerAnswered, 2, upgradeOwnerTask);
export const unseenListed = upgradeArgument(orphan.unseenListed, 2, upgradeUnseenTask);
// This function ignores the three kinds of task that have gained fields.
export const actionAnswered = upgradeArgument(collect.actionAnswered, 2, (task: ReleasedTask) => task as GcTask);

/** @param resource omitted, or the index that `objects.map(identityOf)` passes: the identity has no resource */
export function identityOf(object: KubeObject, resource?: string | number): graph.Identity {
  if (typeof resource === "string") return graph.identityOf(object, resource);
  const { resource: _, ...identity } = graph.identityOf(object, "");
  return identity;
}
