import type { Json } from "../kinds/index.ts";
import type { FieldType } from "../types/index.ts";
import { stepOf } from "./sets.ts";
import { elementOf, type JsonObject, relationOf, typeOfElement, typeOfField } from "./values.ts";

/**
 * Returns the API's error message for the first list in a value that has two elements with the same keys, or null
 * (structured-merge-diff typed/validate.go).
 */
export function duplicateIn(type: FieldType, value: Json, path = ""): string | null {
  const relation = relationOf(type, value);
  if (relation === "map") {
    for (const [name, inner] of Object.entries(value as JsonObject)) {
      const found = duplicateIn(typeOfField(type, name), inner, `${path}.${name}`);
      if (found !== null) return found;
    }
  } else if (relation === "list") {
    const seen = new Set<string>();
    for (const [index, item] of (value as readonly Json[]).entries()) {
      if (item === null) return `${path}: element ${index}: associative list with keys may not have a null element`;
      const element = elementOf(type, item);
      if (element === "k:{}")
        return `${path}: element ${index}: associative list with keys has an element that omits all key fields`;
      if (seen.has(element)) return `${path}: duplicate entries for key ${stepOf(element)}`;
      seen.add(element);
      const found = duplicateIn(typeOfElement(type), item, path + stepOf(element));
      if (found !== null) return found;
    }
  }
  return null;
}
