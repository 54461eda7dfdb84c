// TypeScript's types as the JSON Schemas that they stand for.
import type { Node } from "@babel/types";
import { nameIn, textOf } from "./sources.ts";
import { listOf, lookUp, type Scope, Thing, type Value } from "./values.ts";

function objectOf(fields: Iterable<readonly [string, Value]>): Thing {
  const object = new Thing("object");
  for (const [name, value] of fields) object.fields.set(name, value);
  return object;
}

function schemaOfMembers(members: readonly Node[], scope: Scope): Thing {
  const required = members.flatMap((one) => {
    if (one.type !== "TSPropertySignature" || one.optional) return [];
    const type = textOf(scope.source, one.typeAnnotation?.typeAnnotation);
    const option = /^\|?\s*["']([^"']*)/.exec(type)?.[1];
    const plain = objectOf([option === undefined ? ["type", type] : ["enum", listOf([option])]]);
    return [[nameIn(one.key), schemaOfType(one.typeAnnotation, scope) ?? plain] as const];
  });
  return objectOf([["properties", objectOf(required)]]);
}

/**
 * Converts a TypeScript object type to a schema with its required fields. For a type name, returns the value that the
 * name refers to.
 */
export function schemaOfType(node: Node | null | undefined, scope: Scope): Value {
  switch (node?.type) {
    case "TSTypeAnnotation":
    case "TSTypeAliasDeclaration":
      return schemaOfType(node.typeAnnotation, scope);
    case "TSInterfaceDeclaration":
      return schemaOfMembers(node.body.body, scope);
    case "TSTypeLiteral":
      return schemaOfMembers(node.members, scope);
    case "TSTypeReference":
      // `z.infer<typeof schema>` stands for the schema.
      return lookUp(scope, /<typeof (\w+)>$/.exec(textOf(scope.source, node))?.[1] ?? nameIn(node.typeName));
    default:
      return undefined;
  }
}
