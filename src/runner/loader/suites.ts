import { existsSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { takeSimulations } from "../../engine/harness/registry.ts";
import type { AnySuite } from "../../engine/harness/suite.ts";
import { didYouMean } from "../../engine/narration/nearest.ts";
import { BUILT_IN_NAMES, loadBuiltIn } from "./built-in.ts";
import { acceptProjectOf, registerHooks } from "./hooks/typescript.mjs";
import { UsageError } from "./usage-error.ts";

interface SuitesModule {
  readonly SUITES?: readonly AnySuite[];
}

/**
 * Loads the built-in suites, and the suites that the user's own modules export as `SUITES`. A suite of the user
 * replaces a built-in one with the same name.
 *
 * @param modules paths of the user's modules, relative to the current directory
 * @param names the only suites that are needed; loading a built-in one takes a second. All are loaded if there are no
 * names,
 *   or if one is unknown.
 * @param query added to the URL of each module, so that it is loaded with edits (see edit-hooks.mjs)
 * @throws UsageError when a module has no suites
 */
export async function loadSuites(
  modules: readonly string[],
  names: readonly string[] = [],
  query = "",
): Promise<readonly AnySuite[]> {
  // Before those of the user, which may be TypeScript: from then on, every module takes longer to load.
  const all = names.length === 0 ? await loadBuiltIn(BUILT_IN_NAMES, query) : null;
  const own: AnySuite[] = [];
  for (const module of modules) own.push(...(await suitesIn(module, query)));
  const wanted = names.filter((name) => !own.some((suite) => suite.name === name));
  const areKnown = wanted.every((name) => BUILT_IN_NAMES.includes(name));
  const builtIn = all ?? (await loadBuiltIn(areKnown ? wanted : BUILT_IN_NAMES, query));
  const byName = new Map([...builtIn, ...own].map((suite) => [suite.name, suite]));
  return [...byName.values()];
}

/** Like {@link loadSuites}, but refuses an unknown name with a UsageError before it loads the built-in suites. */
export async function loadNamedSuites(
  modules: readonly string[],
  names: readonly string[],
): Promise<readonly AnySuite[]> {
  if (names.length === 0) return loadSuites(modules);
  const known = new Set(BUILT_IN_NAMES);
  for (const module of modules) for (const { name } of await suitesIn(module)) known.add(name);
  const unknown = names.find((name) => !known.has(name));
  if (unknown === undefined) return loadSuites(modules, names);
  const suites = [...known].map((name) => ({ name }));
  throw new UsageError(unknownSuite(suites, unknown));
}

/** The simulations of each loaded module, by its URL. A module only defines them when it is first loaded. */
const simulations = new Map<string, readonly AnySuite[]>();

/** The suites of a module: those that it exports as `SUITES`, and those that it defines with `simulate`. */
export async function suitesIn(module: string, query = ""): Promise<readonly AnySuite[]> {
  const file = resolve(module);
  const plain = pathToFileURL(file).href;
  const url = plain + query;
  let loaded: SuitesModule;
  // What was defined until now is not this module's.
  takeSimulations();
  try {
    await acceptProjectOf(file);
    acceptTestsIn(file);
    loaded = (await import(url)) as SuitesModule;
  } catch (error) {
    throw new UsageError(`${module}: cannot be loaded as a module of suites: ${(error as Error).message}`);
  }
  const defined = takeSimulations();
  // If the edits do not concern this module, it was not loaded again, and its simulations are those of the first time.
  const known = simulations.get(url) ?? (defined.length > 0 ? defined : (simulations.get(plain) ?? []));
  simulations.set(url, known);
  const exported = loaded.SUITES ?? [];
  if (!Array.isArray(exported) || exported.length + known.length === 0)
    throw new UsageError(`${module}: expected the module to call simulate, or to export SUITES, an array of suites`);
  return [...new Set([...exported, ...known])];
}

let hasVitestHooks = false;

/** A file of vitest may have other tests beside its simulations. The command line ignores them. */
function acceptTestsIn(file: string): void {
  if (hasVitestHooks || !existsSync(file) || !/["']vitest["']/.test(readFileSync(file, "utf8"))) return;
  registerHooks("./vitest-hooks.mjs");
  hasVitestHooks = true;
}

/** The suites with these names, or all suites if there are no names. */
export function pickSuites(suites: readonly AnySuite[], names: readonly string[]): readonly AnySuite[] {
  return names.length === 0 ? suites : [...new Set(names)].map((name) => suiteNamed(suites, name));
}

/** The suite with only some of its properties; null for all. */
export function withOnlyProperties(suite: AnySuite, properties: readonly string[] | null): AnySuite {
  if (properties === null) return suite;
  return { ...suite, properties: suite.properties.filter(({ id }) => properties.includes(id)) };
}

/** Throws UsageError when there is no suite of that name. */
export function suiteNamed(suites: readonly AnySuite[], name: string): AnySuite {
  const suite = suites.find((candidate) => candidate.name === name);
  if (suite === undefined) throw new UsageError(unknownSuite(suites, name));
  return suite;
}

export function unknownSuite(suites: readonly Pick<AnySuite, "name">[], name: string): string {
  const names = suites.map((suite) => suite.name);
  return `no suite ${JSON.stringify(name)}${didYouMean(name, names)}: expected one of ${names.join(", ")}`;
}
