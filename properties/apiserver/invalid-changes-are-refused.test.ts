import { expect, test } from "vitest";
import { ClusterHarness, type Loose, objectOf, podOf } from "../cluster/testing.ts";
import { invalidChangesAreRefused } from "./invalid-changes-are-refused.ts";

function changing(object: Loose, spec: Loose): string | null {
  const after = { ...object, spec: { ...object.spec, ...spec } };
  return new ClusterHarness(invalidChangesAreRefused).put(object).put(after).violated;
}

const labelled = (app: string) => ({ metadata: { labels: { app } } });
const spec = { selector: { matchLabels: { app: "web" } }, template: labelled("web") };

test("a workload keeps its selector, and stays valid", () => {
  const set = objectOf("ReplicaSet", "web", { spec });
  expect(changing(set, { replicas: 0 })).toBeNull();
  expect(changing(set, { replicas: -1 })).toMatch(/-1 replicas/);
  expect(changing(set, { selector: {} })).toMatch(/immutable field selector/);
  expect(changing(set, { template: labelled("other") })).toMatch(/its own template/);
  expect(changing(objectOf("Job", "once", { spec }), { completions: 2 })).toMatch(/completions/);
});

test("a pod changes only its images, and gets stricter", () => {
  const pod = podOf("a", { spec: { activeDeadlineSeconds: 9, tolerations: [{ key: "a" }] } });
  expect(changing(pod, { containers: [{ name: "main", image: "web:2" }], activeDeadlineSeconds: 8 })).toBeNull();
  expect(changing(pod, { containers: [{ name: "other", image: "web:1" }] })).toMatch(/its containers/);
  expect(changing(pod, { schedulingGates: [{ name: "hold" }] })).toMatch(/new gate/);
  expect(changing(pod, { nodeSelector: { a: "b" } })).toMatch(/node selector/);
  expect(changing(pod, { tolerations: [] })).toMatch(/loses a toleration/);
  expect(changing(pod, { activeDeadlineSeconds: 10 })).toMatch(/later deadline/);
});

test("the resources of a container change only through the subresource resize", () => {
  const sized = (cpu: string) =>
    podOf("a", { spec: { containers: [{ name: "main", resources: { limits: { cpu } } }] } });
  const after = (asked: Loose) => {
    const run = new ClusterHarness(invalidChangesAreRefused).put(sized("1"));
    run.call("kubectl", {
      verb: "update",
      resource: "pods",
      namespace: "default",
      name: "a",
      object: sized("2"),
      ...asked,
    });
    return run.put(sized("2")).violated;
  };
  expect(after({ subresource: "resize" })).toBeNull();
  expect(after({ subresource: "" })).toMatch(/its containers/);
  expect(after({ subresource: "resize", dryRun: true })).toMatch(/its containers/);
});

test("an immutable ConfigMap keeps its data, but may leave out an empty map", () => {
  const map = (fields: Loose) => objectOf("ConfigMap", "settings", { immutable: true, ...fields });
  const becoming = (fields: Loose) =>
    new ClusterHarness(invalidChangesAreRefused).put(map({ data: {} })).put(map(fields)).violated;
  expect(becoming({})).toBeNull();
  expect(becoming({ data: { a: "1" } })).toMatch(/immutable/);
  expect(becoming({ immutable: false })).toMatch(/immutable/);
});
