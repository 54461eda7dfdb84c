// A body that a route is likely to accept: from its schema (Zod, Joi, Yup, TypeBox, JSON Schema) or its DTO.
import type { CallExpression, Class, Node } from "@babel/types";
import { nameIn, type Source, textOf } from "./sources.ts";
import { fieldOf, isThing, itemsOf, lookUp, type Scope, type Thing, type Value } from "./values.ts";

/**
 * A template for a request body. Maps each field name to a JavaScript expression that gives the field's value in the
 * n-th request.
 */
export type Body = ReadonlyMap<string, string>;

const DEPTH_MAX = 4;

export function renderBody(body: Body): string {
  const fields = [...body].map(
    ([name, value]) => `${/^[a-z_$][\w$]*$/i.test(name) ? name : JSON.stringify(name)}: ${value}`,
  );
  return fields.length === 0 ? "{}" : `{ ${fields.join(", ")} }`;
}

/** Returns the source of a template literal that puts the request number `n` between two texts. */
const numbered = (before: string, after = "") => `\`${before}\${n}${after}\``;

/**
 * Returns a JavaScript expression for a plausible sample value of a request field.
 *
 * @param hints the words of the field's type and validators, such as `string email`
 */
export function sampleOf(field: string, hints = ""): string {
  const name = field.replace(/([a-z])([A-Z])/g, "$1_$2").toLowerCase();
  const isText = /string/i.test(hints);
  if (/array|\[\]/i.test(hints) || (hints === "" && /(^tags|_ids|_list)$/.test(name))) return "[]";
  if (/email/i.test(hints + name)) return numbered("user", "@example.com");
  if (/password/.test(name)) return '"Secret1@pass"';
  if (/phone|mobile/.test(name)) return numbered("+1202555").replace("{n}", "{1000 + n}");
  if (name === "role") return '"user"';
  if (/uuid/i.test(hints)) return '"00000000-0000-4000-8000-000000000001"';
  if (/ur[li]\b|\b(link|website)$/i.test(`${hints} ${name}`)) return numbered("https://example.com/");
  if (/date/i.test(hints) || /(^|_)(date|at)$/.test(name)) return '"2030-01-01T00:00:00.000Z"';
  if (/bool/i.test(hints) || (!isText && /^(is_|has_|completed$|done$|active$|published$)/.test(name))) return "true";
  if (/(^|_)id$/.test(name)) return isText ? '"1"' : "1";
  if (!isText && /year$/.test(name)) return "2000";
  if (/number|numeric|integer|float|decimal|double|\b(is)?int\b/i.test(hints)) return "n + 1";
  if (!isText && /(^|_)(price|amount|quantity|count|age|stock|total|order|rating)$/.test(name)) return "n + 1";
  return numbered(name.replace(/[^a-z]/g, "").padEnd(4, "x"));
}

/** Returns each step of a schema's method chain, the last call first: `string().min(1)`, then `string()`. */
function chainOf(schema: Value): readonly Thing[] {
  return isThing(schema, "external") ? [schema, ...chainOf(schema.receiver)] : [];
}

function valueFor(name: string, schema: Value, depth: number): string | null {
  const chain = chainOf(schema);
  const hints = chain[0]?.name ?? `${String(fieldOf(schema, "type"))} ${String(fieldOf(schema, "format"))}`;
  if (/\.(optional|nullish|default)\b/i.test(hints)) return null;
  const options =
    fieldOf(schema, "enum") ?? chain.findLast((one) => /\.(enum|valid|oneOf|literal)$/i.test(one.name))?.items[0];
  const [first] = isThing(options, "object") ? options.fields.values() : itemsOf(options);
  if (typeof first === "string") return JSON.stringify(first);
  const nested = /array/i.test(hints) ? null : bodyOfSchema(schema, depth + 1);
  return nested === null ? sampleOf(name, hints) : renderBody(nested);
}

/**
 * Returns a request body with the required columns of a Sequelize model, a Drizzle table, or a Drizzle insert schema.
 * Returns null for any other value.
 */
function bodyOfTable(value: Value): Body | null {
  const made = chainOf(value).find(({ name }) => /\.(define|\w+Table|createInsertSchema)$/.test(name));
  if (made?.name.endsWith("Schema")) return bodyOfTable(made.items[0]);
  const columns = made?.items[1];
  if (!isThing(columns, "object")) return null;
  const body = new Map<string, string>();
  for (const [name, column] of columns.fields) {
    const type = fieldOf(column, "type") ?? column;
    const hints = isThing(type) ? type.name.replace(/\b(text|varchar)\b/i, "string") : "";
    const isGenerated = /default|serial|generated/i.test(hints) || fieldOf(column, "defaultValue") !== undefined;
    if (name !== "id" && !isGenerated) body.set(name, sampleOf(name, hints));
  }
  return body;
}

/**
 * Derives a request body from a schema found in `value`, which may be the schema itself, the options of a route, or a
 * middleware that was given the schema.
 */
export function bodyOfSchema(value: Value, depth = 0): Body | null {
  if (!isThing(value) || depth > DEPTH_MAX * 2) return null;
  const table = bodyOfTable(value);
  if (table !== null) return table;
  const made = chainOf(value).find(
    ({ name, items }) => /\.(\w*object|keys|shape)$/i.test(name) && isThing(items[0], "object"),
  );
  const shape = made?.items[0] ?? (value.kind === "object" ? value.fields.get("properties") : undefined);
  const holder = isThing(shape) ? shape : value;
  // A schema for a whole request has `body` beside `params` and `query`.
  const isWhole = !isThing(shape) || [...shape.fields.keys()].every((key) => /^(body|params|query|headers)$/.test(key));
  if (!isWhole)
    return new Map(
      [...holder.fields].flatMap(([name, schema]) => {
        const sample = valueFor(name, schema, depth);
        return sample === null ? [] : [[name, sample] as const];
      }),
    );
  const keys = holder.kind === "object" ? ["body", "schema", "request", "content", "application/json"] : [];
  for (const inner of [...keys.map((key) => holder.fields.get(key)), ...holder.items]) {
    const body = bodyOfSchema(inner, depth + 1);
    if (body !== null) return body;
  }
  return null;
}

/** Derives a request body from the fields that express-validator chains require, such as `body("email").isEmail()`. */
export function bodyOfChecks(middlewares: readonly Value[]): Body | null {
  const body = new Map<string, string>();
  // A wrapper such as `validate([…])` keeps the chains as its arguments.
  const wrapped = middlewares.flatMap((one) => (isThing(one, "function") ? one.items.flatMap(itemsOf) : [one]));
  for (const chain of wrapped.map(chainOf)) {
    const [name] = chain.find((one) => /^express-validator\.(body|check)$/.test(one.name))?.items ?? [];
    const hints = chain[0]?.name.replace(/^express-validator/, "").replaceAll(".is", " ") ?? "";
    if (typeof name === "string" && !hints.includes(".optional")) body.set(name, sampleOf(name, hints));
  }
  return body.size === 0 ? null : body;
}

export const decoratorsOf = (source: Source, node: Node): string =>
  ("decorators" in node ? (node.decorators ?? []) : []).map((one) => textOf(source, one)).join(" ");

/**
 * Derives a request body from the required fields of a class with class-validator decorators, or of a type or a schema.
 */
export function bodyOfClass(dto: Value, depth = 0): Body | null {
  if (depth > DEPTH_MAX) return null;
  if (!isThing(dto, "class")) return bodyOfSchema(dto);
  const { node, scope } = dto.code as { node: Class; scope: Scope };
  // `extends createZodDto(schema)`
  const isZod = node.superClass?.type === "CallExpression" && /zod/i.test(nameIn(node.superClass.callee));
  const base = isZod ? (node.superClass as CallExpression).arguments[0] : node.superClass;
  const body = new Map(bodyOfClass(lookUp(scope, nameIn(base)), depth + 1));
  for (const field of node.body.body) {
    if (field.type !== "ClassProperty" || field.optional) continue;
    const validators: readonly string[] = decoratorsOf(scope.source, field).match(/(?<=@)Is\w+/g) ?? [];
    if (validators.includes("IsOptional")) continue;
    const name = nameIn(field.key);
    const type = textOf(scope.source, field.typeAnnotation).replace(/^:\s*/, "");
    const named = lookUp(scope, type);
    const [member] = isThing(named, "object") ? named.fields.values() : [];
    const nested = bodyOfClass(named, depth + 1);
    const plain =
      member === undefined || isThing(member)
        ? sampleOf(name, [type, ...validators].join(" "))
        : JSON.stringify(member);
    body.set(name, nested === null ? plain : renderBody(nested));
  }
  return body;
}
