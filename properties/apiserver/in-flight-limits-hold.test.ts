import { expect, test } from "vitest";
import { emptyOrderedMap, mapSet } from "../../models/kernel/index.ts";
import { updateRequest } from "../../models/machinery/client/requests.ts";
import { statusResponse, tooManyRequests } from "../../models/machinery/status.ts";
import { ClusterHarness, type Loose } from "../cluster/testing.ts";
import { inFlightLimitsHold } from "./in-flight-limits-hold.ts";
import { podA } from "./testing.ts";

test("a write is refused exactly at the limit", () => {
  const request = updateRequest(podA);
  const flights = (count: number) =>
    ["x", "y", "z"].slice(0, count).reduce((map, id) => mapSet(map, id, { request }), emptyOrderedMap<object>());
  const received = (before: number, after: number) => {
    const config = { writesInFlightMax: 2, readsInFlightMax: 2 };
    const state = { config, reflector: { phase: "ready" }, flights: flights(before) };
    const input = { kind: "receive", message: { kind: "apiCall", id: "kubectl-1", request } } as Loose;
    return new ClusterHarness(inFlightLimitsHold, undefined, { "api-1": state }).step(
      "api-1",
      { flights: flights(after) },
      input,
    );
  };
  const refusal = statusResponse(tooManyRequests("", 1));
  expect(received(2, 2).answer("kubectl-1", refusal).violated).toBeNull();
  expect(received(1, 1).answer("kubectl-1", refusal).violated).toMatch(/handles 1 of 2/);
  expect(received(2, 3).violated).toMatch(/more than 2 writes/);
});
