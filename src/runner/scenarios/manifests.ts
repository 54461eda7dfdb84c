import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import type { InputFile, ManifestReader, ParsedInput } from "../../engine/harness/suite/input-hooks.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { displayPath, filesIn, isDirectory } from "../../os/files.ts";
import { readInput } from "../../os/input-size.ts";
import { archivedText } from "../../os/own-files.ts";
import { asUsage, UsageError } from "../files/usage-error.ts";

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
  const files = loadFiles(manifests, path);
  if (files.length === 0) throw new UsageError(`${path}: expected a directory with .yaml, .yml or .json files in it`);
  const given = manifests.read(files);
  const objects = objectsOf(given, warn);
  if (objects.length === 0) throw new UsageError(`${path}: there are no objects in its files`);
  if (given.nothingRuns === true)
    throw new UsageError(`${path}: none of its objects are simulated, so there is nothing to test`);
  return objects;
}

/**
 * Returns the scenario with the objects of the manifests that it names added. The manifest paths (files or directories)
 * are relative to the scenario file.
 *
 * @param warn gets the warnings about the manifests
 * @throws UsageError when a manifest cannot be read, or is invalid
 */
export function withManifests(suite: AnySuite, file: string, scenario: unknown, warn: (line: string) => void): unknown {
  const { manifests } = suite;
  if (manifests === undefined) return scenario;
  return manifests.inline(scenario, (names) => {
    const files = names.flatMap((name) => loadFiles(manifests, join(dirname(file), name)));
    return objectsOf(manifests.read(files), warn);
  });
}

function objectsOf(
  { objects, warnings, flaws: errors }: ParsedInput,
  warn: (line: string) => void,
): readonly unknown[] {
  for (const warning of warnings) warn(`warning: ${warning}`);
  if (errors.length > 0) throw new UsageError(...errors);
  return objects;
}

function loadFiles(manifests: ManifestReader, path: string): readonly InputFile[] {
  const text = archivedText(path);
  if (text !== undefined) return [{ path: displayPath(path), text }];
  return asUsage(() => manifests.load?.(path) ?? readPlainFiles(path));
}

function readPlainFiles(path: string): readonly InputFile[] {
  const files = isDirectory(path) ? filesIn(path).filter((file) => /\.(ya?ml|json)$/.test(file)) : [path];
  return files.map((file) => ({ path: displayPath(file), text: readInput(file) }));
}
