// Creates the source map of a module only when a stack trace has that module. Creating the maps of all modules, and
// letting Node.js parse them, would take a fifth of the time of loading.
import { readFileSync } from "node:fs";
import { findSourceMap } from "node:module";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { compileSource, isOwnSource } from "./compiler.mjs";

/** Whether a debugger or a coverage tool is in use. Those read the source map of each module when it is loaded. */
export function needsAllSourceMaps() {
  const { argv, execArgv, env, features } = process;
  if (env["NODE_V8_COVERAGE"] || env["NODE_OPTIONS"]?.includes("--inspect")) return true;
  if ([...execArgv, ...argv].some((flag) => /^--(?:inspect|debug|break-at)\b/.test(flag))) return true;
  return features.inspector && process.getBuiltinModule("node:inspector").url() !== undefined;
}

/** @param {string} cache a private directory for compiled sources */
export function mapStacksOnDemand(cache) {
  const format = Error.prepareStackTrace;
  Error.prepareStackTrace = (error, sites) => {
    for (const site of sites) addSourceMap(site.getScriptNameOrSourceURL() ?? "", cache, site.getFileName() ?? "");
    return format(error, sites);
  };
}

/**
 * Gives Node.js the source map of one of seatrial's modules, unless it has that map.
 *
 * @param {string} url that of the source
 * @param {string | null} cache
 * @param {string} script the URL from which Node.js has read the module
 */
export function addSourceMap(url, cache, script = url) {
  if (!isOwnSource(url) || findSourceMap(script) !== undefined) return;
  // From now on, Node.js also reads the maps of the packages that it loads.
  process.setSourceMapsEnabled(true);
  try {
    const file = fileURLToPath(url);
    const code = compileSource(readFileSync(file, "utf8"), file, cache);
    const mapAt = code.lastIndexOf("//# sourceMappingURL=");
    // Node.js also records the length of each line.
    const blank = code.slice(0, mapAt).replace(/./g, " ");
    // biome-ignore lint/security/noGlobalEval: Node.js accepts a map only from code, and this code has only comments.
    globalThis.eval(`${blank}${code.slice(mapAt)}//# sourceURL=${script}`);
  } catch {
    // The file was removed or broken after it was loaded, so the stack shows its compiled lines.
  }
}
