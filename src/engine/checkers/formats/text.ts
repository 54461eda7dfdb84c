import type { HistoryError } from "./events.ts";

/** The text of a file, or an error. Reads UTF-8, and UTF-16 with a byte-order mark as Windows PowerShell writes it. */
export function decodeText(bytes: Uint8Array): string | HistoryError {
  const [first, second] = bytes;
  const isUtf16 = (first === 0xff && second === 0xfe) || (first === 0xfe && second === 0xff);
  const decoder = new TextDecoder(isUtf16 ? (first === 0xff ? "utf-16le" : "utf-16be") : "utf-8", { fatal: true });
  try {
    const text = decoder.decode(bytes);
    const nul = text.indexOf("\0");
    if (nul >= 0) return notText(text.slice(0, nul).split("\n").length);
    return withLineFeeds(text);
  } catch {
    if (isUtf16) return notText(null);
    // In UTF-8, the line feed byte never occurs inside another character, so each line can be validated separately.
    let from = 0;
    for (let line = 1; ; line++) {
      const end = bytes.indexOf(0x0a, from);
      try {
        decoder.decode(bytes.subarray(from, end < 0 ? bytes.length : end));
      } catch {
        return notText(line);
      }
      if (end < 0) return notText(line);
      from = end + 1;
    }
  }
}

/**
 * Decodes a file that is UTF-8 except for some invalid bytes, such as an error message in a Windows code page. Decodes
 * each invalid byte as Latin-1, so that different values stay different. Returns null if the file is binary.
 */
export function decodeLeniently(bytes: Uint8Array): string | null {
  if (bytes.includes(0)) return null;
  const decoder = new TextDecoder("utf-8", { fatal: true });
  const decoded = (from: number, end: number): string | null => {
    try {
      return decoder.decode(bytes.subarray(from, end));
    } catch {
      return null;
    }
  };
  const byCharacter = (from: number, end: number): string => {
    let text = "";
    for (let at = from; at < end; ) {
      const byte = bytes[at]!;
      const length = byte >= 0xf0 ? 4 : byte >= 0xe0 ? 3 : 2;
      const character = byte >= 0xc2 ? decoded(at, at + length) : null;
      text += character ?? String.fromCharCode(byte);
      at += character === null ? 1 : length;
    }
    return text;
  };
  const lines: string[] = [];
  for (let from = 0; from < bytes.length; ) {
    const end = bytes.indexOf(0x0a, from) + 1 || bytes.length;
    lines.push(decoded(from, end) ?? byCharacter(from, end));
    from = end;
  }
  return withLineFeeds(lines.join(""));
}

/**
 * Converts carriage returns to line feeds if the text has no line feed, because some programs end lines with a carriage
 * return only.
 */
function withLineFeeds(text: string): string {
  return text.includes("\n") ? text : text.replaceAll("\r", "\n");
}

function notText(line: number | null): HistoryError {
  return { line, field: null, message: "expected text in UTF-8 or UTF-16, not other bytes" };
}

/** Visits the lines of a text, without the white space around them. Empty ones are left out. */
export function* forEachLine(text: string): Generator<{ readonly line: number; readonly content: string }> {
  let from = 0;
  for (let line = 1; from < text.length; line++) {
    const feed = text.indexOf("\n", from);
    const end = feed < 0 ? text.length : feed;
    const content = text.slice(from, end).trim();
    if (content !== "") yield { line, content };
    from = end + 1;
  }
}

/** Returns the number of the last line if it has no line feed, and so may be truncated. Otherwise returns 0. */
export function unterminatedLine(text: string): number {
  if (text.endsWith("\n")) return 0;
  let line = 1;
  for (let at = text.indexOf("\n"); at >= 0; at = text.indexOf("\n", at + 1)) line++;
  return line;
}
