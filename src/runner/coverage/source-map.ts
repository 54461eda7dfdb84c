import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { pathToFileURL } from "node:url";
import { decode, encode, type SourceMapSegment } from "@jridgewell/sourcemap-codec";
import type { Insertion } from "./probes.ts";

interface SourceMap {
  readonly sources: readonly string[];
  readonly mappings: string;
  readonly sourceRoot?: string;
}

/** A comment that maps a source with insertions to what it was. If that has a source map itself, the comment leads where it does. */
export function sourceMapComment(file: string, source: string, insertions: readonly Insertion[]): string {
  // Each line keeps its line break.
  const lines = source.split(/(?<=\n|\r(?!\n)|[\u2028\u2029])/);
  const own = ownMapOf(file, source);
  const mappings = own === null ? lines.map(identityOf) : decode(own.mappings);
  let next = 0;
  let lineStart = 0;
  for (const [i, line] of lines.entries()) {
    let shift = 0;
    for (const segment of mappings[i] ?? []) {
      const offset = lineStart + Math.min(segment[0], line.length - 1);
      for (; next < insertions.length && insertions[next]!.offset <= offset; next++)
        shift += insertions[next]!.text.length;
      segment[0] += shift;
    }
    lineStart += line.length;
    while (next < insertions.length && insertions[next]!.offset < lineStart) next++;
  }
  const map = { version: 3, sources: [encodeURIComponent(basename(file))], names: [], ...own };
  const text = JSON.stringify({ ...map, mappings: encode(mappings) });
  return `//# sourceMappingURL=data:application/json;base64,${Buffer.from(text).toString("base64")}\n`;
}

/** Maps each word and each other character of a line to itself. */
function identityOf(text: string, line: number): SourceMapSegment[] {
  return [...text.matchAll(/[\w$]+|\S/g)].map(({ index }) => [index, 0, line, index]);
}

/** The source map that a compiler has left for a file; null if there is none that can be read. */
function ownMapOf(file: string, source: string): SourceMap | null {
  const address = [...source.matchAll(/^\/\/[#@] sourceMappingURL=(\S+)/gm)].at(-1)?.[1];
  if (address === undefined) return null;
  try {
    const inline = /^data:.*?;base64,(.*)/.exec(address)?.[1];
    const url = inline === undefined ? new URL(address, pathToFileURL(file)) : pathToFileURL(file);
    const map = JSON.parse(
      String(inline === undefined ? readFileSync(url) : Buffer.from(inline, "base64")),
    ) as SourceMap;
    if (typeof map.mappings !== "string") return null;
    const root = map.sourceRoot ? map.sourceRoot.replace(/\/?$/, "/") : "";
    return { ...map, sourceRoot: "", sources: map.sources.map((path) => new URL(root + path, url).href) };
  } catch {
    return null;
  }
}
