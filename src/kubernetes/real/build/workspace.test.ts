import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { kubernetesSource } from "./workspace.ts";

test.each([
  ["a folder that does not exist", "./missing"],
  ["another Go module", "../../../../upstream"],
])("%s is refused as a checkout", (_, path) => {
  const folder = fileURLToPath(new URL(path, import.meta.url));
  expect(() => kubernetesSource(folder)).toThrow(`${folder}: expected a checkout of Kubernetes`);
});
