import { renderPath } from "../../harness/schema.ts";

/** The paths of fields that an object in a JSON text has twice. `JSON.parse` keeps the last one, and says nothing. */
export function duplicateFields(text: string): readonly string[] {
  const found: string[] = [];
  /** The objects and lists around the present place: the names so far, or the position in a list. */
  const around: { readonly names: Set<string> | null; at: string | number }[] = [];
  // Texts, and all marks between them.
  for (const [token] of text.matchAll(/"(?:[^"\\]|\\.)*"\s*:?|[{}[\],]/g)) {
    const place = around.at(-1);
    if (token === "{") around.push({ names: new Set(), at: "" });
    else if (token === "[") around.push({ names: null, at: 0 });
    else if (token === "}" || token === "]") around.pop();
    else if (token === ",") {
      if (typeof place?.at === "number") place.at++;
    } else if (token.endsWith(":") && place?.names) {
      const name = JSON.parse(token.slice(0, -1)) as string;
      place.at = name;
      if (place.names.has(name)) found.push(renderPath(around.map(({ at }) => at)));
      place.names.add(name);
    }
  }
  return found;
}
