import { expect, test } from "vitest";
import { type Loose, objectOf, ownedBy, withMeta } from "../../cluster/testing.ts";
import { statefulSetChangesAreJustified } from "./statefulset-changes-are-justified.ts";
import { SyncStory, web, webPod, webRevision } from "./testing.ts";

const pod = (ordinal: number, version = 2) => webPod("StatefulSet", ordinal, version);
const story = (spec: Loose, ...others: Loose[]) =>
  new SyncStory(statefulSetChangesAreJustified, web("StatefulSet", spec), [webRevision("StatefulSet", 2), ...others]);
const volumeClaimTemplates = [{ metadata: { name: "data" } }];
const claim = objectOf("PersistentVolumeClaim", "data-web-0", { metadata: { labels: { app: "web" } } });

const claimOf = (owner: Loose) =>
  withMeta(claim, { ownerReferences: [{ ...ownedBy(owner).ownerReferences[0], blockOwnerDeletion: true }] });

test("a pod is created within the ordinals, and after its claims", () => {
  expect(story({ volumeClaimTemplates }).creates(claim).creates(pod(0)).violated).toBeNull();
  expect(story({ volumeClaimTemplates }).creates(pod(0)).violated).toMatch(/before its claim data-web-0/);
  const labelled = [{ metadata: { name: "data", labels: { content: "state" } } }];
  expect(story({ volumeClaimTemplates: labelled }).creates(claim).violated).toMatch(
    'labels.content: expected "state", got nothing',
  );
  expect(story({ ordinals: { start: 1 } }).creates(pod(0)).violated).toMatch(/outside of its ordinals/);
});

test("an update spares pods that are up to date or held back", () => {
  const deleted = (updateStrategy: Loose, one: Loose) => story({ updateStrategy }, one).deletes(one).violated;
  expect(deleted({ rollingUpdate: { partition: 2 } }, pod(2, 1))).toBeNull();
  expect(deleted({ rollingUpdate: { partition: 2 } }, pod(1, 1))).toMatch(/holds back/);
  expect(deleted({ type: "OnDelete" }, pod(2, 1))).toMatch(/holds back/);
  expect(deleted({}, pod(2))).toMatch(/up to date/);
});

test("a pod is not created with a claim that is about to be deleted", () => {
  const spec = { volumeClaimTemplates, persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete" } };
  const created = (seen: Loose) => story(spec, seen).creates(pod(0)).violated;
  expect(created(withMeta(claim, { deletionTimestamp: "2026-01-01T00:00:00Z" }))).toBe(
    "creates pod web-0, but its claim data-web-0 is being deleted",
  );
  expect(created(claimOf(pod(0)))).toMatch(/data-web-0 will be deleted with the earlier pod of that name$/);
});

test("a claim goes with its pod only if the policy says so", () => {
  const scaledDown = (whenScaled: string) =>
    story({ replicas: 0, volumeClaimTemplates, persistentVolumeClaimRetentionPolicy: { whenScaled } }, pod(0), claim);
  const doomed = claimOf(pod(0));
  expect(scaledDown("Delete").updates(doomed).deletes(pod(0)).violated).toBeNull();
  expect(scaledDown("Delete").deletes(pod(0)).violated).toMatch(/before its claim data-web-0 has the right owner/);
  expect(scaledDown("Retain").updates(doomed).violated).toMatch(/against its policy/);
});

test("the claim of a pending pod gets its owner before the status is written", () => {
  const spec = { volumeClaimTemplates, persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" } };
  const set = web("StatefulSet", spec);
  const pending = () => story(spec, webPod("StatefulSet", 0, 2, { phase: "Pending" }), claim);
  expect(pending().updates(claimOf(set)).updates(set).violated).toBeNull();
  expect(pending().updates(set).violated).toBe("leaves claim data-web-0 with an owner against its policy");
});

test("a parallel set creates and removes all pods in one sync", () => {
  const parallel = (replicas: number) => story({ replicas, podManagementPolicy: "Parallel" }, pod(0), pod(1));
  const set = web("StatefulSet");
  expect(parallel(0).deletes(pod(1)).deletes(pod(0)).updates(set).violated).toBeNull();
  expect(parallel(0).deletes(pod(1)).updates(set).violated).toMatch(/leaves pod web-0 to a later sync/);
  expect(parallel(4).creates(pod(2)).updates(set).violated).toMatch(/leaves pod web-3 to a later sync/);
});

test("a pending pod gets its missing claim before the status is written", () => {
  const set = web("StatefulSet", { volumeClaimTemplates });
  const pending = () => story({ volumeClaimTemplates }, webPod("StatefulSet", 0, 2, { phase: "Pending" }));
  expect(pending().creates(claim).updates(set).violated).toBeNull();
  expect(pending().updates(set).violated).toBe("does not create the missing claim data-web-0 of a pending pod");
});

test("a claim stays with an earlier set of the same name", () => {
  const stale = claimOf(withMeta(web("StatefulSet"), { uid: "earlier" }));
  expect(story({ volumeClaimTemplates }, pod(0), stale).updates(claim).violated).toMatch(
    /from its owner StatefulSet web/,
  );
});

test("a claim is created only if it is missing, and not under a running pod that mounts it", () => {
  const spec = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data-web-0" } }] };
  const created = (seen: Loose) => story({ volumeClaimTemplates }, seen).creates(claim).violated;
  expect(created(claim)).toBe("creates claim data-web-0, which exists");
  expect(created(webPod("StatefulSet", 0, 2, { spec }))).toMatch(/has already started/);
  expect(created(webPod("StatefulSet", 0, 2, { spec, phase: "Pending" }))).toBeNull();
  expect(created(pod(0))).toBeNull();
});

test("an update of a pod restores its name label and keeps the others", () => {
  const labelled = (labels: Loose) => withMeta(pod(0), { labels });
  const repaired = (had: Loose, next: Loose) => story({}, labelled(had)).updates(next).violated;
  expect(repaired({ app: "web" }, pod(0))).toBeNull();
  expect(repaired({ app: "web" }, labelled({ app: "web" }))).toMatch(/without its name label/);
  expect(repaired({ app: "web", team: "a" }, pod(0))).toMatch(/removes another label/);
});

test("a claim is not updated if its owners are right", () => {
  expect(story({ volumeClaimTemplates }, pod(0), claim).updates(claim).violated).toBe(
    "updates claim data-web-0 without changing its owners",
  );
});

test("a claim needs no labels if its template has none, and the selector has only expressions", () => {
  const selector = { matchExpressions: [{ key: "app", operator: "Exists" }] };
  const bare = objectOf("PersistentVolumeClaim", "data-web-0");
  expect(story({ volumeClaimTemplates, selector }).creates(bare).violated).toBeNull();
});

test("a sync stops at a pod that lacks the volume of a claim that is being deleted", () => {
  const spec = { volumeClaimTemplates, podManagementPolicy: "Parallel" };
  const deleting = withMeta(claim, { deletionTimestamp: "2026-01-01T00:00:00Z" });
  const written = (seen: Loose) => story(spec, seen, deleting).updates(web("StatefulSet", spec)).violated;
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data-web-0" } }];
  expect(written(pod(0))).toBeNull();
  expect(written(webPod("StatefulSet", 0, 2, { spec: { volumes } }))).toMatch("leaves pod web-1 to a later sync");
});
