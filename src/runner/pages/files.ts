import { readFileSync } from "node:fs";
import { basename, isAbsolute, relative, resolve, sep } from "node:path";
import process from "node:process";
import { gzipSync } from "node:zlib";
import type { BuildOptions, Plugin } from "esbuild";
import { loadedSandbox, type ProgramLocation } from "../../engine/harness/suite/sandbox.ts";
import type { Redactor } from "../../engine/narration/redactor.ts";
import { filesBelow, isDirectory, isFile } from "../../os/files.ts";
import { isSourceFile, readSource } from "../../os/own-files.ts";
import { isOwnCode, PROJECT_ROOT } from "../files/project.ts";
import type { PackedSources, SourceFile, SourceFunction } from "../web/code/sources.ts";

/**
 * A source file whose code the HTML page of a run can show, and whether it belongs to the user rather than to seatrial.
 */
export interface PageFile extends SourceFile {
  readonly isOwn: boolean;
}

/**
 * Matches the files of seatrial whose code a page shows: the properties and the models' logic. Data structures and
 * object helpers would only distract from them.
 */
const WITH_RULES = /^(properties\/|models\/(?!kernel\/|machinery\/(?!client\/)))/;

const SOURCE = /\.([cm]?[jt]sx?|json|txt|go)$/;

/**
 * Returns a file with the path under which a page shows it. Returns null for libraries and the simulator, whose code is
 * not shown.
 */
export function pageFileOf(file: string, text: string): PageFile | null {
  if (!SOURCE.test(file)) return null;
  const inRoot = pathBelow(PROJECT_ROOT, file);
  if (inRoot !== null && isOwnCode(file)) return WITH_RULES.test(inRoot) ? { path: inRoot, text, isOwn: false } : null;
  if ((inRoot ?? file).split(/[/\\]/).includes("node_modules")) return null;
  // Pages get published, so the path must not reveal where the project is on the user's machine.
  return { path: inRoot ?? pathBelow(process.cwd(), file) ?? outsidePath(file), text, isOwn: true };
}

function pathBelow(directory: string, file: string): string | null {
  const path = relative(directory, file);
  return path.startsWith("..") || isAbsolute(path) ? null : path.split(sep).join("/");
}

function outsidePath(file: string): string {
  return `…/${basename(resolve(file, ".."))}/${basename(file)}`;
}

/**
 * A source file of the user's suite that the HTML page of a run may show, with a flag for whether it may contain a
 * Secret.
 */
export interface UserFile extends PageFile {
  /**
   * Whether the file may contain the value of a Kubernetes Secret. Redaction cannot find a value that code computes.
   */
  readonly mayHoldSecret: boolean;
}

/** The folder `/run/secrets` has the token of a service account, which a program only reads. */
const WRITES_SECRET =
  /["'`]Secret["'`]|\bkind: *Secret\b|\bstringData\b|\bSecret\{|(?<!\/run)\/secrets\b|["'`]secrets["'`]/;

export function packSources(files: readonly PageFile[], functions: readonly SourceFunction[]): PackedSources {
  const of = (wanted: boolean) =>
    files
      .filter(({ isOwn }) => isOwn === wanted)
      .map(({ path, text, hidesLiterals }) => ({ path, text, hidesLiterals }));
  return { own: of(true), gzip: gzipSync(JSON.stringify({ files: of(false), functions })).toString("base64") };
}

/** An esbuild plugin that keeps seatrial itself out of a bundle of the user's modules. */
const withoutSeatrial: Plugin = {
  name: "without-seatrial",
  setup(bundler) {
    bundler.onResolve({ filter: /^(\.|seatrial)/ }, ({ path, resolveDir }) => {
      const isOurs = path.startsWith("seatrial") || isOwnCode(resolve(resolveDir, path));
      return isOurs ? { path, external: true } : undefined;
    });
  },
};

/** Bundles the user's modules in memory, without seatrial. */
export async function bundleUserModules(modules: readonly string[], options: BuildOptions) {
  const { build } = await import("esbuild");
  const entryPoints = modules.map((module) => resolve(module));
  const inMemory = { bundle: true, write: false, outdir: "/", logLevel: "silent" } as const;
  return build({ ...options, ...inMemory, entryPoints, plugins: [withoutSeatrial] });
}

/** The user's modules, and the files of the user that they import. */
export async function userFilesOf(modules: readonly string[], redactor: Redactor): Promise<readonly UserFile[]> {
  if (modules.length === 0) return [];
  const forNode = { platform: "node", format: "esm", packages: "external" } as const;
  const paths = await bundleUserModules(modules, { ...forNode, metafile: true, absWorkingDir: PROJECT_ROOT }).then(
    ({ metafile }) => Object.keys(metafile?.inputs ?? {}).map((path) => resolve(PROJECT_ROOT, path)),
    // Fall back to the entry points, because Node can load some modules that esbuild cannot bundle.
    () => modules.map((module) => resolve(module)),
  );
  return paths.flatMap((path) => readUserFile(path, redactor) ?? []).filter(({ isOwn }) => isOwn);
}

function readUserFile(path: string, redactor: Redactor): UserFile | null {
  const file = SOURCE.test(path) ? pageFileOf(path, readSource(path)) : null;
  return file && { ...file, mayHoldSecret: WRITES_SECRET.test(file.text) || redactor.finds(file.text) };
}

/** The number of a program's files that a page has besides those that its run names. */
const FURTHER_FILES_MAX = 12;

/**
 * Returns the source files that a run names, under those names, and further files of its programs. A name starts at a
 * program's folder, at the working directory, at seatrial's folder, or with the path of a Go module. A program may
 * print any name, so files elsewhere are left out.
 */
export function filesOfRun(
  names: readonly string[],
  programs: readonly ProgramLocation[],
  redactor: Redactor,
): UserFile[] {
  const roots = [...new Set(programs.map(({ root }) => root))];
  const places = [
    ...roots.flatMap((root) => {
      const name = isFile(`${root}/go.mod`) && /^module +(\S+)/m.exec(readFileSync(`${root}/go.mod`, "utf8"))?.[1];
      return name ? [{ prefix: `${name}/`, root }] : [];
    }),
    ...[...roots, process.cwd()].map((root) => ({ prefix: "", root })),
  ];
  const named = [...new Set(names)].flatMap((name) =>
    [...places, ...(WITH_RULES.test(name) ? [{ prefix: "", root: PROJECT_ROOT }] : [])]
      .map(({ prefix, root }) => ({ name, prefix, root, path: resolve(root, name.slice(prefix.length)) }))
      .filter(
        ({ prefix, root, path }) => name.startsWith(prefix) && pathBelow(root, path) !== null && isSourceFile(path),
      )
      .slice(0, 1),
  );
  const further = [...new Set(programs.flatMap((program) => loadedSandbox()?.listFiles(program) ?? []))]
    .filter((path) => pathBelow(process.cwd(), path) !== null)
    .flatMap((path) => (isDirectory(path) ? [...filesBelow(path)].filter((file) => file.endsWith(".go")) : [path]))
    .filter((path) => !NO_LOGIC.test(path) && !named.some((one) => one.path === path))
    .sort((a, b) => Number(b.includes("controller")) - Number(a.includes("controller")));
  return [...named, ...further.slice(0, FURTHER_FILES_MAX).map((path) => ({ name: path, path }))].flatMap(
    ({ name, path }) => {
      const file = readUserFile(path, redactor);
      return file === null ? [] : [{ ...file, path: isAbsolute(name) ? file.path : name }];
    },
  );
}

/** Matches data, tests, and generated or vendored code. */
const NO_LOGIC = /\.(json|txt)$|_test\.go$|[\\/](vendor[\\/]|zz_)/;
