import { expect, test } from "vitest";
import { clusterWith } from "../scenario/schema.ts";
import { withControllersOfWorkload } from "./optional-controllers.ts";

const system = clusterWith({});
const applying = (kind: string) => ({
  system,
  workload: [{ kind: "apply", atMs: 0, session: 0, objects: [{ kind }], manifests: [] } as const],
});

test("a quota that only an operation creates has its controller", () => {
  expect(withControllersOfWorkload(applying("ResourceQuota")).config.controllers).toHaveProperty("resourcequota");
  expect(withControllersOfWorkload(applying("Deployment"))).toBe(system);
});

test("the garbage collector sees every kind whose deletion waits for it", () => {
  const hasDiscovery = (resource: string, propagation: string) =>
    "discovery" in
    withControllersOfWorkload({ system, workload: [{ kind: "delete", resource, propagation } as never] }).config
      .controllers;
  expect(hasDiscovery("serviceaccounts", "Orphan")).toBe(true);
  expect(hasDiscovery("*3", "Foreground")).toBe(true);
  expect(hasDiscovery("serviceaccounts", "Background")).toBe(false);
  expect(hasDiscovery("deployments", "Orphan")).toBe(false);
});
