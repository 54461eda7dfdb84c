// Finds out which files of a project its Dockerfile copies into the image. It does not follow `RUN`.
import { existsSync, readdirSync } from "node:fs";
import { posix } from "node:path";
import { isDirectory } from "../os/files.ts";
import { join } from "./paths.ts";
import type { Project } from "./project.ts";
import { wordsOf } from "./scripts.ts";

/** An absolute path in an image, and the file or folder that it is a copy of, relative to the project. */
type Copy = readonly [target: string, source: string];

interface Stage {
  readonly name: string;
  workingFolder: string;
  readonly variables: Map<string, string>;
  readonly copies: Copy[];
}

/**
 * Returns the project's files and folders in the last stage of a Dockerfile, by their path in the image. Sources that
 * the project lacks, such as compiled programs, are left out.
 *
 * @param folder the folder of the Dockerfile, which is also the context of the build
 */
export function copiedPathsOf(project: Project, folder: string): ReadonlyMap<string, string> {
  const stages: Stage[] = [];
  const stageNamed = (name: string) => stages.find((one, i) => one.name === name.toLowerCase() || `${i}` === name);
  const outer: Stage = { name: "", workingFolder: "/", variables: new Map(), copies: [] };
  for (const [instruction, text] of instructionsIn(project.text(join(folder, "Dockerfile")))) {
    const stage = stages.at(-1) ?? outer;
    const { variables } = instruction === "FROM" ? outer : stage;
    const all = wordsOf(text).map((word) => word.replace(VARIABLE, (use, a, b) => variables.get(a ?? b) ?? use));
    const words = all.filter((word) => !word.startsWith("--"));
    const [first = "", , name = ""] = words;
    if (instruction === "FROM")
      stages.push({ ...structuredClone(stageNamed(first) ?? outer), name: name.toLowerCase() });
    else if (instruction === "WORKDIR") stage.workingFolder = posix.resolve(stage.workingFolder, first);
    else if (instruction === "ARG" || instruction === "ENV") {
      const pairs = instruction === "ENV" && !first.includes("=") ? [words] : words.map((one) => one.split(/=(.*)/));
      for (const [key, value] of pairs) if (value !== undefined) variables.set(key!, value);
    } else if (instruction === "COPY" || instruction === "ADD") {
      const from = all.find((word) => word.startsWith("--from="))?.slice("--from=".length);
      const origin: readonly Copy[] = from === undefined ? [["/", folder]] : (stageNamed(from)?.copies ?? []);
      copy(project, origin, stage, words);
    }
  }
  return merge(project, stages.at(-1)?.copies ?? []);
}

const VARIABLE = /\$(\w+)|\$\{(\w+)\}/g;

/** Returns the name and the arguments of each instruction. Arguments in a JSON array become quoted words. */
function instructionsIn(dockerfile: string): readonly (readonly [name: string, text: string])[] {
  const lines = dockerfile.replace(/^[ \t]*#.*\r?\n/gm, "").replace(/\\[ \t]*\r?\n/g, " ");
  return Array.from(lines.matchAll(/^[ \t]*(\w+)[ \t]+(.*)/gm), ([, name, text]) => [
    name!.toUpperCase(),
    text!.replace(/\[\s*(".*")\s*\]\s*$/, (_, items: string) => items.replace(/"\s*,\s*"/g, '" "')),
  ]);
}

/** Applies a `COPY` to a stage. The last of `words` is the destination, and the others are paths in `origin`. */
function copy(project: Project, origin: readonly Copy[], stage: Stage, words: readonly string[]): void {
  const destination = words.at(-1) ?? "";
  const to = posix.resolve(stage.workingFolder, destination);
  if (to.includes("$")) return;
  const isFolder =
    /(^|\/)\.?$/.test(destination) || to === stage.workingFolder || namesAt(project, stage.copies, to).length > 0;
  for (const path of words.slice(0, -1).flatMap((word) => expand(project, origin, posix.resolve("/", word))))
    for (const [target, source] of copiesAt(project, origin, path)) {
      const keepsName = isFolder && target === path && !isDirectory(join(project.root, source));
      stage.copies.push([posix.join(to, keepsName ? posix.basename(path) : posix.relative(path, target)), source]);
    }
}

/** Returns the parts of a stage's copies that are at or below a path. */
function copiesAt(project: Project, copies: readonly Copy[], path: string): readonly Copy[] {
  const contains = (folder: string, inner: string) => `${inner}/`.startsWith(posix.join(folder, "/"));
  return copies.flatMap(([target, source]): Copy[] => {
    if (contains(path, target)) return [[target, source]];
    const part = posix.join(source, posix.relative(target, path));
    return contains(target, path) && existsSync(join(project.root, part)) ? [[path, part]] : [];
  });
}

/** Lists a folder of a stage. */
function namesAt(project: Project, copies: readonly Copy[], folder: string): readonly string[] {
  const names = copiesAt(project, copies, folder).flatMap(([target, source]) =>
    target === folder ? namesIn(project, source) : posix.relative(folder, target).split("/", 1),
  );
  return [...new Set(names)];
}

function namesIn(project: Project, folder: string): readonly string[] {
  try {
    return readdirSync(join(project.root, folder)).sort();
  } catch {
    return [];
  }
}

/** Expands the wildcards `*` and `?` in an absolute path of a stage. */
function expand(project: Project, copies: readonly Copy[], path: string): readonly string[] {
  if (!/[*?]/.test(path)) return [path];
  const pattern = posix
    .basename(path)
    .replace(/\W/g, (sign) => (sign === "*" ? ".*" : sign === "?" ? "." : `\\${sign}`));
  return expand(project, copies, posix.dirname(path)).flatMap((folder) =>
    namesAt(project, copies, folder)
      .filter((name) => new RegExp(`^${pattern}$`).test(name))
      .map((name) => posix.join(folder, name)),
  );
}

/** Gives each target one source. A folder that is copied onto another one is replaced by its entries. */
function merge(project: Project, copies: readonly Copy[]): ReadonlyMap<string, string> {
  const sources = new Map<string, string>();
  const add = (target: string, source: string): void => {
    if ((sources.get(target) ?? source) !== source && isDirectory(join(project.root, source))) {
      for (const name of namesIn(project, source)) add(posix.join(target, name), posix.join(source, name));
      return;
    }
    // The latest copy wins, so it must come last.
    sources.delete(target);
    sources.set(target, source);
  };
  for (const [target, source] of copies) add(target, source);
  return sources;
}
