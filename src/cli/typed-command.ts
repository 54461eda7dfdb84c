/** The command line as the user has typed it, from which reports derive the commands that they recommend. */
import type { Command, Option } from "commander";

/** An argument, or an option with its values. */
interface Part {
  /** The name of the option without its dashes, such as `runs` or `no-corpus`. Null for an argument. */
  readonly option: string | null;
  readonly words: readonly string[];
}

export class TypedCommand {
  readonly #parts: readonly Part[];

  /** @param command a command that the program has parsed */
  constructor(command: Command) {
    const words = command.parent!.args.slice(1);
    const parts: Part[] = [];
    while (words.length > 0) {
      const word = words.shift()!;
      if (word === "--") parts.push(...words.splice(0).map((one) => ({ option: null, words: [asPath(one)] })));
      else {
        const option = command.options.find(({ long, short }) => [long, short].includes(word.split("=")[0]));
        const values = option === undefined || word.includes("=") ? [] : words.splice(0, countValues(option, words));
        parts.push({ option: option?.name() ?? null, words: [word, ...values] });
      }
    }
    // The arguments go first, so that no option with several values takes them once another option is left out.
    this.#parts = parts.toSorted((a, b) => Number(a.option !== null) - Number(b.option !== null));
  }

  /** Returns the words after the command's name, without some options. An address of a queue may hold a password. */
  without(...options: readonly string[]): readonly string[] {
    return this.#wordsOf((option) => ![...options, "queue"].includes(option));
  }

  /** Returns the arguments, and only these options. */
  only(...options: readonly string[]): readonly string[] {
    return this.#wordsOf((option) => options.includes(option));
  }

  #wordsOf(isKept: (option: string) => boolean): readonly string[] {
    return this.#parts.flatMap(({ option, words }) => (option === null || isKept(option) ? words : []));
  }
}

function countValues({ required, optional, variadic }: Option, following: readonly string[]): number {
  if (!required && !optional) return 0;
  const end = following.findIndex((word, i) => word.startsWith("-") && (i > 0 || !required));
  return Math.min(end < 0 ? following.length : end, variadic ? following.length : 1);
}

/** An argument after `--` may look like an option. */
function asPath(word: string): string {
  return word.startsWith("-") ? `./${word}` : word;
}
