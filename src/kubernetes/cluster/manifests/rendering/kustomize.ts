import { existsSync, realpathSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { isObject } from "../../../../../models/kernel/index.ts";
import { displayPath } from "../../../../os/files.ts";
import { type FieldPath, type ManifestDocument, parseDocuments, valueAt } from "../documents.ts";
import type { ManifestFile, SourceOf } from "../types.ts";
import { fieldsIn } from "./charts.ts";
import { readManifestText } from "./input.ts";
import { runTool } from "./tool.ts";

export interface KustomizeOptions {
  /** Whether a kustomization may read files outside its own folder, which kustomize refuses by default. */
  readonly readsOutside?: boolean;
}

export const KUSTOMIZATION_FILES: readonly string[] = ["kustomization.yaml", "kustomization.yml", "Kustomization"];

/**
 * Returns the kustomization file in a folder. Returns null if there is none, or if it is a Component, which cannot be
 * built by itself.
 */
export function kustomizationIn(folder: string): string | null {
  const file = fileOfKustomize(folder);
  return file === null || fieldsIn(file)["kind"] === "Component" ? null : file;
}

function fileOfKustomize(folder: string): string | null {
  return KUSTOMIZATION_FILES.map((name) => join(folder, name)).find((file) => existsSync(file)) ?? null;
}

/**
 * Builds a kustomization with the user's `kustomize`, or else with `kubectl`. Returns null if neither is installed.
 *
 * @throws Error if the build fails
 */
export function renderKustomization(file: string, options: KustomizeOptions): ManifestFile | null {
  const folder = resolve(dirname(file));
  const shown = displayPath(folder);
  const flags = options.readsOutside === true ? ["--load-restrictor=LoadRestrictionsNone"] : [];
  for (const [program, command] of [
    ["kustomize", "build"],
    ["kubectl", "kustomize"],
  ] as const) {
    const result = runTool(program, [command, ...flags, folder]);
    if (result.kind === "rendered") return { path: shown, text: result.text, sourceOf: sourceFinder(file) };
    if (result.kind === "failed") throw new Error(`${shown}: ${program} ${command} fails: ${result.message}`);
  }
  return null;
}

/** A local file that a kustomization reads, directly or through its bases. */
export interface KustomizeInput {
  readonly file: string;
  readonly role: "resource" | "patch" | "kustomization";
}

/**
 * Returns the local files that a kustomization reads, in reverse order of application, so that an overlay's patches
 * come first.
 */
export function inputsOf(file: string, seen = new Set<string>()): readonly KustomizeInput[] {
  if (seen.has(realpathSync(file))) return [];
  seen.add(realpathSync(file));
  const fields = fieldsIn(file);
  const pathsIn = (...names: readonly string[]) =>
    names
      .flatMap((name): unknown => fields[name])
      .map((entry) => (isObject(entry) ? entry["path"] : entry))
      .flatMap((path) => (typeof path === "string" ? resolve(dirname(file), path) : []))
      .filter((path) => existsSync(path));
  const patches = pathsIn("patchesStrategicMerge", "patches").filter((path) => statSync(path).isFile());
  return [
    { file: resolve(file), role: "kustomization" },
    ...patches.toReversed().map((path): KustomizeInput => ({ file: path, role: "patch" })),
    ...pathsIn("components", "resources", "bases").flatMap((path): readonly KustomizeInput[] => {
      if (statSync(path).isFile()) return [{ file: path, role: "resource" }];
      const base = fileOfKustomize(path);
      return base === null ? [] : inputsOf(base, seen);
    }),
  ];
}

interface Source extends KustomizeInput {
  readonly document: ManifestDocument;
}

/**
 * Returns a function that maps a field of a rendered object to the patch that sets it, or else to the resource file.
 * Generated and remote objects map to the kustomization itself.
 */
function sourceFinder(kustomization: string): SourceOf {
  let all: readonly Source[] | undefined;
  return (object, path) => {
    all ??= inputsOf(kustomization).flatMap((input) =>
      parseDocuments(readManifestText(input.file)).documents.map((document) => ({ ...input, document })),
    );
    const sources = sourcesOf(object, all);
    const patch = sources.find(
      ({ role, document }) =>
        role === "patch" && path.length > 0 && pathIn(document.value, object, path).length === path.length,
    );
    const source = patch ?? sources.find(({ role }) => role === "resource");
    if (source === undefined) return { file: displayPath(kustomization), line: 1 };
    const { document, file } = source;
    return { file: displayPath(file), line: document.placeOf(pathIn(document.value, object, path)).line };
  };
}

/**
 * Returns the source documents that describe a rendered object. Kustomize may have added a prefix and a suffix to its
 * name, so the documents with the longest name contained in it are chosen.
 */
function sourcesOf(object: unknown, all: readonly Source[]): readonly Source[] {
  const nameOf = (value: unknown) => String(valueAt(value, "metadata", "name"));
  const similar = all.filter(
    ({ document: { value } }) =>
      valueAt(value, "kind") === valueAt(object, "kind") && nameOf(object).includes(nameOf(value)),
  );
  const longest = Math.max(...similar.map(({ document }) => nameOf(document.value).length));
  const named = similar.filter(({ document }) => nameOf(document.value).length === longest);
  const isElsewhere = ({ document }: Source) =>
    ![undefined, valueAt(object, "metadata", "namespace")].includes(valueAt(document.value, "metadata", "namespace"));
  return named.toSorted((a, b) => Number(isElsewhere(a)) - Number(isElsewhere(b)));
}

/**
 * Returns the longest prefix of a path in the rendered object that also exists in a source document. List items are
 * matched by name.
 */
function pathIn(source: unknown, rendered: unknown, [step, ...rest]: FieldPath): FieldPath {
  if (step === undefined) return [];
  const name = typeof step === "number" ? valueAt(rendered, step, "name") : undefined;
  const own =
    name !== undefined && Array.isArray(source) ? source.findIndex((item) => valueAt(item, "name") === name) : step;
  const value = valueAt(source, own);
  return value === undefined ? [] : [own, ...pathIn(value, valueAt(rendered, step), rest)];
}
