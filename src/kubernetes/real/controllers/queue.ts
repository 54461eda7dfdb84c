/** Follows the work queue of a real controller, from the operations that it reports. */
import {
  type Micros,
  mapDelete,
  mapEntries,
  mapGet,
  mapSet,
  type OrderedMap,
} from "../../../../models/kernel/index.ts";
import {
  queueAdd,
  queueAddAfter,
  queueDone,
  queueFailures,
  queueForget,
  type WorkQueue,
} from "../../../../models/machinery/client/workqueue.ts";
import type { Report } from "../bridge/protocol.ts";

export type QueueReport = Extract<
  Report,
  { kind: "enqueued" | "began" | "ended" | "failed" | "forgotten" | "delayed" }
>;

/** Go's clock advances with each reading, so a timer may fire this much before it is due by the simulator's clock. */
export const EARLY_US: Micros = 50;

export function queueAfter(queue: WorkQueue, report: QueueReport, now: Micros): WorkQueue {
  const { key } = report;
  switch (report.kind) {
    case "enqueued": {
      const isDue = (mapGet(queue.dueOf, key) ?? Number.POSITIVE_INFINITY) <= now + EARLY_US;
      if (!isDue) return queueAdd(queue, key);
      return queueAdd({ ...queue, delayed: without(queue.delayed, key), dueOf: mapDelete(queue.dueOf, key) }, key);
    }
    case "began": {
      const processing = mapSet(queue.processing, key, true);
      return { ...queue, line: without(queue.line, key), dirty: mapDelete(queue.dirty, key), processing };
    }
    case "ended":
      return queueDone(queue, key);
    case "delayed":
      return queueAddAfter(queue, key, now, report.us);
    case "failed":
      return { ...queue, failures: mapSet(queue.failures, key, queueFailures(queue, key) + 1) };
    case "forgotten":
      return queueForget(queue, key);
  }
}

/** Removes a key from a map that has keys in some order. */
function without(ordered: OrderedMap<string>, key: string): OrderedMap<string> {
  for (const [place, other] of mapEntries(ordered)) if (other === key) return mapDelete(ordered, place);
  return ordered;
}
