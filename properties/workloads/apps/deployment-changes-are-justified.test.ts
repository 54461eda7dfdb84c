import { expect, test } from "vitest";
import { type Loose, podOf } from "../../cluster/testing.ts";
import { deploymentChangesAreJustified } from "./deployment-changes-are-justified.ts";
import { SyncStory, web, webSet } from "./testing.ts";

const sized = (desired: number, most: number) => ({
  "deployment.kubernetes.io/desired-replicas": String(desired),
  "deployment.kubernetes.io/max-replicas": String(most),
});
const scaled = (spec: Loose, others: Loose[], set: Loose) =>
  new SyncStory(deploymentChangesAreJustified, web("Deployment", spec), others).updates(set).violated;

test("scaling keeps the shares of the sets", () => {
  const sets = [webSet(1, 3, 3, sized(3, 4)), webSet(2, 1, 0, sized(3, 4))];
  expect(scaled({ replicas: 6 }, sets, webSet(2, 2, 0, sized(6, 8)))).toBeNull();
  expect(scaled({ replicas: 6 }, sets, webSet(2, 5, 0, sized(6, 8)))).toMatch(/its share of the Deployment is 2/);
});

test("a paused Deployment does not roll out", () => {
  const sets = [webSet(1, 3), webSet(2, 0)];
  const next = webSet(2, 1, 0, sized(3, 4));
  expect(scaled({}, sets, next)).toBeNull();
  expect(scaled({ paused: true }, sets, next)).toMatch(/its share of the Deployment is 0/);
});

test("Recreate waits for old pods, unless they have ended", () => {
  const beside = (pod: Loose) =>
    scaled(
      { strategy: { type: "Recreate" } },
      [webSet(1, 0), webSet(2, 0), podOf("old", { owner: webSet(1, 0), ...pod })],
      webSet(2, 3, 0, sized(3, 3)),
    );
  expect(beside({ phase: "Failed" })).toBeNull();
  expect(beside({ deleting: true })).toBe("scales web-2 from 0 to 3 replicas, but pods of web-1 may still run");
});

test("the oldest set goes first, but unavailable replicas go before all others", () => {
  const beside = (available: number) => [webSet(0, 1), webSet(1, 2, available), webSet(2, 1)];
  expect(scaled({}, beside(2), webSet(0, 0, 0, sized(3, 4)))).toBeNull();
  expect(scaled({}, beside(1), webSet(1, 1, 1, sized(3, 4)))).toBeNull();
  expect(scaled({}, beside(2), webSet(1, 1, 1, sized(3, 4)))).toMatch(/the older set web-0 goes first/);
});
