import { expect, test } from "vitest";
import type { KubeObject } from "../../../../../models/machinery/kinds/index.ts";
import { findDeployment, remarksOfChoice } from "./deployment.ts";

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

test("a choice by the name says what else could be meant", () => {
  const remarksOf = (objects: readonly KubeObject[]) => remarksOfChoice(objects, findDeployment(objects)!);
  expect(remarksOf(labelled("shop-server", "shop-controller"))).toEqual([
    expect.stringMatching(/in place of the Deployment default\/shop-controller, .* default\/shop-server instead$/),
  ]);
  expect(remarksOf(labelled("shop-server"))).toEqual([]);
});
