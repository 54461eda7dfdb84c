import { expect, test } from "vitest";
import { heartbeatsReachAll } from "./heartbeats-reach-all.ts";
import { appendOf, Drill, fired } from "./testing.ts";

function run(...peers: string[]) {
  const drill = new Drill(heartbeatsReachAll, ["a", "b", "c"]).lead("a", 1).step("a", {}, fired("heartbeat"));
  for (const to of peers) drill.send("a", to, appendOf());
  return drill.judged("a");
}

test("every peer gets the heartbeat", () => {
  expect(run("b", "c")).toBeNull();
  expect(run("b")).toMatch("a sends c no heartbeat");
});
