import { expect, test } from "vitest";
import { type Loose, objectOf, ownedBy } from "../../cluster/testing.ts";
import { podsMatchTheirTemplate } from "./pods-match-their-template.ts";
import { SyncStory, template, web, webRevision } from "./testing.ts";

function podFor(owner: Loose, version: number, labels: Loose = {}, spec: Loose = {}): Loose {
  const ownerReferences = [{ ...ownedBy(owner).ownerReferences[0], blockOwnerDeletion: true }];
  const metadata = { ownerReferences, labels: { app: "web", ...labels } };
  return objectOf("Pod", "web-0", { metadata, spec: { ...template(`web:${version}`).spec, ...spec } });
}

test("a pod of a ReplicaSet has the template", () => {
  const set = web("ReplicaSet");
  expect(new SyncStory(podsMatchTheirTemplate, set).creates(podFor(set, 2)).violated).toBeNull();
  expect(new SyncStory(podsMatchTheirTemplate, set).creates(podFor(set, 1)).violated).toBe(
    'creates a pod with the wrong containers[0].image: expected "web:2", got "web:1"',
  );
});

test("below the partition, a pod of a StatefulSet has the current revision", () => {
  const set = web(
    "StatefulSet",
    { updateStrategy: { rollingUpdate: { partition: 1 } } },
    { status: { currentRevision: "v1" } },
  );
  const identity = { "statefulset.kubernetes.io/pod-name": "web-0", "apps.kubernetes.io/pod-index": "0" };
  const created = (version: number) =>
    new SyncStory(
      podsMatchTheirTemplate,
      set,
      [1, 2].map((one) => webRevision("StatefulSet", one)),
    ).creates(podFor(set, version, { ...identity, "controller-revision-hash": `v${version}` }, { hostname: "web-0" }))
      .violated;
  expect(created(1)).toBeNull();
  expect(created(2)).toBe('creates a pod with the wrong revision: expected "v1", got "v2"');
});
