// Infers the request body that a route handler expects from the handler's code.
import type { Function as FunctionNode, Node } from "@babel/types";
import { type Body, bodyOfClass, bodyOfSchema, sampleOf } from "./bodies.ts";
import { nameIn, textOf, walk } from "./sources.ts";
import { schemaOfType } from "./types.ts";
import { isThing, type Scope, type Value } from "./values.ts";

type Evaluate = (node: Node, scope: Scope) => Value;

const DEPTH_MAX = 3;
const IS_BODY =
  /^\(?(await )?((\w+\.)*body|(req|request)\.payload|(\w+\.)?req\.(json(<.*>)?\(\)|valid\(.json.\)))( as [^)]*)?\)?$/s;

/** The clues found so far about a request body: its schemas, its types, and the fields that the handler reads. */
interface Findings {
  readonly schemas: (Body | null)[];
  readonly types: (Body | null)[];
  readonly fields: Set<string>;
}

/**
 * Traces the request body through a function and the functions that it is passed to, and adds the clues to `found`.
 * `position` is the index of the parameter that holds the body, if one does.
 */
function follow(handler: Value, position: number | null, found: Findings, evaluate: Evaluate, depth: number): void {
  if (!isThing(handler) || depth > DEPTH_MAX) return;
  // A wrapper such as `catchAsync(handler)`.
  if (position === null) for (const inner of handler.items) follow(inner, null, found, evaluate, depth + 1);
  if (handler.kind !== "function") return;
  const { node: code, scope } = handler.code as { node: FunctionNode; scope: Scope };
  const aliases = new Set<string>();
  const isBody = (node: Node | null | undefined) =>
    aliases.has(nameIn(node)) || (position === null && IS_BODY.test(textOf(scope.source, node)));
  const addType = (type: Node | null | undefined) => found.types.push(bodyOfClass(schemaOfType(type, scope)));
  const bind = (pattern: Node | undefined) => {
    if (pattern?.type !== "Identifier" && pattern?.type !== "ObjectPattern") return;
    addType(pattern.typeAnnotation);
    if (pattern.type === "Identifier") aliases.add(pattern.name);
    else for (const one of pattern.properties) "key" in one && found.fields.add(nameIn(one.key));
  };
  if (position !== null) bind(code.params[position]);
  walk(code.body, (node, [parent]) => {
    if (node.type === "VariableDeclarator" && isBody(node.init)) bind(node.id);
    else if (node.type === "TSAsExpression" && isBody(node.expression)) addType(node.typeAnnotation);
    else if (node.type === "MemberExpression" || node.type === "OptionalMemberExpression") {
      const isCalled = parent?.type === "CallExpression" && parent.callee === node;
      if (!node.computed && !isCalled && isBody(node.object)) found.fields.add(nameIn(node.property));
    } else if (node.type === "CallExpression") {
      const { callee, arguments: args } = node;
      const at = args.findIndex(isBody);
      if (isBody(node) || at !== -1) addType(node.typeParameters?.params[0]);
      if (at === -1) return;
      if (callee.type === "MemberExpression" && /parse|validate|^create$/i.test(nameIn(callee.property)))
        found.schemas.push(bodyOfSchema(evaluate(callee.object, scope)));
      // `validate(schema, body)`
      if (/parse|validate/i.test(textOf(scope.source, callee)))
        for (const other of args)
          if (other.type === "Identifier") found.schemas.push(bodyOfSchema(evaluate(other, scope)));
      follow(evaluate(callee, scope), at, found, evaluate, depth + 1);
    }
  });
}

/**
 * Infers a handler's request body from the schema, model or type that it uses for the body, or else from the fields
 * that it reads.
 */
export function bodyOfHandler(handler: Value, evaluate: Evaluate): Body | null {
  const found: Findings = { schemas: [], types: [], fields: new Set() };
  follow(handler, null, found, evaluate, 0);
  const read = new Map([...found.fields].map((name) => [name, sampleOf(name)]));
  return [...found.schemas, ...found.types, read].find((body) => body !== null && body.size > 0) ?? null;
}
