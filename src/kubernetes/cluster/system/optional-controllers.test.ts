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
