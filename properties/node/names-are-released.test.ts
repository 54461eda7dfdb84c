import { expect, test } from "vitest";
import { ClusterHarness } from "../cluster/testing.ts";
import { namesAreReleased } from "./names-are-released.ts";

test("a name is released when its creation ends", () => {
  const operations = [{ request: { kind: "createContainer" } }];
  const creating = () => new ClusterHarness(namesAreReleased).step("runtime-1", { reserved: ["web"], operations });
  expect(creating().step("runtime-1", { reserved: [], operations: [] }).violated).toBeNull();
  expect(creating().step("runtime-1", { operations: [] }).violated).toBe(
    "runtime-1 has reserved the names [web] for 0 creations",
  );
});
