import { expect, test } from "vitest";
import { type Loose, objectOf, withMeta } from "../cluster/testing.ts";
import { TermStory } from "../workloads/lifecycle/testing.ts";
import { idleSlicesAreDone } from "./idle-slices-are-done.ts";
import { node, pod } from "./testing.ts";
import { ownSlice, selecting } from "./view-testing.ts";

const RIGHT = ownSlice(["10.0.0.1", "ready"]);

const story = (...slices: readonly Loose[]) =>
  new TermStory(idleSlicesAreDone, "endpointslice")
    .put(objectOf("Namespace", "default"), node("node-1"), pod("10.0.0.1"), ...slices)
    .put(selecting())
    .after(1);

test("each pod is listed once, as it is now", () => {
  expect(story(RIGHT).violated).toBeNull();
  expect(story().violated).toMatch("it has no slice");
  expect(story(RIGHT).put(pod("10.0.0.2")).violated).toMatch("its slices list pod 10.0.0.2 0 times");
  expect(story(RIGHT, withMeta(RIGHT, { name: "web-y" })).violated).toMatch("its slices list pod 10.0.0.1 2 times");
  expect(story(RIGHT).put(pod("10.0.0.1", { deleting: true })).violated).toMatch(
    "conditions.ready: expected false, got true",
  );
});

test("a pod whose node is missing may be listed or not", () => {
  expect(story(RIGHT).remove(node("node-1")).put(pod("10.0.0.2")).violated).toBeNull();
});
