/** Joins the rows of a result that have one cause, without losing the words of any of them. */
import { pluralize } from "../../narration/numbers.ts";
import { sumBy } from "../../simulator/collections.ts";
import { causeKeyOf, normalizeMessage } from "../run/cause.ts";
import type { ViolationRow } from "./result.ts";

type OtherRun = NonNullable<ViolationRow["otherRuns"]>[number];

/** A key for the cause of a row. Its place alone is not enough, because faults at one write can expose several bugs. */
export function causeKeyOfRow(row: ViolationRow): string {
  return `${causeKeyOf(row)}\n${row.place ?? ""}`;
}

/** Returns the first row, with the occurrences, notes, differing explanations and differing places of all. */
export function joinRows(rows: readonly ViolationRow[]): ViolationRow {
  const [first, ...others] = rows as [ViolationRow, ...ViolationRow[]];
  const isElsewhere = ({ place }: Pick<ViolationRow, "place">) => place !== undefined && place !== first.place;
  const notes = [...new Set(rows.flatMap((row) => (isElsewhere(row) ? [] : (row.notes ?? []))))];
  const occurrences = sumBy(rows, (row) => row.occurrences);
  const ofOtherCauses = sumBy(rows, (row) => row.ofOtherCauses ?? 0);
  const runs = others.flatMap((row): readonly OtherRun[] => [
    {
      run: row.run,
      explanation: row.explanation,
      ...(row.scenarioFile && { scenarioFile: row.scenarioFile }),
      ...(isElsewhere(row) && { place: row.place! }),
      ...(row.injectedFaults && { injectedFaults: row.injectedFaults }),
    },
    ...(row.otherRuns ?? []),
  ]);
  return withOtherRuns(
    { ...first, occurrences, ...(ofOtherCauses > 0 && { ofOtherCauses }), ...(notes.length > 0 && { notes }) },
    runs,
  );
}

/** Adds each run that has a new place, or an explanation that is new in more than its names and numbers. */
export function withOtherRuns(row: ViolationRow, runs: readonly OtherRun[]): ViolationRow {
  const otherRuns = [...(row.otherRuns ?? [])];
  for (const run of runs) {
    const known = [row, ...otherRuns];
    const hasKnownPlace = run.place === undefined || known.some(({ place }) => place === run.place);
    const words = normalizeMessage(run.explanation);
    if (!hasKnownPlace || !known.some(({ explanation }) => normalizeMessage(explanation) === words))
      otherRuns.push(run);
  }
  return otherRuns.length === 0 ? row : { ...row, otherRuns };
}

/** Returns the sentences that reports show below the explanation of a row. */
export function sentencesOf(row: ViolationRow): readonly string[] {
  const { cause, injectedFaults, notes = [], ofOtherCauses, otherRuns = [] } = row;
  return [
    ...(cause === undefined ? [] : [cause]),
    ...(injectedFaults === undefined ? [] : [`Injected: ${injectedFaults}`]),
    ...notes,
    ...(ofOtherCauses === undefined
      ? []
      : [`The count includes ${pluralize(ofOtherCauses, "run")} with further explanations.`]),
    ...otherRuns.map((other) => describeOtherRun(other, row)),
  ];
}

function describeOtherRun(
  { run, explanation, scenarioFile, place, injectedFaults }: OtherRun,
  row: ViolationRow,
): string {
  if (run !== null && run === row.run) return `Before shrinking: ${explanation}`;
  return [
    `Also in ${run === null ? "a saved scenario" : `run ${run}`}`,
    scenarioFile === undefined ? "" : ` (${scenarioFile})`,
    place === undefined ? "" : `, with a fault at ${place}`,
    injectedFaults === undefined ? "" : ` (injected: ${injectedFaults})`,
    normalizeMessage(explanation) === normalizeMessage(row.explanation) ? "" : `: ${explanation}`,
  ].join("");
}
