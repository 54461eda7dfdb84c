import { expect, test } from "vitest";
import type { KubeObject } from "../../machinery/kinds/index.ts";
import { ControllerHarness } from "../testing/harness.ts";
import { customResourceCleanup } from "./index.ts";

test("objects of a custom resource go with its definition, unless it is defined again", () => {
  const name = "widgets.example.com";
  const definition: KubeObject = {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name },
  };
  const d = new ControllerHarness(customResourceCleanup);
  d.show(definition);
  d.hide(definition);
  expect(d.queue).toEqual([name]);
  expect(d.sync(name)).toMatchObject({ verb: "deletecollection", resource: name, namespace: "" });
  const again = new ControllerHarness(customResourceCleanup);
  again.show(definition);
  expect(again.sync(name)).toEqual({ kind: "done" });
});
