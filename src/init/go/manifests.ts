// The manifests that install a controller.
import { basename, dirname } from "node:path";
import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import { JSON_CHARACTERS_MAX } from "../../kubernetes/cluster/manifests/documents.ts";
import { hasChart, listManifestFiles, readManifestPaths } from "../../kubernetes/cluster/manifests/files.ts";
import { readManifests } from "../../kubernetes/cluster/manifests/read.ts";
import { CHART_FILE } from "../../kubernetes/cluster/manifests/rendering/charts.ts";
import { kubebuilderConfigAt } from "../../kubernetes/cluster/manifests/rendering/kubebuilder.ts";
import { KUSTOMIZATION_FILES } from "../../kubernetes/cluster/manifests/rendering/kustomize.ts";
import {
  guessOtherOperator,
  OTHER_OPERATOR_KINDS,
} from "../../kubernetes/operators/cluster/installation/deployment.ts";
import { isDirectory } from "../../os/files.ts";
import { join, relative, resolve } from "../paths.ts";
import { Project } from "../project.ts";

export interface Installation {
  /** Files, folders, charts and kustomizations, relative to the project. */
  readonly paths: readonly string[];
  /** The values that a chart needs to install its definitions, each as `key=value`. */
  readonly set: readonly string[];
  readonly objects: readonly KubeObject[];
  /** The reason why the most likely manifests cannot be read, if no others take their place. */
  readonly problem: string | null;
}

export const DEFINITION = "CustomResourceDefinition";
export const OF_TESTS = /(^|[/_-])(e2e|tests?|testdata|hack|vendor)\//;
/** The number of places that are read. A chart or a kustomization takes a process of its own. */
const PLACES_MAX = 12;

/** Returns the YAML files of a project, with those of its examples. */
export function yamlFilesOf(project: Project, folders = ["examples"]): readonly string[] {
  return [...project.files, ...folders.flatMap((one) => project.filesBelow(one))].filter((path) =>
    /\.ya?ml$/.test(path),
  );
}

/** Chooses the place that has the most of a Deployment, roles and definitions, and adds the definitions that it lacks. */
export function findInstallation(project: Project, moduleFolder: string): Installation {
  const files = installableFilesOf(project);
  const withKind = (kind: string) => filesWithKind(project, kind);
  const foldersOf = (some: readonly string[]) => some.map(dirname).filter((folder) => folder !== ".");
  const named = (names: readonly string[]) => files.filter((path) => names.includes(basename(path)));
  const bindings = withKind("(Cluster)?RoleBinding");
  const deployments = withKind("Deployment");
  const places = new Set([
    ...(kubebuilderConfigAt(join(project.root, "config")) === null ? [] : ["config"]),
    ...deployments.filter((path) => bindings.includes(path)),
    ...named([CHART_FILE]).map(dirname),
    ...foldersOf(named(KUSTOMIZATION_FILES)).filter((folder) => !folder.startsWith("config/")),
    ...OTHER_OPERATOR_KINDS.flatMap(withKind).filter((path) => bindings.includes(path)),
    ...foldersOf(bindings),
    ...foldersOf(foldersOf(bindings)),
  ]);
  const read: Installation[] = [];
  for (const place of [...places].slice(0, PLACES_MAX)) {
    read.push(readPlace(project, place));
    if (scoreOf(read.at(-1)!) === SCORE_MAX || (place === "config" && read.at(-1)!.problem === null)) break;
  }
  const [best] = read.filter((one) => scoreOf(one) > 1).sort((a, b) => scoreOf(b) - scoreOf(a));
  const chosen = best ??
    read.find(({ problem }) => problem !== null) ?? { paths: [], set: [], objects: [], problem: null };
  if (chosen.problem !== null) return chosen;
  const own = chosen.objects.some(({ kind }) => kind === DEFINITION) ? [] : withKind(DEFINITION);
  return withDefinitions(project, chosen, new Set([...own, ...definitionsOfLocalModules(project, moduleFolder)]));
}

function installableFilesOf(project: Project): readonly string[] {
  return yamlFilesOf(project).filter((path) => !OF_TESTS.test(path));
}

function filesWithKind(project: Project, kind: string): readonly string[] {
  const pattern = new RegExp(`^kind: *["']?${kind}\\b`, "m");
  return installableFilesOf(project).filter(
    (path) => pattern.test(project.text(path)) && !/(^|\/)templates\//.test(path),
  );
}

/** Returns the files with definitions in the modules that go.mod replaces with a folder. */
function definitionsOfLocalModules(project: Project, moduleFolder: string): readonly string[] {
  const directives = project.text(join(moduleFolder, "go.mod")).replace(/\/\/.*/g, "");
  return Array.from(directives.matchAll(/=>\s*"?(\.[^\s"]*)/g), ([, path]) =>
    resolve(project.root, moduleFolder, path!),
  )
    .filter(isDirectory)
    .flatMap((root) =>
      filesWithKind(new Project(root, {}), DEFINITION).map((path) => relative(project.root, join(root, path))),
    );
}

/** Whether the manifests have pods in whose place the program can run. */
export function runsOperator(objects: readonly KubeObject[]): boolean {
  return objects.some(({ kind }) => kind === "Deployment") || guessOtherOperator(objects) !== null;
}

const SCORE_MAX = 7;

function scoreOf({ objects }: Installation): number {
  const has = (kind: RegExp) => Number(objects.some((object) => kind.test(object.kind)));
  return (
    has(/RoleBinding$/) * (2 + 2 * Number(runsOperator(objects)) + 2 * has(/^Deployment$/)) +
    has(new RegExp(DEFINITION))
  );
}

function readPlace(project: Project, place: string): Installation {
  const path = join(project.root, place);
  const config = place === "config" ? kubebuilderConfigAt(path) : null;
  const set = switchesOfDefinitions(project, place);
  const tries = (config?.installations ?? [path]).map((one): Installation => {
    try {
      const files = readManifestPaths([one], JSON_CHARACTERS_MAX, { set, readsOutside: config !== null });
      const { objects, flaws } = readManifests(files);
      const [flaw] = flaws;
      if (flaw !== undefined) throw new Error(`${flaw.file}:${flaw.line}: ${flaw.message}`);
      return { paths: [place], set, objects: objects.map(({ object }) => object), problem: null };
    } catch (error) {
      return { paths: [place], set, objects: [], problem: (error as Error).message.split("\n")[0]! };
    }
  });
  return tries.find(({ problem }) => problem === null) ?? tries[0]!;
}

/** Returns the values that turn on the templates of a chart's definitions, such as `installCRDs=true`. */
function switchesOfDefinitions(project: Project, chart: string): readonly string[] {
  const templates = project.filesBelow(join(chart, "templates")).map((path) => project.text(path));
  const switches = templates
    .filter((text) => text.includes(`kind: ${DEFINITION}`))
    .flatMap((text) => /^\s*\{\{-? *if \.Values\.([\w.]+) *-?\}\}/.exec(text)?.[1] ?? []);
  return [...new Set(switches)].map((name) => `${name}=true`);
}

/** Adds files with definitions that an installation lacks. Many projects apply them in a step of their own. */
function withDefinitions(project: Project, installation: Installation, files: Iterable<string>): Installation {
  const paths = [...installation.paths];
  const objects = [...installation.objects];
  for (const path of files) {
    const own = readPlace(project, path).objects;
    const isNew = (one: KubeObject) =>
      one.kind === DEFINITION && !objects.some(({ metadata }) => metadata.name === one.metadata.name);
    if (own.length === 0 || !own.every(isNew)) continue;
    objects.push(...own);
    // A kubebuilder project's `config` stands for its `crd` folder too.
    if (!(paths[0] === "config" && path.startsWith("config/crd/"))) paths.push(path);
  }
  return { ...installation, paths: withWholeFolders(project, paths), objects };
}

/** Replaces several files with their folder, if it has no other manifests. */
function withWholeFolders({ root }: Project, paths: readonly string[]): readonly string[] {
  const isWhole = (folder: string) => {
    const files = folder === "." || hasChart(join(root, folder)) ? [] : listManifestFiles(join(root, folder));
    return (
      files.length > 1 &&
      files.every((file) => join(file, "..") === join(root, folder) && paths.includes(relative(root, file)))
    );
  };
  return [...new Set(paths.map((path) => (isWhole(dirname(path)) ? dirname(path) : path)))];
}
