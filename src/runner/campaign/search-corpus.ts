/** The files of `--search-corpus`: for each suite, the scenarios that guided search has kept. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import * as Schema from "effect/Schema";
import type { Scenario } from "../../engine/harness/scenario.ts";
import { holdsSecrets } from "../../engine/harness/secrets.ts";
import type { AnySuite } from "../../engine/harness/suite.ts";
import { pluralize } from "../../engine/narration/numbers.ts";
import { printable } from "../../engine/narration/text.ts";
import type { OutputFiles } from "../failure-files.ts";
import { readDocument } from "../loader/document.ts";
import { validateScenario } from "../loader/scenarios.ts";
import { warn } from "../loader/writing.ts";

const SearchCorpusSchema = Schema.Struct({ format: Schema.Literal(1), scenarios: Schema.Array(Schema.Unknown) });

/** The maximum number of scenarios in a search corpus file, and its approximate maximum size. */
const SCENARIOS_MAX = 256;
const BYTES_MAX = 4 * 2 ** 20;

function fileOf(directory: string, { name }: AnySuite): string {
  return join(directory, `${encodeURIComponent(name)}.json`);
}

/**
 * Reads the search corpus of a suite, skipping scenarios that are no longer valid for it. Throws UsageError if the file
 * is not a search corpus.
 */
export function readSearchCorpus(directory: string, suite: AnySuite): readonly Scenario[] {
  const file = fileOf(directory, suite);
  if (!existsSync(file)) return [];
  const { scenarios } = readDocument(file).decode(SearchCorpusSchema);
  const fitting = scenarios
    .map((scenario) => validateScenario(suite, scenario))
    .flatMap((checked) => (checked.kind === "fits" ? [checked.value] : []));
  const lost = scenarios.length - fitting.length;
  if (lost > 0) warn(printable(`${file}: ${pluralize(lost, "scenario")} dropped: the suite has changed`));
  return fitting;
}

/**
 * Writes the kept scenarios up to the size limits, one per line. Scenarios with values of Secrets are omitted, because
 * CI may cache the file.
 */
export function writeSearchCorpus(
  directory: string,
  suite: AnySuite,
  kept: readonly Scenario[],
  output: OutputFiles,
): void {
  const lines: string[] = [];
  let bytes = 0;
  for (const scenario of kept.filter((one) => !holdsSecrets(suite, one)).slice(0, SCENARIOS_MAX)) {
    const line = JSON.stringify(scenario);
    bytes += line.length;
    if (bytes <= BYTES_MAX) lines.push(line);
  }
  output.write(fileOf(directory, suite), `{ "format": 1, "scenarios": [\n${lines.join(",\n")}\n] }\n`);
}
