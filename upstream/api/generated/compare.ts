import { readFileSync, writeFileSync } from "node:fs";
import { between } from "../differences.ts";
import type { Answer } from "../requests.ts";
import { ourAnswers } from "./asking.ts";
import type { Step } from "./cases.ts";
import { detailsOf, digestOf, outcomeOf } from "./outcomes.ts";

/**
 * Prints how our answers differ from those that `record.ts` has written: npx tsx upstream/api/generated/compare.ts FILE
 *
 * With `--keep`, the test holds us to this record from now on.
 */
const [file = "", option] = process.argv.slice(2);
const { seed, steps, answers } = JSON.parse(readFileSync(file, "utf8")) as {
  readonly seed: number;
  readonly steps: readonly Step[];
  readonly answers: readonly Answer[];
};
const ours = await ourAnswers(steps);
const different: number[] = [];
const details: Record<string, number> = {};
for (const [i, real] of answers.entries()) {
  const differences = [...between("", outcomeOf(real), outcomeOf(ours[i]!))];
  const told = detailsOf(real);
  const own = detailsOf(ours[i]!);
  if (differences.length === 0) {
    for (const name in told)
      if (digestOf([told[name]]) !== digestOf([own[name]])) details[name] = (details[name] ?? 0) + 1;
    continue;
  }
  different.push(i);
  console.log(`${i} ${steps[i]!.title}`);
  for (const one of [
    ...differences.filter(({ at }) => at !== "object"),
    ...between("message", told.message, own.message),
  ])
    console.log(`  ${one.at}\n    real  ${JSON.stringify(one.real)}\n    ours  ${JSON.stringify(one.model)}`);
}
console.log(`${different.length} of ${steps.length} differ. Of the others, these differ in details:`, details);
if (option === "--keep") {
  const outcomes = answers.map((answer) => `${answer.status}:${digestOf(outcomeOf(answer))}`).join(" ");
  const record = { seed, requests: digestOf(steps), different, outcomes };
  writeFileSync(new URL("record.jsonl", import.meta.url), `${JSON.stringify(record)}\n`);
}
