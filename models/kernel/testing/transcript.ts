import { assert } from "../assert.ts";
import type { MachineTypes } from "../machine.ts";
import type { Packet, TestWorld } from "./test-world.ts";

/** An interpreter that runs the commands of a transcript one by one, and appends their output to `lines`. */
export interface TranscriptRun {
  readonly lines: string[];
  command(words: readonly string[]): void;
}

/**
 * Runs a transcript and returns it with the actual output. Each block consists of commands, a `----` line, and the
 * effects of the commands. Any text after `----` in the input is ignored and regenerated. The prefix `quiet` hides the
 * effects of a command.
 */
export function renderTranscript(text: string, run: TranscriptRun): string {
  const out: string[] = [];
  for (const block of text.trimEnd().split(/\n\n+/)) {
    const lines = block.split("\n");
    const end = lines.indexOf("----");
    const commands = end < 0 ? lines : lines.slice(0, end);
    out.push(...commands);
    if (commands.some((line) => withoutComment(line) !== "")) out.push("----", ...runBlock(commands, run));
    out.push("");
  }
  return out.join("\n");
}

function runBlock(commands: readonly string[], run: TranscriptRun): readonly string[] {
  run.lines.length = 0;
  for (const line of commands) {
    const words = withoutComment(line).split(/\s+/);
    if (words[0] === "") continue;
    const kept = run.lines.length;
    const quiet = words[0] === "quiet";
    run.command(quiet ? words.slice(1) : words);
    if (quiet) run.lines.length = kept;
  }
  return run.lines.length === 0 ? ["nothing"] : [...run.lines];
}

function withoutComment(line: string): string {
  return line.replace(/(^|\s)# .*$/, "").trim();
}

/** Returns the value of the word `name=value`, or `otherwise` if there is no such word. */
export function option(words: readonly string[], name: string, otherwise: string): string {
  return words.find((word) => word.startsWith(`${name}=`))?.slice(name.length + 1) ?? otherwise;
}

/** Parses the `name=value` words into configuration options. A value is a number, a boolean or a string. */
export function optionsOf(words: readonly string[]): Record<string, unknown> {
  const options: Record<string, unknown> = {};
  for (const word of words) {
    const [name, value] = word.split("=");
    if (name === undefined || value === undefined) continue;
    options[name] = /^\d/.test(value) ? Number(value) : value === "true" ? true : value === "false" ? false : value;
  }
  return options;
}

/**
 * The transcript commands that work for every machine: `deliver a->b [kind] [copy]`, `drop a->b [kind]`, `settle`,
 * `isolate a` (from then on, `settle` does not deliver the packets of `a`), `lose` (drops the packets of isolated
 * processes), `heal`, `fire a timer`, `wait 100` (ms), `crash a`, `restart a`.
 */
export class WorldCommands<T extends MachineTypes & { readonly message: { readonly kind: string } }> {
  readonly #world: TestWorld<T>;
  #isolated: string[] = [];

  constructor(world: TestWorld<T>) {
    this.#world = world;
  }

  /**
   * Runs a transcript command, if it is one of the commands that all machines share.
   *
   * @param effectsMax the number of effects after which the process that takes the step crashes
   * @returns whether the command was recognized
   */
  command([name, ...words]: readonly string[], effectsMax?: number): boolean {
    const world = this.#world;
    const [first = "", second = ""] = words;
    switch (name) {
      case "deliver":
        world.deliver(this.#packet(first, second), words.includes("copy"), effectsMax);
        return true;
      case "drop":
        world.drop(this.#packet(first, second));
        return true;
      case "settle":
        this.settle();
        return true;
      case "isolate":
        this.#isolated.push(...words);
        return true;
      case "lose":
        world.network = world.network.filter((packet) => !this.#isCut(packet));
        return true;
      case "heal":
        this.#isolated = [];
        return true;
      case "fire":
        world.fire(first, second, effectsMax);
        return true;
      case "wait":
        world.now += Number(first) * 1000;
        return true;
      case "crash":
        world.crash(first);
        return true;
      case "restart":
        world.restart(first);
        return true;
      default:
        return false;
    }
  }

  settle(): void {
    this.#world.settle((packet) => this.#isCut(packet));
  }

  #isCut({ from, to }: Packet<T["message"]>): boolean {
    return this.#isolated.includes(from) || this.#isolated.includes(to);
  }

  #packet(link: string, kind: string): Packet<T["message"]> {
    const [from, to] = link.split("->");
    const wanted = kind === "copy" ? "" : kind;
    const found = this.#world.network.find(
      (packet) => packet.from === from && packet.to === to && (wanted === "" || packet.message.kind === wanted),
    );
    assert(found !== undefined, `no packet ${link} ${kind}`);
    return found;
  }
}
