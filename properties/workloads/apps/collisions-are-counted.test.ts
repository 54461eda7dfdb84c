import { expect, test } from "vitest";
import { withMeta } from "../../cluster/testing.ts";
import { collisionsAreCounted } from "./collisions-are-counted.ts";
import { SyncStory, web, webSet } from "./testing.ts";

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
