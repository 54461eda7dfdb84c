// The command lines with which the README of a Go server starts it, and writes and reads a key.
import { basename } from "node:path";
import { withoutSecrets } from "../environment.ts";
import { wordsOf } from "../scripts.ts";
import type { Request, Routes } from "./routes.ts";

/** A request that a README sends with curl. */
interface Example extends Required<Pick<Request, "method" | "path">> {
  readonly port: number;
  readonly body: string | undefined;
}

const LOCAL_URL = /^(?:http:\/\/)?(?:localhost|127\.0\.0\.1)(?::(\d+))?(\/.*)?$/;
const NAMED_VALUE = /\b(?:value|val|v)(?:=|" *: *"?)([\w-]+)/i;
/** Matches a request for help, a placeholder, and anything that only a shell could expand. */
const NO_ARGUMENT = /^--?(h|help|version)$|[$~<[]/;
/** Matches the argument with which `go run` starts the current folder. */
const OWN_PACKAGE = /^(\.\/?|(\.\/)?main\.go)$/;
const WORD = /[\w-]+/g;

/** Returns the first pair of examples in which the second reads the key that the first has written. */
export function keyValueIn(readme: string, routes: readonly string[]): Routes["keyValue"] {
  const examples = examplesIn(readme);
  return (
    examples.flatMap((write, i) =>
      examples.slice(i + 1).flatMap((read) => templatesOf(write, read, routes) ?? []),
    )[0] ?? null
  );
}

/** Returns the port to which the first example sends its request. */
export function portIn(readme: string): number | null {
  return examplesIn(readme)[0]?.port ?? null;
}

/**
 * Returns the arguments of each command in a README or Procfile that starts the program. A binary may have any name, so
 * if no command names the program, a command counts if it has several flags, all of them the program's.
 */
export function commandLinesIn(
  text: string,
  names: readonly string[],
  flags: readonly string[],
): readonly (readonly string[])[] {
  const matches = linesOf(text).flatMap((line) => {
    const command = line.replace(/^\s*(\$|[\w-]+:) |(^|\s)(#|[&|]|\d?>).*/g, "");
    const [program = "", ...args] = wordsOf(command.replace(/^\s*go run( -\S+)* (\S+)( \S+\.go)*/, "$2"));
    const given = [...optionsOf(args).keys()];
    const hasName =
      program.includes("/") && names.includes(basename(program)) && (given.length > 0 || program.startsWith("./"));
    const hasFlags = given.length > 1 && args[0]!.startsWith("-") && given.every((name) => flags.includes(name));
    return (hasName || hasFlags) && !args.some((word) => NO_ARGUMENT.test(word))
      ? { args, hasName: hasName || names.includes(program) || OWN_PACKAGE.test(program) }
      : [];
  });
  const named = matches.filter(({ hasName }) => hasName);
  const commands = (named.length > 0 ? named : matches).map(({ args }) => args);
  // After a bare `./kv`, a subcommand such as `./kv get foo` is a client of that server.
  if (commands[0]?.length === 0) return commands.filter(([first]) => first?.startsWith("-"));
  return commands.filter((args, i) => i === 0 || optionsOf(args).size > 0);
}

/** Matches the names of flags that have no secret, whatever other words they contain, such as `--private-addr`. */
const PLAIN_FLAG = /^(MAX|MIN|NUM)_|(^|_)(ADDR(ESS)?|HOST|PORT|DIR|PATH|FILE)$/;
const LOCAL_PATH = /^(\.\.?\/[\w./-]*|(file:)?[\w/-]+\.(db|sqlite3?)|:memory:)$/;
/** Matches the user and password of an address for MySQL, as in `root:secret@tcp(db)/app`. */
const MYSQL_USER = /^\S+@(?=(tcp\d?|unix)?[(/])/;

/**
 * Removes secrets from a command line, as if each flag were an environment variable.
 *
 * @param isFile whether a value names a file of the project, such as a key for tests, and so must stay
 */
export function argsWithoutSecrets(args: readonly string[], isFile: (value: string) => boolean): readonly string[] {
  return args.map((word, i) => {
    const prefix = /^-[^=]*=?/.exec(word)?.[0] ?? "";
    const value = word.slice(prefix.length);
    const flag = prefix || (/^-[^=]*$/.exec(args[i - 1] ?? "")?.[0] ?? "");
    const name = flag
      .replace(/^-+|=$/g, "")
      .replace(/\W/g, "_")
      .toUpperCase();
    if (value === "" || isFile(value) || LOCAL_PATH.test(value)) return word;
    const plain = withoutSecrets("", value).replace(MYSQL_USER, "");
    // A data source keeps its address only if nothing is left that could hold a password.
    const isAddress = name === "DSN" && plain.includes("/") && !/[@=]/.test(plain);
    return prefix + (isAddress || PLAIN_FLAG.test(name) ? plain : withoutSecrets(name, plain));
  });
}

/** Returns the flags of a command line, each with its value or the word that follows it. */
export function optionsOf(args: readonly string[]): ReadonlyMap<string, string> {
  return new Map(
    args.flatMap((word, i) => {
      const [, name, value = args[i + 1] ?? ""] = /^--?([a-z][\w.-]*)(?:=(.*))?$/i.exec(word) ?? [];
      return name === undefined ? [] : [[name, value] as const];
    }),
  );
}

function linesOf(readme: string): readonly string[] {
  return readme.replace(/\\\r?\n/g, " ").split(/\r?\n/);
}

function examplesIn(readme: string): readonly Example[] {
  return linesOf(readme).flatMap((line) => exampleIn(line) ?? []);
}

function exampleIn(line: string): Example | null {
  const words = wordsOf(/\bcurl\s[^`]*/.exec(line)?.[0] ?? "");
  const url = words.map((word) => LOCAL_URL.exec(word)).find((match) => match !== null);
  if (url === undefined) return null;
  const after = (option: RegExp) => words.find((_, i) => option.test(words[i - 1] ?? ""));
  const body = after(/^(-d|--data(-raw|-binary)?)$/);
  const method = after(/^(-X|--request)$/) ?? words.find((word) => /^-X\w/.test(word))?.slice(2);
  return {
    method: method?.toUpperCase() ?? (body === undefined ? "GET" : "POST"),
    path: url[2] ?? "/",
    port: Number(url[1] ?? 80),
    body,
  };
}

/**
 * The key is the last word of the read, if the write has it too and no route has it. The value is that of a field with
 * such a name, or else the last word of the write. Returns null if the requests have no such words.
 */
function templatesOf(write: Example, read: Example, routes: readonly string[]): Routes["keyValue"] {
  const text = `${write.path} ${write.body ?? ""}`;
  const key = read.path.match(WORD)?.at(-1);
  const written = [...(text.match(WORD) ?? [])];
  const value = NAMED_VALUE.exec(text)?.[1] ?? written.at(-1);
  const isWrite = write.body === undefined ? NAMED_VALUE.test(write.path) : !write.body.startsWith("@");
  if (!isWrite || read.method !== "GET" || key === undefined || value === undefined || key === value) return null;
  // An object that is posted to the path of the read is added to a list.
  if (write.method === "POST" && write.path === read.path && write.body?.startsWith("{")) return null;
  // A word that occurs twice, as in `key=key`, would be replaced in the wrong place too.
  const isOnce = (word: string) => written.filter((one) => one === word).length === 1;
  if (!isOnce(key) || !isOnce(value) || routes.some((route) => route.split("/").includes(key))) return null;
  const names = new Map([
    [key, "$(KEY)"],
    [value, "$(VALUE)"],
  ]);
  const marked = (text: string) => text.replace(WORD, (word) => names.get(word) ?? word);
  const body = write.body === undefined ? {} : { body: jsonOrText(marked(write.body)) };
  return { write: { method: write.method, path: marked(write.path), ...body }, read: { path: marked(read.path) } };
}

function jsonOrText(text: string): unknown {
  try {
    // The values that clients write are texts, even if that of the example is a number.
    return JSON.parse(text.replace(/(?<=:\s*)\$\(VALUE\)/, '"$$(VALUE)"'));
  } catch {
    return text;
  }
}
