/** Writes one declaration file for each entry point, and a few that they share. They contain the used types of Effect. */
import { isBuiltin } from "node:module";
import { build, type Plugin } from "rolldown";
import { dts } from "rolldown-plugin-dts";
import { PROJECT_ROOT } from "../../src/os/own-files.ts";
import { isDependency, PUBLIC_ENTRY_POINTS } from "./entry-points.ts";

/** Matches the uses of global types that the bundler has renamed, because Effect declares values with their names. */
const RENAMED_GLOBAL = /(?<!function )\b(Array|Record)\$\d+(?=<)|(?<!const |typeof )\b(PropertyKey)\$\d+\b(?! as )/g;

const GLOBAL_TYPES: Plugin = {
  name: "global types",
  generateBundle(_, files) {
    for (const file of Object.values(files))
      if (file.type === "chunk") file.code = file.code.replace(RENAMED_GLOBAL, "$1$2");
  },
};

export async function writeDeclarations(): Promise<void> {
  // Scripts read the name of the tarball from the output of `npm pack --silent`.
  const logger = { ...console, info: () => {} };
  await build({
    cwd: PROJECT_ROOT,
    input: Object.fromEntries(PUBLIC_ENTRY_POINTS.map((source) => [source.replace(/\.ts$/, ""), source])),
    external: (specifier) => isBuiltin(specifier) || isDependency(specifier),
    plugins: [
      dts({ cwd: PROJECT_ROOT, dtsOnly: true, tsconfig: "scripts/build/tsconfig.types.json", logger }),
      GLOBAL_TYPES,
    ],
    checks: { bundlerTimings: false },
    output: { dir: "dist", chunkFileNames: "types/[name].js" },
  });
}
