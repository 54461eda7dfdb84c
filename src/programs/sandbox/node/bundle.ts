import { existsSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, resolve, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { instrumentedSource } from "../../../instrumentation/counters.ts";
import { packageRootOf } from "../../../os/packages.ts";
import { cacheFor, createAtomically, SOURCE_EXTENSION } from "./modules/cache.ts";
import { Program } from "./modules/program.ts";

export { BUNDLE_DIRECTORY, createAtomically, SOURCE_EXTENSION } from "./modules/cache.ts";

const FOLDER = new URL(".", import.meta.url);

/** A path for a cached file that depends on some inputs, and on the sources of the sandbox. */
export const cachePathOf = cacheFor(new URL("..", FOLDER));

/**
 * Compiles a module of this folder and its imports into one cached script, for places that have no loader of TypeScript
 * or of modules: a child process, or a realm. Returns its path.
 *
 * @param module its path in this folder, without the extension
 * @param around the code before and after it. It is CommonJS, and requires packages
 */
export function compileScript(module: string, around: readonly [string, string]): string {
  const file = `${cachePathOf(module, ...around)}.script.cjs`;
  if (existsSync(file)) return file;
  const { buildSync } = createRequire(import.meta.url)("esbuild") as typeof import("esbuild");
  const entryPoints = [fileURLToPath(FOLDER) + module + SOURCE_EXTENSION];
  const [banner, footer] = around.map((js) => ({ js }));
  const options = { bundle: true, format: "cjs", platform: "node", packages: "external", tsconfigRaw: {} } as const;
  createAtomically(file, (outfile) => buildSync({ ...options, entryPoints, outfile, banner, footer }));
  return file;
}

/** A program that is ready to run in a realm. */
export interface ProgramBundle {
  /** Its main file. */
  readonly file: string;
  /** The directory of its installation. */
  readonly root: string;
}

const mainFiles = new Set<string>();
const programs = new Map<string, Program>();

/** The main files of all programs that this process has prepared. */
export function bundledPrograms(): readonly string[] {
  return [...mainFiles];
}

/** The modules and files of those programs. */
export function preparedPrograms(): readonly Program[] {
  return [...programs.values()];
}

/**
 * Prepares a program: compiles those of its own files that the main file imports, directly or not. Other modules are
 * compiled when a process first asks for them. This thread reads each file once, until the next call for the program.
 *
 * @param entry the program's main file: JavaScript or TypeScript
 * @param within the directory that it sees as `/app`. Left out: that of its installation
 * @throws Error that names file and line of what cannot be compiled
 */
export function bundleProgram(entry: string | URL, within?: string): ProgramBundle {
  const file = typeof entry === "string" ? resolve(entry) : fileURLToPath(entry);
  if (!statSync(file, { throwIfNoEntry: false })?.isFile()) throw new Error(`${file}: there is no such program`);
  mainFiles.add(file);
  const root = within ?? projectOf(file);
  programs.delete(`${root}\0${file}`);
  programOf(file, root).listOwnFiles();
  return { file, root };
}

/** An installed tool runs in the project that has installed it. seatrial's own services need nothing from there. */
function projectOf(file: string): string {
  const root = packageRootOf(dirname(file));
  const installed = file.indexOf(`${sep}node_modules${sep}`);
  return installed <= 0 || root === packageRootOf(fileURLToPath(FOLDER)) ? root : file.slice(0, installed);
}

/** The modules and files of a program, which all of its processes in this thread share. */
export function programOf(file: string, root: string): Program {
  const key = `${root}\0${file}`;
  if (!programs.has(key)) programs.set(key, new Program(file, root, instrumentedSource));
  return programs.get(key)!;
}
