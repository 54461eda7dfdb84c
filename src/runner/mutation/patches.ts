/** Converts a mutant into text edits, for a worker and for the file of a seeded bug. */
import { pathToFileURL } from "node:url";
import { stringify } from "yaml";
import { applyEdits, type Bug, type Edit, EditError, type Patch } from "../../engine/harness/edits/bugs.ts";
import type { Mutant } from "../../engine/harness/results/mutation.ts";
import { describeChange, placeOf } from "../../engine/reporters/mutation/text.ts";
import { withLoopLimits } from "../../instrumentation/loop-limits.ts";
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
  const source = withLoopLimits(mutant.file.path, mutatedSource(mutant), END_LOOP);
  return replacing(mutant.file, `mutant ${mutant.id} with limits`, source);
}

/** A patch that changes nothing. It shows whether edits of a file work at all. */
export function emptyPatchOf({ file }: PlannedMutant): Patch {
  return replacing(file, `mutants of ${file.path}`, file.source);
}

function replacing({ file, source }: PlannedMutant["file"], name: string, replace: string): Patch {
  return { name, edits: [{ file: pathToFileURL(file).href, find: source, replace }] };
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
