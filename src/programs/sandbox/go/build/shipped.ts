// A worker of a queue gets the modules that the command has built. So it needs no Go, and runs the same binaries.
import { existsSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { foldersUpFrom } from "../../../../os/packages.ts";
import type { GoOptions } from "./toolchain.ts";

/**
 * The folder that holds the prebuilt WebAssembly modules and their list, at the root of a worker's copy of the project.
 */
const FOLDER = ".seatrial-go";

/**
 * An entry in the list of prebuilt Go programs. Its paths are relative to the root of the worker's copy of the project.
 */
interface Entry {
  readonly path: string;
  readonly options: GoOptions;
  readonly module: string;
  readonly root: string;
}

/**
 * A Go program to send to workers: the path and build options that the simulation gave, and the program that was built
 * from them.
 */
export interface Shipment {
  readonly path: string;
  readonly options: GoOptions;
  readonly program: { readonly file: string; readonly root: string; readonly hash: string };
}

/**
 * Returns the files that add the prebuilt programs to a copy of the folder `top`. Their paths are relative to `top`.
 */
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

/**
 * Returns the prebuilt modules that were sent to this worker for the Go program at `path`. The paths in the result are
 * absolute.
 */
export function shippedFor(path: string): readonly Omit<Entry, "path">[] {
  const top = foldersUpFrom(path).find((folder) => existsSync(join(folder, FOLDER, "list.json")));
  if (top === undefined) return [];
  const list = JSON.parse(readFileSync(join(top, FOLDER, "list.json"), "utf8")) as readonly Entry[];
  return list
    .filter((entry) => join(top, entry.path) === path)
    .map(({ options, module, root }) => ({ options, module: join(top, module), root: join(top, root) }));
}
