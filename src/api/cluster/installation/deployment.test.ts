import { expect, test } from "vitest";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { findDeployment } from "./deployment.ts";

const labelled = (...names: readonly string[]) =>
  names.map((name) => ({
    kind: "Deployment",
    metadata: { name, namespace: "default" },
    spec: { template: { metadata: { labels: { "control-plane": name } } } },
  })) as unknown as KubeObject[];

test("of several Deployments, the only one that is named like an operator is chosen", () => {
  expect(findDeployment(labelled("shop-server", "shop-controller"))?.metadata.name).toBe("shop-controller");
  expect(() => findDeployment(labelled("shop-operator", "shop-controller"))).toThrow("name the operator's own");
});
