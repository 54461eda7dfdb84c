/**
 * Reads EDN, the notation of Clojure's data (github.com/edn-format/edn). Values of JSON histories become the same type,
 * so that both kinds of file are handled alike.
 */
import { ANY_LENGTH, checkEventLength } from "./event-length.ts";

/** A value, and the line on which it begins. */
export type Edn = { readonly line: number } & (
  | { readonly kind: "nil" }
  | { readonly kind: "boolean"; readonly value: boolean }
  /** An integer of any size, as text without a plus sign or leading zeros. */
  | { readonly kind: "whole"; readonly text: string }
  /** A number with a fraction or an exponent. */
  | { readonly kind: "fraction"; readonly text: string }
  | { readonly kind: "string"; readonly value: string }
  | { readonly kind: "character"; readonly name: string }
  /** A keyword. `name` does not include the colon. */
  | { readonly kind: "keyword"; readonly name: string }
  | { readonly kind: "symbol"; readonly name: string }
  | { readonly kind: "list" | "vector" | "set"; readonly items: readonly Edn[] }
  | { readonly kind: "map"; readonly entries: readonly (readonly [key: Edn, value: Edn])[] }
  | { readonly kind: "tagged"; readonly tag: string; readonly value: Edn }
);

/** Thrown when a text is not valid EDN. `line` is the line on which the error was detected. */
export class EdnSyntaxError extends Error {
  override readonly name = "EdnSyntaxError";
  readonly line: number;

  constructor(line: number, message: string) {
    super(message);
    this.line = line;
  }
}

const DEPTH_MAX = 100;
const SPACE = /[\s,]/;
/** For each ASCII character, 1 if it ends a token. */
const DELIMITERS = new Uint8Array(128).map((_, code) => Number(/[\s,";()[\]{}]/.test(String.fromCharCode(code))));
const LINE_FEED = 10;
const SEMICOLON = 59;
const COLON = 58;
const ESCAPES: Readonly<Record<string, string>> = {
  t: "\t",
  r: "\r",
  n: "\n",
  b: "\b",
  f: "\f",
  "\\": "\\",
  '"': '"',
};
const CLOSED_BY = { "(": ")", "[": "]", "{": "}" } as const;
const NAMES = { "(": "list", "[": "vector", "{": "map", "#{": "set" } as const;

/** Reads the forms of a text, one after the other. */
export class EdnReader {
  readonly #text: string;
  #at = 0;
  #line: number;
  #depth = 0;
  readonly #flat: boolean;
  readonly #lengthMax: number;
  /** Where the outermost form that is being read begins. */
  #start = 0;

  /**
   * @param line the number of the text's first line
   * @param flat whether the items of outermost vectors and lists are read one by one, as if nothing were around them
   * @param lengthMax the length of an outermost form beyond which `next` throws EventTooLong
   */
  constructor(text: string, { line = 1, flat = false, lengthMax = ANY_LENGTH } = {}) {
    this.#text = text;
    this.#line = line;
    this.#flat = flat;
    this.#lengthMax = lengthMax;
  }

  /**
   * The next form, or null at the end of the text.
   *
   * @throws EdnSyntaxError if the text is not EDN there
   */
  next(): Edn | null {
    this.#depth = 0;
    return this.#form();
  }

  /** The text after the forms that were read. */
  rest(): string {
    return this.#text.slice(this.#at);
  }

  /** After a form that is not valid, continues at the next line that begins with `{`. */
  skipToNextMap(): void {
    const next = this.#text.indexOf("\n{", this.#at);
    this.#moveTo(next < 0 ? this.#text.length : next + 1);
  }

  /** The next form, or null at the end of the text or of the surrounding form. */
  #form(): Edn | null {
    for (;;) {
      this.#skipSpace();
      if (this.#depth === 0) this.#start = this.#at;
      checkEventLength(this.#at - this.#start, this.#lengthMax);
      const char = this.#text[this.#at];
      if (this.#flat && this.#depth === 0 && char !== undefined && "[]()".includes(char)) {
        this.#at++;
        continue;
      }
      if (char === undefined || char === ")" || char === "]" || char === "}") {
        if (char !== undefined && this.#depth === 0) throw this.#expected(`a form, not ${char}, which closes nothing`);
        return null;
      }
      if (char !== "#" || this.#text[this.#at + 1] !== "_") return this.#formFrom(char);
      this.#at += 2;
      const line = this.#line;
      if (this.#inner() === null) throw this.#expected("a form after #_", line);
    }
  }

  #formFrom(char: string): Edn {
    const line = this.#line;
    switch (char) {
      case "{":
        return { line, kind: "map", entries: this.#pairs(line, this.#items("{")) };
      case "[":
      case "(":
        return { line, kind: NAMES[char], items: this.#items(char) };
      case '"':
        return { line, kind: "string", value: this.#string() };
      case "\\":
        return { line, kind: "character", name: this.#character() };
      case "#":
        return this.#dispatch();
      default:
        return this.#atom(line, this.#token());
    }
  }

  #items(open: "(" | "[" | "{" | "#{"): Edn[] {
    const line = this.#line;
    this.#at += open.length;
    const close = CLOSED_BY[open === "#{" ? "{" : open];
    const items: Edn[] = [];
    this.#enter();
    for (let item = this.#form(); item !== null; item = this.#form()) items.push(item);
    this.#depth--;
    const char = this.#text[this.#at];
    if (char === undefined)
      throw this.#expected(
        `a ${close} that closes this ${NAMES[open]}, not the end of the file: was it cut short?`,
        line,
      );
    if (char !== close) throw this.#expected(`a ${close} that closes the ${NAMES[open]} of line ${line}, not ${char}`);
    this.#at++;
    return items;
  }

  #pairs(line: number, items: readonly Edn[]): [Edn, Edn][] {
    if (items.length % 2 === 1)
      throw this.#expected(`a value for each key of this map, not ${items.length} forms: is one missing?`, line);
    const pairs: [Edn, Edn][] = [];
    for (let i = 0; i < items.length; i += 2) pairs.push([items[i]!, items[i + 1]!]);
    return pairs;
  }

  #string(): string {
    const line = this.#line;
    const parts: string[] = [];
    this.#at++;
    for (;;) {
      const from = this.#at;
      while (this.#at < this.#text.length && this.#text[this.#at] !== '"' && this.#text[this.#at] !== "\\") {
        if (this.#text[this.#at] === "\n") this.#line++;
        this.#at++;
      }
      parts.push(this.#text.slice(from, this.#at));
      const char = this.#text[this.#at++];
      if (char === '"') return parts.join("");
      if (char === undefined)
        throw this.#expected(`a " that closes this string, not the end: was the file cut short?`, line);
      checkEventLength(this.#at - this.#start, this.#lengthMax);
      parts.push(this.#escape());
    }
  }

  #escape(): string {
    const char = this.#text[this.#at++] ?? "";
    const plain = ESCAPES[char];
    if (plain !== undefined) return plain;
    const hex = this.#text.slice(this.#at, this.#at + 4);
    if (char !== "u" || !/^[0-9a-fA-F]{4}$/.test(hex))
      throw this.#expected(`an escape of EDN (\\t \\r \\n \\b \\f \\\\ \\" \\uXXXX), not \\${char}`);
    this.#at += 4;
    return String.fromCharCode(Number.parseInt(hex, 16));
  }

  #character(): string {
    const first = this.#text[this.#at + 1] ?? "";
    if (first === "" || SPACE.test(first)) throw this.#expected("a character after \\");
    this.#at += 2;
    return first + this.#token();
  }

  #dispatch(): Edn {
    const line = this.#line;
    const char = this.#text[this.#at + 1] ?? "";
    if (char === "{") return { line, kind: "set", items: this.#items("#{") };
    if (char === "#") {
      this.#at += 2;
      return { line, kind: "fraction", text: `##${this.#token()}` };
    }
    if (char === '"') {
      // A Clojure regular expression literal, whose escape rules differ from those of strings.
      const [pattern] = /^"(?:[^"\\]|\\[\s\S])*"/.exec(this.#text.slice(this.#at + 1)) ?? [""];
      if (pattern === "") throw this.#expected('a " that closes this pattern', line);
      this.#moveTo(this.#at + 1 + pattern.length);
      return { line, kind: "tagged", tag: "pattern", value: { line, kind: "string", value: pattern.slice(1, -1) } };
    }
    if (!/^[A-Za-z]/.test(char)) throw this.#expected(`a tag, a set or #_ after #, not ${JSON.stringify(char)}`, line);
    this.#at++;
    const tag = this.#token();
    const value = this.#inner();
    if (value === null) throw this.#expected(`a value after the tag #${tag}`, line);
    return { line, kind: "tagged", tag, value };
  }

  #atom(line: number, token: string): Edn {
    const first = token.charCodeAt(0);
    if (first === COLON) {
      if (token.length === 1 || token.charCodeAt(1) === COLON)
        throw this.#expected(`a keyword such as :read, not ${JSON.stringify(token)}`, line);
      return { line, kind: "keyword", name: token.slice(1) };
    }
    if (isPlainNumber(token)) return { line, kind: "whole", text: token };
    if (token === "nil") return { line, kind: "nil" };
    if (token === "true" || token === "false") return { line, kind: "boolean", value: token === "true" };
    if (/^[+-]?\d/.test(token)) return this.#number(line, token);
    if (/^[A-Za-z.*+!\-_?$%&=<>/][\w.*+!\-?$%&=<>:#/'@|]*$/.test(token)) return { line, kind: "symbol", name: token };
    throw this.#expected(`a form of EDN, not ${JSON.stringify(token)}`, line);
  }

  #number(line: number, token: string): Edn {
    const integer = /^([+-]?)(0|[1-9]\d*)N?$/.exec(token);
    if (integer !== null)
      return { line, kind: "whole", text: `${integer[1] === "-" && integer[2] !== "0" ? "-" : ""}${integer[2]}` };
    if (/^[+-]?(0|[1-9]\d*)(\.\d*)?([eE][+-]?\d+)?$/.test(token))
      return { line, kind: "fraction", text: fractionText(Number(token)) };
    if (/^[+-]?(0|[1-9]\d*)(\.\d*)?([eE][+-]?\d+)?M$|^[+-]?\d+\/\d+$/.test(token))
      return { line, kind: "fraction", text: token };
    const [, sign, radix, digits] = /^([+-]?)(0[xX]|0|\d\d?[rR])([0-9a-zA-Z]+?)N?$/.exec(token) ?? [];
    const value = digits === undefined ? null : parseInteger(digits, radixOf(radix!));
    if (value !== null) return { line, kind: "whole", text: String(sign === "-" ? -value : value) };
    throw this.#expected(`a number, not ${JSON.stringify(token)}`, line);
  }

  /** The text up to the next delimiter. */
  #token(): string {
    const from = this.#at;
    while (this.#at < this.#text.length && !isDelimiter(this.#text.charCodeAt(this.#at))) this.#at++;
    return this.#text.slice(from, this.#at);
  }

  #expected(what: string, line = this.#line): EdnSyntaxError {
    return new EdnSyntaxError(line, `expected ${what}`);
  }

  #enter(): void {
    if (++this.#depth > DEPTH_MAX) throw this.#expected(`at most ${DEPTH_MAX} forms inside each other`);
  }

  /** The form that a tag or `#_` applies to. */
  #inner(): Edn | null {
    this.#enter();
    const form = this.#form();
    this.#depth--;
    return form;
  }

  /** Skips white space, commas and comments. */
  #skipSpace(): void {
    for (; this.#at < this.#text.length; this.#at++) {
      const code = this.#text.charCodeAt(this.#at);
      if (code === LINE_FEED) this.#line++;
      else if (code === SEMICOLON) {
        const end = this.#text.indexOf("\n", this.#at);
        this.#at = (end < 0 ? this.#text.length : end) - 1;
      } else if (!isSpace(code)) return;
    }
  }

  #moveTo(at: number): void {
    for (let i = this.#text.indexOf("\n", this.#at); i >= 0 && i < at; i = this.#text.indexOf("\n", i + 1))
      this.#line++;
    this.#at = at;
  }
}

/** Whether a character ends a number, a name or a keyword. */
function isDelimiter(code: number): boolean {
  return code < 128 ? DELIMITERS[code] === 1 : isSpace(code);
}

/** Whether a text is a non-negative integer in canonical form: only digits, with no sign or leading zero. */
function isPlainNumber(text: string): boolean {
  if (text.charCodeAt(0) === 48) return text.length === 1;
  for (let i = 0; i < text.length; i++) if (text.charCodeAt(i) < 48 || text.charCodeAt(i) > 57) return false;
  return text !== "";
}

/** Whether a character is white space. In EDN, a comma is, too. */
function isSpace(code: number): boolean {
  return code < 128 ? code === 32 || code === 44 || (code >= 9 && code <= 13) : SPACE.test(String.fromCharCode(code));
}

/**
 * Formats a floating-point number canonically, so that 12.5 and 12.50 give the same text, and 1.0 differs from the
 * integer 1.
 */
function fractionText(value: number): string {
  return Number.isInteger(value) && Math.abs(value) < 1e21 ? `${value}.0` : String(value);
}

/** The base that Clojure's prefixes stand for: `0x1f`, `017`, `2r101`. */
function radixOf(prefix: string): number {
  if (prefix === "0") return 8;
  return /^0[xX]$/.test(prefix) ? 16 : Number(prefix.slice(0, -1));
}

/** Parses the digits in the given base. Returns null if a digit is not valid in that base. */
function parseInteger(digits: string, radix: number): bigint | null {
  let value = 0n;
  for (const digit of digits) {
    const worth = Number.parseInt(digit, 36);
    if (worth >= radix) return null;
    value = value * BigInt(radix) + BigInt(worth);
  }
  return value;
}

/** The notation of values in a file. */
export type Notation = "edn" | "json";

/**
 * Prints a value canonically: two values give the same text exactly if they are equal. As in Clojure, the order of a
 * map or a set does not matter, and a list equals a vector with the same items.
 */
export function printEdn(value: Edn, notation: Notation = "edn"): string {
  switch (value.kind) {
    case "nil":
      return notation === "edn" ? "nil" : "null";
    case "boolean":
      return String(value.value);
    case "whole":
    case "fraction":
      return value.text;
    case "string":
      return JSON.stringify(value.value);
    case "character":
      return `\\${value.name}`;
    case "keyword":
      return `:${value.name}`;
    case "symbol":
      return value.name;
    case "list":
    case "vector":
      return `[${printAll(value.items, notation).join(notation === "edn" ? " " : ",")}]`;
    case "set":
      return `#{${printAll(value.items, notation).sort().join(" ")}}`;
    case "map": {
      const entries = value.entries.map((entry) => printAll(entry, notation).join(notation === "edn" ? " " : ":"));
      return `{${entries.sort().join(notation === "edn" ? ", " : ",")}}`;
    }
    case "tagged":
      return `#${value.tag} ${printEdn(value.value, notation)}`;
  }
}

function printAll(values: readonly Edn[], notation: Notation): string[] {
  return values.map((value) => printEdn(value, notation));
}
