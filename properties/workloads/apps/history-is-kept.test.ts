import { expect, test } from "vitest";
import { REVISION_ANNOTATION, REVISION_HISTORY_ANNOTATION } from "../../../models/machinery/well-known.ts";
import { type Loose, withMeta } from "../../cluster/testing.ts";
import { historyIsKept } from "./history-is-kept.ts";
import { SyncStory, web, webPod, webRevision, webSet } from "./testing.ts";

const COMPLETE = { status: { replicas: 3, updatedReplicas: 3, availableReplicas: 3 } };

test("a Deployment keeps its history during a rollout, unless it is paused", () => {
  const deleted = (paused: boolean) =>
    new SyncStory(historyIsKept, web("Deployment", { revisionHistoryLimit: 0, paused }), [webSet(1, 0)]).deletes(
      webSet(1, 0),
    ).violated;
  expect(deleted(true)).toBeNull();
  expect(deleted(false)).toBe("deletes web-1 before its rollout is complete");
});

test("a Deployment deletes only its oldest sets beyond the limit, when they have no pods", () => {
  const deleted = (set: Loose) =>
    new SyncStory(historyIsKept, web("Deployment", { revisionHistoryLimit: 1 }, COMPLETE), [
      webSet(0, 0),
      webSet(1, 0),
      webSet(2, 3),
      set,
    ]).deletes(set).violated;
  expect(deleted(webSet(0, 0))).toBeNull();
  expect(deleted(webSet(1, 0))).toMatch(/one of its last 1 old sets/);
  expect(deleted(webSet(0, 1))).toMatch(/may still have pods/);
});

test.each(["StatefulSet", "DaemonSet"])(
  "a %s keeps revisions that are in use, and numbers new ones in turn",
  (kind) => {
    const old = webRevision(kind, 1);
    const next = webRevision(kind, 2);
    const story = (revisionHistoryLimit: number, ...others: Loose[]) =>
      new SyncStory(historyIsKept, web(kind, { revisionHistoryLimit }), [old, ...others]);
    expect(story(0).creates(next).deletes(old).violated).toBeNull();
    expect(story(1, next).deletes(old).violated).toMatch(/within its history limit/);
    expect(story(0, next, webPod(kind, 0, 1)).deletes(old).violated).toMatch(/in use/);
    expect(story(0).creates({ ...next, revision: 1 }).violated).toBe(
      "writes v2 with the wrong revision: expected 2, got 1",
    );
    expect(story(0).creates(withMeta(next, { ownerReferences: [] })).violated).toMatch(/without its owner/);
    expect(story(0).creates(withMeta(next, { annotations: { a: "b" } })).violated).toMatch(
      'annotations: expected nothing, got {"a":"b"}',
    );
  },
);

test("a revision needs no annotations if its owner has an empty map of them", () => {
  const created = (annotations: Loose) =>
    new SyncStory(historyIsKept, withMeta(web("StatefulSet"), { annotations })).creates({
      ...webRevision("StatefulSet", 2),
      revision: 1,
    }).violated;
  expect(created({})).toBeNull();
  expect(created({ a: "b" })).toMatch('annotations: expected {"a":"b"}, got nothing');
});

test("a DaemonSet keeps either of two equal revisions with the same number", () => {
  const violated = (kind: string, number: number, ...deleted: ("first" | "second")[]) => {
    const first = webRevision(kind, 2);
    const second = { ...withMeta(first, { name: "v2-copy", uid: "copy" }), revision: number };
    const story = new SyncStory(historyIsKept, web(kind), [first, second]);
    for (const one of deleted) story.deletes({ first, second }[one]);
    return story.violated;
  };
  expect(violated("DaemonSet", 2, "first")).toBeNull();
  expect(violated("DaemonSet", 2, "second")).toBeNull();
  expect(violated("DaemonSet", 2, "second", "first")).toBe("deletes v2, the revision of its template");
  expect(violated("DaemonSet", 2, "first", "second")).toBe("deletes v2-copy, the revision of its template");
  expect(violated("DaemonSet", 3, "second")).toMatch(/the revision of its template/);
  expect(violated("StatefulSet", 2, "second")).toMatch(/the revision of its template/);
});

test("a DaemonSet trims either of two old revisions with the same number, but not both", () => {
  const first = webRevision("DaemonSet", 1);
  const second = withMeta(first, { name: "v1-copy", uid: "copy" });
  const story = () =>
    new SyncStory(historyIsKept, web("DaemonSet", { revisionHistoryLimit: 1 }), [
      first,
      second,
      webRevision("DaemonSet", 2),
    ]);
  expect(story().deletes(first).ends().violated).toBeNull();
  expect(story().deletes(second).ends().violated).toBeNull();
  expect(story().deletes(first).deletes(second).violated).toMatch(/v1-copy, which is within its history limit/);
  expect(story().deletes(second).deletes(first).violated).toMatch(/v1, which is within its history limit/);
});

test("a set to which a Deployment returns lists its earlier revisions", () => {
  const set = (revision: string, earlier: string) =>
    webSet(2, 0, 0, { [REVISION_ANNOTATION]: revision, [REVISION_HISTORY_ANNOTATION]: earlier });
  const written = (next: Loose) =>
    new SyncStory(historyIsKept, web("Deployment"), [set("3", "1")]).updates(next).violated;
  expect(written(set("5", "1,3"))).toBeNull();
  expect(written(set("3", "1"))).toBeNull();
  expect(written(set("5", "3"))).toBe('gives web-2 the wrong earlier revisions: expected "1,3", got "3"');
});

test.each(["Deployment", "StatefulSet", "DaemonSet"])(
  "one sync of a %s deletes all that is beyond the limit",
  (kind) => {
    const all = [0, 1, 2].map((version) => (kind === "Deployment" ? webSet(version, 0) : webRevision(kind, version)));
    const begun = () =>
      new SyncStory(historyIsKept, web(kind, { revisionHistoryLimit: 0 }, COMPLETE), all).deletes(all[0]);
    expect(begun().deletes(all[1]).ends().violated).toBeNull();
    expect(begun().ends().violated).toBe(`stops trimming its history before ${all[1].metadata.name}`);
  },
);

test("a DaemonSet relabels pods exactly when it merges their revision", () => {
  const pod = webPod("DaemonSet", 1, 1);
  const twin = { ...webRevision("DaemonSet", 1), data: webRevision("DaemonSet", 2).data };
  const story = (...others: Loose[]) =>
    new SyncStory(historyIsKept, web("DaemonSet"), [webRevision("DaemonSet", 2), pod, ...others]);
  const relabelled = webPod("DaemonSet", 1);
  const patch = { metadata: { labels: relabelled.metadata.labels } };
  expect(story(twin).patches(relabelled, patch).deletes(twin).violated).toBeNull();
  expect(story(twin).deletes(twin).violated).toMatch(/whose hash a pod still has/);
  expect(story().patches(relabelled, patch).violated).toMatch(/has no duplicate revision/);
});

test("a duplicate of a StatefulSet's update revision counts against its limit", () => {
  const old = webRevision("StatefulSet", 1);
  const twin = webRevision("StatefulSet", 2);
  const update = { ...withMeta(twin, { name: "v2-copy", uid: "copy" }), revision: 3 };
  const violated = (revisionHistoryLimit: number) =>
    new SyncStory(historyIsKept, web("StatefulSet", { revisionHistoryLimit }), [old, twin, update]).deletes(old)
      .violated;
  expect(violated(1)).toBeNull();
  expect(violated(2)).toMatch(/within its history limit/);
});

test.each(["StatefulSet", "DaemonSet"])("a %s counts the revision that it has just adopted", (kind) => {
  const createdAfterAdopting = (version: number, revision: number) => {
    const adopted = webRevision(kind, version);
    return new SyncStory(historyIsKept, web(kind), [withMeta(adopted, { ownerReferences: [] })])
      .patches(adopted, {})
      .creates({ ...withMeta(webRevision(kind, 2), { name: "new" }), revision }).violated;
  };
  expect(createdAfterAdopting(1, 2)).toBeNull();
  expect(createdAfterAdopting(1, 1)).toMatch("revision: expected 2, got 1");
  expect(createdAfterAdopting(2, 1)).toMatch("v2 has its template already");
});

test("a StatefulSet counts an orphaned revision that it has not adopted", () => {
  const [adopted, orphan] = [webRevision("StatefulSet", 1), { ...webRevision("StatefulSet", 3), revision: 3 }];
  const orphans = [adopted, orphan].map((one) => withMeta(one, { ownerReferences: [] }));
  const story = () => new SyncStory(historyIsKept, web("StatefulSet"), orphans);
  const numbered = (revision: number) => ({ ...webRevision("StatefulSet", 2), revision });
  expect(story().creates(numbered(4)).violated).toBeNull();
  expect(story().patches(adopted, {}).creates(numbered(4)).violated).toBeNull();
  expect(story().patches(adopted, {}).creates(numbered(2)).violated).toMatch("revision: expected 4, got 2");
});

test("a DaemonSet may renumber the cached copy of a revision that it has just adopted, but may not orphan its own", () => {
  const owned = withMeta({ ...webRevision("DaemonSet", 2), revision: 1 }, { resourceVersion: "8" });
  const orphan = withMeta(owned, { ownerReferences: [], resourceVersion: "7" });
  const other = { ...webRevision("DaemonSet", 1), revision: 2 };
  const renumbered = { ...orphan, revision: 3 };
  const story = (cached: typeof orphan) => new SyncStory(historyIsKept, web("DaemonSet"), [cached, other]);
  expect(story(orphan).patches(owned, {}).updates(renumbered).violated).toBeNull();
  expect(story(owned).updates(renumbered).violated).toMatch("without its owner");
  const afterAdoption = withMeta(renumbered, { resourceVersion: "8" });
  expect(story(orphan).patches(owned, {}).updates(afterAdoption).violated).toMatch("without its owner");
});
