import { dirname, resolve } from "node:path";
import type { BuildOptions, Metafile, Plugin } from "esbuild";
import { readDocument } from "./document.ts";

/** Reads a simulation file as a module that imports the file's `code`. */
const SIMULATION_FILES: Plugin = {
  name: "simulation files",
  setup: (build) =>
    build.onLoad({ filter: /\.ya?ml$/ }, ({ path }) => {
      const { code } = Object(readDocument(path).value);
      const resolveDir = dirname(path);
      return {
        resolveDir,
        contents: typeof code === "string" ? `import ${JSON.stringify(resolve(resolveDir, code))}` : "",
      };
    }),
};

/**
 * Returns the given modules and all files that they import, directly or indirectly, each with its own imports. Packages
 * are not followed.
 *
 * @param directory the directory that paths in the result are relative to
 */
export async function followImports(
  modules: readonly string[],
  directory: string,
  options: BuildOptions = {},
): Promise<Metafile["inputs"]> {
  const { build } = await import("esbuild");
  const { metafile } = await build({
    ...options,
    plugins: [SIMULATION_FILES, ...(options.plugins ?? [])],
    entryPoints: [...modules],
    absWorkingDir: directory,
    bundle: true,
    write: false,
    outdir: "none",
    metafile: true,
    platform: "node",
    format: "esm",
    packages: "external",
    logLevel: "silent",
  });
  return metafile.inputs;
}
