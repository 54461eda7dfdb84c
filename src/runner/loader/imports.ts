import type { BuildOptions, Metafile } from "esbuild";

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
