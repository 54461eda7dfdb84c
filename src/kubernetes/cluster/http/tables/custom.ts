import { jsonpath } from "json-p3";
import type { Definition } from "../../../../../models/apiserver/kinds/custom/schema.ts";
import type { KubeObject } from "../../../../../models/machinery/kinds/index.ts";
import { wallOf } from "../../../../../models/machinery/time.ts";
import { AGE_COLUMN, NAME_COLUMN } from "./columns.ts";
import type { Age, Cell, TableColumn } from "./table.ts";

/** A column that a CustomResourceDefinition asks for (`additionalPrinterColumns`). */
interface PrinterColumn extends Partial<TableColumn> {
  readonly jsonPath?: string;
}

const DEFAULT: readonly PrinterColumn[] = [{ ...AGE_COLUMN, type: "date", jsonPath: ".metadata.creationTimestamp" }];

/**
 * Columns and cells of custom resources (apiextensions-apiserver pkg/registry/customresource/tableconvertor).
 *
 * @param definition their CustomResourceDefinition, if there is one
 * @param version `v1beta1`
 */
export function customTable(definition: KubeObject | undefined, version: string) {
  const { versions = [] } = (definition as Definition | undefined)?.spec ?? {};
  const asked = versions.find(({ name }) => name === version)?.additionalPrinterColumns ?? [];
  const added: readonly PrinterColumn[] = asked.length === 0 ? DEFAULT : asked;
  const columns = added.map(({ name = "", type = "string", format = "", description = "", priority = 0 }) => ({
    name,
    type,
    format,
    description,
    priority,
  }));
  const finders = added.map(({ jsonPath }) => compileJsonPath(jsonPath!));
  return {
    columns: [NAME_COLUMN, ...columns],
    cells: (object: KubeObject, age: Age): readonly Cell[] => [
      object.metadata.name,
      ...columns.map(({ type }, i) => cellOf(type, finders[i]!(object)[0] ?? null, age)),
    ],
  };
}

/**
 * Compiles a JSONPath, such as `.status.phase`, into a function that returns the matching values. An invalid path
 * matches nothing.
 */
export function compileJsonPath(path: string): (object: KubeObject) => readonly Cell[] {
  try {
    const query = jsonpath.compile(standardPath(path));
    return (object) => query.query(object as never).values() as unknown as readonly Cell[];
  } catch {
    return () => [];
  }
}

/**
 * Converts a Kubernetes JSONPath to the syntax of RFC 9535. Kubernetes' syntax omits the leading `$`, escapes dots with
 * a backslash, and allows names such as `.last-seen`.
 */
function standardPath(path: string): string {
  const parts = /'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|(\.\.?)((?:\\.|[\w/-])+)/g;
  const rest = path.replace(parts, (whole: string, dots?: string, name?: string) =>
    name === undefined ? whole : `${dots === ".." ? ".." : ""}[${JSON.stringify(name.replace(/\\(.)/g, "$1"))}]`,
  );
  return `$${rest}`;
}

function cellOf(type: string, value: Cell, age: Age): Cell {
  if (value === null) return null;
  switch (type) {
    case "string":
      return typeof value === "string" ? value : JSON.stringify(value);
    case "integer":
      return typeof value === "number" ? Math.trunc(value) : null;
    case "number":
      return typeof value === "number" ? value : null;
    case "boolean":
      return typeof value === "boolean" ? value : null;
    case "date":
      if (typeof value !== "string") return null;
      return value !== "" && Number.isNaN(wallOf(value)) ? "<invalid>" : age(value);
    default:
      return null;
  }
}
