import { existsSync } from "node:fs";
import { dirname, join } from "node:path";

/** A folder and all folders above it, the nearest first. */
export function foldersUpFrom(folder: string): readonly string[] {
  return dirname(folder) === folder ? [folder] : [folder, ...foldersUpFrom(dirname(folder))];
}

/** The package that an import names; undefined for a path. */
export function packageNameOf(request: string): string | undefined {
  return /^(@[^/]+\/)?(?!\.\.?(\/|$))[^/#:]+(?=\/|$)/.exec(request)?.[0];
}

/** The nearest directory upwards that has a package.json, or the directory itself. */
export function packageRootOf(directory: string): string {
  return foldersUpFrom(directory).find((folder) => existsSync(join(folder, "package.json"))) ?? directory;
}

/** Returns the folder in which Node would find a package that is imported from `from`, if it is installed. */
export function findPackage(name: string, from: string): string | undefined {
  const folders = foldersUpFrom(from).map((folder) => join(folder, "node_modules", name));
  return folders.find((folder) => existsSync(join(folder, "package.json")));
}
