import { expect, test } from "vitest";
import { deletesDerivedPod, podLossWorkloads } from "./pods.ts";

function pod(name: string, apiVersion: string, more = {}) {
  const ownerReferences = [{ apiVersion, kind: "StatefulSet", name: "db", uid: "1", controller: true }];
  return { apiVersion: "v1", kind: "Pod", metadata: { namespace: "default", name, ownerReferences, ...more } };
}

const labels = { "statefulset.kubernetes.io/pod-name": "db-0" };

test.each([
  ["db-0", [pod("helper", "example.com/v1"), pod("db-0", "apps/v1")], true],
  ["db-0", [pod("job", "batch/v1"), pod("db-0", "example.com/v1", { labels })], false],
  ["db-*", [pod("db-x7k2p", "apps/v1", { generateName: "db-" })], true],
  ["db-0", [], false],
])("only the owner of the deleted pod %s says who replaces it (case %#)", (name, lost, expected) => {
  const [workload] = podLossWorkloads({ name: "", steps: [] }, [`default/${name}`]);
  expect(deletesDerivedPod(workload!.steps[0]!, lost as never)).toBe(expected);
});
