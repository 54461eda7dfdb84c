/** The header `Warning` of an answer (apiserver endpoints/filters/warning.go). */
import type { HttpResponse } from "./http.ts";

/** If all warnings together have more characters, each is shortened, and those beyond the limit are dropped. */
const TOTAL_MAX = 4096;
const ITEM_MAX = 256;

/** A header cannot hold a text with control characters. In the value, one character stands for one byte. */
export function warningHeader(warnings: readonly string[]): HttpResponse["headers"] {
  const texts = limited([...new Set(warnings)].filter((text) => !/\p{Cc}/u.test(text)));
  if (texts.length === 0) return {};
  const value = texts.map((text) => `299 - ${JSON.stringify(text)}`).join(", ");
  return { warning: Buffer.from(value).toString("latin1") };
}

/** A warning about a limit of the simulation always stays. */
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
