/** A sentence without its names and numbers: `m2 was removed` and `m3 was removed` both give `… was removed`. */
export function normalizeMessage(text: string): string {
  return text
    .replace(/"[^"]*"|\{.*\}|\[.*\]/g, "…")
    .replace(/[^\s,;:()]*[\d/][^\s,;:()]*/g, "…")
    .replace(/…(?:(?:,? and |,? or |, | )…)+/g, "…");
}

/** A key for the probable cause of a violation: the property and the gist of its explanation. */
export function causeKeyOf({
  property,
  explanation,
}: {
  readonly property: string;
  readonly explanation: string;
}): string {
  return `${property}: ${normalizeMessage(explanation)}`;
}
