import { expect, test } from "vitest";
import { createRequest, deleteRequest, updateRequest } from "../../models/machinery/client/requests.ts";
import { conflict, notFound, statusResponse } from "../../models/machinery/status.ts";
import { impersonating } from "../../models/machinery/users.ts";
import { ClusterHarness, type Loose, objectOf } from "../cluster/testing.ts";
import { conflictsAreDue } from "./conflicts-are-due.ts";
import { at, podA } from "./testing.ts";

test("an answer fits some version during the request", () => {
  const answered = (request: Loose, status: Loose) => {
    const run = new ClusterHarness(conflictsAreDue).put(podA).put(podA);
    const id = run.call("kubectl", request);
    return (status === null ? run.done(id, podA) : run.answer(id, statusResponse(status))).violated;
  };
  expect(answered(updateRequest(at(podA, 2)), conflict("pods", "a"))).toBeNull();
  expect(answered(updateRequest(at(podA, 3)), conflict("pods", "a"))).toMatch(/with Conflict/);
  expect(answered(updateRequest(at(podA, 3)), notFound("pods", "a"))).toMatch(/with NotFound/);
  const deletion = (resourceVersion: string) =>
    deleteRequest("pods", "default", "a", { preconditions: { resourceVersion } });
  expect(answered(deletion("3"), null)).toBeNull();
  expect(answered(deletion("2"), null)).toMatch(/with Success/);
});

test("a user's update of a binding may be refused because its role is not found", () => {
  const binding = objectOf("RoleBinding", "a", { roleRef: { name: "reader" } }, "rbac.authorization.k8s.io/v1");
  const missing = (user: string | undefined, name: string) => {
    const run = new ClusterHarness(conflictsAreDue).put(binding);
    const request = impersonating(user, updateRequest(binding));
    return run.answer(run.call("kubectl", request), statusResponse(notFound(request.resource, name))).violated;
  };
  expect(missing("ann", "reader")).toBeNull();
  expect(missing("ann", "a")).toMatch(/with NotFound/);
  expect(missing(undefined, "reader")).toMatch(/with NotFound/);
});

test("the namespace of a new object is not found only if it was missing during the request", () => {
  const namespace = objectOf("Namespace", "default");
  const refused = (run: ClusterHarness, meanwhile: readonly Loose[] = []) => {
    const id = run.call("kubectl", createRequest(podA));
    for (const object of meanwhile) run.put(object);
    return run.answer(id, statusResponse(notFound("namespaces", "default"))).violated;
  };
  expect(refused(new ClusterHarness(conflictsAreDue), [namespace])).toBeNull();
  expect(refused(new ClusterHarness(conflictsAreDue).put(namespace))).toMatch(/NotFound for its namespace/);
});
