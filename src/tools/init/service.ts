import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { type BuildFailure, build } from "esbuild";

/** The parts of a package.json that tell how a project runs. */
export interface PackageJson {
  readonly name?: string;
  readonly type?: string;
  readonly main?: string;
  readonly scripts?: Readonly<Record<string, string>>;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
}

/** A program of a project, with what its own files show. */
export interface DetectedService {
  /** Its main file, relative to the project. */
  readonly file: string;
  /** Whether it waits for clients. */
  readonly listens: boolean;
  /** Its routes, in the order of its files. */
  readonly routes: readonly Route[];
  /** The names of the environment variables that it reads. */
  readonly variables: readonly string[];
}

export interface Route {
  readonly method: string;
  /** With `:name` where something is to be filled in. */
  readonly path: string;
}

/** The scripts that start a service, the best first. */
const SCRIPTS = ["start", "serve", "dev", "start:dev", "start:prod"];
const EXTENSIONS = [".ts", ".mts", ".cts", ".js", ".mjs", ".cjs"];
const LISTENS =
  /\.listen\s*\(|\bserve\s*\(|\bnew (?:WebSocketServer|WebSocket\.Server|Server)\s*\(\s*(?:\d|\{[^}]*\bport\b)/;
const ROUTE = /\.(get|post|put|patch|delete)\(\s*(["'`])(\/[^"'`$]*)\2/g;
const VARIABLE = /\bprocess\.env(?:\.(\w+)|\[(["'])(\w+)\2\])/g;
/** Variables that every host has, or that a service can do without. */
const USUAL_VARIABLES = new Set(["HOSTNAME", "PEERS", "PORT", "HOST", "NODE_ENV", "LOG_LEVEL", "DEBUG"]);
/** Folders without programs of the project's own. */
const SKIPPED =
  /^(\..*|node_modules|dist|build|out|lib-cov|coverage|reports|public|tests?|__tests__|examples|fixtures)$/;
const NO_PROGRAM = /\.(d|test|spec|config|simulation)\.[cm]?[jt]s$/;
const USUAL_NAMES = ["server", "index", "main", "app"];

/**
 * The programs of a project that listen, the best first: what its scripts start, its main file, and then all others. If
 * none does, what its scripts start.
 *
 * @param project its directory
 */
export async function detectServices(
  project: string,
  { scripts = {}, main }: PackageJson,
): Promise<readonly DetectedService[]> {
  const started = SCRIPTS.flatMap((name) =>
    (scripts[name] ?? "").split(/\s+/).filter((word) => /^[\w./@-]+$/.test(word)),
  );
  const sourcesOf = (paths: readonly string[]) => paths.flatMap((path) => sourceOf(project, path) ?? []);
  const named = sourcesOf([...started, main ?? "."]);
  const found: DetectedService[] = [];
  const seen = new Set<string>();
  for (const file of [...named, ...filesThatListen(project)]) {
    const service = seen.has(file) ? null : await inspectProgram(project, file).catch(() => null);
    if (service?.listens !== true) continue;
    // The others are parts of this one, unless they start by themselves.
    for (const part of service.parts) seen.add(part);
    found.push(service);
  }
  const [first] = sourcesOf(started);
  return found.length > 0 || first === undefined ? found : [await inspectProgram(project, first)];
}

/**
 * Finds the routes and environment variables in the files of a program.
 *
 * @throws Error with the file and line that cannot be parsed
 */
export async function inspectProgram(
  project: string,
  file: string,
): Promise<DetectedService & { /** Its own files. */ readonly parts: readonly string[] }> {
  const { metafile } = await build({
    entryPoints: [resolve(project, file)],
    absWorkingDir: resolve(project),
    bundle: true,
    write: false,
    metafile: true,
    packages: "external",
    platform: "node",
    format: "esm",
    logLevel: "silent",
  }).catch(({ errors: [first], message }: BuildFailure) => {
    const { text = message, location } = first ?? {};
    throw new Error(location ? `${location.file}:${location.line}:${location.column}: ${text}` : text);
  });
  const parts = Object.keys(metafile.inputs);
  const text = parts.map((part) => readFileSync(join(project, part), "utf8")).join("\n");
  const variables = [...text.matchAll(VARIABLE)].map(([, name, , quoted]) => (name ?? quoted)!);
  return {
    file,
    parts,
    listens: LISTENS.test(text),
    routes: [...text.matchAll(ROUTE)].map(([, method, , path]) => ({ method: method!.toUpperCase(), path: path! })),
    variables: [...new Set(variables)].filter((name) => !USUAL_VARIABLES.has(name)),
  };
}

/** The source of a file that a script or a manifest names, possibly by its compiled form or without an extension. */
function sourceOf(project: string, path: string): string | null {
  const plain = relative(project, resolve(project, path)).replace(/\.[cm]?js$/, "");
  const [, ...below] = plain.split("/");
  const places = [join("src", ...below), below.join("/"), plain, join(plain, "index"), join("src", plain)];
  const isFile = (file: string) => statSync(join(project, file), { throwIfNoEntry: false })?.isFile() === true;
  const compiled = /^(dist|build|out|lib)\//.test(plain);
  for (const place of compiled ? places : places.slice(2))
    for (const extension of ["", ...EXTENSIONS])
      if (place !== "" && isFile(place + extension)) return place + extension;
  return null;
}

/** Files that wait for clients: those nearest to the top and with the usual names come first. */
function filesThatListen(project: string): readonly string[] {
  const files: string[] = [];
  const visit = (folder: string): void => {
    for (const entry of readdirSync(join(project, folder), { withFileTypes: true })) {
      const path = join(folder, entry.name);
      if (entry.isDirectory() && !SKIPPED.test(entry.name)) visit(path);
      if (!entry.isFile() || !/\.[cm]?[jt]s$/.test(path) || NO_PROGRAM.test(path)) continue;
      if (LISTENS.test(readFileSync(join(project, path), "utf8"))) files.push(path);
    }
  };
  if (existsSync(project)) visit("");
  const rank = (path: string) => {
    const usual = USUAL_NAMES.indexOf(basename(path).replace(/\..*/, ""));
    return [dirname(path).split("/").length, usual < 0 ? USUAL_NAMES.length : usual] as const;
  };
  return files.sort((a, b) => rank(a)[0] - rank(b)[0] || rank(a)[1] - rank(b)[1] || (a < b ? -1 : 1));
}
