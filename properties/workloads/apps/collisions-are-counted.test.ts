import { expect, test } from "vitest";
import { withMeta } from "../../cluster/testing.ts";
import { collisionsAreCounted } from "./collisions-are-counted.ts";
import { SyncStory, web, webRevision, webSet } from "./testing.ts";

const EXISTS = { kind: "status", status: { status: "Failure", reason: "AlreadyExists", code: 409 } };
const counted = web("Deployment", {}, { status: { collisionCount: 1 } });

/** A set with the template of this version has the name of the new one. */
const story = (version: number) =>
  new SyncStory(collisionsAreCounted, web("Deployment"), [withMeta(webSet(version, 0), { name: "web-2" })]).creates(
    webSet(2, 1),
    EXISTS,
  );

test("a set of another template under the wanted name is a collision", () => {
  expect(story(1).updates(counted).ends().violated).toBeNull();
  expect(story(1).ends().violated).toBe("does not count that the name web-2 belongs to another set");
});

test("the wanted set itself is none", () => {
  expect(story(2).ends().violated).toBeNull();
  expect(story(2).updates(counted).violated).toBe("changes its collisionCount to 1 without a collision");
});

test.each(["StatefulSet", "DaemonSet"])("a %s counts only a revision of another template", (kind) => {
  const violation = (version: number, collisionCount: number) =>
    new SyncStory(collisionsAreCounted, web(kind))
      .creates(webRevision(kind, 2), EXISTS)
      .gets(withMeta(webRevision(kind, version), { name: "v2" }))
      .updates(web(kind, {}, { status: { collisionCount } })).violated;
  expect([violation(1, 1), violation(2, 0)]).toEqual([null, null]);
  expect(violation(1, 0)).toBe("writes the wrong collisionCount: expected 1, got 0");
  expect(violation(2, 1)).toBe("writes the wrong collisionCount: expected 0, got 1");
});

test("a DaemonSet must count a collision, unless its cached count is stale", () => {
  const counting = (collisionCount: number) => web("DaemonSet", {}, { status: { collisionCount } });
  const collided = () =>
    new SyncStory(collisionsAreCounted, counting(0))
      .creates(webRevision("DaemonSet", 2), EXISTS)
      .gets(withMeta(webRevision("DaemonSet", 1), { name: "v2" }));
  expect(collided().ends().violated).toBe("does not count the collision with v2");
  expect(collided().gets(counting(0)).ends().violated).toBe("does not count the collision with v2");
  expect(collided().gets(counting(0)).updates(counting(1)).ends().violated).toBeNull();
  expect(collided().gets(counting(1)).ends().violated).toBeNull();
  expect(collided().gets(counting(1)).updates(counting(2)).violated).toMatch("collisionCount: expected 1, got 2");
});
