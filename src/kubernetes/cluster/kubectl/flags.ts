import { parseSeconds } from "../../../../models/kernel/duration.ts";
import { didYouMean } from "../../../engine/narration/nearest.ts";
import { CommandError } from "./types.ts";

/** A command-line flag. A flag of kind `switch` takes no value. */
export interface Flag {
  readonly name: string;
  readonly letter?: string;
  readonly kind: "text" | "switch";
}

const text = (name: string, letter?: string): Flag => ({
  name,
  kind: "text",
  ...(letter === undefined ? {} : { letter }),
});
const toggle = (name: string, letter?: string): Flag => ({ ...text(name, letter), kind: "switch" });

/** All flags that some command has. */
export const KUBECTL_FLAGS = {
  all: toggle("all"),
  allNamespaces: toggle("all-namespaces", "A"),
  cascade: text("cascade"),
  deleteEmptydirData: toggle("delete-emptydir-data"),
  filename: text("filename", "f"),
  follow: toggle("follow", "f"),
  for: text("for"),
  force: toggle("force"),
  fromLiteral: text("from-literal"),
  gracePeriod: text("grace-period"),
  help: toggle("help", "h"),
  ignoreDaemonsets: toggle("ignore-daemonsets"),
  image: text("image"),
  labelColumns: text("label-columns", "L"),
  name: text("name"),
  namespace: text("namespace", "n"),
  noHeaders: toggle("no-headers"),
  output: text("output", "o"),
  overwrite: toggle("overwrite"),
  patch: text("patch", "p"),
  port: text("port"),
  replicas: text("replicas"),
  restart: text("restart"),
  selector: text("selector", "l"),
  showLabels: toggle("show-labels"),
  sortBy: text("sort-by"),
  targetPort: text("target-port"),
  timeout: text("timeout"),
  toRevision: text("to-revision"),
  type: text("type"),
  wait: toggle("wait"),
  watch: toggle("watch", "w"),
} as const;

/** Returns the definitions of the named flags, for declaring which flags a command accepts. */
export function flagsNamed(...names: readonly (keyof typeof KUBECTL_FLAGS)[]): Flag[] {
  return names.map((name) => KUBECTL_FLAGS[name]);
}

/** The values of flags, by their names. */
export class Flags {
  readonly #values: ReadonlyMap<string, readonly string[]>;

  constructor(values: ReadonlyMap<string, readonly string[]>) {
    this.#values = values;
  }

  text({ name }: Flag): string | null {
    return this.#values.get(name)?.at(-1) ?? null;
  }

  all({ name }: Flag): readonly string[] {
    return this.#values.get(name) ?? [];
  }

  isOn({ name }: Flag, otherwise = false): boolean {
    const value = this.#values.get(name)?.at(-1);
    return value === undefined ? otherwise : value !== "false";
  }

  /** A duration such as `90s` or `1m30s`, in seconds; null: the flag is not there. */
  seconds(flag: Flag): number | null {
    const value = this.text(flag);
    if (value === null) return null;
    const seconds = parseSeconds(value);
    if (seconds !== null) return seconds;
    throw new CommandError(
      `error: invalid argument "${value}" for "--${flag.name}" flag: expected a duration such as 90s`,
    );
  }

  /** An integer; null: the flag is not there. */
  whole(flag: Flag): number | null {
    const value = this.text(flag);
    if (value === null) return null;
    if (/^-?\d+$/.test(value)) return Number(value);
    throw new CommandError(`error: invalid argument "${value}" for "--${flag.name}" flag: expected an integer`);
  }
}

/** Reads flags as kubectl does: `-o wide`, `-owide`, `--output=wide`, `-Aw` (github.com/spf13/pflag, flag.go). */
export function parseFlags(
  given: readonly string[],
  known: readonly Flag[],
): { words: readonly string[]; flags: Flags } {
  const words: string[] = [];
  const values = new Map<string, string[]>();
  const set = ({ name }: Flag, value: string) => void values.set(name, [...(values.get(name) ?? []), value]);
  const names = known.map(({ name }) => name);
  const rest = [...given];
  const next = (flag: Flag, where: string) => {
    const value = rest.shift();
    if (value === undefined) throw new CommandError(`error: flag needs an argument: ${where}`);
    set(flag, value);
  };
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (word === "--") words.push(...rest.splice(0));
    else if (word.startsWith("--")) {
      const [, name = "", value] = /^--([^=]*)(?:=([\s\S]*))?$/.exec(word)!;
      const flag = known.find((one) => one.name === name);
      if (flag === undefined) throw new CommandError(`error: unknown flag: --${name}${didYouMean(name, names)}`);
      if (value !== undefined) set(flag, value);
      else if (flag.kind === "switch") set(flag, "true");
      else next(flag, `--${name}`);
    } else if (/^-[^-\d]/.test(word)) {
      let letters = word.slice(1);
      while (letters !== "") {
        const letter = letters[0]!;
        const flag = known.find((one) => one.letter === letter);
        if (flag === undefined) throw new CommandError(`error: unknown shorthand flag: '${letter}' in ${word}`);
        letters = letters.slice(1);
        if (flag.kind === "switch" && !letters.startsWith("=")) set(flag, "true");
        else if (letters === "") next(flag, `'${letter}' in ${word}`);
        else {
          set(flag, letters.replace(/^=/, ""));
          letters = "";
        }
      }
    } else words.push(word);
  }
  return { words, flags: new Flags(values) };
}
