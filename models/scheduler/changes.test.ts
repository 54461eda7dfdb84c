import { expect, test } from "vitest";
import type { Pod } from "../machinery/kinds/index.ts";
import { podEvents } from "./changes.ts";

function withSidecar(cpu: string): Pod {
  const sidecar = { name: "sidecar", restartPolicy: "Always", resources: { requests: { cpu } } } as const;
  const spec = { nodeName: "n1", containers: [{ name: "main" }], initContainers: [sidecar] };
  return { apiVersion: "v1", kind: "Pod", metadata: { name: "web" }, spec };
}

test("a sidecar that requests less scales its pod down", () => {
  const actions = (from: string, to: string) =>
    podEvents(withSidecar(from), withSidecar(to)).map(({ action }) => action);
  expect(actions("2", "1")).toEqual(["updateScaleDown"]);
  expect(actions("1", "2")).toEqual(["updateOther"]);
});
