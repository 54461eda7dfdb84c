import { existsSync, readdirSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { foldersUpFrom } from "../../os/packages.ts";
import { isHidden, isWithin } from "./node/modules/project.ts";
import type { WithheldList } from "./node/modules/withheld.ts";

/**
 * Lists the paths and packages that programs can find on this machine, but that a bundle does not contain.
 *
 * @param packed the bundle's files and links
 * @param tops the root folders of the bundle's projects and packages
 * @param results files and folders that change with each run
 */
export function listLeftBehind(
  base: string,
  packed: readonly string[],
  tops: readonly string[],
  results: readonly string[],
): Omit<WithheldList, "above"> {
  const folders = new Set([...new Set(packed.map((file) => dirname(file)))].flatMap(foldersUpFrom));
  const present = new Set([...packed, ...folders]);
  const isLeft = (path: string) =>
    !present.has(path) &&
    !isHidden(path, tops) &&
    basename(path) !== "seatrial" &&
    !results.some((result) => isWithin(path, result) || isWithin(result, path));
  const paths = [...folders]
    .filter((folder) => tops.some((top) => isWithin(top, folder)))
    .flatMap((folder) => readdirSync(folder).map((name) => join(folder, name)))
    // The unpacked bundle always has a node_modules folder, with seatrial in it.
    .filter((path) => isLeft(path) && path !== join(base, "node_modules"));
  const packages = [...folders]
    .map((folder) => join(folder, "node_modules"))
    .filter((folder) => existsSync(folder))
    .flatMap((folder) => packagesIn(folder).filter((name) => isLeft(join(folder, name))));
  return {
    paths: paths.map((path) => relative(base, path).replaceAll("\\", "/")).sort(),
    packages: [...new Set(packages)].sort(),
  };
}

function packagesIn(folder: string): readonly string[] {
  return readdirSync(folder).flatMap((name) =>
    name.startsWith("@") ? readdirSync(join(folder, name)).map((inner) => `${name}/${inner}`) : [name],
  );
}
