import { parseSeconds } from "../../../../models/kernel/duration.ts";
import { didYouMean } from "../../../engine/narration/nearest.ts";
import { CommandError } from "./types.ts";

/** A command-line flag. A switch takes no value. */
type Flag = { readonly letter: string | undefined; readonly isSwitch: boolean };

const text = (letter?: string): Flag => ({ letter, isSwitch: false });
const toggle = (letter?: string): Flag => ({ letter, isSwitch: true });

/** All flags that some command has. */
export const KUBECTL_FLAGS = {
  all: toggle(),
  "all-namespaces": toggle("A"),
  cascade: text(),
  "delete-emptydir-data": toggle(),
  filename: text("f"),
  follow: toggle("f"),
  for: text(),
  force: toggle(),
  "from-literal": text(),
  "grace-period": text(),
  help: toggle("h"),
  "ignore-daemonsets": toggle(),
  image: text(),
  "label-columns": text("L"),
  name: text(),
  namespace: text("n"),
  "no-headers": toggle(),
  output: text("o"),
  overwrite: toggle(),
  patch: text("p"),
  port: text(),
  replicas: text(),
  restart: text(),
  selector: text("l"),
  "show-labels": toggle(),
  "sort-by": text(),
  "target-port": text(),
  timeout: text(),
  "to-revision": text(),
  type: text(),
  wait: toggle(),
  watch: toggle("w"),
};

export type FlagName = keyof typeof KUBECTL_FLAGS;

/** The values of flags, by their names. */
export class Flags {
  readonly #values: ReadonlyMap<string, readonly string[]>;

  constructor(values: ReadonlyMap<string, readonly string[]>) {
    this.#values = values;
  }

  text(name: FlagName): string | null {
    return this.#values.get(name)?.at(-1) ?? null;
  }

  all(name: FlagName): readonly string[] {
    return this.#values.get(name) ?? [];
  }

  isOn(name: FlagName, otherwise = false): boolean {
    const value = this.text(name);
    return value === null ? otherwise : value !== "false";
  }

  /** A duration such as `90s` or `1m30s`, in seconds; null: the flag is not there. */
  seconds(flag: FlagName): number | null {
    const value = this.text(flag);
    if (value === null) return null;
    const seconds = parseSeconds(value);
    if (seconds !== null) return seconds;
    throw new CommandError(`error: invalid argument "${value}" for "--${flag}" flag: expected a duration such as 90s`);
  }

  /** An integer; null: the flag is not there. */
  whole(flag: FlagName): number | null {
    const value = this.text(flag);
    if (value === null) return null;
    if (/^-?\d+$/.test(value)) return Number(value);
    throw new CommandError(`error: invalid argument "${value}" for "--${flag}" flag: expected an integer`);
  }
}

/** Reads flags as kubectl does: `-o wide`, `-owide`, `--output=wide`, `-Aw` (github.com/spf13/pflag, flag.go). */
export function parseFlags(
  given: readonly string[],
  known: readonly FlagName[],
): { words: readonly string[]; flags: Flags } {
  const words: string[] = [];
  const values = new Map<string, string[]>();
  const set = (name: FlagName, value: string) => values.getOrInsert(name, []).push(value);

  const rest = [...given];
  const next = (flag: FlagName, where: string) => {
    const value = rest.shift();
    if (value === undefined) throw new CommandError(`error: flag needs an argument: ${where}`);
    set(flag, value);
  };
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (word === "--") words.push(...rest.splice(0));
    else if (word.startsWith("--")) {
      const [, name = "", value] = /^--([^=]*)(?:=([\s\S]*))?$/.exec(word)!;
      const flag = known.find((one) => one === name);
      if (flag === undefined) throw new CommandError(`error: unknown flag: --${name}${didYouMean(name, known)}`);
      if (value !== undefined) set(flag, value);
      else if (KUBECTL_FLAGS[flag].isSwitch) set(flag, "true");
      else next(flag, `--${name}`);
    } else if (/^-[^-\d]/.test(word)) {
      let letters = word.slice(1);
      while (letters !== "") {
        const letter = letters[0]!;
        const flag = known.find((one) => KUBECTL_FLAGS[one].letter === letter);
        if (flag === undefined) throw new CommandError(`error: unknown shorthand flag: '${letter}' in ${word}`);
        letters = letters.slice(1);
        if (KUBECTL_FLAGS[flag].isSwitch && !letters.startsWith("=")) set(flag, "true");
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
