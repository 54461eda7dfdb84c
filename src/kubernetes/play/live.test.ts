import { expect, test } from "vitest";
import { TestCluster } from "../serve/testing.ts";
import { LiveCluster } from "./live.ts";
import type { PageRequest, PageUpdate } from "./protocol.ts";

test("a page of a served cluster shows Faults of clients, breaks things as Faults, and has a console", () => {
  const served = new TestCluster({ nodes: 1 });
  const live = new LiveCluster(served.cluster, served.pace.control);
  const ask = (request: PageRequest) => live.handle(request) as Extract<PageUpdate, { readonly kind: "state" }>;
  const look = () => ask({ kind: "advance", ms: 0, eventsMax: 0 });
  expect(look().sight?.nodes.map(({ status }) => status)).toEqual(["Ready"]);
  expect(look().sight).toBeNull();
  const spec = { slowDisk: { milliseconds: 1 } };
  const fault = { apiVersion: "seatrial.io/v1", kind: "Fault", metadata: { name: "slow" }, spec };
  served.create("faults.seatrial.io", fault);
  expect(look().sight?.faults).toEqual(["slow"]);
  expect(ask({ kind: "line", id: 1, text: "delete fault slow" }).printed[0]?.text).toContain('"slow" deleted');
  const incident = { kind: "power", host: "master-1" } as const;
  ask({ kind: "toggle", incident });
  served.until(() => !served.cluster.isReachable);
  expect(look().sight).toMatchObject({ incidents: [incident], faults: [] });
  ask({ kind: "toggle", incident });
  // The Fault is deleted as soon as an API server runs.
  served.until(() => look().sight !== null && served.cluster.isReachable);
  served.until(() => served.get("faults.seatrial.io", "master-1-has-no-power") === null);
  live.close();
});
