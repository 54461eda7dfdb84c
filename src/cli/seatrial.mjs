#!/usr/bin/env node
// The program. It only finds out how to start: everything else is in main.ts.
import module from "node:module";
import process from "node:process";

const [major, minor] = process.versions.node.split(".").map(Number);
if (major < 20 || (major === 20 && minor < 19)) {
  process.stderr.write(`seatrial needs Node.js 20.19 or newer; this is ${process.versions.node}\n`);
  process.exit(2);
}
// Newer versions of Node.js start faster from their cache of compiled code.
/** @type {{ enableCompileCache?: () => void }} */ (module).enableCompileCache?.();
const { acceptOwnSources, isCheckout } = await import("../runner/loader/hooks/typescript.mjs");
if (isCheckout) {
  await import("../runner/loader/hooks/packages.mjs");
  acceptOwnSources();
}
const { main } = await import(isCheckout ? "./main.ts" : "../../dist/src/cli/main.js");
process.exitCode = await main(process.argv.slice(2));
