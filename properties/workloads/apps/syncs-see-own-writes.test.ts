import { expect, test } from "vitest";
import { withMeta } from "../../cluster/testing.ts";
import { syncsSeeOwnWrites } from "./syncs-see-own-writes.ts";
import { SyncStory, web, webPod } from "./testing.ts";

/** One sync creates a pod that gets this version, and the next one writes the status. */
function afterCreating(resourceVersion: string): string | null {
  const pod = withMeta(webPod("ReplicaSet", 0), { resourceVersion });
  return new SyncStory(syncsSeeOwnWrites, web("ReplicaSet")).creates(pod).ends().updates(web("ReplicaSet")).violated;
}

test("the next sync waits until the cache has come to the version of a new pod", () => {
  expect(afterCreating("1")).toBeNull();
  expect(afterCreating("9999")).toBe("begins a sync before its cache of pods shows its write of web-0");
});

test("a ReplicaSet does not repeat a deletion that its cache has yet to show", () => {
  const first = webPod("ReplicaSet", 0);
  const second = webPod("ReplicaSet", 1);
  const afterDeleting = () =>
    new SyncStory(syncsSeeOwnWrites, web("ReplicaSet"), [first, second]).deletes(first).ends();
  expect(afterDeleting().deletes(second).violated).toBeNull();
  expect(afterDeleting().deletes(first).violated).toBe("deletes pod web-0 again before its cache shows the deletion");
});

test.each(["ReplicaSet", "Job"])("a %s waits for the patch of a pod that it then controls", (kind) => {
  const afterPatching = (more: object) =>
    new SyncStory(syncsSeeOwnWrites, web(kind))
      .patches(withMeta(webPod(kind, 0, 2, more), { resourceVersion: "9999" }), {})
      .ends()
      .updates(web(kind)).violated;
  expect(afterPatching({})).toBe("begins a sync before its cache of pods shows its write of web-0");
  expect(afterPatching({ owner: undefined })).toBeNull();
});

test("a deletion may be repeated after a shortened timeout of the expectations", () => {
  const pod = webPod("ReplicaSet", 0);
  const repeatedAfter = (seconds: number) =>
    new SyncStory(syncsSeeOwnWrites, web("ReplicaSet"), [pod], { expectationsTimeoutUs: 5_000_000 })
      .deletes(pod)
      .ends()
      .after(seconds)
      .deletes(pod).violated;
  expect(repeatedAfter(4)).toMatch("deletes pod web-0 again");
  expect(repeatedAfter(5)).toBeNull();
});

test("the clean-up of an orphan excuses only a Job that has the name of its owner", () => {
  const afterOrphanOf = (name: string) => {
    const orphan = webPod("Job", 1, 2, { owner: withMeta(web("Job"), { name, uid: "earlier" }) });
    return new SyncStory(syncsSeeOwnWrites, web("Job"))
      .creates(withMeta(webPod("Job", 0), { resourceVersion: "9999" }))
      .ends()
      .turnsTo("orphan:default/web-1")
      .patches(orphan, {})
      .ends()
      .turnsTo("default/web")
      .updates(web("Job")).violated;
  };
  expect(afterOrphanOf("web")).toBeNull();
  expect(afterOrphanOf("other")).toMatch("begins a sync before its cache of pods shows its write");
});
