import { isObject } from "../../../models/kernel/index.ts";
import type { NarratedLine } from "./narrator.ts";

/** The placeholder for a secret value. */
export const HIDDEN = "***";

/**
 * The minimum length for a secret to be redacted wherever it occurs. A shorter one could be an ordinary word or number,
 * so it is redacted only between quotation marks.
 */
const LENGTH_MIN = 6;

/** Hides known secrets in any text: verbatim, escaped for JSON or a URL, in base64, in hex, and line by line. */
export class Redactor {
  /** All encoded forms of the secrets, indexed by their first `LENGTH_MIN` characters. */
  readonly #spellings = new Map<string, Set<string>>();
  readonly #short = new Set<string>();
  readonly #known = new Set<string>();

  get isEmpty(): boolean {
    return this.#known.size === 0;
  }

  /**
   * Registers a secret value to redact.
   *
   * @param bytes the secret, with one character per byte
   */
  add(bytes: string): void {
    if (bytes === "" || this.#known.has(bytes)) return;
    this.#known.add(bytes);
    const text = textOf(bytes);
    const encoded = btoa(bytes);
    const escapes = [bytes, text].flatMap((one) => [escaped(one), escaped(escaped(one))]);
    for (const whole of [bytes, text, text.trim(), encoded, ...escapes])
      if (whole.length >= LENGTH_MIN) this.#addSpelling(whole);
      else if (whole !== "") this.#short.add(whole);
    if (bytes.length < LENGTH_MIN) return;
    const hex = Array.from(bytes, (byte) => byte.charCodeAt(0).toString(16).padStart(2, "0"));
    const lines = text.split(/[\r\n]+/).map((line) => line.trim());
    const others = [encodeURIComponent(text), text.replace(/\s+/g, " ").trim(), hex.join(""), hex.join(" ")];
    for (const spelling of [...lines, ...others, ...withinBase64(bytes), ...withinBase64(encoded)])
      if (spelling.length >= LENGTH_MIN) this.#addSpelling(spelling);
  }

  /**
   * Returns the text with all secrets redacted. Also redacts the rest of a secret that was truncated, before or after a
   * `…`.
   */
  text(whole: string): string {
    if (this.isEmpty) return whole;
    let result = "";
    let copied = 0;
    const text = whole.includes("…")
      ? whole.replace(/…([^…]+)/g, (_, after: string) => `…${this.#withoutEnd(after)}`)
      : whole;
    for (let at = 0; at + LENGTH_MIN <= text.length; at++) {
      const end = at + this.#lengthAt(text, at);
      if (end === at || end <= copied) continue;
      // Secrets may overlap, and overlapping ones share one placeholder.
      if (at >= copied) result += text.slice(copied, at) + HIDDEN;
      copied = end;
    }
    result += text.slice(copied);
    if (this.#short.size === 0) return result;
    return result.replace(/(?<=["'])[^"']{1,5}?(?=\\*["'])/g, (quoted) => (this.#short.has(quoted) ? HIDDEN : quoted));
  }

  /** Returns a narrated line with all secrets redacted. */
  line<T extends NarratedLine>(line: T): T {
    if (this.isEmpty) return line;
    const { who, whom, role, ...words } = line;
    return { ...line, ...this.data(words) };
  }

  /** Returns a replacer for JSON.stringify that applies `first`, and then redacts the secrets in strings and keys. */
  after(first: Replacer = (_, value) => value): Replacer {
    if (this.isEmpty) return first;
    return (key, raw) => {
      const value = first(key, raw);
      if (typeof value === "string") return this.text(value);
      if (!isObject(value)) return value;
      if (Object.keys(value).every((name) => this.text(name) === name)) return value;
      return Object.fromEntries(Object.entries(value).map(([name, field]) => [this.text(name), field]));
    };
  }

  /** Returns plain data with all secrets redacted. */
  data<T>(data: T): T {
    return this.isEmpty ? data : (JSON.parse(JSON.stringify(data, this.after())) as T);
  }

  #addSpelling(spelling: string): void {
    const start = spelling.slice(0, LENGTH_MIN);
    this.#spellings.set(start, (this.#spellings.get(start) ?? new Set<string>()).add(spelling));
  }

  /** Redacts the tail of a secret at the start of a text, where truncation has cut off the secret's beginning. */
  #withoutEnd(text: string): string {
    const start = text.slice(0, LENGTH_MIN);
    let longest = 0;
    if (start.length === LENGTH_MIN)
      for (const spellings of this.#spellings.values())
        for (const spelling of spellings) {
          const at = spelling.indexOf(start);
          if (at >= 0 && text.startsWith(spelling.slice(at))) longest = Math.max(longest, spelling.length - at);
        }
    return longest === 0 ? text : HIDDEN + text.slice(longest);
  }

  /** Returns the length of the longest secret that starts at index `at`, or 0 if none does. */
  #lengthAt(text: string, at: number): number {
    let longest = 0;
    for (const spelling of this.#spellings.get(text.slice(at, at + LENGTH_MIN)) ?? []) {
      let length = LENGTH_MIN;
      while (length < spelling.length && text[at + length] === spelling[length]) length++;
      if (length === spelling.length || text[at + length] === "…") longest = Math.max(longest, length);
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

function escaped(text: string): string {
  return JSON.stringify(text).slice(1, -1);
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
