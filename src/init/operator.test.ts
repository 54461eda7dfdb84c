import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { detectOperator, renderOperatorSimulation } from "./operator.ts";

const example = (name: string) => fileURLToPath(new URL(`../../examples/${name}`, import.meta.url));

test("a kubebuilder project gets a simulation of its manager and its config folder", () => {
  const operator = detectOperator(example("go/operator"))!;
  expect(operator).toEqual({
    name: "vaults",
    program: "cmd",
    others: [],
    manifests: ["config"],
    hasSamples: true,
    usesExec: false,
  });
  const text = renderOperatorSimulation(operator, "vaults.simulation.mjs");
  expect(text).toContain('program: new URL("./cmd", import.meta.url)');
  expect(text).toContain('campaign: "faultPoints",');
  expect(text).toContain('cluster: { manifests: new URL("./config", import.meta.url) }');
});

test("a given package has to be a main package, and other projects are no operators", () => {
  expect(detectOperator(example("go/operator"), "./cmd/main.go")?.program).toBe("cmd");
  expect(() => detectOperator(example("go/operator"), "api/v1")).toThrow("api/v1: is no main package");
  expect(detectOperator(example("operator"))).toBeNull();
});

test.each([
  [
    {
      "deploy/crds/widget.yaml": "kind: CustomResourceDefinition\nspec:\n  names:\n    kind: Widget\n",
      "deploy/operator.yaml": "kind: Deployment",
      "examples/large.yaml": "kind: Widget\nspec: {a: 1, b: 2}",
      "examples/small.yaml": "kind: Widget\nspec: {a: 1}",
      "examples/stub.yaml": "kind: Widget\nspec:\n # x\n",
      "e2e-tests/widget.yaml": "kind: Widget",
    },
    ["deploy", "examples/small.yaml"],
  ],
  [
    Object.fromEntries(
      ["manager", "default/base", "samples/base"].map((part) => [`config/${part}/kustomization.yaml`, ""]),
    ),
    ["config"],
  ],
  [{}, []],
])("an operator with another layout gets its manifests (%#)", (files, manifests) => {
  const root = mkdtempSync(join(tmpdir(), "seatrial-init-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [path, text] of Object.entries({
    "go.mod": "require k8s.io/client-go v0.36.0",
    "agent/main.go": "package main\nctrl.NewManager(",
    "cmd/controller/main.go": "package main\nctrl.NewManager(",
    "api/vendor/tool/main.go": "package main\nctrl.NewManager(",
    ...files,
  })) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  expect(detectOperator(root)).toMatchObject({
    program: "cmd/controller",
    others: ["agent"],
    manifests,
    hasSamples: manifests.length > 0,
  });
});
