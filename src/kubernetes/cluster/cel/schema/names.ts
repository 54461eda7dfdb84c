/** How names of properties are written in CEL (apiserver cel/escaping.go). */
import { RESERVED_WORDS } from "../../../../../models/apiserver/admission/dynamic/expressions.ts";

const WORDS: ReadonlyMap<string, string> = new Map([
  ["__", "underscores"],
  [".", "dot"],
  ["-", "dash"],
  ["/", "slash"],
]);
const SYMBOLS: ReadonlyMap<string, string> = new Map([...WORDS].map(([symbol, word]) => [word, symbol]));

/**
 * Escapes a property name for use in CEL: `a-b` becomes `a__dash__b`, and `if` becomes `__if__`. Returns null if rules
 * cannot refer to the property.
 */
export function escapedName(property: string): string | null {
  if (!/^(?!\d)[\w./-]+$/.test(property)) return null;
  if (RESERVED_WORDS.has(property)) return `__${property}__`;
  return property.replace(/__|[./-]/g, (symbol) => `__${WORDS.get(symbol)}__`);
}

/** Returns the property name for an escaped CEL field name. A reserved word is also accepted without escaping. */
export function propertyNamed(field: string): string {
  return field.replace(/__([^_]+)__/g, (whole, word: string) =>
    whole === field && RESERVED_WORDS.has(word) ? word : (SYMBOLS.get(word) ?? whole),
  );
}
