import { expect, test } from "vitest";
import { type Loose, podOf, withMeta } from "../../cluster/testing.ts";
import { claim, database } from "../operator-testing.ts";
import { idleDatabasesAreDone } from "./idle-databases-are-done.ts";
import { SyncStory } from "./testing.ts";

const bound = (ordinal: number, storage?: string) => ({ ...claim(ordinal, storage), status: { phase: "Bound" } });

function pod(ordinal: number, storage = "2Gi", more: Loose = {}): Loose {
  const spec = { containers: [{ name: "database", image: "db:1" }] };
  const made = podOf(`orders-${ordinal}`, { owner: database(1), spec, ...more });
  return withMeta(made, { annotations: { "example.com/storage": storage } });
}

const left = (...objects: Loose[]) => new SyncStory(idleDatabasesAreDone, database(1), objects).ends().violated;

test("claims grow, and then their instances restart", () => {
  expect(left(pod(0), bound(0))).toBeNull();
  expect(left(pod(0, "1Gi"), bound(0, "1Gi"))).toBe("the claim of orders-0 is too small");
  expect(left(pod(0, "1Gi"), bound(0))).toBe("pod orders-0 was started before its claim grew");
});

test("a surplus claim goes when its pod is gone", () => {
  expect(left(pod(0), bound(0), pod(1, "2Gi", { deleting: true }), bound(1))).toBeNull();
  expect(left(pod(0), bound(0), bound(1))).toBe("data-orders-1 is surplus");
});

test("the status counts the ready instances", () => {
  expect(left(pod(0, "2Gi", { ready: false }), bound(0))).toBe(
    "it has the wrong status.readyReplicas: expected 0, got 1; the field must count the ready pods",
  );
});
