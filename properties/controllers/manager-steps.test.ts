import { expect, test } from "vitest";
import { emptyOrderedMap, mapSet } from "../../models/kernel/index.ts";
import { EMPTY_QUEUE } from "../../models/machinery/client/workqueue.ts";
import type { Loose } from "../cluster/testing.ts";
import { stepOfManager } from "./manager-steps.ts";

const call = (number: number, key: string, continuesSync = false) => ({
  id: `manager/0/${number}`,
  request: {},
  tag: { slot: 0, key, continuesSync },
});

function eventsBetween(before: readonly Loose[], after: readonly Loose[]): readonly string[] {
  const [old, now] = [before, after].map(
    (calls): Loose => ({
      api: { calls: calls.reduce((map, one) => mapSet(map, one.id, one), emptyOrderedMap()) },
      slots: [{ name: "job", queue: EMPTY_QUEUE }],
    }),
  );
  const { events } = stepOfManager(old, now, { kind: "timer" } as Loose);
  return events.map((event) => ("key" in event ? `${event.kind} ${event.key}` : event.kind));
}

test("a request continues its sync, or begins another one of the same key", () => {
  expect(eventsBetween([call(1, "a")], [call(2, "a", true)])).toEqual(["answered", "requested a"]);
  expect(eventsBetween([call(1, "a")], [call(2, "a")])).toEqual([
    "answered",
    "syncEnded a",
    "syncBegan a",
    "requested a",
  ]);
});

test("a read that the client repeats is no event", () => {
  const first = call(1, "a");
  expect(eventsBetween([first], [{ ...first, id: "manager/0/2" }])).toEqual([]);
});

test("syncs begin in the order of their requests", () => {
  const events = eventsBetween([], [call(999, "a"), call(1000, "b")]);
  expect(events).toEqual(["syncBegan a", "requested a", "syncBegan b", "requested b"]);
});
