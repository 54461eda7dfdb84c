import { closeSync, createWriteStream, fchmodSync, fstatSync, openSync, readSync, type WriteStream } from "node:fs";
import { dirname } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { moduleOf, PROJECT_ROOT } from "../../../loader/project.ts";
import { makeDirectory } from "../../../loader/writing.ts";
import type { ServedEvent, ServedScenario } from "../suite.ts";

/** The module whose suite runs recordings. */
export const SERVED_SUITE_MODULE = fileURLToPath(
  moduleOf(`${pathToFileURL(PROJECT_ROOT).href}/src/tools/serve/suite.ts`),
);

/** Whether a file is a recording, to judge by its beginning. */
export function isRecording(file: string): boolean {
  const beginning = Buffer.alloc(100);
  try {
    const descriptor = openSync(file, "r");
    readSync(descriptor, beginning);
    closeSync(descriptor);
  } catch {
    // Whoever reads the whole file says what is wrong with it.
    return false;
  }
  return /^\s*\{\s*"suite":\s*"served"/.test(beginning.toString("latin1"));
}

/** How many characters are written at a time. */
const TEXT_MAX = 65_536;

/** A recording has the values of Secrets. */
const OWNER_ONLY = 0o600;

/** Writes what happens to a served cluster as a scenario, event by event. */
export class RecordingWriter {
  readonly #stream: WriteStream;
  #isEmpty = true;
  /** Text that is not written yet. */
  #text = "";
  #lastMs = 0;

  constructor(file: string, { suite, workload: _, phases: __, ...scenario }: ServedScenario) {
    makeDirectory(dirname(file));
    const fd = openSync(file, "w", OWNER_ONLY);
    // A file that exists keeps its mode when it is opened.
    if (fstatSync(fd).isFile()) fchmodSync(fd, OWNER_ONLY);
    this.#stream = createWriteStream(file, { fd });
    this.#stream.write(`${JSON.stringify({ suite, ...scenario }).slice(0, -1)},"workload":[\n`);
  }

  add(event: ServedEvent): void {
    this.#text += `${this.#isEmpty ? "" : ",\n"}${JSON.stringify(event)}`;
    if (this.#text.length > TEXT_MAX) {
      this.#stream.write(this.#text);
      this.#text = "";
    }
    this.#isEmpty = false;
    this.#lastMs = event.atMs;
  }

  end(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#stream.once("error", reject);
      this.#stream.end(`${this.#text}\n],"phases":{"chaosMs":${this.#lastMs}}}\n`, resolve);
    });
  }
}
