import { join } from "node:path";
import { displayPath } from "../../cluster/manifests/files.ts";
import { CAUSES_MAX, type FoundViolation, type ViolationGroup } from "../../harness/campaign.ts";
import { causeKeyOf } from "../../harness/cause.ts";
import type { ViolationRow } from "../../harness/result.ts";
import type { RunResult, Violation } from "../../harness/run.ts";
import type { Scenario } from "../../harness/scenario.ts";
import { type CorpusEntry, type Mismatch, scenarioOfEntry } from "../../loader/corpus.ts";
import { unlessAborted } from "../abort.ts";
import { type FoundRun, failureFileName, failureOf, fileReplayCommand } from "../failure-files.ts";
import type { ReplayCommands } from "../replay/command.ts";
import { STORY_FORMAT, storyLines } from "../replay/report.ts";
import type { RunContext } from "./suite-run.ts";

/** A scenario file with a violation that will be shrunk. */
interface FailingFile {
  readonly found: FoundRun;
  readonly mismatch: Mismatch;
  readonly cause: string;
  /** The command that replays the file itself. */
  readonly replay: string;
  occurrences: number;
}

/** A row of the result, with what distinguishes it from others. */
interface Finished {
  readonly row: ViolationRow;
  readonly cause: string;
  /** The kinds of faults and operations left after shrinking (see {@link shapeOf}); null if it was not shrunk. */
  readonly shape: string | null;
  readonly scenario: Scenario;
}

/** Collects the violations of a suite: one row of the result and one failure file for each cause. */
export class ViolationCollector {
  readonly #setting: RunContext;
  readonly #suite: string;
  readonly #commands: ReplayCommands | undefined;
  /** The lowest run of each cause so far, and its failure file. */
  readonly #early = new Map<string, { readonly property: string; readonly run: number; readonly file: string }>();
  /** The failure files of the final result. */
  readonly #written = new Set<string>();
  /** Rows of corpus files that are not shrunk, with their causes. */
  readonly #ofFiles: {
    readonly cause: string;
    readonly shape: null;
    readonly scenario: Scenario;
    row: ViolationRow;
  }[] = [];
  /** Scenario files with violations that will be shrunk. */
  readonly #unshrunk: FailingFile[] = [];

  /** @param commands without it, rows name the failure file in their command */
  constructor(setting: RunContext, suite: string, commands?: ReplayCommands) {
    this.#setting = setting;
    this.#suite = suite;
    this.#commands = commands;
  }

  /** Whether a corpus file has a violation. */
  get isAnyOfFile(): boolean {
    return this.#ofFiles.length + this.#unshrunk.length > 0;
  }

  /** Adds a corpus file whose run was not as expected. */
  addFile(entry: CorpusEntry, mismatch: Mismatch, { verdict, hash, events }: RunResult): void {
    const scenario = scenarioOfEntry(entry);
    const violation = verdict.kind === "violated" ? verdict.violation : null;
    const cause = causeKeyOf(violation ?? mismatch);
    const same = [...this.#ofFiles, ...this.#unshrunk].find((other) => other.cause === cause);
    if (same !== undefined && "row" in same) same.row = { ...same.row, occurrences: same.row.occurrences + 1 };
    else if (same !== undefined) same.occurrences++;
    else if (entry.kind === "scenario" && violation !== null && this.#setting.shrink) {
      const found = { suite: this.#suite, bug: null, origin: null, scenario, violation, hash, events };
      const replay = this.#commandFor(entry, hash, mismatch.property === violation.property);
      this.#unshrunk.push({
        found: { ...found, modules: this.#setting.modules },
        mismatch,
        cause,
        occurrences: 1,
        replay,
      });
    } else {
      const original = entry.kind === "failure" ? entry.failure.original : null;
      const row: ViolationRow = {
        ...mismatch,
        scenarioFile: entry.kind === "failure" ? entry.file : null,
        run: null,
        occurrences: 1,
        traceHash: hash,
        eventsBefore: original?.events ?? events,
        eventsAfter: events,
        actionsBefore: countActions(original?.scenario ?? scenario),
        actionsAfter: countActions(scenario),
        shrinkExecutions: 0,
        shrinkSeconds: 0,
        replay: this.#commandFor(entry, hash, false),
      };
      this.#ofFiles.push({ cause, shape: null, row, scenario });
    }
  }

  #commandFor(entry: CorpusEntry, hash: string, shrink: boolean): string {
    return this.#commands?.forEntry(entry, hash, shrink) ?? fileReplayCommand(entry.file, this.#setting.modules);
  }

  /** Saves a generated run at once, if it is the lowest with its cause so far. */
  saveEarly(found: FoundRun, run: number): void {
    const { output, progress, modules } = this.#setting;
    const { property, explanation } = found.violation;
    const cause = causeKeyOf(found.violation);
    const before = this.#early.get(cause);
    if (before !== undefined && before.run < run) return;
    const causes = [...this.#early.values()].filter((other) => other.property === property);
    if (before === undefined && causes.length >= CAUSES_MAX) return;
    const file = this.#fileOf(found);
    if (before === undefined) progress.say(`✗ ${property}, run ${run}: ${explanation}`);
    else output.remove(before.file);
    this.#early.set(cause, { property, run, file });
    output.writeFailure(file, failureOf(found, null, fileReplayCommand(file, modules)));
  }

  /**
   * Shrinks all violations, and writes their failure files.
   *
   * @param foundBy adds the origin to a violation of a generated run
   */
  async finish(
    causes: readonly ViolationGroup[],
    foundBy: (found: FoundViolation) => FoundRun,
  ): Promise<readonly ViolationRow[]> {
    const { shrink, progress, output } = this.#setting;
    const number = causes.length + this.#unshrunk.length;
    if (number > 0 && shrink)
      progress.begin(`${this.#suite}: shrinking ${number === 1 ? "a violation" : `${number} violations`}`);
    const ofFiles = this.#unshrunk.map(async ({ found, mismatch, cause, occurrences, replay }) => {
      const { row, ...rest } = await this.#finish(found, null, occurrences);
      return { cause, ...rest, row: { ...row, ...(mismatch.property !== row.property && mismatch), replay } };
    });
    const ofRuns = causes.map(async ({ first, occurrences }) => {
      return { cause: causeKeyOf(first.violation), ...(await this.#finish(foundBy(first), first.run, occurrences)) };
    });
    const finished: Finished[] = [];
    for (const one of [...this.#ofFiles, ...(await Promise.all([...ofRuns, ...ofFiles]))]) {
      // Two causes may turn out to be the same after shrinking.
      const i = finished.findIndex(
        ({ cause, shape }) => cause === one.cause || (shape !== null && shape === one.shape),
      );
      const same = finished[i];
      if (same === undefined) finished.push(one);
      else {
        // A generated run replaces a corpus file that fails for the same cause.
        const kept = same.row.run === null ? one : same;
        finished[i] = { ...kept, row: { ...kept.row, occurrences: same.row.occurrences + one.row.occurrences } };
        if (kept === same && one.row.run !== null && one.row.scenarioFile !== null) output.remove(one.row.scenarioFile);
      }
    }
    for (const { file } of this.#early.values()) if (!this.#written.has(file)) output.remove(file);
    return Promise.all(finished.map(async ({ row, scenario }) => ({ ...row, ...(await this.#storyOf(scenario)) })));
  }

  async #storyOf(scenario: Scenario): Promise<Pick<ViolationRow, "story">> {
    const { pool, signal, progress } = this.#setting;
    if (signal.aborted) return {};
    const task = { suite: this.#suite, scenario, recorded: "", format: STORY_FORMAT, tail: 0, file: null };
    const retold = await unlessAborted(pool.run("retell", task), signal).catch((error: Error) => {
      progress.say(`! the story of a violation could not be made: ${error.message}`);
      return null;
    });
    const story = retold === null ? [] : storyLines(retold, STORY_FORMAT.width);
    return story.length === 0 ? {} : { story };
  }

  async #finish(found: FoundRun, run: number | null, occurrences: number): Promise<Omit<Finished, "cause">> {
    const { work, signal, shrink, output, modules, progress } = this.#setting;
    const task = { suite: this.#suite, scenario: found.scenario, shrink };
    const finished = await unlessAborted(work.finish(task), signal).catch((error: Error) => {
      progress.say(`! ${found.violation.property} could not be shrunk: ${error.message}`);
      return null;
    });
    const file = this.#fileOf(found);
    const replay = fileReplayCommand(file, modules);
    this.#written.add(file);
    const saved = output.writeFailure(file, failureOf(found, finished, replay));
    const { violation, scenario, hash, events } = finished ?? found;
    const shape = finished?.shrinking ? shapeOf(scenario, violation) : null;
    const row: ViolationRow = {
      property: violation.property,
      explanation: violation.explanation,
      scenarioFile: saved ? displayPath(file) : null,
      run,
      occurrences,
      traceHash: hash,
      eventsBefore: found.events,
      eventsAfter: events,
      actionsBefore: countActions(found.scenario),
      actionsAfter: countActions(scenario),
      shrinkExecutions: finished?.shrinking?.executions ?? 0,
      shrinkSeconds: finished?.shrinking?.seconds ?? 0,
      replay: this.#commands?.forViolation(found, finished) ?? (saved ? replay : null),
    };
    return { row, shape, scenario };
  }

  #fileOf({ violation, hash }: FoundRun): string {
    return join(this.#setting.failures, failureFileName({ suite: this.#suite, violation, hash }));
  }
}

/** The cause of a violation, with the kinds of faults and operations that it needs. */
function shapeOf({ faults, workload }: Scenario, violation: Violation): string {
  const kinds = [...faults, ...workload].map(({ kind }) => kind).sort();
  return [causeKeyOf(violation), ...kinds].join("\n");
}

/** The number of faults and operations. */
export function countActions({ faults, workload }: Scenario): number {
  return faults.length + workload.length;
}
