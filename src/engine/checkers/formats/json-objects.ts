import { DEPTH_MAX, TOO_DEEP_MESSAGE } from "../../simulator/nesting.ts";
import { ANY_LENGTH, checkEventLength } from "./event-length.ts";

/** An object of a JSON text. */
export interface JsonObject {
  readonly line: number;
  /** The parsed fields, or null if the text at this position is not valid JSON. `text` then holds the invalid text. */
  readonly fields: Readonly<Record<string, unknown>> | null;
  /**
   * The source text, from the object's opening brace to its closing brace. If parsing failed, the text up to the end of
   * the line.
   */
  readonly text: string;
  /**
   * The reason why the text is not valid JSON, or an empty string if there is no parser error. Null if the file ends in
   * the middle of the object.
   */
  readonly problem: string | null;
  /** A field that the object has twice, or null. JSON.parse would silently take the last one. */
  readonly repeated: string | null;
}

/**
 * The prefix that marks a string as an integer too long for a JavaScript number. JSON text never contains this
 * character unescaped.
 */
export const LONG_NUMBER = "\0";
/** Every integer with at most this many digits is exact as a JavaScript number. */
export const DIGITS_EXACT = 15;
const TOKENS = /"(?:[^"\\]|\\.)*"|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/g;

const FEED = 10;
const QUOTE = 34;
const BACKSLASH = 92;
const OPEN = 123;
const CLOSE = 125;

/** Reads the objects of a text: one on each line, over several lines, or in an array around all of them. */
export function* jsonObjects(text: string, lengthMax = ANY_LENGTH): Generator<JsonObject> {
  let line = 1;
  let at = 0;
  /** Reports that no valid object begins here. Parsing resumes on the next line. */
  const skipLine = (problem: string | null): JsonObject => {
    const from = at;
    at = endOfLine(text, from);
    return { line, fields: null, text: text.slice(from, at), problem, repeated: null };
  };
  while (at < text.length) {
    const code = text.charCodeAt(at);
    if (code === FEED) line++;
    if (code !== OPEN) {
      if (/[\s,[\]\uFEFF]/.test(text[at]!)) at++;
      else yield skipLine("");
      continue;
    }
    const found = extentOf(text, at);
    if (found === "too deep") {
      yield skipLine(TOO_DEEP_MESSAGE);
      return;
    }
    const end = found?.end ?? endOfLine(text, at);
    checkEventLength(end - at, lengthMax);
    const content = text.slice(at, end);
    const parsed = found === null ? null : parse(content, found.longNumbers);
    if (parsed === null || typeof parsed === "string") {
      yield skipLine(parsed);
      continue;
    }
    const repeated = found!.fields > Object.keys(parsed).length ? repeatedField(content) : null;
    yield { line, fields: parsed, text: content, problem: "", repeated };
    line += found!.feeds;
    at = end;
  }
}

function endOfLine(text: string, at: number): number {
  const end = text.indexOf("\n", at);
  return end < 0 ? text.length : end;
}

/**
 * Finds the closing brace of the object that starts at `from`. Also counts its line feeds and fields, and detects
 * numbers too long to parse exactly. Returns null if the object is not closed.
 */
function extentOf(
  text: string,
  from: number,
):
  | { readonly end: number; readonly feeds: number; readonly fields: number; readonly longNumbers: boolean }
  | "too deep"
  | null {
  let depth = 0;
  let feeds = 0;
  let fields = 0;
  let digits = 0;
  let longNumbers = false;
  for (let at = from; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code >= 48 && code <= 57) {
      if (++digits > DIGITS_EXACT) longNumbers = true;
      continue;
    }
    digits = 0;
    if (code === QUOTE) {
      for (at++; at < text.length && text.charCodeAt(at) !== QUOTE; at++) if (text.charCodeAt(at) === BACKSLASH) at++;
    } else if (code === FEED) feeds++;
    else if (code === 58 && depth === 1) fields++;
    else if (code === OPEN || code === 91) {
      if (++depth > DEPTH_MAX) return "too deep";
    } else if ((code === CLOSE || code === 93) && --depth === 0) return { end: at + 1, feeds, fields, longNumbers };
  }
  return null;
}

/** Parses a JSON object. Returns an error message if the text is invalid. */
function parse(content: string, longNumbers: boolean): Readonly<Record<string, unknown>> | string {
  const exact = longNumbers
    ? content.replace(TOKENS, (token) =>
        /^-?\d+$/.test(token) && token.length > DIGITS_EXACT ? `"\\u0000${token}"` : token,
      )
    : content;
  try {
    return JSON.parse(exact) as Readonly<Record<string, unknown>>;
  } catch (error) {
    return (error as Error).message;
  }
}

/** The first field that an object has twice; else null. */
function repeatedField(content: string): string | null {
  const seen = new Set<string>();
  let depth = 0;
  let last = "";
  for (const [token] of content.matchAll(/"(?:[^"\\]|\\.)*"|[{}[\]:]/g)) {
    if (token === "{" || token === "[") depth++;
    else if (token === "}" || token === "]") depth--;
    else if (token === ":" && depth === 1) {
      const name = JSON.parse(last) as string;
      if (seen.has(name)) return name;
      seen.add(name);
    } else last = token;
  }
  return null;
}
