// A worker of a queue has a copy of the project, which lacks some files. They must not seem to be missing.

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { foldersUpFrom } from "../../../../os/packages.ts";

/** The file at the top of the copy that lists them. */
export const WITHHELD_FILE = ".seatrial-withheld.json";

export interface WithheldList {
  /** Files and folders, from the top of the copy. */
  readonly paths: readonly string[];
  readonly packages: readonly string[];
  /** The names that programs find above `/app`. */
  readonly above: readonly string[];
}

export interface Withheld {
  readonly top: string;
  /** Real paths. */
  readonly paths: ReadonlySet<string>;
  readonly packages: ReadonlySet<string>;
  readonly above: ReadonlySet<string>;
}

/** Null unless the project is such a copy. */
export function readWithheld(root: string): Withheld | null {
  const top = foldersUpFrom(root).find((folder) => existsSync(join(folder, WITHHELD_FILE)));
  if (top === undefined) return null;
  const { paths, packages, above } = JSON.parse(readFileSync(join(top, WITHHELD_FILE), "utf8")) as WithheldList;
  return {
    top,
    paths: new Set(paths.map((path) => join(top, path))),
    packages: new Set(packages),
    above: new Set(above),
  };
}

const PREFIX = "withheld: ";

/** The name of the gap, as `allowUnsupported` has it. */
export function withheldGap(pathOrPackage: string): string {
  return PREFIX + pathOrPackage;
}

/** Why a run is undecided after an unsupported call; null if it is another one. */
export function explainWithheld(host: string, name: string): string | null {
  if (!name.startsWith(PREFIX)) return null;
  return (
    `${host} looks for ${name.slice(PREFIX.length)}, which the workers of a queue do not get. Use --shard instead, ` +
    `or add ${JSON.stringify(name)} to allowUnsupported if the program can do without it`
  );
}
