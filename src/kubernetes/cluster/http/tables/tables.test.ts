import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { wallOf } from "../../../../../models/machinery/time.ts";
import { tableOf } from "./index.ts";

const NOW = wallOf("2000-01-01T00:00:00Z");

const linesOf = (path: string) =>
  readFileSync(new URL(`../../../../../upstream/${path}`, import.meta.url), "utf8")
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));

test("columns and cells are those of the real API server", () => {
  const real = linesOf("results/tables.jsonl");
  for (const [i, object] of linesOf("tables/objects.jsonl").entries()) {
    const { columnDefinitions, rows } = tableOf([object], { ...object, wallUs: NOW });
    const { cells, columns } = real[i];
    expect(rows[0]!.cells, `${object.kind} ${object.metadata.name}`).toEqual(cells);
    // They are only recorded for the first object of a kind.
    if (columns !== undefined) expect(columnDefinitions, object.kind).toEqual(columns);
  }
});

const definition = (additionalPrinterColumns?: object[]) => ({
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "widgets.example.com" },
  spec: { versions: [{ name: "v1", additionalPrinterColumns }] },
});
const widget = {
  apiVersion: "example.com/v1",
  kind: "Widget",
  metadata: { name: "w", creationTimestamp: "1999-12-31T23:59:00Z", labels: { "a.b/last-seen": "now" } },
  spec: { size: 2.5, list: [1, 2], on: true, since: "1999-12-31T23:00:00Z", when: "soon" },
  status: { conditions: [{ type: "Other" }, { type: "Ready", status: "False" }] },
};

test("the cells of a custom resource come from where its definition says", () => {
  const column = (name: string, type: string, jsonPath: string) => ({ name, type, jsonPath });
  const columns = [
    column("Ready", "string", '.status.conditions[?(@.type=="Ready")].status'),
    column("Size", "integer", ".spec.size"),
    column("Exact", "number", ".spec.size"),
    column("On", "boolean", ".spec.on"),
    column("List", "string", ".spec.list"),
    column("Second", "integer", ".spec.list[1]"),
    column("Label", "string", ".metadata.labels.a\\.b/last-seen"),
    column("Since", "date", ".spec.since"),
    column("When", "date", ".spec.when"),
    column("Missing", "string", ".spec.nothing.here"),
    column("Broken", "string", ".spec["),
  ];
  const table = tableOf([widget], { ...widget, wallUs: NOW, definition: definition(columns) });
  expect(table.columnDefinitions?.map(({ name }) => name)).toEqual(["Name", ...columns.map(({ name }) => name)]);
  expect(table.rows[0]!.cells).toEqual(["w", "False", 2, 2.5, true, "[1,2]", 2, "now", "60m", "<invalid>", null, null]);
});

test("a custom resource shows its age if its definition names no columns, or is missing", () => {
  for (const one of [definition(), undefined]) {
    const { columnDefinitions, rows } = tableOf([widget], { ...widget, wallUs: NOW, ...(one && { definition: one }) });
    expect([columnDefinitions?.map(({ name }) => name), rows[0]!.cells]).toEqual([
      ["Name", "Age"],
      ["w", "60s"],
    ]);
  }
});

test("other kinds show their names and when they were created", () => {
  const role = { apiVersion: "rbac.authorization.k8s.io/v1", kind: "Role", metadata: widget.metadata };
  const table = tableOf([role], { ...role, wallUs: NOW, includeObject: "Object", list: { resourceVersion: "7" } });
  expect(table).toMatchObject({ metadata: { resourceVersion: "7" }, rows: [{ object: role }] });
  expect(table.columnDefinitions?.map(({ name }) => name)).toEqual(["Name", "Created At"]);
  expect(table.rows[0]!.cells).toEqual(["w", "1999-12-31T23:59:00Z"]);
});

test("a row has the metadata of its object, the object, or nothing", () => {
  const rowsOf = (request: object) => tableOf([widget], { ...widget, wallUs: NOW, ...request });
  expect(rowsOf({}).rows[0]!.object).toEqual({
    kind: "PartialObjectMetadata",
    apiVersion: "meta.k8s.io/v1",
    metadata: widget.metadata,
  });
  expect(rowsOf({ includeObject: "None", noHeaders: true })).toMatchObject({
    columnDefinitions: null,
    rows: [{ object: null }],
  });
});
