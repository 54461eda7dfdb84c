/** The directory from which the relative paths in a scenario or failure file count. */
import { basename, dirname, relative, resolve, sep } from "node:path";
import process from "node:process";
import { canonicalPath } from "../../os/files.ts";
import { foldersUpFrom } from "../../os/packages.ts";

/** The folder from which the paths in a file usually count: the one that has its `scenarios` or `reports`. */
export function folderOfWriting(file: string): string | undefined {
  const folder = foldersUpFrom(dirname(resolve(file))).find((one) => ["scenarios", "reports"].includes(basename(one)));
  return folder && dirname(folder);
}

/** Returns the field `directory` of a new failure file, or undefined if the file's path already tells it. */
export function directoryFieldOf(file: string): string | undefined {
  const folder = canonicalPath(dirname(file));
  const isUsual = folderOfWriting(file) === process.cwd() && folder === resolve(dirname(file));
  return isUsual ? undefined : relative(folder, process.cwd()).replaceAll(sep, "/");
}
