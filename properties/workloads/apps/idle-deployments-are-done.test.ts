import { expect, test } from "vitest";
import { type Loose, podOf, withMeta } from "../../cluster/testing.ts";
import { idleDeploymentsAreDone } from "./idle-deployments-are-done.ts";
import { SyncStory, web, webSet } from "./testing.ts";

/** Three old pods are available, and the new ones are not. */
function story(fresh: number, spec: Loose = {}, annotations: Loose = {}): SyncStory {
  const conditions = [
    { type: "Available", status: "True" },
    { type: "Progressing", reason: "ReplicaSetUpdated", lastUpdateTime: "2026-01-01T00:00:00Z" },
  ];
  const counts = { replicas: 3 + fresh, updatedReplicas: fresh, unavailableReplicas: fresh };
  const status = { observedGeneration: 1, readyReplicas: 3, availableReplicas: 3, ...counts, conditions };
  const metadata = { annotations: { "deployment.kubernetes.io/revision": "2", ...annotations } };
  const owner = web("Deployment", { progressDeadlineSeconds: 10, ...spec }, { metadata, status });
  return new SyncStory(idleDeploymentsAreDone, owner, [webSet(1, 3), webSet(2, fresh, 0)]);
}

test("a rollout uses all of maxSurge and maxUnavailable", () => {
  expect(story(1).ends(11).violated).toBeNull();
  expect(story(0).ends(11).violated).toBe("web-2 has 0 of 3 replicas, and all sets have 3 of 4");
  expect(story(1, { strategy: { rollingUpdate: { maxUnavailable: 1 } } }).ends(11).violated).toMatch(
    /only 2 are needed/,
  );
});

test("a rollout that waits has a timer for its deadline", () => {
  expect(story(1).ends().violated).toBe("no timer is set for its progress deadline");
  expect(story(1).ends(20).violated).toBe("no timer is set for its progress deadline");
});

test("the new set inherits the annotations of the Deployment", () => {
  expect(story(1, {}, { note: "a" }).ends(11).violated).toBe("web-2 has not got its annotation note");
});

test("Recreate may wait for the status of an old set whose last pod has ended, or for its removal", () => {
  const ended = (generation: number, more = {}) => {
    const old = webSet(1, 0);
    const selector = { matchLabels: { app: "web" } };
    const set = withMeta({ ...old, spec: { ...old.spec, selector } }, { generation });
    const status = { observedGeneration: 1, conditions: [{ type: "Available", status: "False" }] };
    const owner = web("Deployment", { strategy: { type: "Recreate" } }, { status });
    const pod = podOf("web-1-a", { owner: set, phase: "Failed", ...more });
    return new SyncStory(idleDeploymentsAreDone, owner, [set, pod]).ends().violated;
  };
  expect(ended(1)).toBe("no old pod runs, and the new ones are missing");
  expect(ended(2)).toBeNull();
  const leaving = (labels: object) => ended(1, { deleting: true, metadata: { labels } });
  expect(leaving({ app: "other" })).toBeNull();
  expect(leaving({ app: "web" })).toMatch(/the new ones are missing/);
});
