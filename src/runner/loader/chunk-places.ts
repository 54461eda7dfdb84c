/** Finds the sources of places in the chunks of a package. Node would read the maps at every start, so it gets none. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { decode } from "@jridgewell/sourcemap-codec";
import { lineStartsOf, type SourceMap } from "../../instrumentation/source-map.ts";
import { buildRecord, IS_COMPILED, PROJECT_ROOT, readSource } from "../../os/own-files.ts";
import { DIST } from "./hooks/chunks.ts";

/** Matches a place in a chunk, after the name of its function if there is one. */
const FRAME = new RegExp(`(?:(\\w+)( (?:\\[as \\w+\\] )?\\())?(${RegExp.escape(DIST)}[^:?]+):(\\d+):(\\d+)`, "g");

const maps = new Map<string, ReturnType<typeof readMap>>();

function readMap(url: string) {
  const map = buildRecord(`${url.slice(DIST.length)}.map`);
  if (map === undefined) return null;
  const { sources, mappings } = JSON.parse(map) as SourceMap;
  return { sources, lines: decode(mappings), lineStarts: lineStartsOf(readFileSync(new URL(url), "utf8")) };
}

/** Lines and columns count from 0. Returns null if the place is in no chunk. */
function placeInSource(url: string, line: number, column: number) {
  const map = maps.getOrInsertComputed(url, readMap);
  const segments = map?.lines[line] ?? [];
  const [, source, sourceLine] = segments.findLast(([start]) => start <= column) ?? segments[0] ?? [];
  if (source === undefined) return null;
  return { file: join(PROJECT_ROOT, map!.sources[source]!), line: sourceLine! };
}

/** The bundler appends a number to a name that two modules of a chunk declare. */
export function nameInSource(name: string, file: string): string {
  const isRenamed = /\d$/.test(name) && !new RegExp(`\\b${RegExp.escape(name)}\\b`).test(readSource(file));
  return isRenamed ? nameInSource(name.slice(0, -1), file) : name;
}

/** A place in a script, as V8's inspector names it. */
export type ScriptPlace = { readonly offset: number } | { readonly lineNumber: number };

/** Returns the source file of a place in a script, or null if that script is no chunk. */
export function sourceInChunk(url: string, place: ScriptPlace): string | null {
  const map = IS_COMPILED && url.startsWith(DIST) ? maps.getOrInsertComputed(url, readMap) : null;
  if (map === null) return null;
  const line = "offset" in place ? map.lineStarts.findLastIndex((start) => start <= place.offset) : place.lineNumber;
  return placeInSource(url, line, 0)?.file ?? null;
}

/** Replaces the places in chunks that a text names, such as a stack, by those in the sources. Their column is 1. */
export function withSourcePlaces(text: string): string {
  if (!IS_COMPILED || !text.includes(DIST)) return text;
  return text.replace(FRAME, (frame, name = "", between = "", url: string, line: string, column: string) => {
    const place = placeInSource(url, Number(line) - 1, Number(column) - 1);
    if (place === null) return frame;
    return `${nameInSource(name, place.file)}${between}${place.file}:${place.line + 1}:1`;
  });
}
