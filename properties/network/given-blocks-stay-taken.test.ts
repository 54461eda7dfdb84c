import { expect, test } from "vitest";
import { emptyOrderedMap } from "../../models/kernel/index.ts";
import { ClusterHarness } from "../cluster/testing.ts";
import { TermStory } from "../workloads/lifecycle/testing.ts";
import { givenBlocksStayTaken } from "./given-blocks-stay-taken.ts";
import { node } from "./testing.ts";
import { cachesOf } from "./view-testing.ts";

const MANAGER = "controller-manager-1";

test("the block of a node that the controller sees is marked, and counted once", () => {
  const violationOf = (word: number, count: number) => {
    const blocks = { cluster: "10.244.0.0/16", prefix: 24, used: { words: [word], count } };
    const api = { ...cachesOf([node("node-1", "10.244.1.0/24")]), calls: emptyOrderedMap() };
    return new ClusterHarness(givenBlocksStayTaken, undefined, { [MANAGER]: { api } }).step(MANAGER, {
      phase: "leading",
      config: { election: { retryPeriodUs: 1 } },
      election: { identity: MANAGER, leading: true },
      slots: [{ name: "node-ipam", state: { blocks } }],
    }).violated;
  };
  expect(violationOf(0b10, 1)).toBeNull();
  expect(violationOf(0b01, 1)).toMatch("has the block 10.244.1.0/24 of node node-1 as free");
  expect(violationOf(0b10, 2)).toMatch("counts 2 blocks as taken, but has marked 1");
});

test("a new block fits the settings", () => {
  const violationOf = (podCIDR: string) =>
    new TermStory(givenBlocksStayTaken, "node-ipam", { serviceCIDR: "10.244.0.0/24" }).asks("patch", node("node-1"), {
      patch: { spec: { podCIDR } },
    }).violated;
  expect(violationOf("10.244.1.0/24")).toBeNull();
  expect(violationOf("10.244.1.0/25")).toMatch("mask size: expected 24, got 25");
  expect(violationOf("10.245.1.0/24")).toMatch("outside of the cluster");
  expect(violationOf("10.244.0.0/24")).toMatch("for services");
});
