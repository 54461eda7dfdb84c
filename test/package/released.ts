import { readFileSync } from "node:fs";

/** The modules of 366bd7d, with the names of their values and types. */
export const RELEASED_MODULES = readModules("released.txt");

/** The named entry points of 0d0f7a5e, b762459c and 043153c9, in the same form. */
export const RELEASED_ENTRIES = readModules("released-entries.txt");

function readModules(file: string) {
  return readFileSync(new URL(file, import.meta.url), "utf8")
    .split("\n")
    .filter((line) => line.startsWith("seatrial"))
    .map((line) => {
      const [[specifier], values, types] = line.split("|").map((names) => names.match(/\S+/g) ?? []) as string[][] as [
        [string],
        string[],
        string[],
      ];
      return { specifier, values, types };
    });
}
