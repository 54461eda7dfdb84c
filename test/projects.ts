/**
 * Divides the end-to-end tests among vitest's projects, which `.ci/run` selects by name. A file belongs to the first
 * project that matches it, and the last project matches every file.
 */

import process from "node:process";

export const FOLDERS = "{src,models,properties,scenarios,test,upstream,bench}";

interface Group {
  readonly name: string;
  /** Glob patterns without the ending `.e2e.test.ts`. */
  readonly files: readonly string[];
  /** Whether the files share a process, which then loads and optimizes the sources only once. */
  readonly sharesProcess?: boolean;
  readonly needsVite?: boolean;
}

const GROUPS: readonly Group[] = [
  // These files call `vi.mock`.
  { name: "e2e-with-mocks", files: ["src/cli/commands/bugs"], needsVite: true },
  // CI runs this sample of the sandbox, the package and module hooks on the oldest Node.
  {
    name: "e2e-oldest-node",
    files: [
      "src/programs/sandbox/{node/*,sockets,redis/clients,go/build/distribution}",
      "src/programs/{clients/clients,disk/storage}",
      "src/runner/{coverage/package,workers/v8-flags}",
      "src/cli/serve",
      "src/os/endless-calls/*",
      "test/package/{on-demand,two-installations,usage}",
    ],
  },
  // These exceptions to the later projects run commands, and test nothing that depends on the version of Node.
  {
    name: "e2e-commands",
    files: [
      "src/api/{contract/*,define-suite,mistakes/*}",
      "src/kubernetes/{operators/campaign/regressions,serve/server/envtest/*}",
      "src/programs/{clients/failures,program-story}",
      "test/package/go-project",
    ],
  },
  { name: "e2e-contract", files: ["test/contract/*"] },
  { name: "e2e-cluster-products", files: ["src/kubernetes/{check,operators,serve}/**/*"], sharesProcess: true },
  {
    name: "e2e-models",
    files: [
      "{models,properties,scenarios,upstream}/**/*",
      "src/{api,engine,raft-suites}/**/*",
      "src/kubernetes/{cluster,suites}/**/*",
      "src/entries/built-in-suites",
    ],
    sharesProcess: true,
  },
  // These files depend on the version of Node, so they also run on the oldest one before a release.
  {
    name: "e2e-programs",
    files: [
      "src/{compat,init,programs,runner/coverage,runner/queue}/**/*",
      "src/cli/commands/mutate*",
      "test/{package/*,containers}",
    ],
  },
  { name: "e2e", files: [`${FOLDERS}/**/*`] },
];

/** The files that CI runs in steps of their own. Vitest's option `--exclude` does not apply to projects. */
const EXCLUDED = process.env["SEATRIAL_TEST_EXCLUDE"]?.split(/\s+/) ?? [];

const patternsOf = ({ files }: Group) => files.map((file) => `${file}.e2e.test.ts`);

export const END_TO_END_PROJECTS = GROUPS.map((group, index) => ({
  name: group.name,
  include: patternsOf(group),
  exclude: ["**/node_modules/**", ...EXCLUDED, ...GROUPS.slice(0, index).flatMap(patternsOf)],
  isolate: group.sharesProcess !== true,
  needsVite: group.needsVite === true,
}));
