import { expect, test } from "vitest";
import { deleteRequest } from "../../models/machinery/client/requests.ts";
import { ClusterHarness, type Loose, objectOf, withMeta } from "../cluster/testing.ts";
import { deletionsFollowOptions } from "./deletions-follow-options.ts";
import { podA, podB } from "./testing.ts";

test("grace period and propagation are those of a request", () => {
  const marked = (seconds: number, finalizers: readonly string[] = []) =>
    withMeta(podA, { deletionTimestamp: "2026-01-01T00:00:30Z", deletionGracePeriodSeconds: seconds, finalizers });
  const deleting = (options: Loose) => {
    const run = new ClusterHarness(deletionsFollowOptions).put(podA);
    run.call("kubectl", deleteRequest("pods", "default", "a", options));
    return run;
  };
  expect(deleting({}).put(marked(30)).violated).toBeNull();
  expect(deleting({ gracePeriodSeconds: 5 }).put(marked(30)).violated).toMatch(
    "deletionGracePeriodSeconds: expected 5, got 30",
  );
  expect(deleting({ propagationPolicy: "Orphan" }).put(marked(30)).violated).toMatch(
    'finalizer for its dependents: expected "orphan", got nothing',
  );
  expect(deleting({}).put(marked(30)).put(marked(0)).violated).toMatch(/from 30 s to 0 s/);
  expect(deleting({}).put(marked(30)).remove(podA).violated).toMatch(/during its grace period/);
  const forced = { gracePeriodSeconds: 0 };
  expect(deleting(forced).remove(podA).violated).toBeNull();
  expect(deleting({ ...forced, propagationPolicy: "Orphan" }).remove(podA).violated).toMatch(/finalizer orphan is due/);
  expect(deleting({}).put(podB).remove(podB).violated).toMatch(/nobody asked/);
});

test.each([
  ["Job", "jobs"],
  ["ReplicationController", "replicationcontrollers"],
])("a %s orphans its dependents by default", (kind, resource) => {
  const owner = objectOf(kind, "web");
  const deleting = () => {
    const run = new ClusterHarness(deletionsFollowOptions).put(owner);
    run.call("kubectl", deleteRequest(resource, "default", "web"));
    return run;
  };
  const mark = { deletionTimestamp: "2026-01-01T00:00:00Z", deletionGracePeriodSeconds: 0, finalizers: ["orphan"] };
  expect(deleting().put(withMeta(owner, mark)).violated).toBeNull();
  expect(deleting().remove(owner).violated).toMatch(/finalizer orphan is due/);
});

test("only the objects of a definition may go without a request", () => {
  const role = { apiVersion: "rbac.authorization.k8s.io/v1", kind: "Role", metadata: podA.metadata };
  expect(new ClusterHarness(deletionsFollowOptions).put(role).remove(role).violated).toMatch(/nobody asked for that/);
});

test("a collection's object may have left the selection since it was listed, unless its name is selected", () => {
  const afterDeletion = (fieldSelector: string) => {
    const run = new ClusterHarness(deletionsFollowOptions).put(podA);
    const request = { resource: "pods", namespace: "default", labelSelector: "", fieldSelector };
    run.call("kubectl", { verb: "deletecollection", ...request, options: { gracePeriodSeconds: 0 } });
    return run.remove(podA).violated;
  };
  expect(afterDeletion("status.phase=Failed")).toBeNull();
  expect(afterDeletion("status.phase=Failed,metadata.name=b")).toMatch(/nobody asked/);
});
