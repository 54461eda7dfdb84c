import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { type GoOptions, type GoProgram, isGoProgram, prepareGoProgram } from "./go/build/index.ts";
import { bundleProgram, type ProgramBundle } from "./node/bundle.ts";

/** A program in any language that is ready to run. */
export type PreparedProgram = ProgramBundle | GoProgram;

/**
 * Builds a Go program, or compiles one for Node.
 *
 * @param entry a folder with a Go main package or one of its files, a built module, or a main file for Node
 * @param go applies to a Go package only
 * @param within the directory that a Node program sees as `/app`. Left out: that of its installation
 * @throws Error that says why it cannot run
 */
export function prepareProgram(entry: string | URL, go?: GoOptions, within?: string): PreparedProgram {
  const path = pathOf(entry);
  if (isGoProgram(path)) return prepareGoProgram(path, go);
  const bundle = bundleProgram(entry, within);
  if (go !== undefined) throw new Error(`go: is about a Go package, and ${path} is a program for Node`);
  return bundle;
}

/** Needs no build. */
export function languageOf(entry: string | URL): "go" | "node" {
  return isGoProgram(pathOf(entry)) ? "go" : "node";
}

function pathOf(entry: string | URL): string {
  return resolve(typeof entry === "string" ? entry : fileURLToPath(entry));
}

export function isGo(program: PreparedProgram): program is GoProgram {
  return "info" in program;
}
