// The environment variables that a program reads.
import type { CallExpression, Node } from "@babel/types";
import { decoratorsOf } from "./bodies.ts";
import { nameIn, type Source, textOf, walk } from "./sources.ts";

/**
 * How much a program needs an environment variable. `required` means that it does not start without the variable, and
 * `unsure` that it reads the variable without a default.
 */
export type Need = "required" | "unsure" | "optional";

export interface Variable {
  readonly need: Need;
  /** The source text of the variable's validation schema, or an empty string. */
  readonly schema: string;
}

const NAME = /^[A-Z][A-Z\d_]+$/;
const ENVIRONMENT = /^\(?(process\.env|env|ENV|Bun\.env)( as .*)?\)?$/;
const SCHEMA = /^(z|zod|joi|yup|Type|v|S)\s*\.|^(str|num|port|bool|url|host|email|json)\(|^\{\s*type:/i;
const RANKS: readonly Need[] = ["optional", "unsure", "required"];

function needOfSchema(schema: string): Need {
  // The `devDefault` of envalid does not count in production.
  if (/(?<!dev)default|optional|nullish|allow\(/i.test(schema)) return "optional";
  if (/devDefault/.test(schema)) return "unsure";
  // In Joi, Yup and JSON Schema, a field is optional unless it is marked.
  return /^(joi|yup|S\b|\{)/i.test(schema) && !/required|exist\(/.test(schema) ? "unsure" : "required";
}

function needOfRead(source: Source, above: readonly Node[]): Need {
  const check = above.find(({ type }) => type === "IfStatement");
  const isRefused =
    check?.type === "IfStatement" &&
    /^!/.test(textOf(source, check.test)) &&
    /throw|exit\(/.test(textOf(source, check.consequent));
  if (isRefused) return "required";
  return above.some(({ type }) => /^(Logical|Conditional|Binary)Expression|IfStatement/.test(type))
    ? "optional"
    : "unsure";
}

/** The program's own functions that read the variable whose name they get first, with the need that each implies. */
type Readers = ReadonlyMap<string, Need>;

/** Matches a check that ends the program if a value is missing: `if (!value) throw`, or a test for `undefined`. */
const REFUSES_ABSENCE = /if\s*\((!|[^)]*==\s*(undefined|null))[^;{]*\)\s*\{?[^;}]*?(;\s*)?(throw\b|process\.exit\()/;
/** Matches the objects whose methods may read settings. `get` is also a method of every cache and request. */
const OF_SETTINGS = /^this$|conf|env|setting|util|helper/i;

function calleeNameOf(source: Source, { callee }: CallExpression): string {
  if (callee.type !== "MemberExpression") return nameIn(callee);
  return OF_SETTINGS.test(textOf(source, callee.object)) ? nameIn(callee.property) : "";
}

/** Finds the functions that look up their first parameter in the environment, or pass it to one that does. */
function findReaders(sources: readonly Source[]): Readers {
  const readers = new Map<string, Need>();
  const candidates: { name: string; callees: string[]; need: Need }[] = [];
  for (const source of sources)
    walk(source.tree, (node, [parent]) => {
      if (!("params" in node && "body" in node)) return;
      const [first] = node.params as readonly Node[];
      const holder = ("id" in node && node.id) || "key" in node ? node : parent;
      const name = holder && "key" in holder ? nameIn(holder.key) : holder && "id" in holder ? nameIn(holder.id) : "";
      if (name === "" || first?.type !== "Identifier") return;
      const need = REFUSES_ABSENCE.test(textOf(source, node)) ? "required" : "unsure";
      const callees: string[] = [];
      walk(node.body as Node, (inner) => {
        if (inner.type === "CallExpression" && nameIn(inner.arguments[0]) === first.name)
          callees.push(calleeNameOf(source, inner));
        const isLookUp = inner.type === "MemberExpression" && inner.computed && nameIn(inner.property) === first.name;
        if (isLookUp && /\benv$/i.test(textOf(source, inner.object))) readers.set(name, need);
      });
      candidates.push({ name, callees, need });
    });
  for (const [reader, inherited] of readers)
    for (const { name, callees, need } of candidates)
      if (!readers.has(name) && callees.includes(reader))
        readers.set(name, inherited === "required" ? inherited : need);
  return readers;
}

/** Returns the environment variable that a syntax node reads or declares in a schema, or null. */
function variableAt(
  source: Source,
  node: Node,
  above: readonly Node[],
  readers: Readers,
): readonly [string, Need, schema?: string] | null {
  const text = (part: Node | null | undefined) => textOf(source, part);
  switch (node.type) {
    case "MemberExpression":
    case "OptionalMemberExpression": {
      const isNamed = !node.computed || node.property.type === "StringLiteral";
      return isNamed && ENVIRONMENT.test(text(node.object)) ? [nameIn(node.property), needOfRead(source, above)] : null;
    }
    case "CallExpression": {
      const [key, fallback] = node.arguments;
      const callee = text(node.callee);
      const own = readers.get(calleeNameOf(source, node));
      if (key?.type !== "StringLiteral" || !(own || /env\w*(\.\w+)?$|config\w*\.get\w*$/i.test(callee))) return null;
      if (own === "required" && fallback === undefined && needOfRead(source, above) !== "optional")
        return [key.value, "required"];
      if (/OrThrow|require/i.test(callee) || text(above[1]).includes(".required(")) return [key.value, "required"];
      return [
        key.value,
        fallback === undefined || fallback.type === "ObjectExpression" ? needOfRead(source, above) : "optional",
      ];
    }
    case "ObjectProperty": {
      const [parent, declaration] = above;
      if (
        parent?.type === "ObjectPattern" &&
        declaration?.type === "VariableDeclarator" &&
        ENVIRONMENT.test(text(declaration.init))
      )
        return [nameIn(node.key), node.value.type === "AssignmentPattern" ? "optional" : "unsure"];
      // convict names the variable of a setting.
      if (nameIn(node.key) === "env" && node.value.type === "StringLiteral") return [node.value.value, "optional"];
      const schema = text(node.value);
      const isListed = new RegExp(`required:\\s*\\[[^\\]]*["']${nameIn(node.key).replace(/\W/g, "")}["']`).test(
        source.text,
      );
      return SCHEMA.test(schema)
        ? [nameIn(node.key), isListed && !/default/.test(schema) ? "required" : needOfSchema(schema), schema]
        : null;
    }
    case "ClassProperty": {
      const schema = decoratorsOf(source, node);
      return /@Is/.test(schema)
        ? [nameIn(node.key), /@(IsOptional|ValidateIf)/.test(schema) || node.value ? "optional" : "required", schema]
        : null;
    }
    default:
      return null;
  }
}

/**
 * Finds the environment variables that a program uses, by name. Looks at `process.env`, at getters such as Nest's
 * `ConfigService` or the program's own, and at environment schemas.
 */
export function findVariables(given: Iterable<Source>): Map<string, Variable> {
  const found = new Map<string, Variable>();
  const sources = [...given];
  const readers = findReaders(sources);
  for (const source of sources)
    walk(source.tree, (node, above) => {
      const [name = "", need = "optional", schema = ""] = variableAt(source, node, above, readers) ?? [];
      if (!NAME.test(name)) return;
      const known = found.get(name);
      // A schema knows better than a single read.
      const isBetter =
        known === undefined ||
        schema !== "" ||
        (known.schema === "" && RANKS.indexOf(need) > RANKS.indexOf(known.need));
      if (isBetter) found.set(name, { need, schema });
    });
  return found;
}
