/**
 * Replaces the names and numbers in a message by `…`, so that `m2 was removed` and `m3 was removed` both give `… was
 * removed`.
 */
export function normalizeMessage(text: string): string {
  return text
    .replace(/"[^"]*"|\{.*\}|\[.*\]/g, "…")
    .replace(/[^\s,;:()]*[\d/][^\s,;:()]*/g, "…")
    .replace(/…(?:(?:,? and |,? or |, | )…)+/g, "…");
}

/** A key for the probable cause of a violation: the property and its normalized explanation. */
export function causeKeyOf(violation: { readonly property: string; readonly explanation: string }): string {
  return `${violation.property}: ${normalizeMessage(violation.explanation)}`;
}
