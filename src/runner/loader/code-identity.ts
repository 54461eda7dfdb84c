/** Identifies the code that a campaign runs. The identity is the same on every machine and in every folder. */
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { loadedSandbox } from "../../engine/harness/suite/sandbox.ts";
import { filesBelow, isDirectory, pathFrom } from "../../os/files.ts";
import { archivePath, SOURCES_HASH } from "../../os/own-files.ts";
import { PROJECT_ROOT } from "../files/project.ts";
import { type ProjectCode, traceProject } from "./imports.ts";

/**
 * Matches the files that are excluded from the hash of seatrial's sources: those that only a checkout has, or that no
 * run depends on.
 */
export const UNHASHED_FILES =
  /(\.test|testing|\.d)\.[mc]?ts$|(^|[\\/])(testdata|golden|schedule[\\/]tables|node_modules)[\\/]|^(packages|go)[\\/]/;

/**
 * Returns the hash or version of each part of the code, by its name. Paths start at the folder of the first module. The
 * result of a suite has the hashes of its Go programs.
 *
 * @param modules the user's modules, which this thread must have loaded
 * @param manifests the value of `--manifests`
 */
export async function identifyCode(
  modules: readonly string[],
  manifests?: string,
): Promise<Readonly<Record<string, string>>> {
  const { entries, files, packages } = await traceSimulations(modules);
  const versions = packages.map(
    (file) => JSON.parse(readFileSync(file, "utf8").trim()) as { name?: string; version?: string },
  );
  const versionsOf = (wanted?: string) =>
    versions.flatMap(({ name, version }) => (name === wanted ? `${version}` : []));
  return Object.fromEntries([
    ["seatrial", ownSourcesHash()],
    ...files.map((file) => [pathFrom(dirname(entries[0]!), file), hashFile(file)]),
    ...versions.map(({ name }) => [`package ${name}`, [...new Set(versionsOf(name))].sort().join(", ")]),
    ...(manifests === undefined || !existsSync(manifests) ? [] : [["--manifests", hashManifests(resolve(manifests))]]),
  ]);
}

/** Finds the user's code of modules that this thread has loaded, with that of their Node programs. */
export function traceSimulations(modules: readonly string[]): Promise<ProjectCode> {
  return traceProject(modules.length === 0 ? [] : [...modules, ...(loadedSandbox()?.listMainFiles() ?? [])]);
}

/** Hashes the content of a file. Line ends do not count, because Git converts them on some machines. */
function hashFile(file: string): string {
  return hashFiles(file, [file]);
}

let ownHash: string | undefined;

/** A hash of the running seatrial's sources: two checkouts may have the same version. */
export function ownSourcesHash(): string {
  ownHash ??= hashSeatrial(PROJECT_ROOT);
  return ownHash;
}

/** Hashes the sources of the checkout or package of seatrial in `root`. */
export function hashSeatrial(root: string): string {
  const recorded = join(root, SOURCES_HASH);
  if (!existsSync(join(root, "src/index.ts")) && existsSync(recorded)) return readFileSync(recorded, "utf8");
  const files = ["src", "models", "properties", "examples"].flatMap((name) => sourcesIn(root, name));
  return hashFiles(root, files);
}

/** Hashes the code of the running package. */
export function hashCompiled(): string {
  // Coverage and edits run the archived sources.
  const archives = ["models", "properties", "src"].map(archivePath);
  return hashFiles(PROJECT_ROOT, [...sourcesIn(PROJECT_ROOT, "dist"), ...archives.filter(existsSync)]);
}

function sourcesIn(root: string, name: string): readonly string[] {
  const folder = join(root, name);
  return (isDirectory(folder) ? [...filesBelow(folder)] : []).filter(
    (file) => /\.(tsx?|m?js|(go|s)\.txt)$/.test(file) && !UNHASHED_FILES.test(file.slice(folder.length + 1)),
  );
}

/** Hashes files, and not the rendered objects, because a chart may draw random values. A JSON file may be a result. */
function hashManifests(path: string): string {
  if (!isDirectory(path)) return hashFile(path);
  return hashFiles(
    path,
    [...filesBelow(path)].filter((file) => /\.(ya?ml|tpl)$/.test(file)),
  );
}

/** @param files paths that begin with `root` */
function hashFiles(root: string, files: readonly string[]): string {
  const digest = createHash("sha256");
  for (const path of files.map((file) => file.slice(root.length).replaceAll("\\", "/")).sort()) {
    const bytes = readFileSync(root + path);
    digest
      .update(`${path}\n`)
      .update(bytes.includes("\r") ? Buffer.from(bytes.toString("latin1").replaceAll("\r\n", "\n"), "latin1") : bytes);
  }
  return digest.digest("hex").slice(0, 12);
}
