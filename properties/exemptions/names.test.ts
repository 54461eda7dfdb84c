import { expect, test } from "vitest";
import { ClusterHarness, type Loose, objectOf, podOf } from "../cluster/testing.ts";
import { statefulSetsConverge } from "../workloads/statefulsets-converge.ts";

test("a StatefulSet need not have a pod whose name an orphan with other labels has taken", () => {
  const spec = { replicas: 1, selector: { matchLabels: { app: "web" } }, template: { spec: { containers: [] } } };
  const set = objectOf("StatefulSet", "db", { spec, status: { observedGeneration: 1 } });
  const pending = (labels: Loose) =>
    new ClusterHarness(statefulSetsConverge).put(set).put(podOf("db-0", { labels })).pending;
  expect(pending({ app: "other" })).toBeNull();
  expect(pending({ app: "web" })).toMatch(/has no pod db-0/);
});
