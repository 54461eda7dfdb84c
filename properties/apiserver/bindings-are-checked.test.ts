import { expect, test } from "vitest";
import { bindRequest } from "../../models/machinery/client/requests.ts";
import { conflict, statusResponse } from "../../models/machinery/status.ts";
import { ClusterHarness, type Loose, podOf } from "../cluster/testing.ts";
import { bindingsAreChecked } from "./bindings-are-checked.ts";
import { podA } from "./testing.ts";

const SUCCESS: Loose = { status: "Success", code: 201 };

test("a second binding is refused", () => {
  const second = (status: Loose) => {
    const run = new ClusterHarness(bindingsAreChecked).put(podOf("a"));
    const bind = () => run.call("scheduler-1", bindRequest(podA, "node-1"));
    const first = bind();
    const next = bind();
    run.put(podA).answer(first, statusResponse(SUCCESS));
    run.answer(next, statusResponse(status));
    return run.violated;
  };
  expect(second(conflict("pods", "a"))).toBeNull();
  expect(second(SUCCESS)).toMatch(/second binding/);
});

test("a pod that is gated or being deleted gets no node", () => {
  const binding = (options: Loose) =>
    new ClusterHarness(bindingsAreChecked).put(podOf("a", options)).put(podA).violated;
  expect(binding({ deleting: true })).toMatch(/being deleted/);
  expect(binding({ spec: { schedulingGates: [{ name: "hold" }] } })).toMatch(/scheduling gates/);
});
