import { expect, test } from "vitest";
import { ClusterHarness } from "../cluster/testing.ts";
import { onlyLeadersWrite } from "./only-leaders-write.ts";
import { MANAGER } from "./testing.ts";

test("a candidate that does not lead writes only its lease", () => {
  const writing = (resource: string, leading: boolean) => {
    const run = new ClusterHarness(onlyLeadersWrite).step(MANAGER, { election: { leading } });
    run.call(MANAGER, { verb: "update", resource });
    return run.violated;
  };
  expect(writing("pods", true)).toBeNull();
  expect(writing("leases", false)).toBeNull();
  expect(writing("pods", false)).toMatch(/while it does not lead/);
});
