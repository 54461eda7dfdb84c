/** A source of seatrial as the package has it in `dist`. */
export async function compileForPackage(source: string): Promise<string> {
  const { transform } = await import("esbuild");
  const { code } = await transform(source, { loader: "ts", format: "esm" });
  return code.replace(/((?:from|import) "\.[^"]*)\.ts"/g, '$1.js"');
}
