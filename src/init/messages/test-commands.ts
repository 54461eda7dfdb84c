/** Finds a project's own `maelstrom test` commands, and the source of the program that each one runs. */
import { posix } from "node:path";
import type { Project } from "../project.ts";
import { commandsOf, launchesOf, sourceOf } from "../scripts.ts";
import { isKnown, pathIn, type ScriptCommand, scriptCommandsOf, scriptTextOf, UNKNOWN } from "./script-files.ts";

/** A `maelstrom test` command. The defaults are those of Maelstrom's `core.clj`. */
export interface TestCommand {
  readonly file: string;
  readonly isQuoted: boolean;
  /** Null if no source was found for `--bin`. */
  readonly program: string | null;
  /** Null if it depends on an unknown variable, and likewise `nodes`. */
  readonly workload: string | null;
  readonly nodes: number | null;
  readonly hasPartitions: boolean;
  readonly args: readonly string[];
  readonly env: ReadonlyMap<string, string>;
  /** The options that change Maelstrom's test, but that a simulation does not have. */
  readonly ignored: readonly string[];
}

/** A program of the project, and the names that its binary may have. */
export interface NamedProgram {
  readonly program: string;
  readonly names: readonly string[];
}

const DEFAULT_NODES = 5;
const SWITCHES = /^--(log-|no-ssh|leave-db-running)/;
const IGNORED = ["--rate", "--concurrency", "--latency", "--availability", "--topology"];

/** @param programs returns the project's programs. It is only called if there is a command */
export async function findTestCommands(
  project: Project,
  programs: () => Promise<readonly NamedProgram[]>,
): Promise<readonly TestCommand[]> {
  const commands = scriptCommandsOf(project, /--bin\b/).filter(isMaelstromTest);
  if (commands.length === 0) return [];
  const builds = scriptCommandsOf(project, /\b(build|install)\b/).flatMap((command) => goBuildOf(command) ?? []);
  const all = await programs();
  return commands.map((command) => {
    const { options, args } = parseOptions(command.words.slice(command.words.indexOf("test") + 1));
    const workload = options.get("--workload") ?? options.get("-w") ?? "lin-kv";
    const nodes = Number(options.get("--node-count") ?? options.get("--nodes")?.split(",").length ?? DEFAULT_NODES);
    return {
      file: command.file,
      isQuoted: command.isQuoted,
      program: findProgram(project, all, builds, command, options.get("--bin") ?? UNKNOWN),
      workload: isKnown(workload) ? workload : null,
      nodes: Number.isInteger(nodes) && nodes > 0 ? nodes : null,
      hasPartitions: options.has("--nemesis"),
      args: args.filter(isKnown),
      env: new Map([...command.env].filter(([, value]) => isKnown(value))),
      ignored: IGNORED.filter((name) => options.has(name) && options.get(name) !== "grid"),
    };
  });
}

/** Maelstrom's path may be in an unknown variable, and `cargo test` has an option `--bin` too. */
function isMaelstromTest({ words }: ScriptCommand): boolean {
  const at = words.indexOf("test");
  const has = (option: RegExp) => words.slice(at).some((word) => option.test(word));
  return at > 0 && has(/^--bin(=|$)/) && (/maelstrom/i.test(words[at - 1]!) || has(/^(-w|--workload)(=|$)/));
}

/** Maelstrom passes the words after `--` to the program. */
function parseOptions(words: readonly string[]): { options: ReadonlyMap<string, string>; args: readonly string[] } {
  const options = new Map<string, string>();
  const end = words.includes("--") ? words.indexOf("--") : words.length;
  for (let at = 0; at < end; at++) {
    const [name, value] = words[at]!.split(/=(.*)/);
    if (name!.startsWith("-") && !SWITCHES.test(name!)) options.set(name!, value ?? words[++at] ?? UNKNOWN);
  }
  const redirection = words.findIndex((word, at) => at > end && /^\d?[<>]/.test(word));
  return { options, args: words.slice(end + 1, redirection < 0 ? undefined : redirection) };
}

interface GoBuild {
  readonly file: string;
  /** The package or file that is built. */
  readonly source: string;
  /** Null if Go chooses the name. */
  readonly output: string | null;
}

function goBuildOf({ file, folder, words }: ScriptCommand): GoBuild | null {
  const at = words.findIndex((word, i) => /^(build|install)$/.test(word) && /^(go|\uFFFD)$/.test(words[i - 1] ?? ""));
  if (at < 0) return null;
  const rest = words.slice(at + 1).flatMap((word) => (word.startsWith("-") ? word.split(/=(.*)/, 2) : word));
  const takesValue = (word = "") => /^-(o|C|tags|mod|\w+flags)$/.test(word);
  const lookUp = (flag: string) => (rest.includes(flag) ? rest[rest.indexOf(flag) + 1] : undefined);
  const source = rest.find((word, i) => !word.startsWith("-") && !takesValue(rest[i - 1])) ?? ".";
  const from = pathIn(folder, lookUp("-C") ?? ".");
  const output = lookUp("-o");
  return { file, source: pathIn(from, source), output: output === undefined ? null : pathIn(from, output) };
}

/** Projects spell the names of their binaries loosely, as in `maelstrom-broadcast-d` for `broadcast_d.go`. */
const plainName = (path: string) =>
  posix
    .basename(path)
    .replace(/^maelstrom[-_]|\.\w+$/g, "")
    .replaceAll("_", "-");

/** Returns the value if all are the same, and otherwise null. */
const onlyOf = (values: readonly string[]) => (new Set(values).size === 1 ? values[0]! : null);

/** Returns the source of a command's `--bin`. The best evidence comes first, and an ambiguous one is skipped. */
function findProgram(
  project: Project,
  programs: readonly NamedProgram[],
  builds: readonly GoBuild[],
  { file, folder }: ScriptCommand,
  bin: string,
): string | null {
  const path = pathIn(folder, bin);
  const name = plainName(path);
  const home = posix.dirname(file);
  const own = builds.filter((build) => build.file === file);
  const isNamed = ({ output }: GoBuild) => output !== null && isKnown(name) && plainName(output) === name;
  const among = (fits: (one: NamedProgram) => boolean) => programs.filter(fits).map(({ program }) => program);
  const named = among(({ names }) => names.some((one) => plainName(one) === name));
  const nearby = among(({ program }) => home === "." || `${program}/`.startsWith(`${home}/`));
  const builtBy = (some: readonly GoBuild[]) =>
    some.flatMap(({ source }) => {
      const paths = source.endsWith(".go") ? [source, posix.dirname(source)] : [source];
      return paths.find((one) => programs.some(({ program }) => program === one)) ?? [];
    });
  const candidates = [
    // A script in a folder of scripts usually runs from the root.
    nodeProgramsAt(project, path),
    nodeProgramsAt(project, pathIn("", bin)),
    builtBy(own.filter(({ output }) => output === path)),
    builtBy(own.filter(isNamed)),
    named.filter((program) => nearby.includes(program)),
    builtBy(builds.filter(isNamed)),
    named,
    builtBy(own.filter(({ output }) => output === null)),
    nearby,
  ];
  return candidates.map(onlyOf).find((program) => program !== null) ?? null;
}

/** Returns the Node program at a path, or those that a shell script at this path starts. */
function nodeProgramsAt(project: Project, path: string): readonly string[] {
  if (/^(\/|~|\.\.\/)/.test(path)) return [];
  const source = sourceOf(project, path);
  if (source !== null) return [source];
  const text = scriptTextOf(project, path);
  const lines = text.split("\n").filter((line) => /\b(node|tsx)\b/.test(line));
  const commands = lines.flatMap((line) => commandsOf(project, line));
  return commands.flatMap((command) => launchesOf(project, command)).map((launch) => launch.file);
}
