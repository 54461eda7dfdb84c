#!/usr/bin/env node
// The program. It only finds out how to start: everything else is in main.ts.
import module from "node:module";
import process from "node:process";

const [major, minor] = process.versions.node.split(".").map(Number);
if (major < 20 || (major === 20 && minor < 19)) {
  process.stderr.write(`seatrial needs Node.js 20.19 or newer; this is ${process.versions.node}\n`);
  process.exit(2);
}
// Newer versions of Node.js start faster from their cache of compiled code. Its default place is open to all users.
const { enableCompileCache } = /** @type {{ enableCompileCache?: (directory: string) => void }} */ (module);
if (enableCompileCache !== undefined) {
  const { lastingCacheDirectory } = await import("../os/private-directory.mjs");
  const directory = lastingCacheDirectory("node");
  if (directory !== null) enableCompileCache(directory);
}
const { acceptOwnSources, isCheckout } = await import("../runner/loader/hooks/typescript.mjs");
if (isCheckout) {
  await Promise.all([import("../runner/loader/hooks/packages.mjs"), import("commander"), import("yaml")]);
  acceptOwnSources();
}
const { main } = await import(isCheckout ? "./main.ts" : "../../dist/src/cli/main.js");
process.exitCode = await main(process.argv.slice(2));
