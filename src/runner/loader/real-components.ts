/**
 * `--real` acts as a module of suites that replaces a built-in suite. Its name has its options, so workers, failure
 * files and replay commands pass them on as they do the paths of the user's modules.
 */
import { join, relative, sep } from "node:path";
import process from "node:process";
import { pathToFileURL } from "node:url";
import type { AnySuite } from "../../engine/harness/suite.ts";
import { didYouMean } from "../../engine/narration/nearest.ts";
import { moduleOf, PROJECT_ROOT } from "./project.ts";
import { UsageError } from "./usage-error.ts";

export interface RealOptions {
  readonly real?: boolean | undefined;
  /** The folder of a checkout. Defaults to the pinned release. */
  readonly kubernetes?: string | undefined;
  readonly compare?: boolean | undefined;
}

/** The options in the name of a module. */
export interface RealModule extends RealOptions {
  readonly suite: string;
}

const CONTROL_PLANE = "control-plane";
const NAME = "seatrial:real";
const SOURCE = "src/kubernetes/real/index.ts";

/** Returns the suites to which these options apply. */
export function realSuitesOf({ compare }: RealOptions): readonly string[] {
  return compare === true ? [CONTROL_PLANE] : [CONTROL_PLANE, "scheduler"];
}

/**
 * Returns the names of the modules that these options stand for: one for each suite, or none without `real`.
 *
 * @throws UsageError if the options do not apply to one of the suites
 */
export function realModules(options: RealOptions, suites: readonly string[]): readonly string[] {
  const { real, kubernetes, compare } = options;
  if (real !== true) return [];
  const known = realSuitesOf(options);
  return suites.map((suite) => {
    if (!known.includes(suite))
      throw new UsageError(
        `${compare ? "--compare" : "--real"}: applies only to ${known.join(" and ")}, not to ${suite}${didYouMean(suite, known)}`,
      );
    const query = new URLSearchParams({
      suite,
      ...(kubernetes !== undefined && { kubernetes: relative(process.cwd(), kubernetes).replaceAll(sep, "/") || "." }),
      ...(compare === true && { compare: "true" }),
    });
    return `${NAME}?${query}`;
  });
}

/** Returns the options in the name of a module, or null if it is a module of the user. */
export function realOptionsOf(module: unknown): RealModule | null {
  if (typeof module !== "string" || !module.startsWith(`${NAME}?`)) return null;
  const query = new URLSearchParams(module.slice(NAME.length));
  const kubernetes = query.get("kubernetes") ?? undefined;
  return { real: true, suite: query.get("suite") ?? "", kubernetes, compare: query.get("compare") === "true" };
}

/**
 * Returns the ids of the models' properties that a suite with real components leaves out, or undefined for any other
 * suite.
 */
export function unfitPropertiesOf(suite: AnySuite): readonly string[] | undefined {
  return (suite as { readonly unfitProperties?: readonly string[] }).unfitProperties;
}

const loaded = new Map<string, Promise<AnySuite>>();

/**
 * Loads the suite with real components, and builds them unless they are cached.
 *
 * @param query added to the URL of the suite's module, so that it is loaded with edits
 * @param fixes the ids of the known findings whose fixes the real components apply
 * @throws UsageError if they cannot be built
 */
export function loadRealSuite(options: RealModule, query: string, fixes: readonly string[]): Promise<AnySuite> {
  const load = async () => {
    // This refuses a suite that has no real components.
    realModules(options, [options.suite]);
    const { realSuite } = await import(moduleOf(pathToFileURL(join(PROJECT_ROOT, SOURCE)).href) + query);
    const suite: AnySuite | string = realSuite(options, fixes);
    if (typeof suite === "string") throw new UsageError(suite);
    return suite;
  };
  const key = JSON.stringify([options, query, fixes]);
  if (!loaded.has(key)) loaded.set(key, load());
  return loaded.get(key)!;
}
