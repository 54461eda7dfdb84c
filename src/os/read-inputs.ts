/** Records checksums of the environment variables and the files that the user's own code reads. */
import { createHash } from "node:crypto";
import fs, { existsSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import process from "node:process";
import { fileURLToPath } from "node:url";

/** The variables that describe a machine or a job of CI. They differ between machines that test the same system. */
const OF_THE_MACHINE = [
  /^(_|CI|HOME|HOSTNAME|LANG|LOGNAME|PATH|PWD|SHELL|TE?MP|TMPDIR|TERM|USER|USERPROFILE)$/i,
  /^(BUILDKITE|CI|CIRCLE|GITHUB|npm|SEATRIAL|XDG)_/i,
  /^JOB_(BASE_NAME|COMPLETION_INDEX|DISPLAY_URL|ID|NAME|URL)$/,
  /^RUNNER_(ARCH|DEBUG|ENVIRONMENT|NAME|OS|TEMP|TOOL_CACHE|TRACKING_ID|WORKSPACE)$/,
];
const FRAMES_MAX = 30;
const OWN_FOLDER = fileURLToPath(new URL("..", import.meta.url));

type Callable = (...given: never[]) => unknown;

let checksums: Set<string> | null = null;

/** Records a text that a simulation depends on. Line ends do not count, because Git converts them on some machines. */
export function noteInput(content: string | Buffer): void {
  if (checksums === null) return;
  const text = typeof content === "string" ? content : content.toString("latin1");
  checksums.add(createHash("sha256").update(text.replaceAll("\r\n", "\n")).digest("hex"));
}

/** Starts the recording. Returns the function that ends it, and returns its checksums in ascending order. */
export function recordInputs(): () => readonly string[] {
  if (checksums !== null) return () => [];
  const recorded = new Set<string>();
  checksums = recorded;
  const { env } = process;
  const { readFileSync } = fs;
  const { readFile } = fs.promises;
  const names = new Set<string>();
  const watched = watchVariables(env, names);
  process.env = watched;
  fs.readFileSync = watchFiles(readFileSync);
  fs.promises.readFile = watchFiles(readFile);
  syncBuiltinESMExports();
  return () => {
    // The last value counts, because a thread may or may not inherit a default that the user's code sets.
    for (const name of names) if (Object.hasOwn(env, name)) noteInput(`${name}=${env[name]}`);
    checksums = null;
    if (process.env === watched) process.env = env;
    fs.readFileSync = readFileSync;
    fs.promises.readFile = readFile;
    syncBuiltinESMExports();
    return [...recorded].sort();
  };
}

/**
 * Collects the names of the settings: the variables that the user's code reads, and those that it names in a file from
 * which it copies the environment, asks for a variable's presence, or lets a package read one.
 */
function watchVariables(env: NodeJS.ProcessEnv, names: Set<string>): NodeJS.ProcessEnv {
  // A copy of the whole environment asks for the descriptor of each variable before its value.
  let listed: PropertyKey | null = null;
  const watch = (kind: "get" | "has" | "getOwnPropertyDescriptor") =>
    function trap(target: NodeJS.ProcessEnv, name: string | symbol) {
      const isCopied = kind === "getOwnPropertyDescriptor" || name === listed;
      listed = kind === "getOwnPropertyDescriptor" ? name : null;
      if (typeof name === "string" && !names.has(name) && !OF_THE_MACHINE.some((pattern) => pattern.test(name))) {
        const callers = callersOf(trap);
        const isNamed = () => callers.some((file) => isOfUser(file) && wordsIn(file).has(name));
        if ((!isCopied && isOfUser(callers[0])) || isNamed()) names.add(name);
      }
      return Reflect[kind](target, name);
    };
  return new Proxy(env, {
    get: watch("get"),
    has: watch("has"),
    getOwnPropertyDescriptor: watch("getOwnPropertyDescriptor"),
    set: (target, name, value) => Reflect.set(target, name, value),
  });
}

const wordsByFile = new Map<string, ReadonlySet<string>>();

function wordsIn(file: string): ReadonlySet<string> {
  const read = () => new Set(existsSync(file) ? fs.readFileSync(file, "utf8").match(/\w+/g) : []);
  return wordsByFile.getOrInsertComputed(file, read);
}

/** Paths do not count, because each machine has the project in another folder. */
function watchFiles<Read extends Callable>(read: Read): Read {
  const note = (content: unknown) => {
    noteInput(content as string | Buffer);
    return content;
  };
  function watched(...given: never[]): unknown {
    const result = read(...given);
    if (!isOfUser(callersOf(watched)[0])) return result;
    return result instanceof Promise ? result.then(note) : note(result);
  }
  return watched as Read;
}

function isOfUser(file: string | undefined): boolean {
  return file !== undefined && !/^node:|[\\/]node_modules[\\/]/.test(file);
}

/** During a recording, returns the files of a running function's callers, from the nearest up to seatrial's own code. */
function callersOf(called: Callable): readonly string[] {
  if (checksums === null) return [];
  const { prepareStackTrace, stackTraceLimit } = Error;
  const trace: { stack?: readonly string[] } = {};
  Object.assign(Error, { stackTraceLimit: FRAMES_MAX });
  Error.prepareStackTrace = (_, callers) => callers.map((caller) => caller.getFileName() ?? "node:");
  Error.captureStackTrace(trace, called);
  const names = trace.stack ?? [];
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  const files = names.map((name) => (name.startsWith("file:") ? fileURLToPath(name) : name));
  const own = files.findIndex((file) => file.startsWith(OWN_FOLDER));
  return own < 0 ? files : files.slice(0, own);
}
