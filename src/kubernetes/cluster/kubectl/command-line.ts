import { split } from "shlex";
import { CommandError } from "./types.ts";

/** A command line split into words, with the part after a pipe kept separately. */
export interface CommandLine {
  readonly words: readonly string[];
  /** The words after `|`; null: there is no pipe. */
  readonly piped: readonly string[] | null;
}

/** Reads a line as a shell does. `kubectl` and `k` at its beginning may be left out. */
export function parseCommandLine(text: string): CommandLine {
  let words: readonly string[];
  try {
    words = split(text);
  } catch {
    throw new CommandError("error: a quotation mark has no end");
  }
  const operator = words.find((word) => ["&&", "||", ";", ">", ">>", "<", "&"].includes(word));
  if (operator !== undefined)
    throw new CommandError(`error: this console runs one command at a time, without ${operator}`);
  const own = words[0] === "kubectl" || words[0] === "k" ? words.slice(1) : words;
  const pipe = own.indexOf("|");
  return pipe < 0 ? { words: own, piped: null } : { words: own.slice(0, pipe), piped: own.slice(pipe + 1) };
}

/**
 * Returns a function that filters kubectl's output through the command after a `|`. Only `grep` and `wc -l` are
 * supported; any other command throws.
 */
export function pipeFilter([name, ...given]: readonly string[]): (text: string) => string {
  const options = given.filter((word) => word.startsWith("-")).join("");
  const pattern = given.find((word) => !word.startsWith("-"));
  if (name === "wc" && /^-+l$/.test(options)) return (text) => String(text === "" ? 0 : text.split("\n").length);
  if (name !== "grep" || pattern === undefined || /[^-ivE]/.test(options))
    throw new CommandError("error: after |, this console knows grep [-i] [-v] PATTERN, and wc -l");
  const isInverted = options.includes("v");
  const fold = (text: string) => (options.includes("i") ? text.toLowerCase() : text);
  const wanted = fold(pattern).split("|");
  const matches = (line: string) => wanted.some((one) => fold(line).includes(one));
  return (text) =>
    text
      .split("\n")
      .filter((line) => matches(line) !== isInverted)
      .join("\n");
}
