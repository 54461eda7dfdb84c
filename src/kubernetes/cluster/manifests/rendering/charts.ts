import { cpSync, existsSync, mkdirSync, readdirSync, realpathSync, writeFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { isObject } from "../../../../../models/kernel/index.ts";
import { parseDocuments } from "../documents.ts";
import { readManifestText } from "./input.ts";

/** Functions that recognize Helm chart folders, locate their subcharts, and supply their missing dependencies. */

export const CHART_FILE = "Chart.yaml";

/** Whether a path is the folder of a chart, or an archive as `helm package` writes it. */
export function isChart(path: string): boolean {
  return existsSync(path.endsWith(".tgz") ? path : join(path, CHART_FILE));
}

/** Whether the folder holds a library chart, which only provides templates for other charts. */
export function isLibraryChart(folder: string): boolean {
  return fieldsIn(join(folder, CHART_FILE))["type"] === "library";
}

export function nameOfChart(path: string): string {
  if (path.endsWith(".tgz")) return basename(path).replace(/(-v?\d+\.\d.*)?\.tgz$/, "");
  return String(fieldsIn(join(path, CHART_FILE))["name"] ?? "");
}

/**
 * Returns the top-level fields of a YAML file, or no fields if the file is missing or invalid. Reporting errors in such
 * a file is left to Helm or kustomize.
 */
export function fieldsIn(file: string): Readonly<Record<string, unknown>> {
  const value = existsSync(file) ? parseDocuments(readManifestText(file)).documents[0]?.value : null;
  return isObject(value) ? value : {};
}

interface Dependency {
  readonly name: string;
  readonly alias?: unknown;
  readonly version?: unknown;
  readonly repository?: unknown;
}

function dependenciesOf(chart: string): readonly Dependency[] {
  return [CHART_FILE, "requirements.yaml"]
    .flatMap((name): unknown => fieldsIn(join(chart, name))["dependencies"])
    .filter((one): one is Dependency => isObject(one) && /^\w[\w.-]*$/.test(String(one["name"] ?? "")));
}

/**
 * Returns the folder of the subchart with this name or alias: either in `charts`, or at its `file://` repository.
 * Returns null if there is none.
 */
export function folderOfSubchart(chart: string, called: string): string | null {
  const { name = called, repository } =
    dependenciesOf(chart).find(({ name, alias }) => (alias ?? name) === called) ?? {};
  const own = subchartsIn(chart).find((path) => !path.endsWith(".tgz") && nameOfChart(path) === name);
  return own ?? localFolderOf(chart, repository);
}

function subchartsIn(chart: string): readonly string[] {
  const folder = join(chart, "charts");
  return existsSync(folder)
    ? readdirSync(folder)
        .map((name) => join(folder, name))
        .filter(isChart)
    : [];
}

function localFolderOf(chart: string, repository: unknown): string | null {
  if (typeof repository !== "string" || !repository.startsWith("file://")) return null;
  const folder = resolve(chart, repository.slice("file://".length));
  return existsSync(join(folder, CHART_FILE)) ? folder : null;
}

/**
 * Copies a chart, and adds its missing dependencies without downloading anything. Dependencies with a `file://`
 * repository are copied too. Any other dependency is replaced by a stub chart that fails, so the copy renders only if
 * the values disable that dependency.
 *
 * @param above the real paths of the charts that depend on this chart
 */
export function copyWithDependencies(chart: string, copy: string, above: readonly string[] = []): void {
  cpSync(chart, copy, { recursive: true, dereference: true, filter: (path) => basename(path) !== ".git" });
  const path = [...above, realpathSync(chart)];
  for (const { name, version, repository } of dependenciesOf(chart)) {
    if (subchartsIn(copy).some((one) => nameOfChart(one) === name)) continue;
    const local = localFolderOf(chart, repository);
    const target = join(copy, "charts", name);
    if (local !== null && !path.includes(realpathSync(local))) {
      copyWithDependencies(local, target, path);
      continue;
    }
    // The lowest version of a range such as `^1.2` or `2.x.x`.
    const [major = "0", minor = "0", patch = "0"] = /\d+(\.\d+){0,2}/.exec(String(version))?.[0].split(".") ?? [];
    mkdirSync(join(target, "templates"), { recursive: true });
    writeFileSync(
      join(target, CHART_FILE),
      JSON.stringify({ apiVersion: "v2", name, version: `${major}.${minor}.${patch}` }),
    );
    writeFileSync(join(target, "templates", "missing.yaml"), `{{ fail "${MISSING_DEPENDENCY}" }}`);
  }
}

/** The text in Helm's error message that indicates a missing dependency. */
export const MISSING_DEPENDENCY = "missing in charts/ directory";
