/** Reads the frames of models, properties and users' code from stacks. */

import { isAbsolute } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import type { Frame } from "../../engine/narration/frames.ts";
import { pathFrom } from "../../os/files.ts";
import { PROJECT_ROOT } from "../files/project.ts";
import { nameInSource, type ScriptPlace, sourceInChunk, withSourcePlaces } from "../loader/chunk-places.ts";

const FRAMES_MAX = 24;

/** seatrial's own code that only passes calls on. A test in `src` stands for a user's file. */
const PLUMBING = /^(dist\/)?src\/(?!.*(\.test\.|\/testdata\/))/;
/** The code with which all rules of a model add their effects. */
const TURN = /^(dist\/)?models\/(kernel\/|.*\/turn\.[jt]s$)/;

const OURS = /^(dist\/)?(models|properties)\//;

/** Matches the lines of a stack whose sources are needed. Other chunks of a package have only plumbing. */
const IN_CHUNK_OF_RULES = /^.*\/dist\/(?:models\/(?!kernel\/)|properties\/).*$/gm;

/** Captures the current stack. That is cheap until {@link framesOf} reads it. */
export function captureStack(): Error {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = FRAMES_MAX;
  const error = new Error();
  Error.stackTraceLimit = stackTraceLimit;
  return error;
}

/** Returns the innermost frames of models, properties or the user's own code, up to the simulator's frame that called them. */
export function framesOf(stack: Error | undefined): readonly Frame[] {
  const frames: Frame[] = [];
  const text = String(stack?.stack).replace(IN_CHUNK_OF_RULES, withSourcePlaces);
  for (const [, callee = "", url, line] of text.matchAll(/^\s+at (?:(.*?) \()?(.+):(\d+):\d+\)?$/gm)) {
    const path = pathOf(url!);
    if (!isAbsolute(path)) continue;
    const inRoot = pathFrom(PROJECT_ROOT, path);
    if (PLUMBING.test(inRoot)) {
      if (frames.length > 0) break;
      continue;
    }
    if (TURN.test(inRoot)) continue;
    const isOurs = OURS.test(inRoot);
    const file = isOurs ? inRoot : pathFrom(process.cwd(), path);
    const name = callee.replace(/ \[as .*/, "").replace(/^.*\.|<anonymous>$/g, "");
    if (isOurs || !file.includes("node_modules/")) frames.push({ name, file, line: Number(line) });
  }
  return frames;
}

/**
 * Returns the name and the source file of a function of a model or of the user, or null for any other function.
 *
 * @param place an offset or a line of the script that is inside the function
 */
export function functionAt(url: string, place: ScriptPlace, name: string): Omit<Frame, "line"> | null {
  if (!isAbsolute(pathOf(url)) || !mayHaveRules(pathOf(url))) return null;
  const inChunk = sourceInChunk(url, place);
  const path = inChunk ?? pathOf(url);
  if (!mayHaveRules(path)) return null;
  const inRoot = pathFrom(PROJECT_ROOT, path);
  if (OURS.test(inRoot))
    return { name: inChunk ? nameInSource(name, path) : name, file: inRoot.replace(/^dist\/(.*)\.js$/, "$1.ts") };
  const file = pathFrom(process.cwd(), path);
  return file.includes("node_modules/") ? null : { name, file };
}

function mayHaveRules(path: string): boolean {
  const inRoot = pathFrom(PROJECT_ROOT, path);
  return !PLUMBING.test(inRoot) && !TURN.test(inRoot) && !/^(dist\/)?(properties|libraries)\//.test(inRoot);
}

function pathOf(url: string): string {
  return url.startsWith("file:") ? fileURLToPath(url) : url.replace(/\?.*/, "");
}
