import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import type { ManifestFile } from "./types.ts";

/** The user's own files: manifests, and how messages name them. */

const MANIFEST = /\.(ya?ml|json)$/;
const OTHERS = /(?:^|[\\/])(?:\.[^\\/]+|node_modules)[\\/]/;

/** A path for messages: relative if it is below the current directory, otherwise absolute. */
export function displayPath(path: string): string {
  const absolute = resolve(path);
  const near = relative(process.cwd(), absolute);
  return near === "" ? "." : near.startsWith("..") ? absolute : near;
}

/** The error of the file system, in words. */
export function describeFsError(error: unknown): string {
  const { code, message } = error as NodeJS.ErrnoException;
  const known: Record<string, string> = {
    ENOENT: "there is no such file",
    EISDIR: "it is a directory",
    ENOTDIR: "part of its path is a file, not a directory",
    EEXIST: "there is already a file with the name of the directory",
    EACCES: "permission denied",
    EROFS: "the file system is read-only",
    ENOSPC: "the disk is full",
  };
  return known[code ?? ""] ?? message;
}

/**
 * The file at a path, or all manifests below a directory by name, without hidden folders and installed packages.
 *
 * @throws Error for the folder of a chart, whose files are templates
 */
export function readManifestTree(path: string): readonly string[] {
  if (!existsSync(path) || !statSync(path).isDirectory()) return [path];
  const names = readdirSync(path, { recursive: true, encoding: "utf8" });
  const chart = names.find((name) => basename(name) === "Chart.yaml");
  if (chart !== undefined) {
    const folder = displayPath(resolve(path, dirname(chart)));
    throw new Error(`${folder}: is a Helm chart: expected manifests, as "helm template ${folder}" writes them`);
  }
  return names
    .filter((name) => MANIFEST.test(name) && !OTHERS.test(name))
    .sort()
    .map((name) => join(path, name));
}

/**
 * The content of a file with manifests; `-` is standard input.
 *
 * @throws Error when it cannot be read, or has more than `bytesMax`
 */
export function readManifestFile(path: string, bytesMax: number): ManifestFile {
  const isInput = path === "-";
  const shown = isInput ? "standard input" : displayPath(resolve(path));
  const read = <T>(what: () => T): T => {
    try {
      return what();
    } catch (error) {
      throw new Error(`${shown}: cannot be read: ${describeFsError(error)}`);
    }
  };
  const { size } = isInput ? { size: 0 } : read(() => statSync(path));
  if (size > bytesMax) throw new Error(`${shown}: the file has more than ${bytesMax / 2e6} MB`);
  return { path: shown, text: decodeFileText(read(() => readFileSync(isInput ? 0 : path))) };
}

/** All manifests that a simulation names: files, or directories with manifests. */
export function readManifestPaths(names: readonly (string | URL)[], bytesMax: number): readonly ManifestFile[] {
  return names.flatMap((name) => {
    const path = typeof name === "string" ? name : fileURLToPath(name);
    const files = readManifestTree(path);
    if (files.length === 0)
      throw new Error(`${displayPath(path)}: expected a directory with .yaml, .yml or .json files in it`);
    return files.map((file) => readManifestFile(file, bytesMax));
  });
}

/** Windows PowerShell writes UTF-16, with a mark in front. */
export function decodeFileText(bytes: Buffer): string {
  const [first, second] = bytes;
  if (first === 0xff && second === 0xfe) return new TextDecoder("utf-16le").decode(bytes);
  if (first === 0xfe && second === 0xff) return new TextDecoder("utf-16be").decode(bytes);
  return new TextDecoder().decode(bytes);
}
