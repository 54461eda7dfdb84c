import { expect, test } from "vitest";
import { queueComplete } from "./queue-complete.ts";
import { putOf, StoreHarness } from "./testing.ts";

const enqueue = (value: string) => ({ kind: "enqueue" as const, session: 0, queue: "q", value });
const dequeue = { kind: "dequeue" as const, session: 0, queue: "q" };
const put = (value: string) =>
  new StoreHarness(queueComplete).ask("c1", "e", enqueue(value)).done("c1", "e").lead("m1", 1);

test("holds when values are taken out once, stay in, or may have been taken out", () => {
  expect(put("x").ask("c2", "d", dequeue).done("c2", "d", "x").atEnd().violated).toBeNull();
  expect(put("x").run(putOf("q/1", "x")).atEnd().violated).toBeNull();
  expect(put("x").ask("c2", "d", dequeue).done("c2", "d", "x", "unknown").atEnd().violated).toBeNull();
  expect(put("x").ask("c2", "d", dequeue).crash("c2").atEnd().violated).toBeNull();
});

test("violated by a value that is taken out twice, or that nobody put in", () => {
  const run = put("x").ask("c2", "d", dequeue).done("c2", "d", "x").ask("c2", "f", dequeue).done("c2", "f", "x");
  expect(run.violated).toBe("queue q, dequeue by c2 (f): x comes out 2 times, but was put in 1 times");
  const stranger = put("x").ask("c2", "d", dequeue).done("c2", "d", "z");
  expect(stranger.violated).toBe("queue q, dequeue by c2 (d): z comes out, but nobody put it in");
});

test("violated by a value that is lost", () => {
  expect(put("x").atEnd().violated).toBe(
    "queue q, at the end at m1: x is lost: 1 additions were acknowledged, and it came out 0 times",
  );
});

test("violated by a value that was taken out and is still in the queue", () => {
  const run = put("x").run(putOf("q/1", "x")).ask("c2", "d", dequeue).done("c2", "d", "x");
  expect(run.atEnd().violated).toBe(
    "queue q, at the end at m1: x is in it 1 times and came out 1 times, but was put in 1 times",
  );
});
