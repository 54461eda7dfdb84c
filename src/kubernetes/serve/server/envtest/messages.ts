/** Gets messages to the user, although envtest sends the output of its programs to /dev/null. */
import { closeSync, constants, fstatSync, openSync, statSync, writeSync } from "node:fs";
import { devNull } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { writeAtomically } from "../../../../runner/loader/writing.ts";
import { cacheFolder } from "./programs.ts";

/** Writes to standard error. If that is discarded, to that of the test, which Linux allows, or else to the terminal. */
export function tellUser(text: string): void {
  const own = fstatSync(2);
  if (!own.isCharacterDevice() || own.rdev !== statSync(devNull).rdev) process.stderr.write(text);
  else if (!append(`/proc/${process.ppid}/fd/2`, text)) append("/dev/tty", text);
}

/** Keeps a message for users who have neither. */
export function keepLastError(text: string): void {
  try {
    writeAtomically(join(cacheFolder(), "last-error.txt"), `${new Date().toISOString()}\n${text}`);
  } catch {
    // The message itself matters more than a cache that cannot be written.
  }
}

/** Returns whether the text is sure to stay. In an ordinary file, the test may write over it. */
function append(file: string, text: string): boolean {
  try {
    const descriptor = openSync(
      file,
      constants.O_WRONLY | constants.O_APPEND | constants.O_NONBLOCK | constants.O_NOCTTY,
    );
    try {
      writeSync(descriptor, text);
      return !fstatSync(descriptor).isFile();
    } finally {
      closeSync(descriptor);
    }
  } catch {
    return false;
  }
}
