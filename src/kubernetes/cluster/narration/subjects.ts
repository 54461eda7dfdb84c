/** The objects of a scenario that a violation is about. After shrinking, their fields are those that the failure needs. */
import { isObject } from "../../../../models/kernel/index.ts";
import { LAST_APPLIED } from "../../../../models/kubectl/index.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import type { ScenarioParts, Subject } from "../../../engine/narration/narrator.ts";
import { truncate } from "../../../engine/narration/text.ts";
import { objectLabel } from "./objects.ts";

/** The maximum number of objects, and the maximum lengths of one field and of all fields of an object. */
const OBJECTS_MAX = 5;
const FIELD_LENGTH_MAX = 200;
const LENGTH_MAX = 440;

/** The fields that only identify an object, and the data of Secrets and ConfigMaps. */
const OMITTED = new Set(["apiVersion", "kind", "name", "namespace", "uid", "data", "stringData", "binaryData"]);

/** The fields that nearly all objects of a kind have, and that therefore come last. */
const COMMON = new Set(["selector", "template", "containers", "labels"]);

/** Returns the objects that an explanation names, followed by the others if the scenario has only a few. */
export function subjectsOf({ system, workload }: ScenarioParts, explanation: string): readonly Subject[] {
  const all = [system, ...workload].flatMap((part) => {
    const { objects, atMs } = Object(part) as { readonly objects?: unknown; readonly atMs?: number };
    return (Array.isArray(objects) ? objects : []).filter(isShown).map((object) => ({ object, atMs }));
  });
  const words = explanation.split(/[^\w.-]+/).map((word) => word.replace(/\.$/, ""));
  // Controllers begin the names of their objects with that of the owner.
  const named = (isPrefix: boolean) =>
    all.filter(({ object: { metadata } }) =>
      words.some((word) => (isPrefix ? word.startsWith(`${metadata.name}-`) : word === metadata.name)),
    );
  const shown = [...new Set([...named(false), ...named(true), ...(all.length <= OBJECTS_MAX ? all : [])])];
  return shown.slice(0, OBJECTS_MAX).map(({ object, atMs }) => ({
    name: objectLabel(object) + (atMs === undefined ? "" : `, at ${atMs / 1000} s of the run`),
    fields: describeFields(object),
  }));
}

function isShown(value: unknown): value is KubeObject {
  const { kind, metadata } = Object(value) as Partial<KubeObject>;
  return typeof metadata?.name === "string" && kind !== "CustomResourceDefinition" && kind !== "Secret";
}

function describeFields(object: KubeObject): string {
  const { metadata, spec, ...rest } = object as KubeObject & { readonly spec?: unknown };
  const { ownerReferences, ...meta } = metadata;
  const owners = Array.isArray(ownerReferences) ? ownerReferences.map((one) => `${one?.kind} ${one?.name}`) : undefined;
  const outsideSpec = Object.entries({ ...meta, owners, ...rest }).filter(([name]) => !OMITTED.has(name));
  const rankOf = ([name, value]: [string, unknown]) => (typeof value !== "object" ? 0 : COMMON.has(name) ? 2 : 1);
  const fields = [...Object.entries(isObject(spec) ? spec : { spec }), ...outsideSpec]
    .filter(([, value]) => value !== undefined)
    .sort((a, b) => rankOf(a) - rankOf(b))
    .map(([name, value]) => truncate(fieldText(name, value), FIELD_LENGTH_MAX));
  return truncate(fields.join(", "), LENGTH_MAX);
}

/** Formats a field. Nested objects with one field each become a path. */
function fieldText(name: string, value: unknown): string {
  // Users' manifests may have credentials in these fields.
  if (name === "env" || name === LAST_APPLIED) return `${name} …`;
  const [only, second] = isObject(value) ? Object.entries(value) : [];
  return only !== undefined && second === undefined ? `${name}.${fieldText(...only)}` : `${name} ${valueText(value)}`;
}

function valueText(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(valueText).join(", ")}]`;
  if (!isObject(value)) return value === "" ? '""' : String(value);
  const fields = Object.entries(value).map((field) => fieldText(...field));
  return `{${fields.join(", ")}}`;
}
