// Infers the request body that a route handler expects from the handler's code.
import type { CallExpression, Function as FunctionNode, Node } from "@babel/types";
import { type Body, bodyOfClass, bodyOfSchema, renderBody, sampleOf } from "./bodies.ts";
import { nameIn, textOf, walk } from "./sources.ts";
import { schemaOfType } from "./types.ts";
import { isThing, type Scope, type Value } from "./values.ts";

type Evaluate = (node: Node, scope: Scope) => Value;

const DEPTH_MAX = 3;
/** Matches the usual names of a request that a handler passes on to another function. */
const REQUEST = /^(req|request|ctx)$/;
const IS_BODY =
  /^\(?(await )?((\w+\.)*body|(req|request)\.payload|(\w+\.)?req\.(json(<.*>)?\(\)|valid\(.json.\)))( as [^)]*)?\)?$/s;

/** The clues found so far about a request body or a part of it: its schemas, its types, and the fields that are read. */
class Findings {
  readonly schemas: (Body | null)[] = [];
  readonly types: (Body | null)[] = [];
  readonly #fields = new Map<string, Findings>();

  readonly #isNested: boolean;

  constructor(isNested = false) {
    this.#isNested = isNested;
  }

  /** Returns undefined for a member that a string, a list or a file has as well, because that shows no object. */
  field(name: string): Findings | undefined {
    if (this.#isNested && /^(length|size|constructor|prototype|toString|__proto__)$/.test(name)) return undefined;
    return this.#fields.getOrInsertComputed(name, () => new Findings(true));
  }

  get body(): Body | null {
    const read = [...this.#fields].map(([name, { body }]) => [name, body ? renderBody(body) : sampleOf(name)] as const);
    return [...this.schemas, ...this.types, new Map(read)].find((body) => body !== null && body.size > 0) ?? null;
  }
}

/**
 * Traces the request body through a function and the functions that it is passed to, and adds the clues to `found`.
 * `position` is the index of the parameter that holds the part of the body that `found` is about, if one does.
 */
function follow(handler: Value, position: number | null, found: Findings, evaluate: Evaluate, depth: number): void {
  if (!isThing(handler) || depth > DEPTH_MAX) return;
  // A wrapper such as `catchAsync(handler)`.
  if (position === null) for (const inner of handler.items) follow(inner, null, found, evaluate, depth + 1);
  if (handler.kind !== "function") return;
  const { node: code, scope } = handler.code as { node: FunctionNode; scope: Scope };
  const aliases = new Map<string, Findings>();
  /** Returns the findings about the part of the body that an expression stands for, and notes that it is read. */
  const partAt = (node: Node | null | undefined): Findings | undefined => {
    if (position === null && IS_BODY.test(textOf(scope.source, node))) return found;
    if (node?.type !== "MemberExpression" && node?.type !== "OptionalMemberExpression")
      return aliases.get(nameIn(node));
    return node.computed ? undefined : partAt(node.object)?.field(nameIn(node.property));
  };
  const addType = (part: Findings | undefined, type: Node | null | undefined) =>
    part?.types.push(bodyOfClass(schemaOfType(type, scope)));
  const bind = (pattern: Node | undefined, part: Findings | undefined): void => {
    if (pattern?.type === "AssignmentPattern") bind(pattern.left, part);
    if (part === undefined || (pattern?.type !== "Identifier" && pattern?.type !== "ObjectPattern")) return;
    addType(part, pattern.typeAnnotation);
    if (pattern.type === "Identifier") aliases.set(pattern.name, part);
    else for (const one of pattern.properties) if ("key" in one) bind(one.value, part.field(nameIn(one.key)));
  };
  const followCall = ({ callee, arguments: args, typeArguments }: CallExpression, at: number, part: Findings) => {
    addType(part, typeArguments?.params[0]);
    if (callee.type === "MemberExpression" && /parse|validate|^create$/i.test(nameIn(callee.property)))
      part.schemas.push(bodyOfSchema(evaluate(callee.object, scope)));
    // `validate(schema, body)`
    if (/parse|validate/i.test(textOf(scope.source, callee)))
      for (const other of args)
        if (other.type === "Identifier") part.schemas.push(bodyOfSchema(evaluate(other, scope)));
    follow(evaluate(callee, scope), at, part, evaluate, depth + 1);
  };
  if (position !== null) bind(code.params[position], found);
  walk(code.body, (node, [parent]) => {
    if (node.type === "VariableDeclarator") bind(node.id, partAt(node.init));
    else if (node.type === "TSAsExpression") addType(partAt(node.expression), node.typeAnnotation);
    else if (node.type === "CallExpression") {
      addType(partAt(node), node.typeArguments?.params[0]);
      if (position === null && node.arguments.some((one) => REQUEST.test(nameIn(one))))
        follow(evaluate(node.callee, scope), null, found, evaluate, depth + 1);
      for (const [at, part] of node.arguments.map(partAt).entries()) if (part !== undefined) followCall(node, at, part);
    } else if (node.type.endsWith("MemberExpression") && !(parent && "callee" in parent && parent.callee === node))
      partAt(node);
  });
}

/**
 * Infers a handler's request body from the schema, model or type that it uses for the body, or else from the fields
 * that it reads.
 */
export function bodyOfHandler(handler: Value, evaluate: Evaluate): Body | null {
  const found = new Findings();
  follow(handler, null, found, evaluate, 0);
  return found.body;
}
