import { describe, expect, test } from "vitest";
import { ClusterHarness, type Loose, objectOf, withMeta } from "../cluster/testing.ts";
import { CLEANUP, definitionsOutliveTheirObjects } from "./definitions-outlive-their-objects.ts";
import { definitionsSettle } from "./definitions-settle.ts";

const NAMES = { plural: "widgets", kind: "Widget", shortNames: ["w"], categories: ["all"] };
const ESTABLISHED = [{ type: "Established", status: "True" }];

function definitionOf(spec: Loose = {}, status: Loose = {}): Loose {
  const { group = "example.com", names = NAMES } = spec;
  const more = { spec: { ...spec, group, names }, status };
  return objectOf("CustomResourceDefinition", `${names.plural}.${group}`, more, "apiextensions.k8s.io/v1");
}

const deleted = (object: Loose, ...finalizers: readonly string[]) =>
  withMeta(object, { deletionTimestamp: "2026-01-01T00:00:00Z", finalizers });
const definition = definitionOf({}, { acceptedNames: NAMES, conditions: ESTABLISHED });
const widget = objectOf("Widget", "a", {}, "example.com/v1");

describe("definitions-outlive-their-objects", () => {
  const SAID = "definition widgets.example.com is released while it has the object default/a";
  const harness = () =>
    new ClusterHarness(definitionsOutliveTheirObjects).put(definition).put(widget).put(deleted(definition, CLEANUP));

  test("a definition goes, or loses its finalizer, only after its objects", () => {
    expect(harness().remove(widget).remove(definition).violated).toBeNull();
    expect(harness().put(deleted(definition, CLEANUP, "example.com/other")).violated).toBeNull();
    expect(harness().remove(definition).violated).toBe(SAID);
    expect(harness().put(deleted(definition, "example.com/other")).violated).toBe(SAID);
  });

  test("an object that was created during the deletion may stay", () => {
    const run = harness()
      .remove(widget)
      .put(withMeta(widget, { uid: "late" }));
    expect(run.put(deleted(definition, CLEANUP)).remove(definition).violated).toBeNull();
  });
});

describe("definitions-settle", () => {
  const pending = (...objects: readonly Loose[]) =>
    objects.reduce((run: ClusterHarness, object) => run.put(object), new ClusterHarness(definitionsSettle)).pending;

  test("a definition gets its names, unless another of its group has one of them", () => {
    const SAID = "definition widgets.example.com does not get its names, although they are free";
    const rival = (more: Loose, group = "example.com") => {
      const names = { plural: "gadgets", kind: "Gadget", ...more };
      return definitionOf({ group, names }, { acceptedNames: names, conditions: ESTABLISHED });
    };
    expect(pending(definition)).toBeNull();
    expect(pending(definitionOf())).toBe(SAID);
    expect(pending(definitionOf(), rival({ shortNames: ["w"] }))).toBeNull();
    expect(pending(definitionOf(), rival({ shortNames: ["w"] }, "example.org"))).toBe(SAID);
    expect(pending(definitionOf(), rival({ categories: ["all"] }))).toBe(SAID);
  });

  test("it is then established, unless it has a conversion webhook", () => {
    const status = { acceptedNames: NAMES, conditions: [{ type: "Established", status: "False" }] };
    expect(pending(definitionOf({}, status))).toMatch(/has its names, but is not established$/);
    expect(pending(definitionOf({ conversion: { webhook: {} } }, status))).toBeNull();
  });

  test("a deleted definition has its objects deleted, and waits only for finalizers of others", () => {
    expect(pending(deleted(definition, CLEANUP), widget)).toMatch(/is deleted, but not its object default\/a$/);
    expect(pending(deleted(definition, CLEANUP), deleted(widget, "example.com/other"))).toBeNull();
    expect(pending(deleted(definition, CLEANUP))).toMatch(/is deleted and has no objects, but stays$/);
    expect(pending(deleted(definition, "example.com/other"))).toBeNull();
  });
});
