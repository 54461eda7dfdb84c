/** Regression scenarios, which `replay --save` writes. */

import { dirname, join, resolve } from "node:path";
import { Document, isScalar, isSeq, visit } from "yaml";
import { SCENARIO_VERSION } from "../../engine/formats/scenario.ts";
import type { Verdict } from "../../engine/harness/run/run.ts";
import type { Scenario } from "../../engine/harness/suite/scenario.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { printable, truncate } from "../../engine/narration/text.ts";
import { wrapText } from "../../engine/reporters/format.ts";
import { displayPath, pathFrom } from "../../os/files.ts";
import { scenarioDigest, withoutDefaults } from "../scenarios/compact.ts";
import { SCENARIO_FILE } from "../scenarios/corpus.ts";
import { propertySlug } from "../scenarios/failure-files.ts";
import { rootForSaving } from "../scenarios/regressions.ts";
import { REPLAYED_TITLE } from "../scenarios/saved-regressions.ts";

export interface Regression {
  readonly suite: AnySuite;
  readonly scenario: Scenario;
  /** The verdict of the scenario's current run; null if the run ended with an error. */
  readonly verdict: Verdict | null;
  /** The known finding that explains the scenario's violation. */
  readonly finding: string | undefined;
  /** The property that the scenario violated when its failure file was written. */
  readonly formerly?: string | undefined;
  /** The user's module that defines the suite. */
  readonly module: string | undefined;
}

const LINE_WIDTH = 120;
const EXPLANATION_LENGTH_MAX = 600;

/** The directory whose scenarios every campaign of the suite tries first. */
export function scenarioDirectory({ suite, module }: Pick<Regression, "suite" | "module">): string {
  return displayPath(join(rootForSaving(module), "scenarios", suite.name));
}

/** Whether a file is in the suite's corpus, so that campaigns run it. */
export function isInCorpus(regression: Regression, file: string): boolean {
  return resolve(dirname(file)) === resolve(scenarioDirectory(regression)) && SCENARIO_FILE.test(file);
}

/** Where a regression is saved by default. The same scenario always gets the same name. */
export function regressionFile({ suite, scenario, verdict, module }: Regression): string {
  const property = verdict?.kind === "violated" ? `${propertySlug(suite.name, verdict.violation.property)}-` : "";
  return join(
    scenarioDirectory({ suite, module }),
    `regression-${property}${scenarioDigest(suite, scenario).slice(0, 6)}.yaml`,
  );
}

/** A short YAML scenario that fails until the violation is fixed. */
export function renderRegression({ suite, scenario, verdict, finding, module, formerly }: Regression): string {
  const violation = verdict?.kind === "violated" ? verdict.violation : null;
  const property = violation?.property ?? formerly;
  const { title, expect, module: _module, inputs, ...rest } = scenario;
  const { suite: name, seed, system, workload, faults, phases, ...profiles } = withoutDefaults(suite, rest);
  const document = new Document({
    suite: name,
    format: SCENARIO_VERSION,
    module: module === undefined ? undefined : pathFrom(rootForSaving(module), module),
    title: title ?? (property === undefined ? REPLAYED_TITLE : `Regression of ${property}`),
    seed,
    system,
    ...profiles,
    workload,
    faults,
    phases,
    expect: expect ?? expectationOf(property, finding),
    inputs,
  });
  const scripts = ["events", "loop"].map((list) => document.getIn(["schedule", list]));
  // Put each event of a script, fault, operation or small group of settings on one line, as in hand-written scenarios.
  visit(document, {
    Collection(_key, node, path) {
      const isListOfActions = isSeq(node) && path.length <= 3 && !node.items.every(isScalar);
      const indentation = path.length + 12;
      const isShort = flowLength(node.toJSON()) + indentation <= LINE_WIDTH;
      if (scripts.includes(path.at(-1)) || (path.length > 1 && !isListOfActions && isShort && !scripts.includes(node)))
        node.flow = true;
    },
  });
  const explanation = violation === null ? null : truncate(printable(violation.explanation), EXPLANATION_LENGTH_MAX);
  const comment = explanation === null ? "" : `${wrapText(`When it was saved: ${explanation}`, LINE_WIDTH, "# ")}\n`;
  return comment + document.toString({ lineWidth: 0 });
}

function expectationOf(property: string | undefined, finding: string | undefined): object {
  if (property === undefined) return { verdict: "holds" };
  if (finding === undefined) return { verdict: "holds", regressionOf: property };
  return { verdict: "violated", property, finding };
}

/** Estimates the length of a value as one line of YAML in flow style. */
function flowLength(value: unknown): number {
  return JSON.stringify(value)
    .replaceAll('"', "")
    .replace(/[:,{}]/g, "$& ").length;
}
