import { expect, test } from "vitest";
import { ClusterHarness, objectOf } from "../cluster/testing.ts";
import { nothingOutlivesItsNamespace } from "./nothing-outlives-its-namespace.ts";

const namespace = objectOf("Namespace", "default");
const harness = () => new ClusterHarness(nothingOutlivesItsNamespace).put(objectOf("ConfigMap", "a", {}));

test("nothing is pending while the namespace exists, or for objects that were just written", () => {
  expect(harness().put(namespace).after(60).pending).toBeNull();
  expect(harness().pending).toBeNull();
});

test("pending while an object outlives its namespace", () => {
  expect(harness().after(60).pending).toBe("configmaps default/a still exists, but its namespace does not");
});

test("pending when the namespace went before an object in it", () => {
  const metadata = { creationTimestamp: "2026-01-01T00:00:00Z", deletionTimestamp: "2026-01-01T00:00:01Z" };
  const run = new ClusterHarness(nothingOutlivesItsNamespace).put(namespace).after(60);
  const going = objectOf("ConfigMap", "a", { metadata });
  expect(run.put(going).remove(namespace).remove(going).pending).toBe(
    "configmaps default/a was being deleted when its namespace went",
  );
});
