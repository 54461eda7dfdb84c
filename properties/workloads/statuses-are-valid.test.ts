import { expect, test } from "vitest";
import { ClusterHarness, objectOf } from "../cluster/testing.ts";
import { statusesAreValid } from "./statuses-are-valid.ts";

function refused(from: string, reason: "Invalid" | "Conflict", subresource = "status"): string | null {
  const run = new ClusterHarness(statusesAreValid);
  const object = objectOf("Job", "sum");
  const request = { verb: "update", resource: "jobs", namespace: "default", name: "sum", subresource, object };
  const status = { kind: "Status", apiVersion: "v1", status: "Failure", message: "no", reason, code: 422 } as const;
  return run.answer(run.call(from, request), { kind: "status", status }).violated;
}

test("violated when a controller's status is refused as invalid", () => {
  expect(refused("controller-manager-1", "Invalid")).toBe(
    "controller-manager-1 writes a status of jobs default/sum that the API refuses as invalid",
  );
});

test("holds for conflicts, for writes by others, and for specs", () => {
  expect(refused("controller-manager-1", "Conflict")).toBeNull();
  expect(refused("kubectl", "Invalid")).toBeNull();
  expect(refused("controller-manager-1", "Invalid", "")).toBeNull();
});
