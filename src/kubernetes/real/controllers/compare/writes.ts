/** Compares the writes of a model's sync with those of a real one. */
import { canonical } from "../../../../../models/apiserver/kinds/stored/forms.ts";
import { isObject, type Micros } from "../../../../../models/kernel/index.ts";
import type { ApiRequest } from "../../../../../models/machinery/api.ts";
import type { KubeObject } from "../../../../../models/machinery/kinds/index.ts";
import { microsOf } from "../../../../../properties/cluster/objects.ts";

/** Names the kind of a request, as in `update jobs/status`. */
export function kindOf(request: ApiRequest): string {
  const subresource = "subresource" in request && request.subresource ? `/${request.subresource}` : "";
  return `${request.verb} ${request.resource}${subresource}`;
}

export function nameIn(request: ApiRequest): string {
  const { name = "", object } = request as { readonly name?: string; readonly object?: KubeObject };
  return name || object?.metadata.name || object?.metadata.generateName || "";
}

/** The fields of a request, by their paths. */
export type Fields = ReadonlyMap<string, string>;

const TIME = /^\d{4}-\d\d-\d\dT[\d:]{8}Z$/;
const SECOND_US = 1_000_000;

/**
 * These fields differ without any effect: texts for people, the namespace that the URL has too, a precondition that only the models add to their patches, and
 * the node of a new daemon pod, which the real controller picks in the order of a Go map.
 */
const IGNORED =
  /conditions\[\w+\]\.message$|^metadata\.namespace$|^patch\.metadata\.uid$|\.matchFields\[0\]\.values\[0\]$/;

/**
 * Returns the fields of a write that matter. A 0 or an empty text counts as missing. The hash of a new template, which the models compute in another way, and
 * the times during the sync are replaced by words.
 *
 * @param period the wall-clock times at which the sync began and ended
 */
export function fieldsOf(request: ApiRequest, [from, to]: readonly [Micros, Micros]): Fields {
  const fields = new Map<string, string>();
  const isHashed = request.verb === "create" && ["replicasets", "controllerrevisions"].includes(request.resource);
  const hash = isHashed ? nameIn(request).split("-").at(-1)! : null;
  const add = (path: string, value: unknown): void => {
    if (Array.isArray(value)) for (const [i, item] of value.entries()) add(`${path}[${labelOf(path, item, i)}]`, item);
    else if (isObject(value))
      for (const [name, part] of Object.entries(value)) add(path === "" ? name : `${path}.${name}`, part);
    else if (value !== undefined && value !== 0 && value !== "" && !IGNORED.test(path)) {
      const isNow =
        typeof value === "string" && TIME.test(value) && microsOf(value) > from - SECOND_US && microsOf(value) <= to;
      const text = isNow ? "now" : JSON.stringify(value);
      fields.set(path, hash === null ? text : text.replaceAll(hash, "HASH"));
    }
  };
  if (request.verb === "patch") add("", { name: request.name, patch: request.patch });
  else if ("object" in request) {
    const { metadata, status, ...rest } = canonical(request.object).object as KubeObject & {
      readonly status?: unknown;
    };
    // The API server ignores the other parts of a status write, and the status of any other write.
    add("", request.subresource === "status" ? { name: metadata.name, status } : { metadata, ...rest });
  } else add("name", nameIn(request));
  return fields;
}

/** Names an item of a list. The order of conditions, tolerations, volumes and UIDs means nothing. */
function labelOf(path: string, item: unknown, index: number): string {
  if (typeof item === "string" && path.includes("uncountedTerminatedPods")) return item;
  if (!isObject(item)) return String(index);
  if (path.endsWith("conditions")) return String(item["type"]);
  if (path.endsWith("volumes")) return String(item["name"]);
  return path.endsWith("tolerations") ? `${item["key"]}:${item["effect"]}` : String(index);
}

/** Describes each field in which two writes differ. */
export function differencesOf(real: Fields, model: Fields): readonly string[] {
  return [...new Set([...real.keys(), ...model.keys()])]
    .filter((path) => real.get(path) !== model.get(path))
    .map((path) => `${path} is ${real.get(path) ?? "missing"}, and ${model.get(path) ?? "missing"} in the model`);
}
