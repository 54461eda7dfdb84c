/**
 * Compiles one of seatrial's TypeScript sources to the JavaScript that the published package has in `dist`.
 *
 * @param url the URL of the source. If it is given, the result ends with a source map
 */
export async function compileForPackage(source: string, url?: string): Promise<string> {
  const { transform } = await import("esbuild");
  const map = url === undefined ? {} : ({ sourcefile: url, sourcemap: "inline" } as const);
  const { code } = await transform(source, { loader: "ts", format: "esm", ...map });
  return code.replace(/((?:from |import |import\()"\.[^"]*)\.ts"/g, '$1.js"');
}
