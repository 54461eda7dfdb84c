import { realpathSync } from "node:fs";
import { basename, resolve } from "node:path";
import type { Plugin } from "esbuild";
import { scenarioOf } from "../../engine/harness/campaign/campaign.ts";
import { isProgramConfig, loadedSandbox } from "../../engine/harness/suite/sandbox.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { PROJECT_ROOT } from "../files/project.ts";
import { locateBuiltIn } from "../loader/built-in.ts";
import { analyzeImports, followImports, OWN_SOURCES } from "../loader/imports.ts";
import { suitesIn } from "../loader/suites.ts";
import { selectModel } from "./selection.ts";
import type { SourceFile } from "./sources.ts";

/**
 * Determines which files belong to a suite. This is derived from the sources, so it does not depend on what a worker
 * has loaded.
 */

/** The user's module that defines a suite; null if it is built in. */
export async function findModule(suite: AnySuite, modules: readonly string[]): Promise<string | null> {
  // Search the modules in reverse, because a later module replaces the suite of an earlier one.
  for (const module of modules.toReversed())
    if ((await suitesIn(module)).some(({ name }) => name === suite.name)) return module;
  return null;
}

/** Lets esbuild drop a file that the index of a model re-exports, even if that file computes constants. */
const PURE_MODELS: Plugin = {
  name: "pure models",
  setup: (build) =>
    build.onResolve({ filter: /^\.\/[^/]+$/ }, ({ path, importer }) =>
      basename(importer) === "index.ts" && selectModel(importer) !== null
        ? { path: resolve(importer, "..", path), sideEffects: false }
        : undefined,
    ),
};

/** The models that a built-in suite uses. A file that an index merely re-exports is not among them. */
export async function listModelsOf({ name }: AnySuite): Promise<readonly SourceFile[]> {
  // Ignore tsconfig.json: the published package has none, and must find the same files as a checkout.
  const { outputs } = await analyzeImports([locateBuiltIn(name)!.file], PROJECT_ROOT, {
    tsconfigRaw: {},
    plugins: [PURE_MODELS, OWN_SOURCES],
  });
  return Object.values(outputs)
    .flatMap(({ inputs }) => Object.entries(inputs))
    .flatMap(([path, { bytesInOutput }]) => (bytesInOutput > 0 && selectModel(resolve(PROJECT_ROOT, path))) || []);
}

/** The absolute paths of some modules, and of the files that they import, directly or not. Packages are left out. */
export async function listImports(modules: readonly string[]): Promise<readonly string[]> {
  const entries = modules.map((module) => realpathSync(module));
  const inputs = await followImports(entries, PROJECT_ROOT, { external: ["seatrial", "seatrial/*"] });
  return Object.keys(inputs).map((path) => resolve(PROJECT_ROOT, path));
}

/**
 * Returns the absolute paths of the project files that a suite's programs import. For a Go program, returns only its
 * folder.
 */
export function listProgramFiles(suite: AnySuite): readonly string[] {
  const [profile] = Object.values(suite.profiles);
  const { processes } = suite.system(scenarioOf(suite, { seed: 1, profile: profile! }, 0));
  const configs = processes.map(({ config }): unknown => config).filter(isProgramConfig);
  return [...new Set(configs.flatMap((config) => loadedSandbox()?.listFiles(config) ?? []))];
}
