import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { commandName } from "../runner/command-name.ts";
import { UsageError } from "../runner/loader/usage-error.ts";

/** @throws UsageError if the file exists, or cannot be written */
export function writeNew(file: string, text: string): void {
  try {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text, { flag: "wx" });
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw new UsageError(
      code === "EEXIST" ? `${file} exists, and is left as it is: ${commandName()} run ${file}` : message,
    );
  }
}
