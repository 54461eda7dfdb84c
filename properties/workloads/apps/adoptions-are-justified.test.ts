import { expect, test } from "vitest";
import { type Loose, podOf, withMeta } from "../../cluster/testing.ts";
import { adoptionsAreJustified } from "./adoptions-are-justified.ts";
import { SyncStory, web, webPod, webRevision } from "./testing.ts";

const set = web("ReplicaSet");
const adoption = { metadata: { uid: "Pod-stray", ownerReferences: [{}] } };
const release = { metadata: { uid: "Pod-web-0", ownerReferences: [{ $patch: "delete" }] } };
const story = (pod: Loose) => new SyncStory(adoptionsAreJustified, set, [pod]);

test("an adoption needs a matching orphan, and an owner that the API confirms", () => {
  const stray = podOf("stray");
  const other = podOf("stray", { labels: {} });
  const successor = withMeta(set, { uid: "other" });
  expect(story(stray).gets(set).patches(stray, adoption).violated).toBeNull();
  expect(story(stray).gets(successor).patches(stray, adoption).violated).toMatch(/has not confirmed/);
  expect(story(other).gets(set).patches(other, adoption).violated).toBe("adopts stray, which it does not select");
});

test("a release needs other labels", () => {
  const own = webPod("ReplicaSet", 0);
  const relabelled = webPod("ReplicaSet", 0, 2, { labels: {} });
  expect(story(relabelled).patches(relabelled, release).violated).toBeNull();
  expect(story(own).patches(own, release).violated).toBe("releases web-0, which its selector matches");
});

test("a sync creates nothing after an adoption has failed", () => {
  const stray = podOf("stray");
  expect(story(stray).gets(set).patches(stray, adoption).creates(podOf("")).violated).toBeNull();
  const refused = story(stray).gets(withMeta(set, { uid: "other" }));
  expect(refused.creates(podOf("")).violated).toBe("creates pods although an adoption or a release has failed");
});

test.each([
  ["StatefulSet", null],
  ["DaemonSet", "goes on although it has not released v1"],
])("a %s claims its revisions before it writes anything else", (kind, ofUnselected) => {
  const orphan = withMeta(webRevision(kind, 1), { ownerReferences: [] });
  const patch = { metadata: { uid: orphan.metadata.uid, ownerReferences: [{}] } };
  const seeing = (revision: Loose) => new SyncStory(adoptionsAreJustified, web(kind), [revision]);
  expect(seeing(orphan).gets(web(kind)).patches(orphan, patch).creates(podOf("")).violated).toBeNull();
  expect(seeing(orphan).creates(podOf("")).violated).toBe("goes on although it has not adopted v1");
  expect(seeing(withMeta(webRevision(kind, 1), { labels: {} })).creates(podOf("")).violated).toBe(ofUnselected);
});

test.each([
  ["StatefulSet", "releases v1, but it must keep its revisions"],
  ["DaemonSet", null],
])("only a DaemonSet releases a revision that it does not select: %s", (kind, violated) => {
  const revision = withMeta(webRevision(kind, 1), { labels: {} });
  const patch = { metadata: { ...release.metadata, uid: revision.metadata.uid } };
  expect(new SyncStory(adoptionsAreJustified, web(kind), [revision]).patches(revision, patch).violated).toBe(violated);
});

test.each([
  ["StatefulSet", null],
  ["DaemonSet", "adopts v1, which is being deleted"],
])("only a StatefulSet adopts a revision that is being deleted: %s", (kind, violated) => {
  const orphan = withMeta(webRevision(kind, 1), { ownerReferences: [], deletionTimestamp: "2026-01-01T00:00:00Z" });
  const patch = { metadata: { uid: orphan.metadata.uid, ownerReferences: [{}] } };
  const sync = new SyncStory(adoptionsAreJustified, web(kind), [orphan]);
  expect(sync.gets(web(kind)).patches(orphan, patch).violated).toBe(violated);
});
