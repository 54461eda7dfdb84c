import { closeSync, openSync, readSync } from "node:fs";
import type * as Schema from "effect/Schema";
import { type Document, isAlias, isCollection, isScalar, LineCounter, parseDocument, visit } from "yaml";
import { migrate, type StoredFormat } from "../../engine/formats/stored-format.ts";
import { describeMismatch, renderPath, type ValidationError, validate } from "../../engine/harness/suite/schema.ts";
import { positionOfPath, type SourcePosition } from "../../engine/harness/suite/source-positions.ts";
import { withoutQuotedSource } from "../../engine/narration/credentials.ts";
import { isTooDeep, TOO_DEEP_MESSAGE } from "../../engine/simulator/nesting.ts";
import { describeFsError } from "../../os/files.ts";
import { HEAP_PER_BYTE, inputBytesMax, readInput } from "../../os/input-size.ts";
import { archivedText } from "../../os/own-files.ts";
import { checkDocumentText } from "./document-limits.ts";
import { isInLibrary, parseLibraryYaml } from "./library-yaml.ts";
import { readOctalsInObjects } from "./octals.ts";
import { explainSyntaxErrors, withoutPasteMarks } from "./pasted-text.ts";
import { asUsage, UsageError } from "./usage-error.ts";

/** The most errors that a message about one file lists. */
const ERRORS_MAX = 100;

/** A YAML or JSON file: its value, and the line and column of each part of the value. */
export class SourceDocument {
  readonly file: string;
  readonly value: unknown;
  readonly #text: string;
  #parsed: { readonly document: Document.Parsed; readonly lines: LineCounter } | null = null;

  /**
   * @param file the path that messages show
   * @param json the value of the text, if it is JSON
   * @param content names the expected content in messages
   * @throws UsageError when the text is too large, is nested too deeply, or is neither YAML nor JSON
   */
  constructor(file: string, text: string, json?: unknown, content?: string) {
    this.file = file;
    checkDocumentText(file, text, "json", content);
    const value = json ?? (file.toLowerCase().endsWith(".json") || !fitsAsYaml(text) ? jsonIn(text) : undefined);
    const isOwn = value === undefined && isInLibrary(file);
    if (value === undefined && !isOwn) checkDocumentText(file, text, "yaml", content);
    this.#text = value === undefined ? withoutPasteMarks(text) : text;
    this.value = value ?? (isOwn ? parseLibraryYaml(this.#text) : undefined) ?? this.#yaml();
    if (isTooDeep(this.value)) throw new UsageError(`${file}: ${TOO_DEEP_MESSAGE}`);
  }

  /**
   * Returns the document with its value in today's version of a format. Each entry of a list has its own version.
   * Positions still refer to the file's text.
   *
   * @throws UsageError if this release does not know the file's version
   */
  migrated(format: StoredFormat): SourceDocument {
    const { value } = this;
    const migratedAt = (path: readonly number[]) => {
      const result = migrate(format, valueAt(value, path));
      return result.kind === "current"
        ? result.value
        : this.reject([{ path: ["format"], message: result.message }], path);
    };
    const current = Array.isArray(value) ? value.map((_, i) => migratedAt([i])) : migratedAt([]);
    return current === value ? this : new SourceDocument(this.file, this.#text, current);
  }

  /** Returns the value at a path, or undefined if there is none. */
  at(path: readonly (string | number)[]): unknown {
    return valueAt(this.value, path);
  }

  /** Formats each error as `file:line:column: field: what was expected`, sorted by line. */
  describe(errors: readonly ValidationError[], under: readonly (string | number)[] = []): readonly string[] {
    return errors
      .map((error) => ({ ...error, path: [...under, ...error.path], at: this.#placeOf([...under, ...error.path]) }))
      .sort((a, b) => a.at.line - b.at.line || a.at.col - b.at.col)
      .map(({ path, message, showsValue, at }) => {
        const field = path.length === 0 ? "" : `${renderPath(path)}: `;
        const value = showsValue && !this.#isInSecret(path) ? `, ${describeMismatch(valueAt(this.value, path))}` : "";
        return `${this.file}:${at.line}:${at.col}: ${field}${message}${value}`;
      });
  }

  /** Whether the text of the file begins with another text, such as a comment. */
  startsWith(text: string): boolean {
    return this.#text.startsWith(text);
  }

  /** Returns the line number of the value at a path, counting from 1. */
  lineOf(path: readonly (string | number)[]): number {
    return this.#placeOf(path).line;
  }

  /** Returns a number or a boolean as it is written, such as `1.10` or `0644`. Undefined for any other value. */
  sourceOf(path: readonly (string | number)[]): string | undefined {
    const { document } = this.#parse();
    const resolved = (node: unknown) => (isAlias(node) ? node.resolve(document) : node);
    const node = path.reduce<unknown>(
      (parent, key) => (isCollection(parent) ? resolved(parent.get(key, true)) : undefined),
      document.contents,
    );
    return isScalar(node) && ["number", "boolean"].includes(typeof node.value) ? node.source : undefined;
  }

  /**
   * The value at a path, with the defaults of its schema. Throws UsageError that describes all validation errors, or
   * only the first one if the file is so large that they could fill the heap.
   */
  decode<S extends Schema.ConstraintDecoder<unknown>>(schema: S, under: readonly (string | number)[] = []): S["Type"] {
    const errors = this.#text.length <= inputBytesMax(HEAP_PER_BYTE.errors) ? "all" : "first";
    const checked = validate(schema, valueAt(this.value, under), errors);
    return checked.kind === "flawed" ? this.reject(checked.errors, under) : checked.value;
  }

  /** @throws UsageError that describes the errors */
  reject(errors: readonly ValidationError[], under: readonly (string | number)[] = []): never {
    const more = errors.length > ERRORS_MAX ? [`${this.file}: ${errors.length - ERRORS_MAX} more errors`] : [];
    throw new UsageError(...this.describe(errors.slice(0, ERRORS_MAX), under), ...more);
  }

  #isInSecret(path: readonly (string | number)[]): boolean {
    return path.some(
      (key, i) => /^(data|stringData)$/.test(`${key}`) && this.at([...path.slice(0, i), "kind"]) === "Secret",
    );
  }

  #yaml(): unknown {
    const { document, lines } = this.#parse();
    readOctalsInObjects(document);
    try {
      return document.toJS({ maxAliasCount: 100 });
    } catch (error) {
      // The YAML has an alias without an anchor, or too many aliases.
      let place = this.file;
      visit(document, {
        Alias(_, alias) {
          if (alias.resolve(document) !== undefined) return undefined;
          place += `:${lines.linePos(alias.range![0]).line}`;
          return visit.BREAK;
        },
      });
      throw new UsageError(`${place}: not well-formed: ${withoutQuotedSource(describeFsError(error))}`);
    }
  }

  #placeOf(path: readonly (string | number)[]): SourcePosition {
    // Positions come from the YAML parser, which cannot hold a large JSON file. The path still names the field.
    if (this.#parsed === null && !fitsAsYaml(this.#text)) return { line: 1, col: 1 };
    const { document, lines } = this.#parse();
    return positionOfPath(document, lines, path);
  }

  #parse(): { readonly document: Document.Parsed; readonly lines: LineCounter } {
    if (this.#parsed !== null) return this.#parsed;
    const lines = new LineCounter();
    const document = parseDocument(this.#text, { lineCounter: lines, prettyErrors: false, logLevel: "error" });
    if (document.errors.length > 0) throw new UsageError(...this.#describeSyntax(document, lines));
    this.#parsed = { document, lines };
    return this.#parsed;
  }

  #describeSyntax({ errors }: Document.Parsed, lines: LineCounter): readonly string[] {
    const cause = explainSyntaxErrors(this.#text);
    if (cause !== null) return [`${this.file}:${cause.line}:1: not well-formed: ${cause.message}`];
    return errors.slice(0, 10).map(({ pos, code, message }) => {
      const { line, col } = lines.linePos(pos[0]);
      const text =
        code === "MULTIPLE_DOCS" ? "a second document begins here: expected only one" : withoutQuotedSource(message);
      return `${this.file}:${line}:${col}: not well-formed: ${text}`;
    });
  }
}

function fitsAsYaml(text: string): boolean {
  return text.length <= inputBytesMax(HEAP_PER_BYTE.yaml);
}

/** Reads a YAML or JSON file. Throws UsageError when it exceeds a limit, or cannot be read or parsed. */
export function readDocument(file: string): SourceDocument {
  return readDocumentAs(file, "a file");
}

export function readScenarioDocument(file: string): SourceDocument {
  return readDocumentAs(file, "a scenario");
}

/** @param content names the expected content in messages */
export function readDocumentAs(file: string, content: string): SourceDocument {
  return new SourceDocument(file, readText(file, content), undefined, content);
}

/** Reads a text file in UTF-8 or UTF-16. Throws UsageError when it is too large, or cannot be read. */
export function readText(file: string, content = "a file"): string {
  return archivedText(file) ?? asUsage(() => readInput(file, { content, heapPerByte: HEAP_PER_BYTE.json }));
}

/** Returns the suite that a JSON file names in its first field, without reading the rest, which may be incomplete. */
export function suiteNamedAtStart(file: string): string | undefined {
  const beginning = Buffer.alloc(100);
  try {
    const descriptor = openSync(file, "r");
    readSync(descriptor, beginning);
    closeSync(descriptor);
  } catch {
    // The caller that reads the whole file reports what is wrong with it.
    return undefined;
  }
  return /^\s*\{\s*"suite":\s*"([^"]*)"/.exec(beginning.toString("latin1"))?.[1];
}

/**
 * Parses a text as JSON, or returns undefined if it is not JSON. This is tried first because the YAML parser is slow,
 * and failure files are large.
 */
function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

export function valueAt(value: unknown, path: readonly (string | number)[]): unknown {
  let at = value;
  for (const key of path) {
    if (typeof at !== "object" || at === null) return undefined;
    at = (at as Record<string | number, unknown>)[key];
  }
  return at;
}
