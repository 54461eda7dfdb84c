/** A field in a JSON text. */
interface WrittenField {
  readonly path: readonly (string | number)[];
  /** Whether the same object already has an earlier field of this name. `JSON.parse` silently keeps the last one. */
  readonly isRepeated: boolean;
}

/** All fields of a valid JSON text, as they are written. */
export function fieldsInOrder(text: string): readonly WrittenField[] {
  const found: WrittenField[] = [];
  /**
   * A stack of the objects and lists that enclose the current position: the field names seen so far in an object, or
   * the index in a list.
   */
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

/**
 * A quick check for duplicate fields in a valid JSON text. False means that no object has a field twice; true means
 * that one may. Much faster than {@link fieldsInOrder}.
 */
export function mayRepeatFields(text: string): boolean {
  const around: Set<string>[] = [];
  for (let at = 0; at < text.length; at++) {
    const mark = text[at];
    if (mark === "{") around.push(new Set());
    else if (mark === "}") around.pop();
    else if (mark === '"') {
      const start = at + 1;
      let isEscaped = false;
      for (at = start; at < text.length && text[at] !== '"'; at++)
        if (text[at] === "\\") {
          isEscaped = true;
          at++;
        }
      let next = at + 1;
      while (text.charCodeAt(next) <= 32) next++;
      if (text[next] !== ":") continue;
      const names = around.at(-1)!;
      // Two notations may stand for one name.
      if (isEscaped || names.size === names.add(text.slice(start, at)).size) return true;
    }
  }
  return false;
}
