/** Tries the replay commands of a test's campaign, and replaces those that would not reproduce their run. */
import { existsSync } from "node:fs";
import type { Failure } from "../../engine/harness/results/failure.ts";
import type { CampaignResult } from "../../engine/harness/results/result.ts";
import type { Scenario } from "../../engine/harness/suite/scenario.ts";
import type { SuitePlan } from "../campaign/run-suites.ts";
import type { CommandSubject } from "../replay/command.ts";
import { scenarioOfEntry } from "../scenarios/corpus.ts";
import { OutputFiles } from "../scenarios/failure-files.ts";
import { outsidePromiseJobs } from "../scenarios/outside-promises.ts";
import { loadScenarioOrFailure } from "../scenarios/scenarios.ts";
import { commandLineWorker, digestOf, generate, type PlainWorker, runToEnding } from "./plain-worker.ts";
import { replayCommandInVitest, rerunCommand, type VitestTest } from "./vitest-process.ts";

/** The fields that the rows of violations, undecided runs, errors and known findings have for their commands. */
interface Row {
  readonly replay: string;
  readonly remedy?: string;
  readonly scenarioFile?: string | null;
  readonly scenario?: string | null;
  readonly example?: string | null;
}

/** Remembers the failure files that it has written. */
class RecordingOutput extends OutputFiles {
  readonly failures = new Map<string, Failure>();

  override writeFailure(file: string, failure: Failure): boolean {
    this.failures.set(file, failure);
    return super.writeFailure(file, failure);
  }
}

export class CommandCheck {
  /** The campaign must write its files with this object. */
  readonly output = new RecordingOutput();
  readonly #planned: SuitePlan;
  readonly #test: VitestTest;
  readonly #subjects = new Map<string, CommandSubject>();
  readonly #repeated = new WeakMap<Scenario, Promise<boolean>>();
  readonly #worker: PlainWorker | null;

  constructor(planned: SuitePlan, test: VitestTest) {
    this.#planned = planned;
    this.#test = test;
    this.#worker = commandLineWorker([test.module]);
  }

  /** The campaign must report each command that it builds. */
  readonly onCommand = (command: string, subject: CommandSubject): void => void this.#subjects.set(command, subject);

  /** Returns the result with a command of Vitest wherever the command line would fail. Also corrects the failure files. */
  async correct(result: CampaignResult): Promise<CampaignResult> {
    try {
      for (const [file, failure] of [...this.output.failures])
        if (existsSync(file) && !(await this.#repeats(failure.scenario)))
          this.output.writeFailure(file, { ...failure, replay: replayCommandInVitest(this.#test, file) });
      // A test that passes prints no other commands.
      const rows = rowsIn(result.verdict === "holds" ? result.preexisting : result);
      const replaced = new Map<string, string>();
      for (const row of rows) for (const [old, command] of await this.#replacementsIn(row)) replaced.set(old, command);
      if (replaced.size === 0) return result;
      return JSON.parse(JSON.stringify(result, (_key, value) => replaced.get(value) ?? value));
    } finally {
      this.#worker?.close();
    }
  }

  async #replacementsIn(row: Row): Promise<readonly (readonly [string, string])[]> {
    const { suite, corpus } = this.#planned;
    const built = this.#subjects.get(row.replay);
    const entry = corpus.find((one) => scenarioOfEntry(one) === built?.scenario);
    const file = row.scenarioFile ?? row.scenario ?? row.example ?? entry?.file;
    const subject = built ?? (file && { scenario: scenarioOfEntry(loadScenarioOrFailure([suite], file)) });
    if (subject && (await this.#reproduces(subject))) return [];
    // Without a file, the test makes the same runs again.
    const commandOf = (saves: boolean) =>
      file === undefined ? rerunCommand(this.#test) : replayCommandInVitest(this.#test, file, saves);
    return [
      [row.replay, commandOf(false)],
      ...(row.remedy === undefined ? [] : [[row.remedy, commandOf(true)] as const]),
    ];
  }

  async #reproduces({ scenario, origin }: CommandSubject): Promise<boolean> {
    if (origin === undefined) return scenario !== undefined && this.#repeats(scenario);
    const { suite, plan } = this.#planned;
    const place = { plan, run: origin.run, attempt: origin.attempt };
    const generated = await generate(suite, place);
    if (!this.#worker?.generates(place, digestOf(suite, generated))) return false;
    const replayed = scenario ?? generated;
    return typeof replayed === "string" || this.#repeats(replayed);
  }

  async #repeats(scenario: Scenario): Promise<boolean> {
    const { suite } = this.#planned;
    if (this.#worker === null) return false;
    const repeats = async () =>
      this.#worker!.repeats(await outsidePromiseJobs(suite, () => runToEnding(suite, scenario)));
    return this.#repeated.getOrInsertComputed(scenario, repeats);
  }
}

/** Returns the rows with a command at any depth, so that no new kind of row can escape the check. */
function rowsIn(value: unknown): readonly Row[] {
  const rows = new Map<string, Row>();
  JSON.stringify(value, (_key, one) => {
    if (typeof one?.replay === "string") rows.set(one.replay, one);
    return one;
  });
  return [...rows.values()];
}
