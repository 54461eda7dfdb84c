import { expect, test } from "vitest";
import type { KubeObject } from "../../../../../models/machinery/kinds/index.ts";
import { sentenceOf } from "../../../../engine/checkers/remarks.ts";
import { findDeployment, guessOtherOperator, podOf, remarksOfChoice } from "./deployment.ts";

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
  const remarksOf = (objects: readonly KubeObject[]) =>
    remarksOfChoice(objects, findDeployment(objects)!).map(sentenceOf);
  expect(remarksOf(labelled("shop-server", "shop-controller"))).toEqual([
    expect.stringMatching(/in place of the Deployment default\/shop-controller, .* default\/shop-server instead$/),
  ]);
  expect(remarksOf(labelled("shop-server"))).toEqual([]);
});

test.each(["StatefulSet", "DaemonSet"])("a %s stands in for a Deployment only if it is named", (kind) => {
  const sets = labelled("shop", "agent").map((one) => ({ ...one, kind }));
  const single = sets.slice(0, 1);
  expect([single, sets, [...single, ...labelled("web")]].map(guessOtherOperator)).toEqual(["default/shop", null, null]);
  expect(findDeployment(single)).toBeNull();
  expect(findDeployment(sets, "agent")).toBe(sets[1]);
  for (const wanted of [undefined, "shop"])
    expect(findDeployment([...single, ...labelled("shop")], wanted)?.kind).toBe("Deployment");
});

test("the pod of a StatefulSet has a volume for each claim", () => {
  const spec = { template: { spec: {} }, volumeClaimTemplates: [{ metadata: { name: "stock" } }] };
  const set = { apiVersion: "apps/v1", kind: "StatefulSet", metadata: { name: "shop" }, spec };
  expect(podOf(findDeployment([set], "shop")!, "operator-1").spec.volumes).toEqual([{ name: "stock", emptyDir: {} }]);
});
