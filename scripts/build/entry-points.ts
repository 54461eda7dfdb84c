/** The modules that must keep their own paths in `dist`. The targets of `import()` are found in the sources. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { PROJECT_ROOT } from "../../src/os/own-files.ts";
import { packageNameOf } from "../../src/os/packages.ts";

const PACKAGE = JSON.parse(readFileSync(join(PROJECT_ROOT, "package.json"), "utf8")) as {
  readonly exports: Record<string, { readonly default?: string }>;
  readonly dependencies: Record<string, string>;
  readonly peerDependencies: Record<string, string>;
};

/** Whether an import names a package that users install. The build copies all others. */
export function isDependency(specifier: string): boolean {
  return (packageNameOf(specifier) ?? "") in { ...PACKAGE.dependencies, ...PACKAGE.peerDependencies };
}

/** The sources of the entry points that users import. */
export const PUBLIC_ENTRY_POINTS = Object.values(PACKAGE.exports).flatMap(
  (entry) => entry.default?.replace(/^\.\/dist\/(.*)\.js$/, "$1.ts") ?? [],
);

const sourcesLike = (...patterns: readonly string[]) =>
  globSync(patterns, { cwd: PROJECT_ROOT }).map((path) => path.replaceAll("\\", "/"));

/** The modules that the code loads by a path or a URL. */
const LOADED_BY_PATH = sourcesLike(
  "src/cli/main.ts",
  "src/entries/{products,products-on-demand,simulation-file}.ts",
  // Suites, and what the runner needs of their products.
  "src/raft-suites/{raft,store}/suite.ts",
  "src/kubernetes/{suites/{control-plane,scheduler,network},serve}/suite.ts",
  "src/{programs,real-etcd,kubernetes/{real,operators,reconcilers}}/index.ts",
  "src/{api/define-suite,kubernetes/cluster/scenario/scenario-secrets}.ts",
  // Threads, processes, module hooks, and the tasks that they import.
  "src/os/{endless-calls/thread,heartbeat-thread}.mjs",
  "src/runner/{base/child,workers/worker,loader/hooks/{edit,project,vitest}-hooks}.mjs",
  "src/runner/{change/process/answers,commands/base-campaign}.ts",
  "src/kubernetes/check/experiment-tasks.ts",
  // The programs and scripts of the sandbox.
  "src/programs/sandbox/{redis/lua,postgres/{engine,native/thread}}.ts",
  "src/programs/sandbox/{node/{addon-thread,realm/kernel},go/build/progress}.ts",
  "src/programs/sandbox/postgres/template.mjs",
);

/**
 * The targets of `import()` that must load no more than they import: a command would start later, and the meter of
 * coverage must be loaded before any model.
 */
const LOADED_FIRST = sourcesLike("src/cli/commands/{run,serve}.ts", "src/runner/{workers/worker,coverage/thread}.ts");

/**
 * The modules that share their file with no other. Users must see no further exports, and those of a service are its
 * state. A function that is called by its name must not be renamed, and some frames of a stack are known by their file.
 */
export const ALONE = [
  ...PUBLIC_ENTRY_POINTS,
  ...sourcesLike(
    "src/runner/{loader/built-in,test-runners/plain-worker,replay/debugger}.ts",
    "src/api/{contract/guard,define-machine}.ts",
    "src/kubernetes/reconcilers/{task,client}.ts",
    "src/programs/sandbox/{redis,postgres}/server.ts",
    "src/os/watchdog.ts",
    "models/kernel/turn.ts",
  ),
];

export const ENTRY_POINTS = [...ALONE, ...LOADED_BY_PATH, ...LOADED_FIRST];

/**
 * Matches the folders whose modules share no chunk with those of other folders. Coverage and the debugger load models and
 * properties from their sources. Stacks and a debugger's `skipFiles` recognize the other folders by their paths.
 */
export const OWN_CHUNKS =
  /^(?:models(?:\/kernel)?|properties|src\/(?:engine|api(?:\/contract|\/machines)?|os\/endless-calls))(?=\/)/;
