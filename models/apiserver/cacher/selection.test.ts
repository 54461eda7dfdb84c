import { expect, test } from "vitest";
import { selectionError } from "./selection.ts";

test.each([
  ["pods", "spec.nodeName=a,status.phase!=Failed", null],
  ["pods", "spec.containers=a", "field label not supported: spec.containers"],
  ["nodes", "metadata.namespace=a", "field label not supported: metadata.namespace"],
  ["jobs", "status.failed=1", 'field label "status.failed" not supported for Job'],
  ["widgets.example.com", "spec.size=1", "field label not supported: spec.size"],
  [
    "replicasets",
    "status.replicas=1",
    '"status.replicas" is not a known field selector: only "metadata.name", "metadata.namespace"',
  ],
  ["configmaps", "metadata.name", "invalid selector: 'metadata.name'; can't understand 'metadata.name'"],
])("%s by %s", (resource, fieldSelector, error) => {
  expect(selectionError(resource, { labelSelector: "", fieldSelector })).toBe(error);
});
