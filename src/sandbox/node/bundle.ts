import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { dirname, join, resolve } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { instrumentedSources } from "./counters.ts";

const BUNDLER = fileURLToPath(new URL("./bundle.mjs", import.meta.url));
const INSTRUMENTER = new URL("./instrument.mjs", import.meta.url);

/** The directory of all bundles. */
export const BUNDLE_DIRECTORY = join(tmpdir(), `seatrial-programs-${userInfo().uid}`);

/** A program that is ready to run in a realm. */
export interface ProgramBundle {
  /** One script with all of its packages. */
  readonly file: string;
  /** The directory of its installation. */
  readonly root: string;
}

/** The files of a bundle, with the times of their last changes. */
type Inputs = Readonly<Record<string, number>>;

const programs = new Set<string>();

/** The main files of all programs that this process has bundled. */
export function bundledPrograms(): readonly string[] {
  return [...programs];
}

/**
 * A program with its packages as one script. It is made again when one of its files has changed, and shared by all workers.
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
function bundleOf(
  main: string,
  root: string,
  sources: Readonly<Record<string, string>>,
): { readonly file: string; readonly inputs: Inputs } {
  const input = JSON.stringify(sources);
  const name = createHash("sha256")
    .update(input)
    .update(`${readFileSync(BUNDLER)}\n${readFileSync(INSTRUMENTER)}\n${main}\n${root}`)
    .digest("hex")
    .slice(0, 24);
  const list = join(BUNDLE_DIRECTORY, `${name}.json`);
  const known = existsSync(list) ? (JSON.parse(readFileSync(list, "utf8")) as { file: string; inputs: Inputs }) : null;
  if (known !== null && existsSync(known.file) && isCurrent(known.inputs)) return known;
  mkdirSync(BUNDLE_DIRECTORY, { recursive: true, mode: 0o700 });
  // Other workers may be reading the old bundle, or making this one.
  const file = join(BUNDLE_DIRECTORY, `${name}-${process.pid}-${process.hrtime.bigint()}.cjs`);
  const made = spawnSync(process.execPath, [BUNDLER, main, file, root], { cwd: root, encoding: "utf8", input });
  if (made.status !== 0) throw new Error(`${main} cannot be bundled: ${made.stderr || String(made.error)}`);
  const inputs = (JSON.parse(made.stdout) as readonly string[]).map((path) => resolve(root, path));
  const part = `${file}.json`;
  const bundle = { file, inputs: Object.fromEntries(inputs.map((path) => [path, changedAt(path)])) };
  writeFileSync(part, JSON.stringify(bundle));
  renameSync(part, list);
  return bundle;
}

function isCurrent(inputs: Inputs): boolean {
  return Object.entries(inputs).every(([path, at]) => changedAt(path) === at);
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
