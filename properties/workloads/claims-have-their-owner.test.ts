import { expect, test } from "vitest";
import { ClusterHarness, type Loose, objectOf, ownedBy, podOf } from "../cluster/testing.ts";
import { claimsHaveTheirOwner } from "./claims-have-their-owner.ts";

const set = (whenDeleted = "Delete") =>
  objectOf("StatefulSet", "db", {
    spec: {
      replicas: 2,
      volumeClaimTemplates: [{ metadata: { name: "data" } }],
      persistentVolumeClaimRetentionPolicy: { whenDeleted },
    },
  });
const pod = (ordinal: number, more: Loose = {}) => podOf(`db-${ordinal}`, { owner: set(), node: "node-1", ...more });
const claim = (ordinal: number, metadata: Loose = {}) =>
  objectOf("PersistentVolumeClaim", `data-db-${ordinal}`, { metadata });
const harness = (policy?: string) =>
  new ClusterHarness(claimsHaveTheirOwner).put(set(policy)).put(claim(0)).put(claim(1));
const PENDING = "claim default/data-db-0 does not belong to StatefulSet default/db, and would outlive it";

test("pending while a claim of a Pending or ready pod has no owner", () => {
  expect(harness().put(pod(0, { phase: "Pending" })).pending).toBe(PENDING);
  expect(harness().put(pod(0)).pending).toBe(PENDING);
  expect(
    harness()
      .put(pod(0))
      .put(claim(0, ownedBy(set()))).pending,
  ).toBeNull();
  expect(
    harness()
      .put(pod(0))
      .put(pod(1))
      .put(claim(0, ownedBy(set()))).pending,
  ).toMatch(/data-db-1/);
});

test("nothing is pending when claims are to stay, or an earlier pod is not ready", () => {
  expect(harness("Retain").put(pod(0)).pending).toBeNull();
  const owned = harness().put(claim(0, ownedBy(set())));
  expect(owned.put(pod(0, { phase: "Pending" })).put(pod(1)).pending).toBeNull();
});
