import { spawnSync } from "node:child_process";
import { createHash, randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir, userInfo } from "node:os";
import { dirname, extname, join, resolve } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { instrumentedSources } from "./counters.ts";

/** The directory of all bundles. */
export const BUNDLE_DIRECTORY = join(tmpdir(), `seatrial-programs-${userInfo().uid}`);

const FOLDER = fileURLToPath(new URL(".", import.meta.url));
/** Sources are TypeScript in a checkout, and JavaScript in a package. */
export const SOURCE_EXTENSION = extname(import.meta.url);

let sourceHash: string | undefined;

/** A path for a cached file that depends on some inputs, and on the sources in this folder. */
export function cachePathOf(...inputs: readonly string[]): string {
  const hashOf = (value: unknown) => createHash("sha256").update(JSON.stringify(value)).digest("hex").slice(0, 24);
  sourceHash ??= hashOf(
    readdirSync(FOLDER, { recursive: true, encoding: "utf8" })
      .filter((file) => file.endsWith(SOURCE_EXTENSION) && !file.includes(".test."))
      .sort()
      .map((file) => readFileSync(FOLDER + file, "utf8")),
  );
  return join(BUNDLE_DIRECTORY, hashOf([sourceHash, ...inputs]));
}

/** Creates a file of the bundle directory under another name first: other workers must never read half of it. */
export function createAtomically(file: string, write: (draft: string) => void): void {
  mkdirSync(BUNDLE_DIRECTORY, { recursive: true, mode: 0o700 });
  const draft = `${file}-${randomUUID()}`;
  write(draft);
  renameSync(draft, file);
}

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
  const entryPoints = [FOLDER + module + SOURCE_EXTENSION];
  const [banner, footer] = around.map((js) => ({ js }));
  const options = { bundle: true, format: "cjs", platform: "node", packages: "external", tsconfigRaw: {} } as const;
  createAtomically(file, (outfile) => buildSync({ ...options, entryPoints, outfile, banner, footer }));
  return file;
}

/** A program that is ready to run in a realm. */
export interface ProgramBundle {
  /** One script with all of its packages. */
  readonly file: string;
  /** The directory of its installation. */
  readonly root: string;
}

/** A bundle, and its source files with the times of their last changes. */
type CachedBundle = { readonly file: string; readonly inputs: Readonly<Record<string, number>> };

const programs = new Set<string>();

/** The main files of all programs that this process has bundled. */
export function bundledPrograms(): readonly string[] {
  return [...programs];
}

/**
 * A program with its packages as one script. All workers share it, and it is made again when one of its files changes.
 *
 * @param entry the program's main file: JavaScript or TypeScript
 * @param within the directory that it sees as `/app`. Left out: that of its installation
 * @throws Error that names file and line of what cannot be bundled
 */
export function bundleProgram(entry: string | URL, within?: string): ProgramBundle {
  const main = typeof entry === "string" ? resolve(entry) : fileURLToPath(entry);
  if (!existsSync(main)) throw new Error(`${main}: there is no such program`);
  programs.add(main);
  const root = within ?? packageRootOf(dirname(main));
  const plain = bundleOf(main, root, {});
  const counting = instrumentedSources(Object.keys(plain.inputs));
  return { file: (Object.keys(counting).length === 0 ? plain : bundleOf(main, root, counting)).file, root };
}

/** @param sources by path, what to bundle in the place of some files */
function bundleOf(main: string, root: string, sources: Readonly<Record<string, string>>): CachedBundle {
  const input = JSON.stringify(sources);
  const name = cachePathOf(input, main, root);
  const list = `${name}.json`;
  const known = existsSync(list) ? (JSON.parse(readFileSync(list, "utf8")) as CachedBundle) : null;
  if (known !== null && isCurrent(known)) return known;
  // The plugins of esbuild are asynchronous, so the bundler is a process of its own.
  const ownPackages = `require = require("node:module").createRequire(${JSON.stringify(FOLDER)});`;
  const bundler = compileScript("bundler", [ownPackages, ""]);
  // Other workers may be reading the old bundle, or making this one.
  const file = `${name}-${randomUUID()}.cjs`;
  const made = spawnSync(process.execPath, [bundler, main, file, root], { cwd: root, encoding: "utf8", input });
  if (made.status !== 0) throw new Error(`${main} cannot be bundled: ${made.stderr || String(made.error)}`);
  const inputs = (JSON.parse(made.stdout) as readonly string[]).map((path) => resolve(root, path));
  const bundle = { file, inputs: Object.fromEntries(inputs.map((path) => [path, changedAt(path)])) };
  createAtomically(list, (draft) => writeFileSync(draft, JSON.stringify(bundle)));
  return bundle;
}

function isCurrent({ file, inputs }: CachedBundle): boolean {
  return existsSync(file) && Object.entries(inputs).every(([path, at]) => changedAt(path) === at);
}

function changedAt(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
}

/** The nearest directory upwards that has a package.json, or the directory itself. */
export function packageRootOf(directory: string): string {
  for (let at = directory; ; at = dirname(at)) {
    if (existsSync(join(at, "package.json"))) return at;
    if (dirname(at) === at) return directory;
  }
}
