/** Converts a mutant into text edits, for a worker and for the file of a seeded bug. */
import { pathToFileURL } from "node:url";
import { stringify } from "yaml";
import { applyEdits, type Bug, type Edit, EditError, type Patch } from "../../engine/harness/edits/bugs.ts";
import type { Mutant } from "../../engine/harness/results/mutation.ts";
import { describeChange, placeOf } from "../../engine/reporters/mutation/text.ts";
import { applyInsertions, type Insertion } from "../../instrumentation/insertions.ts";
import { childrenOf, LOOPS, type SyntaxNode } from "../../instrumentation/syntax.ts";
import { analyzeSource } from "../coverage/instrument.ts";
import type { SourceFile } from "../coverage/sources.ts";
import { END_LOOP } from "../tasks/mutant.ts";
import type { PlannedMutant } from "./mutants.ts";

export function mutatedSource({ file: { source }, start, end, replacement }: Mutant): string {
  return source.slice(0, start) + replacement + source.slice(end);
}

/** Returns the edit for a mutant: its lines, with enough surrounding lines for the text to be unique in the file. */
function editOf(mutant: Mutant): Edit {
  const { path, source } = mutant.file;
  const mutated = mutatedSource(mutant);
  const lineStart = (at: number) => (at <= 0 ? 0 : source.lastIndexOf("\n", at - 1) + 1);
  const lineEnd = (at: number) => source.indexOf("\n", at) + 1 || source.length;
  let start = lineStart(mutant.start);
  let end = lineEnd(mutant.end);
  for (;;) {
    const replace = mutated.slice(start, end + mutated.length - source.length);
    const edit = { file: path, find: source.slice(start, end), replace };
    try {
      applyEdits({ name: mutant.id, edits: [edit] }, path, source);
      return edit;
    } catch (error) {
      if (!(error instanceof EditError) || edit.find === source) throw error;
      start = lineStart(start - 1);
      end = lineEnd(end);
    }
  }
}

/** Returns a patch with only the mutant, without loop limits. It can be combined with the fixes of known findings. */
export function plainPatchOf(mutant: PlannedMutant): Patch {
  return { name: `mutant ${mutant.id}`, edits: [{ ...editOf(mutant), file: pathToFileURL(mutant.file.file).href }] };
}

/** Returns a patch with the mutant, and with an iteration limit on each loop in its file. */
export function guardedPatchOf(mutant: PlannedMutant): Patch {
  return replacing(mutant.file, `mutant ${mutant.id} with limits`, withLoopLimits(mutant.file, mutatedSource(mutant)));
}

/** A patch that changes nothing. It shows whether edits of a file work at all. */
export function emptyPatchOf({ file }: PlannedMutant): Patch {
  return replacing(file, `mutants of ${file.path}`, file.source);
}

function replacing({ file, source }: PlannedMutant["file"], name: string, replace: string): Patch {
  return { name, edits: [{ file: pathToFileURL(file).href, find: source, replace }] };
}

const ITERATIONS_MAX = 2_000_000;

/**
 * Returns the source with an iteration limit on each loop, so that an endless loop throws. The watchdog would take far
 * longer, and a loop that fills an array can kill the whole process, not just its worker.
 */
export function withLoopLimits(file: SourceFile, source: string): string {
  const insertions: Insertion[] = [];
  const check = `if(++$seatrialIterations>${ITERATIONS_MAX}){${END_LOOP}}`;
  /**
   * Inserts the iteration limit into all loops at or below a node.
   *
   * @param statement the node including its labels, which must stay directly before a loop
   */
  const visit = (node: SyntaxNode, statement: SyntaxNode): void => {
    const isLoop = LOOPS.has(node.type);
    if (isLoop) insertions.push({ offset: statement.start, text: "{let $seatrialIterations=0;" });
    for (const child of childrenOf(node)) {
      const isBody = isLoop && child === node.body;
      if (isBody) insertions.push({ offset: child.start, text: `{${check}` });
      visit(child, node.type === "LabeledStatement" ? statement : child);
      if (isBody) insertions.push({ offset: child.end, text: "}" });
    }
    if (isLoop) insertions.push({ offset: node.end, text: "}" });
  };
  const { program } = analyzeSource(file, source);
  visit(program, program);
  return applyInsertions(source, insertions).code;
}

/** Renders a mutant as the file of a seeded bug. */
export function renderBugFile(mutant: Mutant, suite: string, violates: readonly string[]): string {
  const bug: Bug = {
    id: mutant.id,
    title: `${placeOf(mutant)}: ${describeChange(mutant)}`,
    suite,
    source: `seatrial mutate (${mutant.mutator})`,
    violates,
    faults: "not known",
    edits: [editOf(mutant)],
  };
  return stringify(bug, { lineWidth: 0 });
}
