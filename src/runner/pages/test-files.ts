import { join } from "node:path";
import type { Plugin } from "esbuild";
import { PROJECT_ROOT } from "../files/project.ts";
import { WITHOUT_RUNNER } from "../loader/hooks/vitest-hooks.mjs";

/** The esbuild namespace of the modules that stand in for Node's. A page does not show their code. */
export const STAND_IN_NAMESPACE = "needs-node";
const NAMESPACE = `${STAND_IN_NAMESPACE}-vitest`;

/**
 * An esbuild plugin that lets a page load a test file as the command line does: it defines its simulations, and no
 * tests. The exports that need Vitest's runner, such as `vi`, are missing, so a file that uses them gets a recording.
 */
export const withoutTests: Plugin = {
  name: "without-tests",
  setup(bundler) {
    const entry = join(PROJECT_ROOT, "src/vitest.ts");
    const inPage = join(PROJECT_ROOT, "src/vitest-in-page.ts");
    bundler.onLoad({ filter: /src[\\/]vitest\.ts$/ }, ({ path }) =>
      path === entry ? { contents: `export * from ${JSON.stringify(inPage)};` } : undefined,
    );
    bundler.onResolve({ filter: /^vitest$/ }, ({ path, resolveDir, namespace }) =>
      namespace === NAMESPACE ? undefined : { path, namespace: NAMESPACE, pluginData: resolveDir },
    );
    bundler.onLoad({ filter: /./, namespace: NAMESPACE }, ({ pluginData }) => ({
      contents: `${WITHOUT_RUNNER} export { assert, expect } from "vitest";`,
      resolveDir: pluginData,
    }));
  },
};
