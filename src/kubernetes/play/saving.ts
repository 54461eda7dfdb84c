import { stringify } from "yaml";
import { SCENARIO_VERSION } from "../../engine/formats/scenario.ts";
import { runScenario } from "../../engine/harness/run/run.ts";
import { noticeKindOf, type TraceEntry } from "../../engine/simulator/trace.ts";
import type { NetworkScenario } from "../cluster/scenario/network.ts";
import { networkSuite } from "../suites/network/suite.ts";

/** The result of a run of a saved scenario. */
export interface SavedScenarioResult {
  /** The verdict, in a sentence. */
  readonly outcome: string;
  /** The run's trace hash, as `seatrial replay` prints it. */
  readonly hash: string;
  /**
   * The trace hash after the user's last action, before the faults are healed. Null if a violation or a limit ended the
   * run earlier.
   */
  readonly hashThen: number | null;
}

/** Runs a scenario as `seatrial replay` does. */
export function replaySavedScenario(scenario: NetworkScenario): SavedScenarioResult {
  let hashThen: number | null = null;
  const tell = ({ what, hash }: TraceEntry) => {
    if (hashThen === null && noticeKindOf(what) === "heal") hashThen = hash;
  };
  const { verdict, hash } = runScenario(networkSuite, scenario, { trace: { tell } });
  const outcome =
    verdict.kind === "holds"
      ? "all properties hold"
      : verdict.kind === "violated"
        ? `${verdict.violation.property} is violated: ${verdict.violation.explanation}`
        : `undecided: ${verdict.reason}`;
  return { outcome, hash, hashThen };
}

/** Returns the YAML text of a scenario file, with a header comment that gives the run's hash and outcome. */
export function scenarioText(scenario: object, { outcome, hash }: SavedScenarioResult): string {
  const head = [
    "Recorded with seatrial play. To see it again:",
    "  npx seatrial replay FILE --html page.html",
    `With this version of seatrial, its run has the hash ${hash}, and ${outcome}.`,
  ];
  const yaml = stringify({ format: SCENARIO_VERSION, ...scenario }, { lineWidth: 0, aliasDuplicateObjects: false });
  return head.map((line) => `# ${line}\n`).join("") + yaml;
}
