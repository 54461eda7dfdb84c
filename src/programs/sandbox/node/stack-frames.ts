import type { Frame } from "../../../engine/narration/frames.ts";
import { COUNTERS_GETTER } from "../../../instrumentation/counters.ts";
import type { Program } from "./modules/program.ts";
import { LIBRARY_FILE, placeInLibrary } from "./platform.ts";

/**
 * Maps a stack frame to its position in the user's source files, or returns null if the frame is not in the program.
 * This gives a program the same stack traces in every directory and on every machine.
 */
export function locateStackLine(program: Program, file: string, line: number, column: number): string | null {
  if (file === LIBRARY_FILE) return `${placeInLibrary(line)}:${column}`;
  return program.locate(file, line, column);
}

const FRAMES_MAX = 200;

/**
 * Returns the frames of the current stack, innermost first. There are none within a program's own `prepareStackTrace`,
 * where V8 formats every further stack as text.
 */
export function captureCallSites(): readonly NodeJS.CallSite[] {
  const { prepareStackTrace, stackTraceLimit } = Error;
  const holder: { stack?: readonly NodeJS.CallSite[] | string } = {};
  Error.prepareStackTrace = (_error, sites) => sites;
  Error.stackTraceLimit = FRAMES_MAX;
  try {
    Error.captureStackTrace(holder);
    return typeof holder.stack === "string" ? [] : holder.stack!;
  } finally {
    Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  }
}

/** Returns the frames of the current stack that are in a program's files and packages, as `util.getCallSites` does. */
export function listCallSites(program: Program): readonly object[] {
  return captureCallSites().flatMap((site) => {
    const [, scriptName, line, column] = /^(.*):(\d+):(\d+)$/.exec(placeOf(site, program) ?? "") ?? [];
    if (scriptName === undefined) return [];
    const functionName = site.getFunctionName() ?? "";
    return { functionName, scriptName, lineNumber: Number(line), columnNumber: Number(column), column: Number(column) };
  });
}

function placeOf(site: NodeJS.CallSite, program: Program): string | null {
  return program.locate(site.getFileName() ?? "", site.getLineNumber() ?? 1, site.getColumnNumber() ?? 1);
}

/** Returns the line of a frame in the program's own files, or null for a frame of a package or of Node. */
export function ownFrameOf(program: Program, site: NodeJS.CallSite): Frame | null {
  const path = site.getFileName() ?? "";
  if (path.includes("/node_modules/") || site.getFunctionName() === COUNTERS_GETTER) return null;
  const place = program.sourcePlaceOf(path, site.getLineNumber() ?? 1, site.getColumnNumber() ?? 1);
  return place && { name: site.getFunctionName() ?? "", file: place.file.replace(/^\/app\//, ""), line: place.line };
}

/** The frames that are in a program's own files and packages: `waitForReady (/app/node.js:4:11)`. */
export function describeFrames(program: Program, sites: readonly NodeJS.CallSite[]): readonly string[] {
  const frames = sites.flatMap((site) => {
    const place = placeOf(site, program);
    const name = site.getFunctionName();
    return place === null ? [] : [name ? `${name} (${place})` : place];
  });
  // A recursion has each of its frames once.
  return [...new Set(frames)];
}

/**
 * Returns `file:line` of the innermost frame of the current stack that is in a program's files or packages. A package
 * may only wrap `fs`, so its caller is named too.
 */
export function callerLine(program: Program): string | undefined {
  const packageOf = (place: string) => /.*node_modules\/(@[^/]+\/)?[^/]+/.exec(place)?.[0];
  let inner: string | undefined;
  for (const site of captureCallSites()) {
    const place = placeOf(site, program)?.replace(/^\/app\/|:\d+$/g, "");
    if (place === undefined) continue;
    inner ??= place;
    if (packageOf(place) !== packageOf(inner)) return `${inner} (called from ${place})`;
    if (packageOf(inner) === undefined) break;
  }
  return inner;
}
