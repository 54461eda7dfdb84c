import { expect, test } from "vitest";
import type { Loose } from "../../cluster/testing.ts";
import { requested, requestedInScores } from "./requests.ts";

const container = (name: string, cpu: string, more: Loose = {}) => ({
  name,
  resources: { requests: { cpu } },
  ...more,
});

test("a container holds the most of what it requests, has and was promised, unless the request is infeasible", () => {
  const spec = { containers: [container("main", "2")] };
  const held = (has: string, promised: string, reason = "Deferred") => {
    const containerStatuses = [container("main", has, { allocatedResources: { cpu: promised } })];
    const pod: Loose = { spec, status: { containerStatuses, conditions: [{ type: "PodResizePending", reason }] } };
    return [requested(pod, "cpu"), requestedInScores(pod, "cpu")];
  };
  expect(held("1", "1")).toEqual([2000, 2000]);
  expect(held("3", "1")).toEqual([3000, 3000]);
  expect(held("1", "4")).toEqual([4000, 4000]);
  expect(held("1", "500m", "Infeasible")).toEqual([1000, 1000]);
});

test("the status of an init container counts only if it is a sidecar", () => {
  const held = (more: Loose) => {
    const spec = { containers: [], initContainers: [container("init", "1", more)] };
    return requested({ spec, status: { initContainerStatuses: [container("init", "3")] } } as Loose, "cpu");
  };
  expect(held({})).toBe(1000);
  expect(held({ restartPolicy: "Always" })).toBe(3000);
});
