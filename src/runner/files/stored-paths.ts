/** The directory from which the relative paths in a scenario or failure file count. */

import { basename, dirname, resolve } from "node:path";
import process from "node:process";
import { canonicalPath, pathFrom } from "../../os/files.ts";
import { foldersUpFrom } from "../../os/packages.ts";

/** The folder from which the paths in a file usually count: the one that has its `scenarios` or `reports`. */
function folderOfWriting(file: string): string | undefined {
  const folder = foldersUpFrom(dirname(resolve(file))).find((one) => ["scenarios", "reports"].includes(basename(one)));
  return folder && dirname(folder);
}

/**
 * Returns the absolute paths at which a module that a file names may be, in the order in which to try them: from the
 * directory in which the file was written, from the current directory, and beside the file.
 *
 * @param directory the field `directory` of a failure file
 */
export function placesOfModule(module: string, file: string, directory?: unknown): readonly string[] {
  const written =
    typeof directory === "string" ? resolve(canonicalPath(dirname(file)), directory) : folderOfWriting(file);
  const folders = [written ?? process.cwd(), process.cwd(), dirname(file)];
  return [...new Set(folders.map((folder) => resolve(folder, module)))];
}

/** Returns the field `directory` of a new failure file, or undefined if the file's path already tells it. */
export function directoryFieldOf(file: string): string | undefined {
  const folder = canonicalPath(dirname(file));
  const isUsual = folderOfWriting(file) === process.cwd() && folder === resolve(dirname(file));
  return isUsual ? undefined : pathFrom(folder, process.cwd());
}
