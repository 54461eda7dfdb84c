import { statSync } from "node:fs";
import { isAbsolute, normalize } from "node:path";
import { readDocument } from "./document.ts";

/**
 * The modules of suites that a failure or scenario file names. People pass such files around, so they can only name files
 * below the current directory; any other module needs `--suites`.
 */
export function modulesNamedIn(file: string): readonly string[] {
  const { module, modules } = (readDocument(file).value ?? {}) as Readonly<Record<"module" | "modules", unknown>>;
  return [module, modules].flat().filter(isProjectFile);
}

function isProjectFile(path: unknown): path is string {
  if (typeof path !== "string" || path.includes("\0") || isAbsolute(path) || normalize(path).startsWith(".."))
    return false;
  return statSync(path, { throwIfNoEntry: false })?.isFile() === true;
}
