/**
 * Finds the calls to Antithesis' `assert` package in Go sources. The SDK reports only the assertions that are
 * evaluated, so this is the only way to know which assertions a run never reached.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { unquote } from "./key-values.ts";

/** An assertion in a source file. */
export interface AssertionCall {
  /**
   * The kind of assertion. `always` must be evaluated and never be false. `never-false` must never be false, but need
   * not be evaluated. `unreachable` must never be evaluated. `sometimes` must be true at least once.
   */
  readonly kind: "always" | "never-false" | "unreachable" | "sometimes";
  /** The assertion's message, or null if the message is not a string literal. */
  readonly message: string | null;
  /** The import path of its package, and the name of its file. */
  readonly file: string;
  readonly line: number;
  /** Whether the assertion is in the program's own Go module, rather than in a dependency. */
  readonly isOwn: boolean;
}

/** A package as `go list -json` prints it. */
export interface ListedPackage {
  readonly ImportPath: string;
  readonly Dir: string;
  readonly GoFiles?: readonly string[];
  readonly Imports?: readonly string[];
  readonly Module?: { readonly Main?: boolean };
}

const SDK = "github.com/antithesishq/antithesis-sdk-go/assert";
const COMPARISON = "(?:Greater|Less)Than(?:OrEqualTo)?";

/**
 * The functions of Antithesis' `assert` package: a pattern for the name, the kind of assertion, and the index of the
 * `message` argument.
 */
const FUNCTIONS: readonly (readonly [RegExp, AssertionCall["kind"], number])[] = [
  [/^Always(Some)?$/, "always", 1],
  [new RegExp(`^Always${COMPARISON}$`), "always", 2],
  [/^AlwaysOrUnreachable$/, "never-false", 1],
  [/^Unreachable$/, "unreachable", 0],
  [/^Sometimes(All)?$/, "sometimes", 1],
  [new RegExp(`^Sometimes${COMPARISON}$`), "sometimes", 2],
  [/^Reachable$/, "sometimes", 0],
];

/** A comment, a string, a rune, a word, or any other character. */
const TOKEN = /\/\/.*|\/\*[\s\S]*?\*\/|"(?:[^"\\\n]|\\.)*"|`[^`]*`|'(?:[^'\\\n]|\\.)*'|[\p{L}\p{N}_]+|\S/gu;

/** Returns the Antithesis assertions in the sources of the packages, or null if no package uses the SDK. */
export function findAssertions(packages: readonly ListedPackage[]): readonly AssertionCall[] | null {
  const users = packages.filter(({ Imports = [] }) => Imports.includes(SDK));
  if (users.length === 0) return null;
  return users.flatMap(({ ImportPath, Dir, GoFiles = [], Module }) =>
    GoFiles.flatMap((name) =>
      callsIn(readFileSync(join(Dir, name), "utf8")).map((call) => ({
        ...call,
        file: `${ImportPath}/${name}`,
        isOwn: Module?.Main === true,
      })),
    ),
  );
}

function callsIn(source: string): readonly Omit<AssertionCall, "file" | "isOwn">[] {
  if (!source.includes(SDK)) return [];
  const found = [...source.matchAll(TOKEN)].filter(([text]) => !/^\/[/*]/.test(text));
  const tokens = found.map(([text]) => text);
  const imported = tokens.findIndex((token) => stringOf(token) === SDK);
  if (imported < 0) return [];
  const before = tokens[imported - 1]!;
  const name = before !== "import" && /^[\p{L}_.]/u.test(before) ? before : "assert";
  const isOfSdk = (at: number) =>
    name === "." ? tokens[at - 1] !== "." : tokens[at - 1] === "." && tokens[at - 2] === name && tokens[at - 3] !== ".";
  return tokens.flatMap((token, at) => {
    const known = isOfSdk(at) ? FUNCTIONS.find(([pattern]) => pattern.test(token)) : undefined;
    // Type arguments may come first.
    const open = tokens[at + 1] === "[" ? tokens.indexOf("]", at) + 1 : at + 1;
    if (known === undefined || tokens[open] !== "(") return [];
    const [, kind, position] = known;
    const argument = argumentsAt(tokens, open)[position] ?? [];
    const message = argument.length === 1 ? stringOf(argument[0]!) : null;
    return { kind, message, line: source.slice(0, found[open]!.index).split("\n").length };
  });
}

/** Returns the tokens of each argument of a call. `open` is the index of the call's opening parenthesis. */
function argumentsAt(tokens: readonly string[], open: number): readonly (readonly string[])[] {
  const all: string[][] = [[]];
  for (let at = open + 1, depth = 0; at < tokens.length; at++) {
    const token = tokens[at]!;
    if ("([{".includes(token)) depth++;
    else if (")]}".includes(token) && --depth < 0) break;
    if (token === "," && depth === 0) all.push([]);
    else all.at(-1)!.push(token);
  }
  return all;
}

function stringOf(token: string): string | null {
  if (token.startsWith('"')) return unquote(token);
  return token.startsWith("`") ? token.slice(1, -1) : null;
}
