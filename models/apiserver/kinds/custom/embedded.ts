/** Kubernetes objects that are embedded in a custom resource (apiextensions-apiserver apiserver/schema/objectmeta). */

import { isObject } from "../../../kernel/index.ts";
import type { Json, ObjectMeta } from "../../../machinery/kinds/index.ts";
import { structNamed } from "../../../machinery/types/index.ts";
import { decoded, typeErrorsOf } from "../decoding.ts";
import { type Errors, invalid, required } from "../fields.ts";
import { validateObjectMeta } from "../meta.ts";
import { pathSegment } from "../names.ts";
import { kindError } from "./name-checks.ts";
import type { JsonObject, Schema } from "./schema.ts";
import { visitValues } from "./validate.ts";

/** Checks `apiVersion`, `kind` and `metadata` of all embedded resources in a value. */
export function validateEmbedded(schema: Schema, value: Json, path: string, errors: Errors): void {
  visitValues(schema, value, path, (inner, object, at) => {
    if (inner["x-kubernetes-embedded-resource"] === true && isObject(object)) validateResource(object, at, errors);
  });
}

export function validateResource(object: JsonObject, path: string, errors: Errors): void {
  const at = (name: string) => (path === "" ? name : `${path}.${name}`);
  for (const name of ["apiVersion", "kind"]) {
    const value = object[name];
    const problem = value === undefined ? null : typeMetaError(name, value);
    if (value === undefined) errors.push(required(at(name)));
    else if (problem !== null) errors.push(invalid(at(name), value, problem));
  }
  const { metadata = null } = object;
  if (metadata === null) return;
  const struct = structNamed("meta.v1.ObjectMeta");
  const [mistyped] = typeErrorsOf(struct, metadata);
  if (mistyped !== undefined) {
    errors.push(invalid(at("metadata"), metadata, mistyped.message));
    return;
  }
  const meta = decoded(struct, metadata) as unknown as ObjectMeta;
  const own: Errors = [];
  // An embedded resource does not need a name, so validate it with a placeholder.
  const named = { ...meta, name: meta.name || "name" };
  const hasPlainFinalizers = true;
  validateObjectMeta(named, Boolean(meta.namespace), pathSegment, own, hasPlainFinalizers);
  for (const error of own) errors.push({ ...error, field: at(error.field) });
}

function typeMetaError(name: string, value: Json): string | null {
  if (typeof value !== "string") return "must be a string";
  if (value === "") return "must not be empty";
  if (name === "kind") return kindError(value);
  return value.split("/").length > 2 ? `unexpected GroupVersion string: ${value}` : null;
}
