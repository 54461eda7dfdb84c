import { expect, test } from "vitest";
import { type Loose, withMeta } from "../cluster/testing.ts";
import { TermStory } from "../workloads/lifecycle/testing.ts";
import { sliceWritesMatchTheView } from "./slice-writes-match-the-view.ts";
import { node, pod } from "./testing.ts";
import { ownSlice, selecting } from "./view-testing.ts";

const RIGHT = ownSlice(["10.0.0.1", "ready"], ["10.0.0.2", "leaving"]);

const story = (spec: Loose = {}, settings: Loose = {}) =>
  new TermStory(sliceWritesMatchTheView, "endpointslice", settings).put(
    node("node-1"),
    selecting(spec),
    pod("10.0.0.1"),
    pod("10.0.0.2", { deleting: true }),
  );

test("endpoints say what their pods and their service say", () => {
  expect(story().asks("create", RIGHT).violated).toBeNull();
  expect(story().asks("create", ownSlice(["10.0.0.2", "dead"])).violated).toMatch(
    "conditions.serving: expected true, got false",
  );
  expect(story().asks("create", ownSlice(["10.0.0.3", "ready"])).violated).toMatch("not one of the service's pods");
  expect(story({ trafficDistribution: "PreferSameNode" }).asks("create", RIGHT).violated).toMatch(
    'hints: expected {"forNodes":[{"name":"node-1"}]}, got nothing',
  );
  expect(story({ ports: [{ port: 80 }] }).asks("create", RIGHT).violated).toMatch(
    'ports[0].protocol: expected "TCP", got "UDP"',
  );
});

test("a slice has its service as owner, is not too large, and is only written for a change", () => {
  expect(story().asks("create", withMeta(RIGHT, { ownerReferences: [] })).violated).toMatch("another service");
  expect(story({}, { maxEndpointsPerSlice: 1 }).asks("create", RIGHT).violated).toMatch("has 2 of 1 endpoints");
  expect(story().put(RIGHT).asks("update", RIGHT).violated).toMatch("nothing changes");
});

test("the controller waits until its cache shows its own update", () => {
  const told = { kind: "object", object: withMeta(RIGHT, { generation: 2 }) };
  const updated = () => story().put(ownSlice()).asks("update", RIGHT, {}, told).after(1);
  expect(updated().asks("update", RIGHT).violated).toMatch("does not show its own update");
  expect(
    updated()
      .put(told.object)
      .asks("update", ownSlice(["10.0.0.1", "ready"])).violated,
  ).toBeNull();
});
