import { NODE_VERSION, VERSION } from "../../runner/files/project.ts";
import { StreamedFile, warn } from "../../runner/files/writing.ts";
import type { PodResult } from "./result.ts";

/** Writes the output of `--json` pod by pod, because the result of many pods on many nodes may not fit into memory. */
export class ResultWriter {
  readonly #file: string;
  readonly #output: StreamedFile;
  #count = 0;

  constructor(file: string) {
    this.#file = file;
    this.#output = new StreamedFile(file);
    const header = { format: 1, seatrial: VERSION, node: NODE_VERSION };
    this.#output.write(`${JSON.stringify(header).slice(0, -1)},"pods":[`);
  }

  add(pod: PodResult): void {
    this.#output.write(`${this.#count++ === 0 ? "" : ","}\n${JSON.stringify(pod, null, 1)}`);
  }

  /** Finishes and closes the file. If writing has failed, prints a warning and returns false. */
  end(): boolean {
    this.#output.write("\n]}\n");
    const error = this.#output.close();
    if (error !== null) warn(`${this.#file}: cannot be written: ${error}`);
    return error === null;
  }
}
