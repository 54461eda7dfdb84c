/** Finds a changed package among those that a simulation loads. */

import { readFileSync, realpathSync } from "node:fs";
import { basename, dirname, join, sep } from "node:path";
import { isFile, readFileText } from "../../../os/files.ts";
import { findPackage, foldersUpFrom, packageNameOf, packageRootOf } from "../../../os/packages.ts";
import type { ProjectCode } from "../../loader/imports.ts";
import { type Change, isInstalled, SCRIPT } from "./changes.ts";

type Ranges = Readonly<Record<string, string>>;

interface Manifest {
  readonly name?: string;
  readonly version?: string;
  readonly scripts?: Readonly<Record<string, string>>;
  readonly dependencies?: Ranges;
  readonly devDependencies?: Ranges;
  readonly optionalDependencies?: Ranges;
  readonly peerDependencies?: Ranges;
}

const LOCKFILE = /^(?:package-lock\.json|npm-shrinkwrap\.json|yarn\.lock|pnpm-lock\.yaml|bun\.lockb?)$/;
const VERSION_FIELDS = ["dependencies", "devDependencies", "optionalDependencies", "overrides", "resolutions", "pnpm"];

/**
 * Returns a loaded package, and the file of the change that may have altered it. Returns null if there is none.
 *
 * @param packages the folders of the loaded packages
 * @param folders the folders whose manifests and lockfiles decide those packages
 */
export function findChangedPackage(
  changes: readonly Change[],
  packages: ReadonlySet<string>,
  folders: ReadonlySet<string>,
) {
  const relevant = changes.filter(({ file }) => !isPackageList(file) || folders.has(dirname(file)));
  for (const folder of packages) {
    const installedAs = folder.split(`node_modules${sep}`).at(-1)!.replace(sep, "/");
    const { name = installedAs, version = "" } = manifestIn(folder);
    const change = relevant.find((one) => [...new Set([name, installedAs])].some((each) => alters(one, each, version)));
    if (change !== undefined) return { name, file: change.file };
  }
  return null;
}

/**
 * Returns a package that the change has removed, and that some files of the base name. Returns null if there is none.
 *
 * @param folders the folders whose manifests decide the packages of those files
 */
export function findRemovedPackage(changes: readonly Change[], files: readonly string[], folders: ReadonlySet<string>) {
  for (const { file, before, after } of changes) {
    if (basename(file) !== "package.json" || !folders.has(dirname(file))) continue;
    const named = new Set(files.filter((one) => SCRIPT.test(one)).flatMap(namesIn));
    const isMissing = (name: string) => named.has(name) && locate(name, dirname(file)).length === 0;
    const kept = dependenciesOf(parseManifest(after));
    const name = dependenciesOf(parseManifest(before)).find((one) => !kept.includes(one) && isMissing(one));
    if (name !== undefined) return { name, file };
  }
  return null;
}

/** Whether a package or a project runs a script when it is installed, such as one that applies patches. */
export function hasInstallScript(folder: string): boolean {
  const { preinstall, install, postinstall, prepare = "" } = manifestIn(folder).scripts ?? {};
  return Boolean(preinstall ?? install ?? postinstall) || /patch/.test(prepare) || isFile(join(folder, "binding.gyp"));
}

export function isPackageList(file: string): boolean {
  return basename(file) === "package.json" || LOCKFILE.test(basename(file));
}

/** Returns the folders of the installed packages that some code can load, directly or through other packages. */
export function loadedPackages({ files, packages }: ProjectCode): ReadonlySet<string> {
  const imported = [...packages, ...files.filter(isInstalled)].map((file) => packageRootOf(dirname(file)));
  const folders = new Set([...imported, ...files.filter((file) => SCRIPT.test(file)).flatMap(packagesNamedIn)]);
  for (const folder of folders) {
    const { dependencies, optionalDependencies, peerDependencies } = manifestIn(folder);
    for (const name of Object.keys({ ...dependencies, ...optionalDependencies, ...peerDependencies }))
      for (const found of locate(name, folder)) folders.add(found);
  }
  return folders;
}

/** A file can load a package without importing it, as with `createRequire` or the name of a plugin. */
function packagesNamedIn(file: string): readonly string[] {
  const declared = foldersUpFrom(dirname(file)).map(manifestIn).flatMap(dependenciesOf);
  const named = new Set(namesIn(file));
  return declared.filter((name) => named.has(name)).flatMap((name) => locate(name, dirname(file)));
}

/** Returns the package of each string in a file that could be an import. */
function namesIn(file: string): readonly string[] {
  return (readFileSync(file, "utf8").match(/(?<=["'`])[\w@./-]+(?=["'`])/g) ?? []).flatMap(
    (text) => packageNameOf(text) ?? [],
  );
}

function dependenciesOf({ dependencies, devDependencies, optionalDependencies }: Manifest): readonly string[] {
  return Object.keys({ ...dependencies, ...devDependencies, ...optionalDependencies });
}

/** Returns the folder of an installed package, if there is one. The base has its own versions of linked workspaces. */
function locate(name: string, from: string): readonly string[] {
  const found = findPackage(name, from);
  return found === undefined || name === "seatrial" ? [] : [realpathSync(found)].filter(isInstalled);
}

function alters(change: Change, name: string, version: string): boolean {
  const { file } = change;
  if (basename(file) === "bun.lockb") return true;
  if (LOCKFILE.test(basename(file))) {
    // Other versions of the package do not count, unless the lockfile does not name the installed one.
    const wanted = lockEntries(change.after, name, version) === "" ? "" : version;
    return lockEntries(change.before, name, wanted) !== lockEntries(change.after, name, wanted);
  }
  if (basename(file) === "package.json" && rangesOf(change.before, name) !== rangesOf(change.after, name)) return true;
  if (/\.(?:patch|tgz)$/.test(file)) return basename(file).includes(basename(name));
  // Prisma generates its client into node_modules.
  if (file.endsWith(".prisma")) return name.startsWith("@prisma/");
  // A package of the repository itself may be installed as a copy.
  return manifestIn(packageRootOf(dirname(file))).name === name;
}

/**
 * Returns the entries of one version of a package. In the lockfiles of npm, Yarn, pnpm and Bun, an entry begins with a
 * line that has the package's name, and continues with the lines that are indented further.
 */
function lockEntries(lockfile: string | null, name: string, version: string): string {
  const start = `["']?(?:.*node_modules/|.*\\["|/)?${RegExp.escape(name)}(?:[@/].*|["']?:(?: \\{)?)`;
  const entries = (lockfile ?? "").replaceAll("\r", "").match(new RegExp(`^( *)${start}$(?:\\n\\1 .*)*`, "gm")) ?? [];
  return entries.filter((entry) => entry.includes(version)).join("\n");
}

/** Returns the settings of a manifest that name a package, such as its range and its overrides. */
function rangesOf(manifest: string | null, name: string): string {
  const fields = parseManifest(manifest);
  const lines = VERSION_FIELDS.flatMap((field) => JSON.stringify(fields[field] ?? {}).split(/[{},]/));
  const mention = new RegExp(`["/>:]${RegExp.escape(name)}["@]`);
  return lines
    .filter((line) => mention.test(line))
    .sort()
    .join();
}

function manifestIn(folder: string): Manifest {
  const file = join(folder, "package.json");
  return parseManifest(isFile(file) ? readFileText(file) : null);
}

/** No package manager installs anything from an invalid manifest, such as a template or a fixture. */
function parseManifest(text: string | null): Manifest & Readonly<Record<string, unknown>> {
  try {
    return Object(JSON.parse((text ?? "{}").trim()));
  } catch {
    return {};
  }
}
