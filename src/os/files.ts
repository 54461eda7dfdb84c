import { relative, resolve } from "node:path";
import process from "node:process";

/** A path for messages: relative if it is below the current directory, otherwise absolute. */
export function displayPath(path: string): string {
  const absolute = resolve(path);
  const near = relative(process.cwd(), absolute);
  return near === "" ? "." : near.startsWith("..") ? absolute : near;
}
