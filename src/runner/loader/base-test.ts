/** Lets a whole process, with its worker threads, load the base's test with the present code. */
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { join, relative, resolve, sep } from "node:path";
import process from "node:process";
import { pathToFileURL } from "node:url";
import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";
import { type Definition, whileRevising } from "../../engine/harness/suite/registry.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { displayPath } from "../../os/files.ts";
import { inDirectory } from "../../os/working-directory.ts";
import { withCodeOf } from "./joined-options.ts";

/** All paths are absolute. */
export interface BaseTest {
  /** The top folder of the working tree, and that of the base's files. */
  readonly top: string;
  readonly tree: string;
  /** The folder of the base that corresponds to the current directory. */
  readonly directory: string;
  /** Maps each present module of the campaign to the base's version, or to null if it is new. */
  readonly modules: Readonly<Record<string, string | null>>;
  /** The present names of the simulations that the change has renamed. */
  readonly names: Readonly<Record<string, string>>;
  /** The properties to leave out, each by the name of its suite and its own name. */
  readonly omitted: readonly (readonly [suite: string, property: string])[];
  /** Whether the parts that may be code or test, such as services and SQL, stay those of the base. */
  readonly keepsSharedParts: boolean;
  /** A copy of the current directory from which the present code is loaded instead. */
  readonly codeDirectory?: string;
}

type Load = (module: string) => Promise<readonly AnySuite[]>;

const KEY = "seatrial.baseTest";

/** The present simulations by their names, for the query of each edition. */
const definitions = new Map<string, Map<string, Definition>>();
const loaded = new Map<string, Promise<readonly AnySuite[]>>();

/** Call this before the process loads a user's module, or starts a worker that needs the base's test. */
export function setBaseTest(test: BaseTest): void {
  setEnvironmentData(KEY, test);
}

export function currentBaseTest(): BaseTest | undefined {
  return getEnvironmentData(KEY) as BaseTest | undefined;
}

/** Returns the suites of the base's version of a module. Those that have a present namesake run its code. */
export async function baseSuitesIn(test: BaseTest, module: string, query: string, load: Load) {
  const earlier = test.modules[realpathSync(module)];
  if (!earlier) return [];
  return loaded.getOrInsertComputed(earlier + query, () => loadJoined(test, earlier, query, load));
}

async function loadJoined(test: BaseTest, earlier: string, query: string, load: Load): Promise<readonly AnySuite[]> {
  // An edition loads only those modules again that its edits affect.
  const known = definitions.getOrInsertComputed(query, () => new Map(definitions.get("")));
  const record = (definition: Definition) => known.set(definition.id, definition).get(definition.id)!;
  const present: AnySuite[] = [];
  const current = realpathSync(process.cwd());
  const { codeDirectory = current } = test;
  const ofCode = (path: string) => resolve(codeDirectory, relative(current, path));
  for (const module of Object.keys(test.modules)) {
    const loadPresent = () => whileRevising(record, () => load(ofCode(module)));
    present.push(...(await inDirectory(codeDirectory, () => false, loadPresent)));
  }

  const locate = (path: string, successor: string | undefined) => {
    const same = presentPathOf(test, resolve(test.directory, path));
    return existsSync(same) || successor === undefined ? ofCode(same) : resolve(codeDirectory, successor);
  };
  const joined = new Set<string>();
  const revise = (definition: Definition): Definition => {
    const namesake = known.get(test.names[definition.id] ?? definition.id);
    if (namesake === undefined) return definition;
    joined.add(namesake.id);
    const baseDirectory = test.keepsSharedParts ? test.directory : undefined;
    return { ...namesake, options: withCodeOf(namesake.options, definition.options, locate, baseDirectory) };
  };
  const isOfBase = (stack: string) => stack.includes(test.tree) || stack.includes(pathToFileURL(test.tree).href);
  const suites = await inDirectory(test.directory, isOfBase, () => whileRevising(revise, () => load(earlier)));

  return suites.map((suite) => {
    const omitted = test.omitted.flatMap(([owner, name]) => (owner === suite.name ? name : []));
    const properties = suite.properties.filter(({ id, name = id }) => !omitted.includes(name));
    // The code of a custom suite is its `system`.
    const { system } = (!joined.has(suite.name) && present.find(({ name }) => name === suite.name)) || suite;
    // Change the suite in place, because its own methods refer to it.
    return Object.assign(suite, { properties, system });
  });
}

/** Returns the place in the working tree of a file of the base's test. Other paths stay as they are. */
export function presentPathOf({ top, tree }: BaseTest, path: string): string {
  return path.startsWith(tree + sep) ? join(top, path.slice(tree.length)) : path;
}

/** Returns the base's modules by their URLs. An edition loads them again, so that they get its edited code. */
export function sourcesOfBaseTest(): Readonly<Record<string, string>> {
  const files = Object.values(currentBaseTest()?.modules ?? {}).filter((file) => file !== null);
  return Object.fromEntries(files.map((file) => [pathToFileURL(file).href, readFileSync(file, "utf8")]));
}

/** Returns `FILE:LINE` for a line of a loaded source. A file of the base's test is named as in the project. */
export function describeLoadedLine(file: string, line: number): string {
  const test = currentBaseTest();
  const present = test && presentPathOf(test, resolve(file));
  if (present === undefined || present === resolve(file)) return `${file}:${line}`;
  return `${displayPath(present)}:${line} in the base's version`;
}
