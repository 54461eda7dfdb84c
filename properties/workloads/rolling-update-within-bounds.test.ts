import { expect, test } from "vitest";
import type { Loose } from "../cluster/testing.ts";
import { SyncStory, web, webSet } from "./apps/testing.ts";
import { rollingUpdateWithinBounds } from "./rolling-update-within-bounds.ts";

const story = (maxSurge: number, maxUnavailable: number, ...sets: Loose[]) =>
  new SyncStory(
    rollingUpdateWithinBounds,
    web("Deployment", { replicas: 4, strategy: { rollingUpdate: { maxSurge, maxUnavailable } } }),
    sets,
  );

test("holds within the bounds, and when pods are removed that are not available", () => {
  expect(story(1, 0, webSet(1, 4), webSet(2, 0)).updates(webSet(2, 1)).violated).toBeNull();
  expect(story(1, 0, webSet(1, 4), webSet(2, 1)).updates(webSet(1, 3)).violated).toBeNull();
  expect(story(1, 1, webSet(1, 4), webSet(2, 1, 0)).updates(webSet(1, 3)).violated).toBeNull();
  expect(story(1, 1, webSet(1, 4, 2), webSet(2, 1, 0)).updates(webSet(1, 3, 2)).violated).toBeNull();
});

test("violated by one pod too many, or one too few", () => {
  expect(story(1, 0, webSet(1, 4), webSet(2, 0)).updates(webSet(2, 2)).violated).toBe(
    "scales ReplicaSet web-2 up to 2, which leaves 6 replicas, but maxSurge allows 5",
  );
  expect(story(1, 0, webSet(1, 4), webSet(2, 1, 0)).updates(webSet(1, 3)).violated).toBe(
    "scales ReplicaSet web-1 down to 3, which leaves 3 available pods, but maxUnavailable demands 4",
  );
  expect(story(1, 0, webSet(1, 4)).creates(webSet(2, 2)).violated).toMatch(/6 replicas/);
  expect(story(1, 0, webSet(1, 4, 2), webSet(2, 1, 0)).updates(webSet(1, 2)).violated).toMatch(
    /2 old or available pods/,
  );
});

test("ignores pods that are about to go, and scaling", () => {
  expect(story(2, 2, webSet(1, 2, 4), webSet(2, 2, 0)).updates(webSet(1, 0)).violated).toMatch(
    /leaves 0 available pods/,
  );
  const former = webSet(1, 4, 4, { "deployment.kubernetes.io/desired-replicas": "7" });
  expect(story(1, 0, former, webSet(2, 3, 0)).updates(webSet(1, 2)).violated).toBeNull();
});
