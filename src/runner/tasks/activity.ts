/** A short text in shared memory, by which a busy worker tells the progress line what it is doing. */
import { Buffer } from "node:buffer";

/** The words for the ordinary screen, and those for `--verbose`, which name the search. Both may be empty. */
export interface Activity {
  readonly brief: string;
  readonly verbose: string;
}

export function createActivity(): SharedArrayBuffer {
  return new SharedArrayBuffer(800);
}

export function writeActivity(memory: SharedArrayBuffer, brief: string, verbose = brief): void {
  Buffer.from(memory).write(`${brief}\0${verbose}\0`);
}

export function readActivity(memory: SharedArrayBuffer): Activity {
  const [brief = "", verbose = brief] = Buffer.from(memory).toString().split("\0");
  return { brief, verbose };
}
