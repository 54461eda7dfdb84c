import { expect, test } from "vitest";
import type { PortRule } from "../../models/proxy/types.ts";
import type { Loose } from "../cluster/testing.ts";
import { rulesMatchTheView } from "./rules-match-the-view.ts";
import { node, rule, slice } from "./testing.ts";
import { cachesOf, kernelOf, proxyHarness, selecting } from "./view-testing.ts";

const SEEN = [selecting(), slice(["10.0.0.1", "ready"], ["10.0.0.2", "leaving"]), node("node-1", "10.0.0.0/24")];
const RIGHT = rule(["10.0.0.1"], { serving: ["10.0.0.1:8080", "10.0.0.2:8080"] });

const violationOf = (rules: readonly PortRule[], objects = SEEN, more: Loose = {}) =>
  proxyHarness(rulesMatchTheView, kernelOf([])).step("proxy-1", {
    api: cachesOf(objects),
    kernel: kernelOf(rules),
    ...more,
  }).violated;

test("rules have the endpoints and the settings of their service, unless a sync is planned", () => {
  expect(violationOf([RIGHT])).toBeNull();
  expect(violationOf([{ ...RIGHT, cluster: [] }])).toMatch('cluster: expected ["10.0.0.1:8080"], got []');
  expect(violationOf([{ ...RIGHT, affinityUs: 1 }])).toMatch("affinityUs: expected 0, got 1");
  expect(violationOf([RIGHT], SEEN.slice(1))).toMatch("has rules for default/web, which it should not serve");
  expect(violationOf([], SEEN, { isFullDue: true })).toBeNull();
});

test("routes are those of the nodes", () => {
  expect(violationOf([], [node("node-2", "10.0.1.0/24")])).toMatch("has no route for 10.0.1.0/24 of node-2");
  expect(violationOf([], [])).toMatch("routes 10.0.0.0/24 to node-1, which does not have it");
});

test("nothing is written before the first lists", () => {
  expect(violationOf([RIGHT], SEEN, { api: cachesOf(SEEN, false) })).toMatch("before it has listed all");
});
