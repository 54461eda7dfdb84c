// A worker of a queue gets the modules that the command has built. So it needs no Go, and runs the same binaries.
import { existsSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { foldersUpFrom } from "../../../../os/packages.ts";
import type { GoOptions } from "./toolchain.ts";

/** The folder with the modules and their list, at the top of the worker's copy of the project. */
const FOLDER = ".seatrial-go";

/** Paths start at the top of the copy. */
interface Entry {
  readonly path: string;
  readonly options: GoOptions;
  readonly module: string;
  readonly root: string;
}

/** A program as a simulation names it, and what was made of it. */
export interface Shipment {
  readonly path: string;
  readonly options: GoOptions;
  readonly program: { readonly file: string; readonly root: string; readonly hash: string };
}

/** The files to add to a copy of the folder `top`, with paths from there. */
export function packShipments(top: string, shipments: readonly Shipment[]): readonly [path: string, bytes: Buffer][] {
  const from = (path: string) => relative(top, path).replaceAll("\\", "/");
  const moduleOf = ({ program }: Shipment) => `${FOLDER}/${program.hash}.wasm`;
  const list = shipments.map(
    (one): Entry => ({
      path: from(one.path),
      options: one.options,
      module: moduleOf(one),
      root: from(one.program.root),
    }),
  );
  const modules = new Map(shipments.map((one) => [moduleOf(one), one.program.file]));
  return [
    [`${FOLDER}/list.json`, Buffer.from(JSON.stringify(list))],
    ...[...modules].map(([path, file]): [string, Buffer] => [path, readFileSync(file)]),
  ];
}

/** The modules that were shipped for a path, with absolute paths. */
export function shippedFor(path: string): readonly Omit<Entry, "path">[] {
  const top = foldersUpFrom(path).find((folder) => existsSync(join(folder, FOLDER, "list.json")));
  if (top === undefined) return [];
  const list = JSON.parse(readFileSync(join(top, FOLDER, "list.json"), "utf8")) as readonly Entry[];
  return list
    .filter((entry) => join(top, entry.path) === path)
    .map(({ options, module, root }) => ({ options, module: join(top, module), root: join(top, root) }));
}
