/** Joins the rows of a result that have one cause, without losing the words of any of them. */
import { sumBy } from "../simulator/collections.ts";
import { INJECTED, normalizeMessage } from "./cause.ts";
import type { ViolationRow } from "./result.ts";

type Wording = Pick<ViolationRow, "run" | "explanation"> & Partial<Pick<ViolationRow, "scenarioFile">>;

/** Returns the first row, with the occurrences, notes, differing explanations and differing places of all. */
export function joinRows(rows: readonly ViolationRow[]): ViolationRow {
  const [first, ...others] = rows as [ViolationRow, ...ViolationRow[]];
  const notesOf = (row: ViolationRow) =>
    row.place === undefined || row.place === first.place
      ? (row.notes ?? []).filter((note) => !note.startsWith(INJECTED))
      : [`${alsoIn(row)}, with a fault at ${row.place}`];
  const notes = [...new Set([...(first.notes ?? []), ...others.flatMap(notesOf)])];
  const occurrences = sumBy(rows, (row) => row.occurrences);
  return withWordings({ ...first, occurrences, ...(notes.length > 0 && { notes }) }, rows);
}

function alsoIn({ run, scenarioFile }: Wording): string {
  return `Also in ${run === null ? "a corpus file" : `run ${run}`}${scenarioFile ? ` (${scenarioFile})` : ""}`;
}

/** Adds a note, with its failure file, for each explanation that differs from the row's by more than names and numbers. */
export function withWordings(row: ViolationRow, wordings: readonly Wording[]): ViolationRow {
  const notes = [...(row.notes ?? [])];
  for (const wording of wordings) {
    const { run, explanation } = wording;
    const words = normalizeMessage(explanation);
    if (normalizeMessage(row.explanation) === words || notes.some((note) => normalizeMessage(note).endsWith(words)))
      continue;
    notes.push(`${run === row.run ? "Before shrinking" : alsoIn(wording)}: ${explanation}`);
  }
  return notes.length === 0 ? row : { ...row, notes };
}
