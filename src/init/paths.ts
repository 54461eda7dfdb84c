/** Path functions whose results have forward slashes on Windows too, as the patterns and generated files of init need. */
import path from "node:path";

export { pathFrom as relative } from "../os/files.ts";

export function join(...parts: readonly string[]): string {
  return path.join(...parts).replaceAll(path.sep, "/");
}

export function resolve(...parts: readonly string[]): string {
  return path.resolve(...parts).replaceAll(path.sep, "/");
}
