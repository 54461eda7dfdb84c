import "./for-runner.ts";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { type GoOptions, type GoProgram, isGoProgram, prepareGoProgram } from "./go/build/index.ts";
import { bundleProgram, type ProgramBundle } from "./node/bundle.ts";

/** A program in any language that is ready to run. */
export type PreparedProgram = ProgramBundle | GoProgram;

/**
 * Builds a Go program, or compiles a Node program.
 *
 * @param entry a folder with a Go main package or one of its files, a prebuilt WebAssembly module, or the main file of
 *   a Node program
 * @param go the build options, which apply only to a Go package
 * @param within the directory that a Node program sees as `/app`. Defaults to the project directory in which it is
 *   installed
 * @throws Error that says why the program cannot run
 */
export function prepareProgram(entry: string | URL, go?: GoOptions, within?: string): PreparedProgram {
  const path = pathOf(entry);
  if (isGoProgram(path)) return prepareGoProgram(path, go);
  const bundle = bundleProgram(entry, within);
  if (go !== undefined) throw new Error(`go: is about a Go package, and ${path} is a program for Node`);
  return bundle;
}

/** Returns the language of the program at `entry`, without building it. */
export function languageOf(entry: string | URL): "go" | "node" {
  return isGoProgram(pathOf(entry)) ? "go" : "node";
}

function pathOf(entry: string | URL): string {
  return resolve(typeof entry === "string" ? entry : fileURLToPath(entry));
}

export function isGo(program: PreparedProgram): program is GoProgram {
  return "info" in program;
}
