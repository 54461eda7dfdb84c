import { expect, test } from "vitest";
import { RequestCounter } from "./request-loops.ts";

type Exchange = readonly [request: string, answer: string];

/** Makes up to 3,000 rounds of requests, and describes the first loop. */
function loopIn(round: (n: number) => readonly Exchange[], pauseUs = 1000): string | null {
  const counter = new RequestCounter();
  for (let n = 0; n < 3000; n++)
    for (const [request, answer] of round(n)) {
      counter.onSent("c", `${request} HTTP/1.1\r\n\r\n`);
      const loop = counter.onReceived("c", `HTTP/1.1 ${answer}`, n * pauseUs);
      if (loop !== null) return loop.text;
    }
  return null;
}

test("a watch that starts again at once is a loop, whatever its resource version", () => {
  const round = (n: number): Exchange[] => [
    [`GET /pods?watch=1&resourceVersion=${n}`, "200"],
    ["GET /pods", "200"],
  ];
  expect(loopIn(round)).toContain('"GET /pods?watch=1&resourceVersion=*" 1,000 times');
  expect(loopIn(round, 6000)).toBeNull();
});

test("writes are a loop only if they change nothing", () => {
  expect(loopIn(() => [["PATCH /pods/a", "200 version 7"]])).toContain("PATCH /pods/a");
  expect(loopIn((n) => [["POST /pods", `409 ${n}`]])).toContain("the status 409");
  expect(loopIn((n) => [["POST /pods", `201 version ${n}`]])).toBeNull();
});

test("a read that accompanies the work on many objects is no loop", () => {
  const round = (n: number): Exchange[] => [
    ["GET /configmaps/settings", "200"],
    [`GET /pods/${n}`, "200"],
  ];
  expect(loopIn(round)).toBeNull();
});
