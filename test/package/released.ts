import { readFileSync } from "node:fs";

/** The modules of the released package, with the names of their values and types. */
export const RELEASED_MODULES = readFileSync(new URL("released.txt", import.meta.url), "utf8")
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
