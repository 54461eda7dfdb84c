const DIGITS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

/** Encodes a text as UTF-8 and base64 (RFC 4648, with padding). */
export function base64(text: string): string {
  return new TextEncoder().encode(text).toBase64();
}

export function utf8Length(text: string): number {
  return new TextEncoder().encode(text).length;
}

/** The number of bytes that a base64 text encodes. */
export function base64Length(text: string): number {
  return Math.floor((text.replace(/[=\r\n]/g, "").length * 3) / 4);
}

const PLAIN = /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/;

/**
 * The position of the first character that is not valid base64, as Go reports it, or -1 (encoding/base64
 * CorruptInputError).
 */
export function invalidBase64Offset(text: string): number {
  if (PLAIN.test(text)) return -1;
  let digits = 0;
  for (let at = 0; at < text.length; at++) {
    const character = text[at]!;
    if (character === "\n" || character === "\r") continue;
    if (DIGITS.includes(character)) {
      digits++;
      continue;
    }
    if (character !== "=" || digits % 4 < 2) return at;
    const rest = text.slice(at + 1).replace(/[\r\n]/g, "");
    const wanted = digits % 4 === 2 ? "=" : "";
    return rest === wanted ? -1 : rest === "" ? text.length : at + 1;
  }
  return digits % 4 === 0 ? -1 : text.length - (digits % 4);
}
