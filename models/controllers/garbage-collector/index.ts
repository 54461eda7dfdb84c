import type { ApiResponse } from "../../machinery/api.ts";
import { informer } from "../../machinery/client/informer-spec.ts";
import { RESOURCES } from "../../machinery/resources.ts";
import { type Controller, DONE, NO_SETTINGS, type Outcome } from "../controller.ts";
import { type GraphTurn, graphChanged } from "./builder.ts";
import { actionAnswered, attemptItem, finalizerRead, itemAnswered, ownerAnswered } from "./collect.ts";
import { EMPTY_GRAPH, type Graph, nodeOf } from "./graph.ts";
import { attemptOrphan, orphanAnswered, orphanUnseenAnswered, unseenListed } from "./orphan.ts";
import type { GcTask } from "./task.ts";

export { NOTE_NAMES as GARBAGE_COLLECTOR_NOTES } from "./notes.ts";

/**
 * The prefix of queue keys for deletion checks. Keys are `delete:<UID>` or `orphan:<UID>`, like the two queues of the
 * real collector.
 */
const DELETE = "delete:";

/**
 * Deletes objects that have lost their owners, and carries out foreground and orphaning deletions (kubernetes
 * pkg/controller/garbagecollector). It has 20 workers (concurrent-gc-syncs).
 */
export const garbageCollector: Controller<Graph, GcTask, typeof NO_SETTINGS> = {
  name: "garbage-collector",
  informers: RESOURCES.filter(({ name }) => name !== "events").map(({ name }) => informer(name)),
  observesDiscovered: true,
  workers: 20,
  defaults: NO_SETTINGS,
  initial: EMPTY_GRAPH,
  observe: graphChanged,
  sync(turn, key) {
    const node = nodeOf(turn.state, key.slice(DELETE.length));
    if (node === null) return DONE;
    return key.startsWith(DELETE) ? attemptItem(turn, node) : attemptOrphan(turn, node);
  },
  answered,
};

function answered(turn: GraphTurn, key: string, task: GcTask, response: ApiResponse | null): Outcome<GcTask> {
  const node = nodeOf(turn.state, key.slice(DELETE.length));
  if (node === null) return DONE;
  switch (task.step) {
    case "item":
      return itemAnswered(turn, node, task.identity, response);
    case "owner":
      return ownerAnswered(turn, node, task, response);
    case "orphan":
      return orphanAnswered(turn, node, task, response);
    case "unseen":
      return unseenListed(turn, node, task, response);
    case "orphanUnseen":
      return orphanUnseenAnswered(turn, node, task, response);
    case "finalizer":
      return finalizerRead(turn, node, task.finalizer, response);
    default:
      return actionAnswered(turn, node, task, response);
  }
}
