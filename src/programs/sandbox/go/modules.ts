/** Provides the sources and binaries of the real components that `--real` runs. */
import { existsSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { RealBinary } from "../../../engine/harness/edits/variant.ts";
import { folderFor } from "./build/cache.ts";
import { BuildRefusal, type GoProgram, prepareGoProgram, tell } from "./build/index.ts";
import { LINUX, readOwnSettings, Toolchain, WASI } from "./build/toolchain.ts";

/**
 * Returns a folder with the source of a Go module, which Go downloads.
 *
 * @param version a version such as `v1.2.3`
 * @param name the name in the progress line
 */
export function fetchModule(module: string, version: string, name: string): string {
  const link = (folder: string) => join(folder, basename(module));
  const download = (draft: string) => {
    writeFileSync(join(draft, "go.mod"), "module download\n");
    const go = toolchainIn(draft);
    tell(`Fetching the source of ${name}`);
    const { Dir } = JSON.parse(go.run(["mod", "download", "-json", `${module}@${version}`]));
    // Go allows no overlay below the path of its module cache.
    symlinkSync(Dir, link(draft), "junction");
  };
  const fetch = () => link(folderFor([module, version.slice(1)], download));
  // The link leads nowhere once `go clean -modcache` has run.
  const source = fetch();
  if (existsSync(source)) return source;
  rmSync(dirname(source), { recursive: true });
  return fetch();
}

/** Downloads the modules that the packages in a folder import, and completes its go.mod and go.sum. */
export function fetchDependencies(folder: string, name: string): void {
  tell(`Fetching the Go modules that ${name} needs`);
  const go = toolchainIn(folder);
  // A package may have no files for WebAssembly. The build then takes those for Linux.
  go.run(["list", "-e", "-mod=mod", "-deps", "./..."], WASI);
  go.run(["list", "-mod=mod", "-deps", "./..."], LINUX);
}

/**
 * Opens a program that another machine has built. This needs neither Go nor the source.
 *
 * @throws BuildRefusal if the file is not that program
 */
export function openSentBinary({ file, hash }: RealBinary): GoProgram {
  const program = prepareGoProgram(file);
  if (program.hash !== hash)
    throw new BuildRefusal(file, `expected the binary with the SHA-256 ${hash}, not ${program.hash}`);
  return program;
}

function toolchainIn(folder: string): Toolchain {
  return new Toolchain(folder, readOwnSettings(folder), {});
}
