import { closeSync, openSync, renameSync, rmSync, writeSync } from "node:fs";
import { dirname } from "node:path";
import process from "node:process";
import { describeFsError } from "../../cluster/manifests/files.ts";
import { NODE_VERSION, VERSION } from "../../loader/project.ts";
import { isReplaceable, makeDirectory, temporaryPathOf } from "../../loader/writing.ts";
import type { PodResult } from "./result.ts";

/**
 * Writes a ScheduleResult pod by pod, because the result of many pods on many nodes may not fit into memory. The file
 * appears when it is complete, or not at all.
 */
export class ResultWriter {
  readonly #file: string;
  readonly #part: string;
  #descriptor: number | null = null;
  #count = 0;
  #failure: string | null = null;

  constructor(file: string) {
    this.#file = file;
    this.#part = isReplaceable(file) ? temporaryPathOf(file) : file;
    this.#attempt(() => {
      makeDirectory(dirname(file));
      this.#descriptor = openSync(this.#part, "w");
      const head = { format: 1, seatrial: VERSION, node: NODE_VERSION };
      writeSync(this.#descriptor, `${JSON.stringify(head).slice(0, -1)},"pods":[`);
    });
  }

  add(pod: PodResult): void {
    const text = `${this.#count++ === 0 ? "" : ","}\n${JSON.stringify(pod, null, 1)}`;
    this.#attempt(() => writeSync(this.#descriptor!, text));
  }

  /** Returns false after a write error, which is reported. */
  end(): boolean {
    this.#attempt(() => {
      writeSync(this.#descriptor!, "\n]}\n");
      closeSync(this.#descriptor!);
      if (this.#part !== this.#file) renameSync(this.#part, this.#file);
    });
    if (this.#failure === null) return true;
    this.#discard();
    process.stderr.write(`${this.#file}: cannot be written: ${this.#failure}\n`);
    return false;
  }

  #discard(): void {
    if (this.#part === this.#file) return;
    try {
      rmSync(this.#part, { force: true });
    } catch {
      // The directory does not exist, so there is no file to remove.
    }
  }

  #attempt(write: () => void): void {
    if (this.#failure !== null) return;
    try {
      write();
    } catch (error) {
      this.#failure = describeFsError(error);
    }
  }
}
