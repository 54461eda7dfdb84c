/** The mutants of a file, with their ids and the coverage counters that tell which runs reach them. */
import { basename } from "node:path";
import type { Mutant, MutatedFile } from "../../engine/harness/results/mutation.ts";
import { compareText } from "../../engine/simulator/collections.ts";
import { analyzeSource } from "../coverage/instrument.ts";
import { smallestAround } from "../coverage/probes.ts";
import { hashSource, type SourceFile } from "../coverage/sources.ts";
import { type Mutation, mutationsOf } from "./mutators.ts";

export interface PlannedMutant extends Mutant, Pick<Mutation, "within"> {
  readonly file: MutatedFile & SourceFile;
  /** The coverage counter that a run increments before it executes the mutated code; null if there is none. */
  readonly counter: number | null;
  /**
   * The indexes of the coverage counters for the branches whose condition contains the mutated code. They tell which
   * runs took each branch.
   */
  readonly branches: readonly number[];
}

/**
 * Returns all mutants of a source file.
 *
 * @throws SyntaxError that names the file
 */
export function mutantsOf(sourceFile: SourceFile, source: string): readonly PlannedMutant[] {
  const { program, probes, ignoredLines } = analyzeSource(sourceFile, source);
  const file = { ...sourceFile, source };
  const seen = new Map<string, number>();
  return mutationsOf(program, source).flatMap(({ mutator, node, replacement, scope, within }) => {
    const { start, end } = node;
    const texts = [source.slice(start, end), replacement].map((text) => text.replace(/\s+/g, ""));
    const key = JSON.stringify([file.path, scope, ...texts]);
    const occurrence = seen.get(key) ?? 0;
    seen.set(key, occurrence + 1);
    if (ignoredLines.has(node.loc.start.line)) return [];
    const [from, to] = [node.loc.start, node.loc.end].map(({ line, column }) => ({ line, column: column + 1 }));
    const id = `${idPrefixOf(file.path)}-${hashSource(key + occurrence).slice(0, 8)}`;
    const counter = smallestAround(node, probes.regions)?.counter ?? null;
    const branches = smallestAround(node, probes.conditions)?.counters ?? [];
    return { id, file, mutator, start, end, from: from!, to: to!, replacement, counter, branches, within };
  });
}

/**
 * Returns the prefix of the ids of a file's mutants, which is followed by a hyphen. The resulting ids are also valid
 * for seeded bugs.
 */
export function idPrefixOf(path: string): string {
  return basename(path)
    .replace(/\.\w+$/, "")
    .replace(/[^A-Za-z0-9]+/g, "-")
    .replace(/^-|^$/, "_");
}

/**
 * Draws a random sample of mutants, and keeps their order. A larger sample with the same seed contains the smaller one.
 */
export function sampleOf<T extends Pick<Mutant, "id">>(
  mutants: readonly T[],
  size: number,
  seed: number,
): readonly T[] {
  const ranked = mutants.map((mutant) => ({ mutant, rank: hashSource(`${seed}/${mutant.id}`) }));
  const drawn = ranked.sort((a, b) => compareText(a.rank, b.rank)).slice(0, size);
  const chosen = new Set(drawn.map(({ mutant }) => mutant));
  return mutants.filter((mutant) => chosen.has(mutant));
}
