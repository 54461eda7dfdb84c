import { readFileSync } from "node:fs";
import type { Command, Option } from "commander";
import { expect, test } from "vitest";
import { createProgram } from "../../src/cli/program.ts";

/** A command with its arguments, followed by one indented line for each flag, with its choices after `=`. */
const RELEASED = readFileSync(new URL("released-commands.txt", import.meta.url), "utf8")
  .split(/^(?=\w)/m)
  .slice(1)
  .map((block) => block.trim().split(/\s*\n\s*/) as [usage: string, ...flags: string[]]);

const { commands } = createProgram();

function usageOf(command: Command): string {
  return `${command.name()} ${command.usage()}`.replace(" [options]", "").trim();
}

function accepts({ flags, argChoices }: Option, released: string): boolean {
  const [name, choices] = released.split(" = ");
  const hasChoices = argChoices === undefined || choices?.split(" ").every((choice) => argChoices.includes(choice));
  return flags === name && hasChoices === true;
}

test.each(RELEASED.map(([usage, ...flags]) => ({ usage, flags })))(
  "the released command $usage keeps its arguments, its flags and their choices",
  ({ usage, flags }) => {
    const command = commands.find((one) => usageOf(one) === usage);
    expect(command).toBeDefined();
    expect(flags.filter((flag) => !command!.options.some((option) => accepts(option, flag)))).toEqual([]);
  },
);
