import { createRequire } from "node:module";
import { dirname, resolve, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { instrumentedSource } from "../../../instrumentation/counters.ts";
import { createAtomically, useEntry } from "../../../os/cache-directory.ts";
import { isFile } from "../../../os/files.ts";
import { packageRootOf } from "../../../os/packages.ts";
import { cacheFor, SOURCE_EXTENSION } from "./modules/cache.ts";
import { Program } from "./modules/program.ts";

const FOLDER = new URL(".", import.meta.url);

/**
 * Returns the path for a cached file. The path is derived from the given inputs and from the source code of the
 * sandbox.
 */
export const cachePathOf = cacheFor(new URL("..", FOLDER));

/**
 * Compiles a module of this folder and its imports into one cached script, and returns the script's path. This is for
 * places that cannot load TypeScript or modules: a child process, or a realm. The script includes the packages that
 * the module imports, because none can be found from the cache.
 *
 * @param module the module's path in this folder, without the extension
 * @param around the code to put before and after the compiled code, which is CommonJS
 */
export function compileScript(module: string, around: readonly [string, string]): string {
  const file = `${cachePathOf(module, ...around)}.script.cjs`;
  if (useEntry(file)) return file;
  const { buildSync } = createRequire(import.meta.url)("esbuild") as typeof import("esbuild");
  const entryPoints = [fileURLToPath(FOLDER) + module + SOURCE_EXTENSION];
  const [banner, footer] = around.map((js) => ({ js }));
  const options = { bundle: true, format: "cjs", platform: "node", tsconfigRaw: {} } as const;
  // A script that needs `import.meta` would fail as it loads, and a blocking thread would then never answer.
  const logOverride = { "empty-import-meta": "error" } as const;
  createAtomically(file, (outfile) => buildSync({ ...options, logOverride, entryPoints, outfile, banner, footer }));
  return file;
}

/**
 * The location of a Node program that has been prepared to run in the sandbox's isolated JavaScript context (realm).
 */
export interface ProgramBundle {
  /** The path of the program's main file. */
  readonly file: string;
  /** The project directory in which the program is installed. */
  readonly root: string;
}

const mainFiles = new Set<string>();
const programs = new Map<string, Program>();

/** The main files of all programs that this process has prepared. */
export function bundledPrograms(): readonly string[] {
  return [...mainFiles];
}

/** Returns the modules and files of each program that has been prepared. */
export function preparedPrograms(): readonly Program[] {
  return [...programs.values()];
}

/**
 * Prepares a program by compiling those of its own files that the main file imports, directly or indirectly. Other
 * modules are compiled when a process first loads them. This thread reads each file only once, until this function is
 * called again for the same program.
 *
 * @param entry the program's main file: JavaScript or TypeScript
 * @param within the directory that the program sees as `/app`. Defaults to the project directory in which it is
 *   installed
 * @throws Error that names the file and line of code that cannot be compiled
 */
export function bundleProgram(entry: string | URL, within?: string): ProgramBundle {
  const file = typeof entry === "string" ? resolve(entry) : fileURLToPath(entry);
  if (!isFile(file)) throw new Error(`${file}: there is no such program`);
  mainFiles.add(file);
  const root = within ?? projectOf(file);
  programs.delete(`${root}\0${file}`);
  programOf(file, root).listOwnFiles();
  return { file, root };
}

/**
 * Returns the project directory for a program's main file. A tool in node_modules runs in the project that installed
 * it. seatrial's own services are an exception, because they need nothing from that project.
 */
function projectOf(file: string): string {
  const root = packageRootOf(dirname(file));
  const installed = file.indexOf(`${sep}node_modules${sep}`);
  return installed <= 0 || root === packageRootOf(fileURLToPath(FOLDER)) ? root : file.slice(0, installed);
}

/** The modules and files of a program, which all of its processes in this thread share. */
export function programOf(file: string, root: string): Program {
  return programs.getOrInsertComputed(`${root}\0${file}`, () => new Program(file, root, instrumentedSource));
}
