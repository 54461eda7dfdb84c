import { readFileSync } from "node:fs";
import { SourceMap, type SourceMapPayload } from "node:module";
import { dirname, relative, resolve } from "node:path";
import { splitAtSourceMap } from "./instrument/insertions.ts";

const maps = new Map<string, SourceMap | null>();

/**
 * Where a line of a stack trace is in the user's files, or null if it is not the program's own. The same program then
 * has the same traces in every directory, and on every machine.
 *
 * @param program the script that was made of the program
 * @param root the directory of its installation, which it sees as `/app`
 */
export function locateStackLine(
  program: string,
  root: string,
  file: string,
  line: number,
  column: number,
): string | null {
  if (file === "node:lib") return `node:lib:${line}:${column}`;
  if (file !== program) {
    const path = relative(root, file);
    return path.startsWith("..") || !file.startsWith("/") ? null : `/app/${path}:${line}:${column}`;
  }
  const entry = mapOf(program)?.findEntry(line - 1, column - 1);
  // Code that the bundler added is in no file of the user.
  if (entry === undefined || !("originalSource" in entry) || /^absent:|<stdin>$/.test(entry.originalSource))
    return null;
  const path = relative(root, resolve(dirname(program), entry.originalSource));
  return `/app/${path}:${entry.originalLine + 1}:${entry.originalColumn + 1}`;
}

function mapOf(program: string): SourceMap | null {
  const known = maps.get(program);
  if (known !== undefined) return known;
  const payload = inlineSourceMapOf(readFileSync(program, "utf8"));
  const map = payload === null ? null : new SourceMap(payload);
  maps.set(program, map);
  return map;
}

/** The source map at the end of a script. */
export function inlineSourceMapOf(script: string): SourceMapPayload | null {
  return splitAtSourceMap(script)?.map ?? null;
}

const FRAMES_MAX = 200;

/** The frames of the current stack, innermost first. */
export function captureCallSites(): readonly NodeJS.CallSite[] {
  const { prepareStackTrace, stackTraceLimit } = Error;
  const holder: { stack?: readonly NodeJS.CallSite[] } = {};
  Error.prepareStackTrace = (_error, sites) => sites;
  Error.stackTraceLimit = FRAMES_MAX;
  try {
    Error.captureStackTrace(holder);
    return holder.stack!;
  } finally {
    Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  }
}

/** The frames that are in a program's own files and packages: `waitForReady (/app/node.js:4:11)`. */
export function describeFrames(program: string, root: string, sites: readonly NodeJS.CallSite[]): readonly string[] {
  const frames = sites.flatMap((site) => {
    if (site.getFileName() !== program) return [];
    const place = locateStackLine(program, root, program, site.getLineNumber() ?? 1, site.getColumnNumber() ?? 1);
    const name = site.getFunctionName();
    // The bundler makes a function of each module, with the name of its file.
    const isNamed = name !== null && !/^$|\.[cm]?[jt]sx?$/.test(name);
    return place === null ? [] : [isNamed ? `${name} (${place})` : place];
  });
  // A recursion has each of its frames once.
  return [...new Set(frames)];
}
