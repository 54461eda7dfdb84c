/** Derives the edits that a user might make to an object from its values and the schema of its spec. */
import { type Schema, schemaOfField } from "../../../../../models/apiserver/kinds/custom/schema.ts";
import { isObject } from "../../../../../models/kernel/index.ts";
import type { Json, KubeObject } from "../../../../../models/machinery/kinds/index.ts";
import { renderPath } from "../../../../engine/harness/suite/schema.ts";
import { HIDDEN } from "../../../../engine/narration/redactor.ts";

type Path = readonly (string | number)[];

/** The kinds of edit, starting with those that make an operator create and delete the most objects. */
export const EDIT_KINDS = ["scale", "grow", "upgrade", "rewrite", "toggle", "choose", "remove", "add", "tune"] as const;

export interface Edit {
  readonly kind: (typeof EDIT_KINDS)[number];
  readonly path: Path;
  /** The successive values of the field. Undefined removes the field. */
  readonly values: readonly (Json | undefined)[];
}

const COUNT = /replicas$|^(size|nodes|instances|members|shards|workers|servers|count)$|[a-z]Count$|^clusterSize$/i;
/** Matches the names of numeric fields that are identifiers rather than amounts, such as ports and user ids. */
const IDENTIFIER = /(^p|P)ort$|(^id|Id|ID|User|Group|[mM]ode|[vV]ersion|[gG]eneration)$/;
const SWITCH = /^(enabled?|disabled?)$/i;
const QUANTITY = /^(\d+)(m|[kKMGT]i?)$/;
const IMAGE = /(^i|I)mage(Name)?$/;
const VERSION = /^(tag|imageTag|version)$/;
/**
 * Matches the names of custom resource fields that generated edits skip. Operators pass these fields on to pods, so
 * values derived from the schema alone would create pods that cannot run.
 */
const HANDED_ON =
  /affinity|securityContext|toleration|nodeSelector|topologySpread|^(env|envFrom|ports|volumes|volumeMounts|selector|accessModes|volumeMode|metadata|override)$|probe$|(?<!claim)template$|ontainers$|(^host|^share)[A-Z]|Ref$/i;
/**
 * Matches the names of custom resource fields that generated edits never remove, because an operator usually needs them
 * even if the schema does not require them.
 */
const NEEDED = /^(spec|image|requests|resources)$|storage|claim/i;
/** The maximum depth to which edits descend into schema objects that the resource does not set. */
const ABSENT_DEPTH_MAX = 2;

/** Matches the names of fields that hold entries of free text, as `data` of a ConfigMap does. */
const TEXTS = /^(data|stringData)$/;

/**
 * Returns all edits of an object, ordered by kind. They still have to be validated against the whole schema.
 *
 * @param schema the schema of the object's spec
 */
export function editsOf(object: KubeObject, schema: Schema): readonly Edit[] {
  const { metadata: _metadata, status: _status, ...fields } = object as unknown as Readonly<Record<string, Json>>;
  const ofSpec = [...editsBelow(fields["spec"] ?? {}, schema, [], 0), ...upgradesBelow(fields["spec"], [])];
  const edits = [
    ...ofSpec.map((edit) => ({ ...edit, path: ["spec", ...edit.path] })),
    ...rewritesBelow(fields, [], object.kind === "Secret"),
  ];
  return EDIT_KINDS.flatMap((kind) => edits.filter((edit) => edit.kind === kind));
}

/** Yields edits that change each entry of free text, add an entry, and remove one. */
function* rewritesBelow(value: Json | undefined, path: Path, isSecret: boolean): Generator<Edit> {
  if (!isObject(value)) return;
  const entries = Object.entries(value);
  if (!TEXTS.test(String(path.at(-1))) || entries.some(([, text]) => typeof text !== "string")) {
    for (const [name, inner] of entries) yield* rewritesBelow(inner, [...path, name], isSecret);
    return;
  }
  // In a Secret, the text is one that reports do not treat as a secret value.
  const other = (text: string) => (isSecret ? (path[0] === "data" ? btoa(SECRET_TEXT) : SECRET_TEXT) : rewritten(text));
  for (const [key, text] of entries)
    yield { kind: "rewrite", path: [...path, key], values: [other(String(text)), text] };
  yield { kind: "add", path: [...path, "added"], values: [other("1"), undefined] };
  if (entries.length > 1)
    yield { kind: "remove", path: [...path, entries[0]![0]], values: [undefined, entries[0]![1]] };
}

const SECRET_TEXT = `${HIDDEN}hidden-0`;

/** Returns another text that a program can probably still parse: with its last number raised, or else with a suffix. */
function rewritten(text: string): string {
  const raised = text.replace(/\d{1,15}(?=\D*$)/, (digits) => String(Number(digits) + 1));
  return raised !== text ? raised : text + (/[\n{}[\]]/.test(text) ? "\n" : "-2");
}

function* editsBelow(value: Json | undefined, schema: Schema, path: Path, absent: number): Generator<Edit> {
  if (Array.isArray(value)) {
    if (value.length > 1) yield { kind: "remove", path, values: [value.slice(0, -1), value] };
    for (const [i, item] of value.entries()) yield* editsBelow(item, schema.items ?? {}, [...path, i], absent);
    return;
  }
  if (value === undefined ? absent > ABSENT_DEPTH_MAX : !isObject(value)) return;
  const fields = isObject(value) ? value : {};
  for (const name of new Set([...Object.keys(fields), ...Object.keys(schema.properties ?? {})])) {
    if (HANDED_ON.test(name)) continue;
    const given = fields[name] ?? undefined;
    const inner = schemaOfField(schema, name) ?? {};
    const at = [...path, name];
    yield* editsOfField(given, inner, at, absent > 0);
    const isOptional = schema.properties?.[name] !== undefined && !schema.required?.includes(name);
    // Do not remove a field that contains a `name`, because it refers to another object.
    const isPart = typeof given === "object" && !NEEDED.test(name) && !(isObject(given) && "name" in given);
    if (isOptional && isPart) yield { kind: "remove", path: at, values: [undefined, given] };
    const current = given ?? inner.default;
    // An edit inside a list replaces the whole list, so skip lists that come only from the schema's default.
    if (given !== undefined || !Array.isArray(current))
      yield* editsBelow(current, inner, at, current === undefined ? absent + 1 : absent);
  }
}

/**
 * Yields the edits of a single field.
 *
 * @param isInAbsent whether the object that contains the field is absent from the resource
 */
function* editsOfField(given: Json | undefined, schema: Schema, path: Path, isInAbsent: boolean): Generator<Edit> {
  const name = String(path.at(-1));
  const value = given ?? schema.default;
  const andBack = (kind: Edit["kind"], other: Json): Edit => ({ kind, path, values: [other, given] });
  if (schema.type === "boolean" || typeof value === "boolean") {
    const isLikely = given !== undefined || SWITCH.test(name);
    if (isLikely || !isInAbsent) yield andBack(isLikely ? "toggle" : "add", value !== true);
  } else if (isInAbsent) return;
  else if (schema.enum !== undefined) {
    for (const other of schema.enum.filter((one) => one !== value && one !== ""))
      yield andBack(value === undefined ? "add" : "choose", other);
  } else if (COUNT.test(name) && (typeof value === "number" || (value === undefined && schema.type === "integer"))) {
    const count = (value as number | undefined) ?? 1;
    const kind = value === undefined && path.length > 1 ? "add" : "scale";
    if (count > 1) yield { kind, path, values: [count - 1, count] };
    yield { kind, path, values: [count + 1, count] };
  } else if (typeof value === "number") {
    if (!IDENTIFIER.test(name)) yield andBack("tune", value + 1);
  } else if (typeof value === "string") yield* growthOf(value, path);
  else if (value === undefined && schema.type === "object" && schema.properties !== undefined) yield andBack("add", {});
}

/**
 * Yields edits that upgrade each image and version to its next release, including in pod templates. They are not
 * reverted, because many operators refuse a downgrade.
 */
function* upgradesBelow(value: Json | undefined, path: Path): Generator<Edit> {
  if (Array.isArray(value)) for (const [i, item] of value.entries()) yield* upgradesBelow(item, [...path, i]);
  else if (isObject(value)) {
    for (const [name, inner] of Object.entries(value))
      if (!/labels$|annotations$|selector$/i.test(name)) yield* upgradesBelow(inner, [...path, name]);
  } else if (typeof value === "string" && !value.includes("@")) {
    const name = String(path.at(-1));
    const pattern = IMAGE.test(name)
      ? /(:v?(?:\d+\.)*)(\d+)(?=[^/]*$)/
      : VERSION.test(name)
        ? /^(v?(?:\d+\.)*)(\d+)/
        : null;
    if (pattern?.test(value))
      yield {
        kind: "upgrade",
        path,
        values: [value.replace(pattern, (_, start, last) => start + (BigInt(last) + 1n))],
      };
  }
}

/**
 * Yields an edit that doubles a quantity. It is not reverted, because volumes cannot shrink. Among `requests`, only
 * storage grows, because a request may not exceed its limit.
 */
function* growthOf(value: string, path: Path): Generator<Edit> {
  const [, digits, unit] = QUANTITY.exec(value) ?? [];
  const isOfContainer = /^(cpu|memory|ephemeral-storage)$/.test(String(path.at(-1)));
  // Outside container resources, `5m` is more often a duration than a quantity.
  if (digits === undefined || (isOfContainer ? path.at(-2) === "requests" : unit === "m")) return;
  const isVolume = !isOfContainer && /storage|volume|disk|persist/i.test(path.join("."));
  yield { kind: isVolume ? "grow" : "tune", path, values: [`${2 * Number(digits)}${unit}`] };
}

/**
 * Returns a copy of `holder` with the value at `path` replaced. Missing objects along the path get their schema
 * defaults, as they would from the API server.
 */
export function withValueAt(holder: Json | undefined, schema: Schema, path: Path, value?: Json): Json | undefined {
  const [key, ...rest] = path;
  if (key === undefined) return value;
  if (typeof key === "number") {
    const items = holder as readonly Json[];
    return items.with(key, withValueAt(items[key], schema.items ?? {}, rest, value)!);
  }
  const fields = { ...((holder ?? schema.default) as Readonly<Record<string, Json>> | undefined) };
  const inner = withValueAt(fields[key], schemaOfField(schema, key) ?? {}, rest, value);
  if (inner === undefined) delete fields[key];
  else fields[key] = inner;
  return fields;
}

/** Describes an edit in words, such as `set spec.replicas to 1 and back`. */
export function describeEdit({ kind, path, values }: Edit): string {
  const field = renderPath(path);
  const [first] = values;
  const back = values.length > 1 ? " and back" : "";
  if (kind === "rewrite") return `change ${field}${back}`;
  if (first === undefined) return `remove ${field}${back && " and add it again"}`;
  return Array.isArray(first) ? `shorten ${field}${back}` : `set ${field} to ${JSON.stringify(first)}${back}`;
}
