/** A short text in shared memory, by which a busy worker tells the progress line what it is doing. */
import { Buffer } from "node:buffer";

export function createActivity(): SharedArrayBuffer {
  return new SharedArrayBuffer(400);
}

export function writeActivity(memory: SharedArrayBuffer, text: string): void {
  Buffer.from(memory).write(`${text}\0`);
}

export function readActivity(memory: SharedArrayBuffer): string {
  return Buffer.from(memory).toString().split("\0")[0]!;
}
