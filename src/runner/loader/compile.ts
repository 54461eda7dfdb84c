/** Compiles one of seatrial's TypeScript sources to the JavaScript that the published package has in `dist`. */
export async function compileForPackage(source: string): Promise<string> {
  const { transform } = await import("esbuild");
  const { code } = await transform(source, { loader: "ts", format: "esm" });
  return code.replace(/((?:from|import) "\.[^"]*)\.ts"/g, '$1.js"');
}
