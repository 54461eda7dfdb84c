import { isObject } from "../../../../../models/kernel/index.ts";
import { parseJson } from "../../json.ts";
import { createDevice, type Descriptor, NO_BYTES } from "./descriptors.ts";

/** A printed line that has this prefix followed by a JSON object sets fields of `state.exports`. */
const STATE_PREFIX = "seatrial:state ";

/** Collects the lines that a program prints to stdout and stderr. */
export class Output {
  readonly stdout = this.#stream(0);
  readonly stderr = this.#stream(1);
  /** The lines printed during the current step. */
  printed: string[] = [];
  /**
   * The state that the program has published with `seatrial:state` lines. On a change, the object is replaced instead
   * of mutated.
   */
  exports: Readonly<Record<string, unknown>> = {};
  /** If set, it gets the lines of stdout, which are then not printed. */
  sendLine: ((line: string) => void) | null = null;
  /** The unfinished line of each stream. One character stands for one byte. */
  readonly #unfinished = ["", ""];

  /** Prints the unfinished line of each stream. Called when the program has exited. */
  flush(): void {
    for (const line of this.#unfinished) if (line !== "") this.#print(line);
  }

  #stream(index: number): Descriptor {
    const write = (bytes: Buffer) => {
      const lines = bytes.toString("latin1").split("\n");
      lines[0] = this.#unfinished[index] + lines[0]!;
      this.#unfinished[index] = lines.pop()!;
      for (const line of lines) this.#print(line, index === 0);
    };
    return createDevice(() => NO_BYTES, write);
  }

  #print(bytes: string, isStdout = false): void {
    const line = Buffer.from(bytes, "latin1").toString();
    const fields = line.startsWith(STATE_PREFIX) ? parseJson(line.slice(STATE_PREFIX.length)) : undefined;
    if (isObject(fields)) this.exports = { ...this.exports, ...fields };
    else if (isStdout && this.sendLine !== null) this.sendLine(line);
    else this.printed.push(line);
  }
}
