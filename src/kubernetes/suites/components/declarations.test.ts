import { expect, test } from "vitest";
import type { ClusterProperty } from "../../../../properties/cluster/cluster-property.ts";
import { Declarations } from "./declarations.ts";

const undeclared: ClusterProperty = { id: "a/b", kind: "always", source: "", monitor: () => ({}) };
const ofJobs: ClusterProperty = { ...undeclared, components: ["job"] };

test.each([
  [
    undefined,
    'the property a/b has no field components; list the components that it can judge alone, as in components: ["job"]',
  ],
  [[], "is invalid; list the components"],
  ["job", "is invalid; list the components"],
  [["job", "replicasets"], "not replicasets (did you mean replicaset?)"],
])("a built-in property with the components %j does not load", (components, message) => {
  expect(() => new Declarations([{ ...undeclared, components } as ClusterProperty])).toThrow(message);
});

test("a replacement for a built-in property judges the same components, unless it declares others", () => {
  const declarations = new Declarations([ofJobs]);
  expect(declarations.idsFor("job", [undeclared])).toEqual(["a/b"]);
  expect(declarations.idsFor("job", [{ ...undeclared, components: "cluster" }])).toEqual([]);
});

test("a situation applies only beside a property that can be violated", () => {
  const situation: ClusterProperty = { ...ofJobs, id: "a/sometimes/c", kind: "sometimes" };
  const declarations = new Declarations([ofJobs, situation]);
  expect(declarations.idsFor("job", [ofJobs, situation])).toEqual(["a/b", "a/sometimes/c"]);
  expect(declarations.idsFor("job", [situation])).toEqual([]);
});
