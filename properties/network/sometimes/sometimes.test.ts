import { expect, test } from "vitest";
import { ClusterHarness } from "../../cluster/testing.ts";
import { PROCESSES, service } from "../testing.ts";
import { networkSituations } from "./index.ts";

test("situations are reached by what they are called after", () => {
  const named = (id: string) => networkSituations.find((one) => one.id === `network/sometimes/${id}`)!;
  const cleared = new ClusterHarness(named("flow-to-a-removed-endpoint-cleared"), PROCESSES);
  expect(cleared.note("proxy-1", "proxy/sync/full").reached).toBe(false);
  expect(cleared.note("proxy-1", "proxy/conntrack/flow-to-a-removed-endpoint-cleared").reached).toBe(true);
  const changed = new ClusterHarness(named("type-of-a-service-changed"), PROCESSES).put(service("a"));
  expect(changed.put(service("a", { externalIPs: ["1.1.1.1"] })).reached).toBe(false);
  expect(changed.put(service("a", { type: "NodePort" })).reached).toBe(true);
});

test("a block counts as chosen by a later leader only after another leader has chosen one", () => {
  const situation = networkSituations.find(({ id }) => id.endsWith("/block-chosen-by-a-later-leader"))!;
  const manager = "controller-manager-1";
  const harness = new ClusterHarness(situation, [manager]);
  const chooses = (identity: string) =>
    harness.step(manager, { election: { identity } }).note(manager, "controllers/node-ipam/block-allocated").reached;
  expect(["first", "first", "second"].map(chooses)).toEqual([false, false, true]);
});
