/** Joins the rows of a result that have one cause, without losing the words of any of them. */
import { sumBy } from "../simulator/collections.ts";
import { INJECTED, normalizeMessage } from "./cause.ts";
import type { ViolationRow } from "./result.ts";

type Wording = Pick<ViolationRow, "run" | "explanation"> & Partial<Pick<ViolationRow, "scenarioFile">>;

/** Returns the first row, with the occurrences, notes and differing explanations of all. */
export function joinRows(rows: readonly ViolationRow[]): ViolationRow {
  const isShown = (note: string, at: number) => at === 0 || !note.startsWith(INJECTED);
  const notes = [...new Set(rows.flatMap((row, at) => row.notes?.filter((note) => isShown(note, at)) ?? []))];
  const occurrences = sumBy(rows, (row) => row.occurrences);
  return withWordings({ ...rows[0]!, occurrences, ...(notes.length > 0 && { notes }) }, rows);
}

/** Adds a note, with its failure file, for each explanation that differs from the row's by more than names and numbers. */
export function withWordings(row: ViolationRow, wordings: readonly Wording[]): ViolationRow {
  const notes = [...(row.notes ?? [])];
  for (const { run, explanation, scenarioFile } of wordings) {
    const words = normalizeMessage(explanation);
    if (normalizeMessage(row.explanation) === words || notes.some((note) => normalizeMessage(note).endsWith(words)))
      continue;
    const where = run === row.run ? "Before shrinking" : `Also in ${run === null ? "a corpus file" : `run ${run}`}`;
    notes.push(`${where}${scenarioFile ? ` (${scenarioFile})` : ""}: ${explanation}`);
  }
  return notes.length === 0 ? row : { ...row, notes };
}
