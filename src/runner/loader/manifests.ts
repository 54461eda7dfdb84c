import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import {
  type RenderOptions,
  readManifestFile,
  readManifestPath,
  readManifestTree,
} from "../../kubernetes/cluster/manifests/files.ts";
import { JSON_CHARACTERS_MAX, type ManifestFile } from "../../kubernetes/cluster/manifests/index.ts";
import type { AnySuite, InputFile, ParsedInput } from "../../engine/harness/suite.ts";
import { UsageError } from "./usage-error.ts";

/**
 * The objects in one manifest, or in all manifests below a directory.
 *
 * @param warn gets the warnings about them
 * @throws UsageError when there are no objects, or a manifest has a mistake
 */
export function loadManifests(suite: AnySuite, path: string, warn: (line: string) => void): readonly unknown[] {
  const { manifests } = suite;
  if (manifests === undefined)
    throw new UsageError(`--manifests: suite ${suite.name} takes no manifests; try seatrial run control-plane`);
  if (!existsSync(path)) throw new UsageError(`${path}: cannot be read: there is no such file or directory`);
  const files = loadManifestPath(path);
  if (files.length === 0) throw new UsageError(`${path}: expected a directory with .yaml, .yml or .json files in it`);
  const given = manifests.read(files);
  const objects = objectsOf(given, warn);
  if (objects.length === 0) throw new UsageError(`${path}: there are no objects in its files`);
  if (given.nothingRuns === true)
    throw new UsageError(`${path}: none of its objects are simulated, so there is nothing to test`);
  return objects;
}

/**
 * A scenario with the objects of the manifests that it names. Their paths (files or directories) are relative to the
 * scenario file.
 *
 * @param warn gets the warnings about the manifests
 * @throws UsageError when a manifest cannot be read, or has a mistake
 */
export function withManifests(
  suite: AnySuite,
  file: string,
  scenario: unknown,
  warn: (line: string) => void = () => {},
): unknown {
  const { manifests } = suite;
  if (manifests === undefined) return scenario;
  return manifests.inline(scenario, (names) => {
    const files = names.flatMap((name) => loadManifestPath(join(dirname(file), name)));
    return objectsOf(manifests.read(files), warn);
  });
}

function objectsOf({ objects, warnings, flaws }: ParsedInput, warn: (line: string) => void): readonly unknown[] {
  for (const warning of warnings) warn(`warning: ${warning}`);
  if (flaws.length > 0) throw new UsageError(...flaws);
  return objects;
}

/** The content of a file with manifests; `-` is standard input. */
export function loadManifestFile(path: string): InputFile {
  return asUsage(() => readManifestFile(path, JSON_CHARACTERS_MAX * 2));
}

/** The manifests at a path: a file, `-`, a directory with manifests, a chart or a kustomization. */
export function loadManifestPath(path: string, options: RenderOptions = {}): readonly ManifestFile[] {
  return asUsage(() => readManifestPath(path, JSON_CHARACTERS_MAX * 2, options));
}

export function filesBelow(path: string): readonly string[] {
  return asUsage(() => readManifestTree(path));
}

/** A file that cannot be read is a mistake of whoever named it. */
function asUsage<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw new UsageError((error as Error).message);
  }
}
