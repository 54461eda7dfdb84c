/**
 * Inserts tracing calls (probes) into the bundled script of a run's HTML page, so that the page can tell which
 * functions and statements a step ran.
 *
 * It scans esbuild's output line by line, relying on one statement per line and two-space indentation, because parsing
 * the 4 MB as the other instrumenters do takes four times as long. The source map distinguishes code from the content
 * of template literals, and gives the file and line of each statement.
 */
import { decode, type SourceMapSegment } from "@jridgewell/sourcemap-codec";
import type { SourceFile, SourceFunction } from "../web/code/sources.ts";

/**
 * The name of the variable in a page's instrumented script that holds the ring buffer of executed functions and
 * statements (`Probes`).
 */
export const PROBES_GLOBAL = "__seatrialProbes";
const PROBE = "__seatrialProbe";

/**
 * The length of the ring buffer in which a page's instrumented script records the functions and statements that it
 * executes. It is large enough for the longest steps, such as listing a thousand pods.
 */
const RING_LENGTH = 2 ** 21;

const PRELUDE = `const ${PROBES_GLOBAL} = { ring: new Int32Array(${RING_LENGTH}), count: 0 };
function ${PROBE}(probe) {
  ${PROBES_GLOBAL}.ring[${PROBES_GLOBAL}.count & ${RING_LENGTH - 1}] = probe;
  ${PROBES_GLOBAL}.count = (${PROBES_GLOBAL}.count + 1) | 0;
}`;

/** A line of the bundle that opens a construct, whose following lines are indented. */
interface Opening {
  readonly indent: number;
  /** The index of this line in the bundle. */
  readonly at: number;
  /** The kind of construct. `head` is the start of a statement whose body follows without braces. */
  readonly kind: "block" | "switch" | "head" | "other";
  /**
   * The first line of the construct. This is the opening line itself, unless parameters or a condition span several
   * lines.
   */
  readonly first: Code;
  /**
   * The function that the lines inside this construct belong to, or null if no tracing calls (probes) are inserted into
   * them.
   */
  readonly within: Draft | null;
  readonly isFunction: boolean;
}

interface Draft extends Omit<SourceFunction, "statements" | "lastLine"> {
  /** The function's statements: the line index of each in the bundle, and its line in the source. */
  readonly statements: { readonly at: number; readonly line: number; readonly hasBraces: boolean }[];
}

/** A line of code in the bundle. */
interface Code {
  readonly text: string;
  /**
   * The source file that this line of the bundle comes from, or null if no tracing calls (probes) are inserted into
   * that file's code.
   */
  readonly file: SourceFile | null;
  readonly line: number;
}

/**
 * Inserts tracing calls (probes) into a page's bundled script, to record which functions and statements run. Returns
 * the new script and the instrumented functions.
 *
 * @param bundle esbuild's output in the format `iife`, not minified
 * @param files the sources in the order of the source map; null for those that get no probes
 */
export function instrumentForPage(
  bundle: string,
  mappings: string,
  files: readonly (SourceFile | null)[],
): { readonly script: string; readonly functions: readonly SourceFunction[] } {
  const lines = bundle.split("\n");
  const segments = decode(mappings);
  const functions: SourceFunction[] = [];
  const stack: Opening[] = [];
  const close = ({ at: start, within }: Opening, end: number, lastLine: number) => {
    const { statements, ...draft } = within!;
    const own = [...new Set(statements.map(({ line }) => line))].sort((a, b) => a - b);
    functions.push({ ...draft, lastLine: Math.max(lastLine, ...own), statements: own });
    lines[start] += `${PROBE}(-${functions.length}); try {`;
    lines[end] = `} finally { ${PROBE}(0); } ${lines[end]}`;
    // A probe returns nothing, so the `else` branch always runs. Having its own `else` keeps this `if` from capturing
    // the `else` of an outer one.
    for (const { at, line, hasBraces } of statements)
      lines[at] = `${hasBraces ? `${PROBE}(${line});` : `if (${PROBE}(${line})); else`} ${lines[at]}`;
  };
  const original = [...lines];
  let previous: SourceMapSegment | undefined;
  for (const [at, whole] of original.entries()) {
    const indent = whole.search(/\S/);
    const segment = indent > 0 ? startOf(whole, indent, segments[at] ?? [], previous) : undefined;
    previous = segments[at]?.at(-1) ?? previous;
    if (segment === undefined || segment.length === 1) continue;
    const code: Code = { text: whole.slice(indent), file: files[segment[1]] ?? null, line: segment[2] + 1 };
    let sibling: Opening | undefined;
    while (stack.length > 0 && stack.at(-1)!.indent >= indent) sibling = stack.pop();
    if (sibling?.indent !== indent) sibling = undefined;
    const parent = stack.at(-1);
    const isClosing = /^[)\]}]/.test(code.text);
    if (sibling?.isFunction && sibling.within !== null && code.text.startsWith("}")) close(sibling, at, code.line);
    const followsHead = at - 1 === parent?.at || original[at - 1]?.trim() === "else";
    if (parent?.within && indent === parent.indent + 2 && !isClosing && isStatement(code, parent, followsHead))
      parent.within.statements.push({ at, line: code.line, hasBraces: parent.kind === "block" });
    const first = isClosing && sibling?.kind === "other" ? sibling.first : code;
    stack.push({ indent, at, first, ...openedBy(code, first, parent) });
  }
  return { script: `(() => {\n${PRELUDE}\n${lines.join("\n")}\n})();`, functions };
}

/**
 * Returns the source map segment for the start of a line, or undefined inside a template literal. esbuild maps a
 * statement from the first column, `else` not at all, and other code from its first character. Any other line starts
 * with a copy of the last mapping.
 */
function startOf(
  line: string,
  indent: number,
  segments: readonly SourceMapSegment[],
  previous: SourceMapSegment | undefined,
): SourceMapSegment | undefined {
  const start = indent + (/^else (if \()?/.exec(line.slice(indent))?.[0].length ?? 0);
  const [first] = segments;
  if (first?.[0] === 0 && [1, 2, 3].some((field) => first[field] !== previous?.[field])) return first;
  return segments.find(([column]) => column === start || (start > indent && column === indent + "else ".length));
}

function isStatement({ text, file }: Code, parent: Opening, followsHead: boolean): boolean {
  if (file?.path !== parent.within?.path) return false;
  if (parent.kind === "head") return followsHead;
  return parent.kind === "block" && !/^(else\b|function\b|class\b)/.test(text);
}

function openedBy(
  { text }: Code,
  first: Code,
  parent: Opening | undefined,
): Pick<Opening, "kind" | "within" | "isFunction"> {
  const plain = (kind: Opening["kind"]) => ({ kind, within: parent?.within ?? null, isFunction: false });
  if (parent?.kind === "switch") return plain(/:( \{)?$/.test(text) ? "block" : "other");
  const isInBlock = parent === undefined || parent.kind === "block" || parent.kind === "head";
  if (text.endsWith("=> {") || (text.endsWith(") {") && isFunctionHead(text, first.text, isInBlock)))
    return { kind: "block", within: draftOf(text, first), isFunction: true };
  if (!isInBlock) return plain("other");
  if (/^(\} )?(else )?switch \(/.test(first.text) && text.endsWith(") {")) return plain("switch");
  if (/^(\} )?(else|try|do|finally|catch) \{$|^\{$/.test(text)) return plain("block");
  if (text.endsWith(") {") && CONTROL.test(first.text)) return plain("block");
  const isHead = /^(\} else|do)$/.test(text) || (text === first.text && text.endsWith(")") && CONTROL.test(text));
  return plain(isHead ? "head" : "other");
}

const CONTROL = /^(\} )?(else )?([\w$]+: )?(if|for|for await|while|catch) \(/;
const METHOD = /^(?:(?:static|get|set|async) )*\*?(#?[\w$]+)\(/;

function isFunctionHead(text: string, first: string, isInBlock: boolean): boolean {
  if (/\bfunction\b/.test(text)) return true;
  return !CONTROL.test(first) && (/\bfunction\b/.test(first) || (!isInBlock && METHOD.test(first)));
}

/**
 * Creates the record in which the instrumenter collects the statements of a function that starts on this line of the
 * bundle. Returns null if the function gets no tracing calls (probes). Generators and async functions get none, because
 * they do not return in stack order.
 */
function draftOf(text: string, { text: head, file, line }: Code): Draft | null {
  if (file === null || /\basync\b|\bfunction\*|^(static )?\*/.test(`${head} ${text}`)) return null;
  const name =
    /\bfunction ([\w$]+)\(/.exec(head)?.[1] ??
    /^(?:(?:const|let|var) )?(#?[\w$]+)(?::| =) (?:function)?\(/.exec(head)?.[1] ??
    (text.endsWith("=> {") || /\bfunction\b/.test(text) ? undefined : METHOD.exec(head)?.[1]);
  return { name: nameInSource(name, file, line), path: file.path, line, statements: [] };
}

/**
 * Returns a function's name as it is in the source, without the number that esbuild appends when another module uses
 * the same name.
 */
function nameInSource(name: string | undefined, { text }: SourceFile, line: number): string {
  if (name === undefined) return "callback";
  return /\d$/.test(name) && !text.split("\n", line).at(-1)!.includes(name) ? name.replace(/\d+$/, "") : name;
}
