import { expect, test } from "vitest";
import { emptyOrderedMap } from "../../models/kernel/index.ts";
import { objectOf } from "../cluster/testing.ts";
import { knownAmong } from "./decisions.ts";
import { schedulerState } from "./testing.ts";

const claimAt = (version: number) =>
  objectOf("PersistentVolumeClaim", "data", { metadata: { resourceVersion: String(version) } });

/** The version of the claim that a scheduler knows, given that of its informer and those of its pending writes. */
function knownVersion(informed: number, written: readonly number[]): number {
  const state = schedulerState([], [], { others: { persistentvolumeclaims: [claimAt(informed)] } });
  const { storage } = knownAmong(state, [], [], emptyOrderedMap(), written.map(claimAt));
  return Number(storage.claims.get("default/data")?.metadata.resourceVersion);
}

test("of the writes of a claim that two pods share, the latest version counts, in whatever order they come", () => {
  expect(knownVersion(1, [9, 10])).toBe(10);
  expect(knownVersion(1, [10, 9])).toBe(10);
});

test("a later version in the informer takes the place of all writes", () => {
  expect(knownVersion(11, [10, 9])).toBe(11);
});
