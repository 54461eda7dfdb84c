// Notices edits of a program without the go command, which takes seconds for an operator.
import { readdirSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { sha256 } from "./cache.ts";
import { type GoPackage, type GoSettings, isBelow } from "./toolchain.ts";

/**
 * The part of the file system whose state is recorded to detect an outdated Go build: a single file, the source files
 * in a folder, or everything in a folder.
 */
type Scope = "file" | "sources" | "all";

/** The recorded state of a file or folder that a build has read, used to detect later changes. */
export type Stamp = readonly [scope: Scope, path: string, state: string];

const SOURCE = /(?<!_test)\.(go|s|h|syso)$/;

function stateOf(scope: Scope, path: string): string {
  const stat = statSync(path, { throwIfNoEntry: false });
  if (stat === undefined) return "";
  if (!stat.isDirectory()) return `${stat.size} ${stat.mtimeMs} ${stat.ctimeMs} ${stat.ino}`;
  if (scope === "file") return "folder";
  const names = readdirSync(path).filter((name) => scope === "all" || SOURCE.test(name));
  return sha256(JSON.stringify(names.sort().map((name) => [name, stateOf("file", join(path, name))])));
}

export function isUnchanged(stamps: readonly Stamp[]): boolean {
  return stamps.every(([scope, path, state]) => stateOf(scope, path) === state);
}

/**
 * Collects the stamps (recorded states) of the files that a build reads. Only the first stamp of a path is kept, so
 * that an edit during the build causes a rebuild.
 */
export class Stamps {
  readonly #all = new Map<string, Stamp>();
  readonly #moduleCache: string;

  constructor({ GOMOD, GOWORK, GOMODCACHE }: GoSettings) {
    this.#moduleCache = GOMODCACHE;
    for (const file of GOWORK === "" ? [GOMOD] : [GOMOD, GOWORK])
      for (const path of [file, join(dirname(file), "go.sum"), join(dirname(file), "vendor", "modules.txt")])
        this.#add("file", path);
  }

  addPackage({ Dir, Standard, Module, EmbedFiles = [] }: GoPackage): void {
    if (Dir === undefined || Standard === true || isBelow(Dir, this.#moduleCache)) return;
    this.#add("sources", Dir);
    if (Module?.GoMod !== undefined) this.#add("file", Module.GoMod);
    for (const file of EmbedFiles)
      for (let path = join(Dir, file); path !== Dir; path = dirname(path)) this.#add("all", dirname(path));
  }

  list(): readonly Stamp[] {
    return [...this.#all.values()];
  }

  #add(scope: Scope, path: string): void {
    if (!this.#all.has(scope + path)) this.#all.set(scope + path, [scope, path, stateOf(scope, path)]);
  }
}
