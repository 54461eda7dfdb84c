import { renderPath } from "../../harness/schema.ts";

/** A field in a JSON text. */
interface WrittenField {
  readonly path: readonly (string | number)[];
  /** Whether its object has had a field of this name before. `JSON.parse` keeps the last one, and says nothing. */
  readonly isRepeated: boolean;
}

/** All fields of a valid JSON text, as they are written. */
export function fieldsInOrder(text: string): readonly WrittenField[] {
  const found: WrittenField[] = [];
  /** The objects and lists around the present place: the names so far, or the position in a list. */
  const around: { readonly names: Set<string> | null; at: string | number }[] = [];
  // Texts, and all marks between them.
  for (const [token] of text.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*"\s*:?|[{}[\],]/g)) {
    const place = around.at(-1);
    if (token === "{") around.push({ names: new Set(), at: "" });
    else if (token === "[") around.push({ names: null, at: 0 });
    else if (token === "}" || token === "]") around.pop();
    else if (token === ",") {
      if (typeof place?.at === "number") place.at++;
    } else if (token.endsWith(":") && place?.names) {
      const name = JSON.parse(token.slice(0, -1)) as string;
      place.at = name;
      found.push({ path: around.map(({ at }) => at), isRepeated: place.names.has(name) });
      place.names.add(name);
    }
  }
  return found;
}

/** The paths of fields that an object in a JSON text has twice. */
export function duplicateFields(text: string): readonly string[] {
  return fieldsInOrder(text).flatMap(({ path, isRepeated }) => (isRepeated ? [renderPath(path)] : []));
}
