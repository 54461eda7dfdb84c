import { describe, expect, test } from "vitest";
import { sentenceOf } from "../../../../engine/checkers/remarks.ts";
import { sampleArbitrary } from "../../../../engine/harness/suite/fast-check.ts";
import type { ResourceStep } from "../../cluster/suite.ts";
import { editsOf } from "./edits.ts";
import { resourceWorkloads } from "./index.ts";
import { nodeWorkloads } from "./nodes.ts";
import { creation } from "./steps.ts";

function definition(kind: string, plural: string, properties: object) {
  const openAPIV3Schema = { type: "object", properties: { spec: { type: "object", properties } } };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.example.com` },
    spec: {
      group: "example.com",
      scope: "Namespaced",
      names: { kind, plural },
      versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema } }],
    },
  };
}

const DEFINITIONS = [
  definition("Store", "stores", {
    replicas: { type: "integer", minimum: 3, maximum: 4 },
    disk: { type: "object", default: { size: "10Gi" }, properties: { size: { type: "string" } } },
    proxy: { type: "object", properties: { enabled: { type: "boolean" } } },
    engine: { type: "string", enum: ["a", "b"], "x-kubernetes-validations": [{ rule: "self == oldSelf" }] },
    port: { type: "integer" },
  }),
  definition("Backup", "backups", { store: { type: "string" } }),
];
const resource = (kind: string, name: string, spec: object) => ({
  apiVersion: "example.com/v1",
  kind,
  metadata: { name },
  spec,
});
const STORE = resource("Store", "main", { replicas: 3, engine: "a", port: 80 });

describe("workloads from samples", () => {
  test("each kind of edit that the schema and its rules allow gets a workload", () => {
    const { listed, remarks } = resourceWorkloads(undefined, DEFINITIONS, [STORE])!;
    expect(listed.map(({ name }) => name)).toEqual([
      "Store main: create, delete, re-create",
      "Store main: create, set spec.replicas to 4 and back",
      'Store main: create, set spec.disk.size to "20Gi"',
      "Store main: create, set spec.proxy.enabled to true and back",
      "Store main: create, set spec.proxy to {} and back",
    ]);
    expect(listed[3]!.steps.slice(1)).toMatchObject([
      { resource: "stores.example.com", namespace: "default", patch: { spec: { proxy: { enabled: true } } } },
      { patch: { spec: { proxy: null } } },
    ]);
    expect(remarks.map(sentenceOf)).toEqual(["no workload creates backups.example.com, of which there is no sample"]);
  });

  test("a null in a schema below `items` is an empty schema", () => {
    const oneOf = [{ properties: { colour: null }, required: ["colour"] }];
    const items = { type: "object", properties: { colour: { type: "string" } }, oneOf };
    const lamps = definition("Lamp", "lamps", { bulbs: { type: "array", items } });
    const countWith = (bulb: object) =>
      resourceWorkloads(undefined, [lamps], [resource("Lamp", "one", { bulbs: [bulb] })])!.listed.length;
    expect(countWith({ colour: "red" })).toBeGreaterThan(0);
    expect(countWith({})).toBe(0);
  });

  test("a sample with the name of another sample or of an installed object gets a workload of its own", () => {
    const larger = resource("Store", "main", { replicas: 4 });
    const { listed, samples } = resourceWorkloads(undefined, DEFINITIONS, [STORE, STORE, larger])!;
    expect(samples).toHaveLength(2);
    const own = listed.find(({ name }) => name === "Store main (no. 2): create, delete, re-create");
    expect(own?.steps[0]).toMatchObject({ objects: [larger] });
    const installed = { ...STORE, metadata: { name: "main", namespace: "default" } };
    const appliedOf = (sample: object) => resourceWorkloads(undefined, [...DEFINITIONS, installed], [sample])!.samples;
    expect([appliedOf(STORE), appliedOf(larger)]).toMatchObject([[], [{ object: larger }]]);
  });

  test("samples come before the custom resources that the manifests install", () => {
    const { listed } = resourceWorkloads(undefined, [...DEFINITIONS, resource("Backup", "daily", {})], [STORE])!;
    expect(listed.findIndex(({ name }) => name.startsWith("Backup daily"))).toBe(5);
  });

  test("of the installed resources, workloads edit those that a sample names, and re-create one of each other kind", () => {
    const objects = [...DEFINITIONS, resource("Store", "spare", {}), STORE];
    const namesWith = (spec: object) => {
      const { listed, generated, remarks } = resourceWorkloads(undefined, objects, [resource("Backup", "b", spec)])!;
      expect(remarks.map(sentenceOf)).toEqual([expect.stringContaining("no workload edits Store spare")]);
      const all = [...listed, ...Array.from({ length: 10 }, (_, i) => sampleArbitrary(generated!, 1, i))];
      return all.map(({ name }) => name).filter((name) => name.startsWith("Store"));
    };
    expect(namesWith({})).toEqual(["Store spare: create, delete, re-create"]);
    expect(new Set(namesWith({ store: "main" }).map((name) => name.split(":")[0]))).toEqual(new Set(["Store main"]));
  });

  test("samples of one kind are also created with one command, early", () => {
    const other = resource("Store", "other", { replicas: 3 });
    const { listed } = resourceWorkloads(undefined, DEFINITIONS, [STORE, other])!;
    expect(listed[2]).toMatchObject({
      name: "Store main and other: create together, delete main",
      steps: [{ objects: [STORE, other] }, { kind: "delete", name: "main" }],
    });
  });

  test("a node gets the condition and the label that a sample names", () => {
    const spec = {
      conditions: [{ type: "Ready" }, { type: "CniReady" }],
      nodeSelector: { matchLabels: { pool: "gpu" } },
    };
    const steps = [creation({ object: resource("Store", "main", spec) as never })];
    expect(nodeWorkloads({ name: "", steps }, "node-1")[1]!.steps).toMatchObject([
      { kind: "taint" },
      { kind: "apply" },
      { subresource: "status", patch: { status: { conditions: [{ type: "CniReady", status: "True" }] } } },
      { patch: { metadata: { labels: { pool: "gpu" } } } },
    ]);
  });

  test("generated workloads vary, and keep to limits, rules and ports", () => {
    const { generated } = resourceWorkloads(undefined, DEFINITIONS, [STORE])!;
    const names = Array.from({ length: 40 }, (_, i) => sampleArbitrary(generated!, 1, i).name);
    expect(new Set(names).size).toBeGreaterThan(20);
    expect(names.filter((name) => /engine|port|replicas to [^34]|re-create, delete, re-create/.test(name))).toEqual([]);
  });

  test("a resource that exists from the start is not applied again", () => {
    const { listed } = resourceWorkloads(undefined, [...DEFINITIONS, STORE])!;
    expect(listed[0]!.steps).toMatchObject([{ kind: "delete" }, { kind: "apply" }]);
  });

  test("one that names another is also created again after it", () => {
    const backup = resource("Backup", "daily", { store: "main" });
    const together = (first: readonly object[], samples: readonly object[]) =>
      resourceWorkloads(undefined, [...DEFINITIONS, ...first], samples)!.listed.filter(({ name }) => /with/.test(name));
    expect(together([STORE, backup], [])).toMatchObject([
      { steps: [{ kind: "delete", name: "daily" }, { name: "main" }, { objects: [STORE] }, { objects: [backup] }] },
    ]);
    const deletions = [{ name: "daily" }, { name: "main" }];
    const creations = [{ objects: [STORE] }, { objects: [backup] }];
    expect(together([], [STORE, backup])).toMatchObject([{ steps: [...creations, ...deletions, ...creations] }]);
  });

  test.each([
    [{ image: "example.com:5000/db:1.2.9-alpine3" }, ["example.com:5000/db:1.2.10-alpine3"]],
    [{ template: { spec: { containers: [{ image: "web:v2" }] } }, version: "8.0" }, ["web:v3", "8.1"]],
    [{ image: "example.com:5000/db", initImage: "db@sha256:12", apiVersion: "v1", labels: { version: "1" } }, []],
  ])("images and versions are upgraded: %j", (spec, expected) => {
    expect(editsOf({ ...STORE, spec } as never, {}).flatMap(({ values }) => values)).toEqual(expected);
  });

  test("without a custom resource, workloads act on the samples of built-in kinds, and edit their texts", () => {
    const metadata = { name: "a", namespace: "team" };
    const samples = [
      { apiVersion: "v1", kind: "Namespace", metadata: { name: "team" } },
      { apiVersion: "v1", kind: "ConfigMap", metadata, data: { size: "9", mode: "fast" } },
      { apiVersion: "v1", kind: "Secret", metadata, data: { token: btoa("***") } },
    ];
    const { listed } = resourceWorkloads(undefined, samples, [], "default", samples)!;
    expect(listed.map(({ name }) => name)).toEqual([
      "ConfigMap a: create, delete, re-create",
      "Secret a: create, delete, re-create",
      "ConfigMap a: create, change data.size and back",
      "Secret a: create, change data.token and back",
      "ConfigMap a: create, remove data.size and add it again",
      expect.stringMatching(/^Secret a: create, set data.added/),
      'ConfigMap a: create, set data.added to "2" and back',
    ]);
    expect(listed[2]!.steps).toMatchObject([
      { resource: "configmaps", namespace: "team", patch: { data: { size: "10" } } },
      { patch: { data: { size: "9" } } },
    ]);
    const withCustom = resourceWorkloads(undefined, [...DEFINITIONS, ...samples], [STORE], "default", samples)!;
    expect(withCustom.listed.filter(({ name }) => !name.startsWith("Store"))).toEqual([]);
  });

  test("steps may act on built-in kinds, and wait", () => {
    const create = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "c" } };
    const stepsOf = (...w: ResourceStep[]) => resourceWorkloads({ w })!.listed[0]!.steps;
    expect(
      stepsOf({ create }, { edit: "c", patch: { data: { a: "2" } } }, { wait: "1m30s" }, { delete: "c" }),
    ).toMatchObject([
      { kind: "apply" },
      { kind: "patch", resource: "configmaps", namespace: "default" },
      { kind: "wait", durationMs: 90_000 },
      { kind: "delete", resource: "configmaps" },
    ]);
    expect(() => stepsOf({ wait: "3h" })).toThrow("expected a duration from 1s to 2h");
    expect(() => stepsOf({ create: { ...create, data: { "a b": "" } } })).toThrow("ConfigMap c is invalid");
  });

  test("a sample of a built-in kind exists from the start, unless the first step on it creates it", () => {
    const samples = ["a", "b"].map((name) => ({
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name, namespace: "default" },
    }));
    const laterIn = (...w: ResourceStep[]) =>
      resourceWorkloads({ w }, samples, [], "default", samples)!.listed[0]!.createdLater;
    expect(laterIn({ create: "a" }, { delete: "b" }, { create: "b" })).toEqual(["v1/ConfigMap default/a"]);
    expect(laterIn({ create: samples[1]! })).toEqual(["v1/ConfigMap default/b"]);
    expect(laterIn({ edit: "a", patch: { data: { a: "1" } } })).toEqual([]);
  });

  test("a sample comes after the one that it names, and an invalid one is named", () => {
    const samples = [resource("Backup", "daily", { store: "main" }), STORE, resource("Store", "big", { replicas: 9 })];
    const { listed, unusedSamples } = resourceWorkloads(undefined, DEFINITIONS, samples)!;
    expect(listed[0]!.steps.slice(0, 2)).toMatchObject([{ objects: [STORE] }, { objects: [samples[0]] }]);
    expect(unusedSamples).toEqual([
      expect.stringMatching(/Store big, because it is invalid: spec.replicas: .* less than or equal to 4/),
    ]);
  });
});

describe("the user's workloads", () => {
  const listed = (...steps: ResourceStep[]) => resourceWorkloads({ w: steps }, DEFINITIONS, [STORE], "team")!.listed;

  test("steps become operations", () => {
    const patch = { spec: { replicas: 4 } };
    expect(listed({ create: "main" }, { edit: "Store/main", patch }, { delete: "main" })[0]!.steps).toMatchObject([
      { kind: "apply", objects: [{ metadata: { namespace: "team" } }] },
      { kind: "patch", namespace: "team", patch },
      { kind: "delete", name: "main", wait: true },
    ]);
  });

  test.each<[ResourceStep, RegExp]>([
    [{ delete: "mian" }, /"mian" is no object that exists at this step; there is Store\/main/],
    [{ edit: "main", patch: { spec: { engine: "b" } } }, /resources\["w"\]\[1\]: Store main is invalid: spec.engine/],
    [{ create: resource("Shop", "a", {}) }, /do not define the kind Shop/],
  ])("a mistake is named: %j", (step, message) => {
    expect(() => listed({ create: "main" }, step)).toThrow(message);
  });
});
