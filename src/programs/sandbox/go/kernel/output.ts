import { isObject } from "../../../../engine/checkers/plain-data.ts";
import { createDevice, type Descriptor, NO_BYTES } from "./descriptors.ts";

/** A line with this and a JSON object sets fields of `state.exports`. */
const STATE_PREFIX = "seatrial:state ";

/** What a program prints. */
export class Output {
  readonly stdout = this.#stream(0);
  readonly stderr = this.#stream(1);
  /** The lines of this step. */
  printed: string[] = [];
  /** It is replaced when it changes. */
  exports: Readonly<Record<string, unknown>> = {};
  /** The unfinished line of each stream. One character stands for one byte. */
  readonly #unfinished = ["", ""];

  /** The program has ended. */
  flush(): void {
    for (const line of this.#unfinished) if (line !== "") this.#print(line);
  }

  #stream(index: number): Descriptor {
    const write = (bytes: Buffer) => {
      const lines = bytes.toString("latin1").split("\n");
      lines[0] = this.#unfinished[index] + lines[0]!;
      this.#unfinished[index] = lines.pop()!;
      for (const line of lines) this.#print(line);
    };
    return createDevice(() => NO_BYTES, write);
  }

  #print(bytes: string): void {
    const line = Buffer.from(bytes, "latin1").toString();
    const fields = line.startsWith(STATE_PREFIX) ? parse(line.slice(STATE_PREFIX.length)) : undefined;
    if (isObject(fields)) this.exports = { ...this.exports, ...fields };
    else this.printed.push(line);
  }
}

function parse(json: string): unknown {
  try {
    return JSON.parse(json);
  } catch {
    return undefined;
  }
}
