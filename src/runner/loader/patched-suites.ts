import { fileURLToPath } from "node:url";
import { applyEdits, type Patch } from "../../engine/harness/edits/bugs.ts";
import type { Variant } from "../../engine/harness/edits/variant.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { readSource } from "../../os/own-files.ts";
import { moduleOf } from "../files/project.ts";
import { sourcesOfBaseTest } from "./base-test.ts";
import { compileForPackage } from "./hooks/chunks.ts";
import { prepareEdition, unusedEdits } from "./hooks/edits.mjs";
import { applyRealComponents } from "./real-components.ts";
import { loadSuites, suiteNamed } from "./suites.ts";

/** The loaded modules belong to the thread, so the numbers of their editions do too. */
let lastEdition = 0;

/** A suite that was loaded with other sources for some files. */
export interface Edition {
  readonly suite: AnySuite;
  /** The URLs of those of the files that it imports. */
  readonly used: readonly string[];
}

/**
 * Loads and caches a worker's suites, both unchanged and with text edits (patches) applied to their models, such as
 * seeded bugs or fixes. Each variant is loaded when it is first needed.
 */
export class PatchedSuites {
  readonly #variant: Variant;
  readonly #suites = new Map<string, Promise<AnySuite>>();
  readonly #editions = new Map<string, Promise<Edition>>();

  /** @param modules the user's modules that define suites */
  constructor(modules: readonly string[], real?: Variant["real"]) {
    this.#variant = { modules, real };
  }

  /**
   * The suite of that name, with patches in its models.
   *
   * @throws EditError when an edit no longer applies after the edits before it
   * @throws Error when the suite does not use an edited file
   */
  suite(name: string, patches: readonly Patch[] = []): Promise<AnySuite> {
    const key = JSON.stringify([name, ...patches.map((patch) => patch.name)]);
    return this.#suites.getOrInsertComputed(key, async () => {
      // The edited suite shares modules with the original, which has to be loaded first.
      if (patches.length > 0) await this.suite(name);
      return suiteNamed(await loadVariant({ ...this.#variant, patches }, [name]), name);
    });
  }

  /**
   * The suite of that name, with whole files replaced. It need not use them, and they need not exist on disk.
   *
   * @param id identifies the sources
   * @param sources the sources by the URLs of their files
   */
  edition(name: string, id: string, sources: Readonly<Record<string, string>>): Promise<Edition> {
    return this.#editions.getOrInsertComputed(JSON.stringify([name, id]), async () => {
      await this.suite(name);
      const { suites, unused } = await loadEdition(this.#variant, [name], sources);
      return { suite: suiteNamed(suites, name), used: Object.keys(sources).filter((url) => !unused.includes(url)) };
    });
  }
}

/**
 * Loads the suites of a variant. If it has patches, load it without them first.
 *
 * @param names the only suites that are needed; see {@link loadSuites}
 * @throws UsageError when a module has no suites, or real components cannot be built
 * @throws Error when a patch does not apply, or edits a file that the suites do not use
 */
export async function loadVariant(variant: Variant, names: readonly string[] = []): Promise<readonly AnySuite[]> {
  const { patches = [] } = variant;
  if (patches.length === 0) return loadWithQuery(variant, names, "");
  const { suites, unused } = await loadEdition(variant, names, modulesWith(patches));
  if (unused.length === 0) return suites;
  throw new Error(
    `${patches.map((patch) => patch.name).join(", ")}: edits files that suite ${names.join(", ")} does not use: ${unused.join(", ")}`,
  );
}

async function loadEdition(variant: Variant, names: readonly string[], sources: Readonly<Record<string, string>>) {
  const version = String(++lastEdition);
  await prepareEdition(version, { ...sourcesOfBaseTest(), ...sources });
  const suites = await loadWithQuery(variant, names, `?edits=${version}`);
  return { suites, unused: (await unusedEdits(version)).filter((url) => url in sources) };
}

async function loadWithQuery(variant: Variant, names: readonly string[], query: string): Promise<readonly AnySuite[]> {
  const suites = await loadSuites(variant.modules, names, query);
  return Promise.all(suites.map((suite) => applyRealComponents(suite, variant, query)));
}

/** The code of the modules that patches edit, by the URL that they are loaded from. In a checkout, it is TypeScript. */
function modulesWith(patches: readonly Patch[]): Readonly<Record<string, string>> {
  const modules = [...patchedSources(patches)].map(([file, source]) => {
    const url = moduleOf(file);
    return [url, url === file ? source : compileForPackage(url, source)];
  });
  return Object.fromEntries(modules);
}

/**
 * The edited source of each file that the patches change, by the URL of the file.
 *
 * @throws EditError when an edit does not apply
 */
export function patchedSources(patches: readonly Patch[]): ReadonlyMap<string, string> {
  const files = new Set(patches.flatMap(({ edits }) => edits.map(({ file }) => file)));
  return new Map(
    [...files].map((file) => {
      const source = readSource(fileURLToPath(file));
      return [file, patches.reduce((text, patch) => applyEdits(patch, file, text), source)];
    }),
  );
}
