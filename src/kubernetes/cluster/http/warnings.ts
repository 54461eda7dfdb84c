/** The header `Warning` of an answer (apiserver endpoints/filters/warning.go). */
import type { HttpResponse } from "./http.ts";

/**
 * The limit on the total length of all warnings, in characters. Above it, each warning is truncated, and the warnings
 * beyond the limit are dropped.
 */
const TOTAL_MAX = 4096;
const ITEM_MAX = 256;

/**
 * Builds the `Warning` header. Warnings with control characters are dropped, because a header cannot hold them. The
 * header's value has one character per byte.
 */
export function warningHeader(warnings: readonly string[]): HttpResponse["headers"] {
  const texts = limited([...new Set(warnings)].filter((text) => !/\p{Cc}/u.test(text)));
  if (texts.length === 0) return {};
  const value = texts.map((text) => `299 - ${JSON.stringify(text)}`).join(", ");
  return { warning: Buffer.from(value).toString("latin1") };
}

/**
 * Truncates and drops warnings if their total length exceeds the limit. Warnings about limitations of the simulation
 * are always kept in full.
 */
function limited(texts: readonly string[]): readonly string[] {
  if (texts.reduce((sum, text) => sum + [...text].length, 0) <= TOTAL_MAX) return texts;
  let written = 0;
  return texts.flatMap((text) => {
    if (text.startsWith("seatrial: ")) return [text];
    if (written >= TOTAL_MAX) return [];
    const characters = [...text].slice(0, ITEM_MAX);
    written += characters.length;
    return [characters.join("")];
  });
}
