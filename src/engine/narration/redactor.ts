import { isObject } from "../../../models/kernel/index.ts";
import { credentialsIn, isOrdinary, SECRET_NAME } from "./credentials.ts";
import type { NarratedLine } from "./narrator.ts";
import { showBuffers } from "./text.ts";

/** The placeholder for a secret value. */
export const HIDDEN = "***";

/**
 * The minimum length for a secret to be hidden wherever it occurs. A shorter one could be an ordinary word or number,
 * so it is hidden only where it is a whole field or argument.
 */
const LENGTH_MIN = 6;

/**
 * Matches the placeholders that are also parts of common names, such as `secrets`, `db-secret` and `data.password`. Such
 * a value is hidden wherever it stands alone.
 */
const VOCABULARY = /^(secret|password)$/;

/** Match a whole field or argument in a text: in quotes, after `=`, as the password of a URL, or after its name. */
const FIELDS = [
  /(?<=["'`])[^"'`\\]{1,15}(?=\\*["'`])/g,
  /(?<==)[^\s"'&,;)]{3,15}(?![^\s"'&,;)])/g,
  /(?<=:)[^\s:@]{1,15}(?=@)/g,
  new RegExp(String.raw`(?<=(?:${SECRET_NAME.source})\w*:? )[^\s"',;)]{3,15}(?![^\s"',;)])`, "gi"),
];

/** Matches four or more bytes as numbers, as Node, Go and JSON print an array of them. */
const BYTE_LIST = /\b\d{1,3}(?:(?:,\s*|\s+)(?:"\d+": ?)?\d{1,3}\b){3,}/g;

/** Matches what an error of `JSON.parse` quotes: one character, and up to ten on each side of it. */
const PARSER_EXCERPT = /(?<=Unexpected token )'.{1,6}', .{1,100}?(?= is not valid JSON)/gs;

/** Returns a pattern that matches a text wherever it is not a part of a longer word or number. */
export function wholeWord(text: string): RegExp {
  return new RegExp(String.raw`(?<!\w|\d\.)${text.replace(/\W/g, "\\$&")}(?!\w|\.\d)`, "g");
}

/** Replaces each whole field or argument in a text. */
export function replaceFields(text: string, replace: (field: string) => string): string {
  return FIELDS.reduce((result, pattern) => result.replace(pattern, replace), text);
}

/** Whether a form of a secret is hidden only where it is a whole field or argument. */
export function countsAsShort(spelling: string, isWord: boolean): boolean {
  return isWord || spelling.length < LENGTH_MIN;
}

/** Matches the names of times, which equal a secret number only by chance. */
export const TIME_NAME = /[a-z](Us|Ms)$/;

/** The fields whose values are seatrial's own words, such as `error`, and decide how data is read. */
const TAGS = ["kind", "role"];

/** Hides known secrets in any text: verbatim, escaped for JSON or a URL, in base64, as bytes, and in parts. */
export class Redactor {
  /** This redactor, and the one whose secrets it hides too. */
  readonly #all: readonly Redactor[];
  readonly #spared: ReadonlySet<string>;
  readonly #known = new Set<string>();
  /** The secrets that have no spellings yet. Runs that pass may add thousands, and never need them. */
  readonly #pending: { readonly bytes: string; readonly isWord: boolean }[] = [];
  /** The encoded forms that are hidden wherever they occur, by their first `LENGTH_MIN` characters. */
  readonly #spellings = new Map<string, Set<string>>();
  /** The encoded forms that are hidden only as a whole field or argument. */
  readonly #short = new Set<string>();
  /** The short beginnings and ends of secrets that a cut can leave, each with the `…` of the cut. */
  readonly #stumps = new Set<string>();
  /** The long secrets, with one character per byte. */
  readonly #long: string[] = [];
  /** The short secrets that are also hidden as a word of a sentence, with their patterns. */
  readonly #pins = new Map<string, RegExp>();

  /** @param spared the names that every report shows, and that stay even if a secret has the same value */
  constructor(parent?: Redactor, spared: Iterable<string> = []) {
    this.#all = parent === undefined ? [this] : [this, parent];
    this.#spared = new Set(spared);
  }

  get isEmpty(): boolean {
    return this.#all.every((one) => one.#known.size === 0);
  }

  /**
   * Registers a secret value.
   *
   * @param bytes the secret, with one character per byte
   * @param isWord whether ordinary text may contain it, so that it counts as short
   */
  add(bytes: string, isWord = false): void {
    const key = `${isWord} ${bytes}`;
    if (bytes === "" || this.#known.has(key)) return;
    this.#known.add(key);
    const isVocabulary = VOCABULARY.test(bytes);
    this.#pending.push({ bytes, isWord: isWord || isVocabulary });
    if (isVocabulary && !isWord)
      this.#pins.set(bytes, new RegExp(String.raw`(?<![\w-]|\w[./])${bytes}(?![\w-]|[./]\w)`, "g"));
    const password = /:\/\/[^/@\s:]*:([^/@\s]+)@/.exec(bytes)?.[1];
    if (password !== undefined) this.add(password);
  }

  /** Registers a short secret that is hidden wherever it is a whole word. */
  addPin(bytes: string): void {
    this.add(bytes);
    this.#pins.set(bytes, wholeWord(textOf(bytes)));
  }

  /** Returns a text without secrets. That includes the rest of a secret that was cut, before or after a `…`. */
  text(text: string): string {
    if (this.isEmpty) return text;
    let result = this.#withoutLong(text.replace(PARSER_EXCERPT, (part) => (this.#hasPiece(part) ? HIDDEN : part)));
    for (const one of this.#all)
      for (const [pin, pattern] of one.#pins) if (!this.#spared.has(pin)) result = result.replace(pattern, HIDDEN);
    return replaceFields(result, (field) =>
      [field, percentDecoded(field)].some((one) => this.#isShort(one)) ? HIDDEN : field,
    );
  }

  /** Whether a text contains a secret that is too long or too unusual to be there by chance. */
  finds(text: string): boolean {
    return !this.isEmpty && this.#withoutLong(text) !== text;
  }

  /** Returns a narrated line without secrets. */
  line<T extends NarratedLine>(line: T): T {
    if (this.isEmpty) return line;
    const { who, whom, access, ...words } = line;
    return { ...line, ...this.data(words) };
  }

  /** Returns a replacer for JSON.stringify that applies `first`, and then hides the secrets in strings and keys. */
  after(first: Replacer = (_, value) => value): Replacer {
    return (key, raw) => {
      const value = first(key, raw);
      // A run may add the first secret after this replacer was made.
      if (this.isEmpty) return value;
      if (typeof value === "string") {
        const text = this.text(value);
        return this.#isShort(text) && !TAGS.includes(key) ? HIDDEN : text;
      }
      if (typeof value === "number" && !TIME_NAME.test(key) && this.finds(String(value))) return HIDDEN;
      if (typeof Object(value)[0] === "number" && this.#areSecretBytes(Object.values(value as object))) return HIDDEN;
      if (!isObject(value)) return value;
      const shown = showBuffers(key, value);
      if (typeof shown === "string") return this.finds(shown) ? HIDDEN : value;
      if (Object.keys(value).every((name) => this.text(name) === name)) return value;
      const fields = new Map<string, unknown>();
      for (const [name, field] of Object.entries(value)) {
        let hidden = this.text(name);
        // Two keys may differ only in their secrets.
        while (fields.has(hidden)) hidden += "*";
        fields.set(hidden, field);
      }
      return Object.fromEntries(fields);
    };
  }

  /** Returns plain data without secrets. */
  data<T>(data: T): T {
    return this.isEmpty || data === undefined ? data : (JSON.parse(JSON.stringify(data, this.after())) as T);
  }

  #spell(bytes: string, isWord: boolean): void {
    const text = textOf(bytes);
    const encoded = btoa(bytes);
    const escapes = [...new Set([bytes, text])].flatMap(escapesOf).flatMap((one) => [one, ...escapesOf(one)]);
    const inUrls = [encodeURIComponent(text), bytes.replaceAll(" ", "+"), percentDecoded(bytes)];
    for (const whole of [bytes, text, text.trim(), ...inUrls, ...escapes, encoded])
      if (countsAsShort(whole, isWord && whole !== encoded)) this.#short.add(whole);
      else this.#addSpelling(whole);
    for (const part of [...withinBase64(bytes), ...withinBase64(encoded)]) this.#addSpelling(part);
    if (countsAsShort(bytes, isWord)) return;
    this.#spellBytes(bytes);
    const decoded = decodedKey(bytes);
    if (decoded !== null) {
      this.#spellBytes(decoded);
      const inBase64 = btoa(decoded);
      const forUrls = inBase64.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
      for (const other of [decoded, inBase64, forUrls]) this.#addSpelling(other);
    }
    const lines = text.split(/[\r\n]+/).map((line) => line.trim());
    for (const other of [...lines, text.replace(/\s+/g, " ").trim()]) this.#addSpelling(other);
    for (const whole of [text, encoded])
      for (let length = 1; length < LENGTH_MIN; length++)
        this.#stumps.add(`${whole.slice(0, length)}…`).add(`…${whole.slice(-length)}`);
  }

  /** Hides bytes in hex and as a list of numbers. */
  #spellBytes(bytes: string): void {
    this.#long.push(bytes);
    const hex = Array.from(bytes, (byte) => byte.charCodeAt(0).toString(16).padStart(2, "0"));
    for (const one of [hex.join(""), hex.join(" ")]) {
      this.#addSpelling(one);
      this.#addSpelling(one.toUpperCase());
    }
  }

  #addSpelling(spelling: string): void {
    if (spelling.length < LENGTH_MIN) return;
    this.#spellings.getOrInsert(spelling.slice(0, LENGTH_MIN), new Set()).add(spelling);
  }

  #isShort(field: string): boolean {
    return field !== "" && !this.#spared.has(field) && this.#all.some((one) => one.#short.has(field));
  }

  #spellPending(): void {
    for (const one of this.#all)
      for (const { bytes, isWord } of one.#pending.splice(0)) {
        one.#spell(bytes, isWord);
        for (const part of credentialsIn(bytes)) one.#spell(part, isOrdinary(part));
      }
  }

  /** Whether a text has four consecutive bytes of a long secret. */
  #hasPiece(text: string): boolean {
    this.#spellPending();
    const pieces = Array.from(bytesOf(text).matchAll(/(?=(.{4}))/gs), (match) => match[1]!);
    return this.#all.some((one) => one.#long.some((secret) => pieces.some((piece) => secret.includes(piece))));
  }

  /** Whether numbers are bytes that contain a secret, or are a piece of one, such as one line of a printed array. */
  #areSecretBytes(numbers: readonly unknown[]): boolean {
    if (numbers.length < 4 || !numbers.every((one) => typeof one === "number" && one === (one & 0xff))) return false;
    this.#spellPending();
    const bytes = numbers.map((one) => String.fromCharCode(one as number)).join("");
    // Small numbers are common, and a binary secret may have them by chance.
    const isText = /^[\n -~]+$/.test(bytes) || bytes.length >= LENGTH_MIN;
    return this.#all.some((one) =>
      one.#long.some((secret) => bytes.includes(secret) || (isText && secret.includes(bytes))),
    );
  }

  #withoutLong(whole: string): string {
    this.#spellPending();
    let text = whole.includes("…") ? this.#withoutStumps(whole) : whole;
    // Each encoder of URLs escapes other characters, so the search is in the decoded text.
    const decoded = percentDecoded(text);
    if (decoded !== text) {
      const characters = text.match(/%[\da-f]{2}|./gis)!;
      text = this.#withoutSpellings(decoded, (from, to) => characters.slice(from, to).join(""));
    }
    return this.#withoutSpellings(text, (from, to) => text.slice(from, to)).replace(BYTE_LIST, (list) =>
      this.#areSecretBytes(list.match(/\b\d+\b(?!")/g)!.map(Number)) ? HIDDEN : list,
    );
  }

  /** @param original returns a range of the text as it was written */
  #withoutSpellings(text: string, original: (from: number, to?: number) => string): string {
    let result = "";
    let copied = 0;
    for (let at = 0; at + LENGTH_MIN <= text.length; at++) {
      const end = at + this.#lengthAt(text, at);
      if (end === at || end <= copied) continue;
      // Secrets may overlap, and overlapping ones share one placeholder.
      if (at >= copied) result += original(copied, at) + HIDDEN;
      copied = end;
    }
    return result + original(copied);
  }

  /** Hides the parts of secrets that `#lengthAt` cannot find beside a cut: short beginnings, and all ends. */
  #withoutStumps(text: string): string {
    const isStump = (stump: string) => this.#all.some((one) => one.#stumps.has(stump));
    return text
      .replace(/…([^…]+)/g, (_, after: string) => `…${this.#withoutEnd(after)}`)
      .replace(/(?<=^|[\s"'=:(])[^\s"'=:(…]{1,5}…/g, (start) => (isStump(start) ? `${HIDDEN}…` : start))
      .replace(/…[^\s"',)…]{1,5}(?![^\s"',)])/g, (end) => (isStump(end) ? `…${HIDDEN}` : end));
  }

  /** Hides the start of a text if it is the rest of a secret whose beginning was cut off. */
  #withoutEnd(text: string): string {
    const start = text.slice(0, LENGTH_MIN);
    if (start.length < LENGTH_MIN) return text;
    let longest = 0;
    for (const one of this.#all)
      for (const spellings of one.#spellings.values())
        for (const spelling of spellings) {
          const at = spelling.indexOf(start);
          const rest = at < 0 ? "" : spelling.slice(at, at + text.length);
          if (text.startsWith(rest)) longest = Math.max(longest, rest.length);
        }
    return longest === 0 ? text : HIDDEN + text.slice(longest);
  }

  /** Returns the length of the longest secret that starts at index `at`, or 0 if none does. */
  #lengthAt(text: string, at: number): number {
    const start = text.slice(at, at + LENGTH_MIN);
    let longest = 0;
    for (const one of this.#all)
      for (const spelling of one.#spellings.get(start) ?? []) {
        let length = LENGTH_MIN;
        while (length < spelling.length && text[at + length] === spelling[length]) length++;
        // Node's own messages mark a cut with three dots, in a string after its quotation mark.
        const isWholeOrCut =
          length === spelling.length || /^(…|'?\.{3})/.test(text.slice(at + length, at + length + 4));
        if (isWholeOrCut && !this.#spared.has(spelling)) longest = Math.max(longest, length);
      }
    return longest;
  }
}

export type Replacer = (key: string, value: unknown) => unknown;

/** Encodes a text as UTF-8, and returns a string with one character per byte. */
export function bytesOf(text: string): string {
  return Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join("");
}

/** Decodes a string with one character per byte as UTF-8. The reverse of {@link bytesOf}. */
export function textOf(bytes: string): string {
  return new TextDecoder().decode(Uint8Array.from(bytes, (byte) => byte.charCodeAt(0)));
}

/** Replaces each `%21` by the character of that byte. */
function percentDecoded(text: string): string {
  return text.replace(/%([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
}

/** Returns a text as it is written between double quotes, single quotes and backticks. */
function escapesOf(text: string): string[] {
  const inJson = JSON.stringify(text).slice(1, -1);
  const withPlainQuotes = inJson.replaceAll('\\"', '"');
  return [...new Set([inJson, withPlainQuotes.replaceAll("'", "\\'"), withPlainQuotes])];
}

/** Returns the bytes of a key that is written in hex or base64, or null for any other value. */
function decodedKey(value: string): string | null {
  const digits = value.replace(/={1,2}$/, "");
  let bytes = "";
  if (/^[\da-f]+$/i.test(value) && value.length % 2 === 0) bytes = percentDecoded(value.replace(/../g, "%$&"));
  else if (/^[\w+/-]+$/.test(digits) && digits.length % 4 !== 1)
    bytes = atob(digits.replaceAll("-", "+").replaceAll("_", "/"));
  // Ordinary data may contain a short or uniform sequence, such as zeros.
  return new Set(bytes).size >= 8 ? bytes : null;
}

/**
 * Returns the base64 substrings that these bytes produce inside a longer base64 text: one for each of the three
 * possible alignments. Omits the digits that also depend on neighbouring bytes.
 */
function withinBase64(bytes: string): string[] {
  return [0, 1, 2].map((offset) =>
    btoa("\0".repeat(offset) + bytes).slice(Math.ceil((offset * 4) / 3), Math.floor(((offset + bytes.length) * 4) / 3)),
  );
}
