import { expect, test } from "vitest";
import { EMPTY_QUEUE } from "../../../../models/machinery/client/workqueue.ts";
import { ControllerStatus } from "../../../../properties/controllers/status.ts";
import { parseReport } from "../bridge/protocol.ts";
import { type QueueReport, queueAfter } from "./queue.ts";

/** Applies lines such as `5 delayed a 100`, which begin with a time. */
function statusAfter(...lines: string[]) {
  const queue = lines.reduce((before, line) => {
    const [now, kind, ...rest] = line.split(" ");
    return queueAfter(before, parseReport([kind, "job", ...rest].join("\t")) as QueueReport, Number(now));
  }, EMPTY_QUEUE);
  return new ControllerStatus({ name: "job", config: {}, started: true, queue });
}

test("workers may take keys in another order than they were enqueued", () => {
  const status = statusAfter("0 enqueued a", "0 enqueued b", "0 began b", "0 ended b");
  expect([status.worksOn("a"), status.worksOn("b"), status.hasBacklog]).toEqual([true, false, true]);
  expect(statusAfter("0 enqueued a", "0 began a", "0 ended a")).toMatchObject({ isIdle: true, hasBacklog: false });
});

test("a key that is enqueued during its sync is still to do afterwards", () => {
  expect(statusAfter("0 enqueued a", "0 began a", "0 enqueued a", "0 ended a").worksOn("a")).toBe(true);
});

test("a timer outlasts an event for its key, and ends when it fires", () => {
  expect(statusAfter("0 delayed a 1000", "500 enqueued a").dueAt("a")).toBe(1000);
  expect(statusAfter("0 delayed a 1000", "1000 enqueued a").nextDueAt).toBeNull();
});

test("failures count until they are forgotten", () => {
  expect(statusAfter("0 failed a", "0 failed a").failuresOf("a")).toBe(2);
  expect(statusAfter("0 failed a", "0 forgotten a").failuresOf("a")).toBe(0);
});
