import * as Schema from "effect/Schema";
import { compareText } from "../../simulator/collections.ts";
import { described, optional } from "../../simulator/schema.ts";

const Count = Schema.Int;

/** Which parts of one source file ran. Lines are numbered from 1. */
export const FileCoverageSchema = Schema.Struct({
  origin: described(
    Schema.Literals(["seatrial", "project"]),
    "Whether the file is one of seatrial's models or belongs to the user's project.",
  ),
  path: described(Schema.String, "With slashes, from the top of seatrial or from the directory of the command."),
  sourceHash: described(Schema.String, "The first 16 hexadecimal digits of the SHA-256 of the source."),
  lines: described(Schema.Array(Schema.Tuple([Count, Count])), "Each executable line: its number and its hits."),
  branches: described(
    Schema.Array(Schema.Tuple([Count, Schema.Array(Count)])),
    "Each decision: its line, and the hits of each of its branches.",
  ),
  functions: described(
    Schema.Array(Schema.Tuple([Count, Schema.String, Count])),
    "Each function: its first line, its name and its calls.",
  ),
  statements: optional(
    Schema.Array(Schema.Tuple([Count, Count])),
    "Each statement of the project's scripts that is not the first on its line, and each part after `?.` or `??=`: its line and its hits.",
  ),
  go: optional(
    Schema.Struct({
      name: Schema.String,
      blocks: Schema.Array(Schema.Tuple([Count, Count, Count, Count, Count, Count])),
    }),
    "For a Go file: its name in Go's profiles, and each block's start and end (line, column), statements and hits.",
  ),
});

export type FileCoverage = typeof FileCoverageSchema.Type;

export function keyOfFile({ origin, path }: Pick<FileCoverage, "origin" | "path">): string {
  return `${origin}:${path}`;
}

/** Adds up the hits of each file. The result is sorted by origin and path. */
export function mergeCodeCoverage(parts: readonly (readonly FileCoverage[])[]): readonly FileCoverage[] {
  const byFile = [...Map.groupBy(parts.flat(), keyOfFile)].sort(([a], [b]) => compareText(a, b));
  return byFile.map(([, counts]) => counts.reduce(mergeFile));
}

/**
 * Thrown when two coverage results for a file cannot be merged, because they were measured on different versions of its
 * source.
 */
export class SourceMismatchError extends Error {
  override readonly name = "SourceMismatchError";
}

function mergeFile(a: FileCoverage, b: FileCoverage): FileCoverage {
  const isSameShape = (["lines", "branches", "functions"] as const).every((part) => a[part].length === b[part].length);
  if (a.sourceHash !== b.sourceHash || !isSameShape)
    throw new SourceMismatchError(`${a.path}: coverage was measured on two different versions of this file`);
  return {
    ...a,
    lines: a.lines.map(([line, hits], i) => [line, hits + b.lines[i]![1]]),
    branches: a.branches.map(([line, arms], i) => [line, arms.map((hits, arm) => hits + b.branches[i]![1][arm]!)]),
    functions: a.functions.map(([line, name, calls], i) => [line, name, calls + b.functions[i]![2]]),
    ...withStatementHits(a, (hits, i) => hits + (b.statements?.[i]?.[1] ?? 0)),
    ...withBlockHits(a, (hits, i) => hits + (b.go?.blocks[i]?.[5] ?? 0)),
  };
}

/** Returns a copy of a file's field `statements` with other hit counts, or an empty object if it has no such field. */
export function withStatementHits(
  { statements }: FileCoverage,
  hitsOf: (hits: number, i: number) => number,
): Pick<FileCoverage, "statements"> {
  return statements === undefined ? {} : { statements: statements.map(([line, hits], i) => [line, hitsOf(hits, i)]) };
}

/**
 * Returns a copy of a Go file's block coverage (its `go` field), with the hit count of each block replaced by the
 * result of `hitsOf`. Returns an empty object if the file has no such field.
 */
export function withBlockHits(
  { go }: FileCoverage,
  hitsOf: (hits: number, i: number) => number,
): Pick<FileCoverage, "go"> {
  if (go === undefined) return {};
  const blocks = go.blocks.map(
    ([a, b, c, d, statements, hits], i) => [a, b, c, d, statements, hitsOf(hits, i)] as const,
  );
  return { go: { ...go, blocks } };
}
