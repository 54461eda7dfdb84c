import { join } from "node:path";
import process from "node:process";
import type { MessagePort } from "node:worker_threads";
import type { MachineTypes } from "../../../models/kernel/index.ts";
import type { Property } from "../../engine/checkers/property.ts";
import { describeError } from "../../engine/harness/campaign/campaign.ts";
import { DivergenceFinder } from "../../engine/harness/results/failure.ts";
import { runAudited } from "../../engine/harness/run/audit.ts";
import { errorNameOf, type RunError } from "../../engine/harness/run/condition-error.ts";
import type { RunResult, Violation } from "../../engine/harness/run/run.ts";
import type { Scenario } from "../../engine/harness/suite/scenario.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import type { Frame } from "../../engine/narration/frames.ts";
import type { Narrator } from "../../engine/narration/narrator.ts";
import { PlainNarrator } from "../../engine/narration/plain.ts";
import type { Redactor } from "../../engine/narration/redactor.ts";
import { truncateMiddle } from "../../engine/narration/text.ts";
import { createLineWriter, type LineFormat, type LineWriter, narrationOf } from "../../engine/narration/trace-lines.ts";
import type { BeforeEvent, TraceLine } from "../../engine/simulator/trace.ts";
import { pathExists, readSource } from "../../os/own-files.ts";
import { PROJECT_ROOT } from "../files/project.ts";
import { CHUNK_LENGTH, StreamedFile } from "../files/writing.ts";
import { Explainer, type ExplainOptions } from "../story/explainer.ts";
import type { ToldStory } from "../story/full-story.ts";
import { findStall } from "../story/recovery.ts";
import { Story, type StoryLine, storyEndOf, withNote } from "../story/story.ts";
import { locateProperty } from "../web/code/sources.ts";
import { redacted, redactorFor } from "./redaction.ts";
import type { ScenarioTask } from "./tasks.ts";

/**
 * The line format for a story (the events that led to a violation) in a report, where the reader's terminal width is
 * unknown.
 */
export const STORY_FORMAT: LineFormat = { json: false, all: false, width: 116 };

/** A scenario to run again, and what to keep of its trace. By default, that is only the story. */
export interface ReplayTask extends ScenarioTask {
  /** The event hashes of the recorded run, to compare the replay with. */
  readonly recorded?: string | undefined;
  readonly format?: LineFormat;
  /** The number of trace lines to return from the end of the run. */
  readonly tail?: number;
  /** The file to write the whole trace to. */
  readonly file?: string | null;
  /** Whether to name the functions that ran in the decisive steps. That slows down the thread's later runs. */
  readonly namesCalls?: boolean;
  /** Whether the story does without V8's inspector. */
  readonly isUninspected?: boolean;
  /** Only for a task in this thread, because a function cannot be sent to a worker. */
  readonly beforeEvent?: BeforeEvent;
}

/** The result of a run, or the error that ended it. */
export type RunOutcome =
  { readonly kind: "ended"; readonly result: RunResult } | ({ readonly kind: "fault" } & RunError);

/** The result of a replay: the run's outcome, and the requested parts of its trace. */
export interface ReplayResult extends ToldStory {
  readonly outcome: RunOutcome;
  readonly tail: readonly string[];
  readonly lines: number;
  /** The number of hidden lines, such as heartbeats, which are not counted in `lines`. */
  readonly leftOut: number;
  /** The first event that differs from the recorded run. */
  readonly changed: TraceLine | null;
  /** Why the trace file could not be written; null if it was, or if there is none. */
  readonly fileFault: string | null;
}

/** Runs a scenario, and keeps only the requested parts of its trace. */
export function replayScenario(suite: AnySuite, task: ReplayTask): ReplayResult {
  const { scenario, recorded = "", format = STORY_FORMAT, tail = 0, file = null } = task;
  const divergence = new DivergenceFinder(recorded);
  const isScripted = scenario.schedule.kind === "script";
  const narrator: Narrator<MachineTypes> = suite.narrator?.() ?? new PlainNarrator();
  const redactor = redactorFor(suite, scenario, false);
  const concealed = redactor.after(suite.system(scenario).concealed);
  // Node's own coverage uses the same counters.
  const namesCalls = task.namesCalls === true && !process.env["NODE_V8_COVERAGE"];
  const options: ExplainOptions = {
    concealed,
    namesCalls,
    definitionOf,
    isUninspected: task.isUninspected,
    // The runs of that search would stop at the user's breakpoints.
    findStall: task.beforeEvent ? undefined : (violation, subject) => findStall(suite, scenario, violation, subject),
  };
  const explainer = new Explainer(new Story(scenario.faults, isScripted), narrator, options);
  let last: string[] = [];
  const shown = createLineWriter(format, concealed, (line) => {
    if (tail > 0 && last.push(line) >= 2 * tail + 1000) last = last.slice(-tail);
  });
  const output = file === null ? null : new StreamedFile(file);
  const whole =
    output && createLineWriter({ ...format, all: true, width: 0 }, concealed, (line) => output.write(`${line}\n`));
  const recorders = suite.overviews?.() ?? [];
  const take: Take = (entry, told) => {
    for (const recorder of recorders) recorder.take(entry);
    divergence.tell(entry);
    explainer.take(entry, told);
    shown.take(entry, told);
    whole?.take(entry, told);
  };
  const outcome = explainer.during(() => runNarrated(suite, scenario, redactor, take, narrator, task.beforeEvent));
  shown.end();
  whole?.end();
  const violation = violationOf(outcome);
  const property = suite.properties.find(({ id }) => id === violation?.property);
  const { story = [], ...more } = violation === null ? {} : explainer.explain(violation, property);
  const subjects = violation && narrator.subjects?.(redactor.data(scenario), violation.explanation);
  const overviews = violation ? recorders.flatMap((recorder) => recorder.until(storyEndOf(violation)) ?? []) : [];
  return {
    outcome,
    ...(overviews.length > 0 && { overviews }),
    ...(subjects && { subjects }),
    story: story.map(abridgeLine),
    ...redactor.data(more),
    isScripted,
    tail: last.slice(-tail),
    lines: shown.count,
    leftOut: shown.leftOut,
    changed: redactor.data(divergence.end()),
    fileFault: output?.close() ?? null,
  };
}

export function violationOf(outcome: RunOutcome): Violation | null {
  return outcome.kind === "ended" && outcome.result.verdict.kind === "violated"
    ? outcome.result.verdict.violation
    : null;
}

type Take = LineWriter["take"];

/** Runs a scenario, and passes each entry of its trace with its narration to `take`. */
function runNarrated(
  suite: AnySuite,
  scenario: Scenario,
  redactor: Redactor,
  take: Take,
  narrator = suite.narrator?.(),
  beforeEvent?: BeforeEvent,
): RunOutcome {
  const narrate = narrationOf(narrator, redactor);
  try {
    const result = runAudited(suite, scenario, {
      trace: { tell: (entry) => take(entry, narrate(entry)), beforeEvent },
    });
    return { kind: "ended", result: redacted(suite, { scenario }, result) };
  } catch (error) {
    return { kind: "fault", message: redactor.text(describeError(error)), errorName: errorNameOf(error) };
  }
}

/** Returns the place of a built-in property's definition, whose id is its path, or undefined for any other property. */
function definitionOf(property: Property<MachineTypes> | undefined): Frame | undefined {
  const path = `properties/${property?.id}.ts`;
  const file = join(PROJECT_ROOT, path);
  if (property === undefined || !pathExists(file)) return undefined;
  const line = locateProperty([{ path, text: readSource(file) }], property)?.line ?? 1;
  return { name: "", file: path, line };
}

/** The maximum length of a line in a story. A limit is needed because a program may print whole documents. */
const STORY_LINE_MAX = 2000;

function abridgeLine(line: StoryLine): StoryLine {
  return withNote({ ...line, what: truncateMiddle(line.what, STORY_LINE_MAX) });
}

/** A scenario to run again, while its trace is sent to a port. */
export interface StreamTask extends ScenarioTask {
  readonly format: LineFormat;
  readonly port: MessagePort;
  /** A 32-bit counter of the chunks that the receiver has printed. */
  readonly taken: SharedArrayBuffer;
}

export interface StreamResult {
  readonly chunks: number;
}

/**
 * The maximum number of chunks that may wait for the receiver. A slow reader slows the run down, so that memory does
 * not fill up.
 */
const CHUNKS_MAX = 4;

/** Runs a scenario, and sends its trace to the task's port in chunks. */
export function streamTrace(suite: AnySuite, { scenario, format, port, taken }: StreamTask): StreamResult {
  const acknowledged = new Int32Array(taken);
  let chunks = 0;
  let chunk = "";
  const flush = () => {
    if (chunk === "") return;
    port.postMessage(chunk);
    chunk = "";
    chunks++;
    for (let seen = Atomics.load(acknowledged, 0); chunks - seen >= CHUNKS_MAX; seen = Atomics.load(acknowledged, 0))
      Atomics.wait(acknowledged, 0, seen);
  };
  const redactor = redactorFor(suite, scenario, false);
  const lines = createLineWriter(format, redactor.after(suite.system(scenario).concealed), (line) => {
    chunk += `${line}\n`;
    if (chunk.length >= CHUNK_LENGTH) flush();
  });
  runNarrated(suite, scenario, redactor, (entry, told) => lines.take(entry, told));
  lines.end();
  flush();
  port.close();
  return { chunks };
}
