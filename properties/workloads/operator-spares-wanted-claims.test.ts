import { expect, test } from "vitest";
import { ClusterHarness, type Loose } from "../cluster/testing.ts";
import { operatorSparesWantedClaims } from "./operator-spares-wanted-claims.ts";
import { claim, database } from "./operator-testing.ts";

function deletes(replicas: number, asks: "before" | "after" | "never", more: Loose = {}): string | null {
  const run = new ClusterHarness(operatorSparesWantedClaims).put(database(1)).put(claim(1));
  const ask = () => {
    if (asks === "never") return;
    const resource = "databases.example.com";
    run.call("controller-manager-1", { verb: "get", resource, namespace: "default", name: "orders" });
  };
  if (asks === "before") ask();
  run.after(1).put(database(replicas, more)).after(1);
  if (asks === "after") ask();
  const options = { preconditions: { uid: "c1" } };
  const request = { verb: "delete", resource: "persistentvolumeclaims", namespace: "default", name: "data-orders-1" };
  run.call("controller-manager-1", { ...request, options });
  return run.violated;
}

test("holds when the claim is not wanted, or was not when the operator last read the database", () => {
  expect(deletes(1, "after")).toBeNull();
  expect(deletes(2, "before")).toBeNull();
  expect(deletes(2, "after", { deletionTimestamp: "2026-01-01T00:00:00Z" })).toBeNull();
});

test("violated when the claim was wanted when the operator last read the database, or it never did", () => {
  const violation = "controller-manager-1 deletes claim data-orders-1, which database default/orders wants";
  expect(deletes(2, "after")).toBe(violation);
  expect(deletes(2, "never")).toBe(violation);
});
