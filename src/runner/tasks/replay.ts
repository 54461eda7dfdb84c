import { closeSync, openSync, renameSync, rmSync, writeSync } from "node:fs";
import { dirname } from "node:path";
import type { MessagePort } from "node:worker_threads";
import { describeFsError } from "../../cluster/manifests/files.ts";
import { describeError } from "../../harness/campaign.ts";
import { DivergenceFinder } from "../../harness/failure.ts";
import { type RunResult, runScenario } from "../../harness/run.ts";
import type { AnySuite } from "../../harness/suite.ts";
import { isReplaceable, makeDirectory, temporaryPathOf } from "../../loader/writing.ts";
import type { Redactor } from "../../narration/redactor.ts";
import { Story, type StoryLine, withNote } from "../../narration/story.ts";
import { truncateMiddle } from "../../narration/text.ts";
import { createLineWriter, type LineFormat, narrationOf } from "../../narration/trace-lines.ts";
import type { TraceEntry, TraceLine } from "../../simulator/trace.ts";
import { redactedViolation, redactorFor } from "./redaction.ts";
import type { ScenarioTask } from "./tasks.ts";

/** A scenario to run again, and what to keep of its trace. */
export interface ReplayTask extends ScenarioTask {
  /** The recorded hashes of its events; empty if there are none. */
  readonly recorded: string;
  readonly format: LineFormat;
  /** How many of the last lines to return. */
  readonly tail: number;
  /** The file for the whole trace; null for none. */
  readonly file: string | null;
}

/** The result of a run, or the error that ended it. */
export type RunOutcome =
  | { readonly kind: "ended"; readonly result: RunResult }
  | { readonly kind: "fault"; readonly message: string };

/** The outcome of a run, in numbers and in words. */
export interface ReplayResult {
  readonly outcome: RunOutcome;
  /** The events that led to the violation; empty if there is none. */
  readonly story: readonly StoryLine[];
  readonly tail: readonly string[];
  readonly lines: number;
  /** How many lines about heartbeats and the like are not counted in `lines`. */
  readonly leftOut: number;
  /** The first event that differs from the recorded run. */
  readonly changed: TraceLine | null;
  /** Why the trace file could not be written; null if it was, or if there is none. */
  readonly fileFault: string | null;
}

/** Runs a scenario, and keeps only the requested parts of its trace. */
export function replayScenario(suite: AnySuite, { scenario, recorded, format, tail, file }: ReplayTask): ReplayResult {
  const change = new DivergenceFinder(recorded);
  const story = new Story(scenario.faults);
  const last = new Tail(tail);
  const redactor = redactorFor(suite, scenario);
  const concealed = redactor.after(suite.system(scenario).concealed);
  const shown = createLineWriter(format, concealed, (line) => last.add(line));
  const output = file === null ? null : new TraceFile(file);
  const whole =
    output === null
      ? null
      : createLineWriter({ ...format, all: true, width: 0 }, concealed, (line) => output.write(line));
  const narrate = narrationOf(suite.narrator?.(), redactor);
  const trace = {
    tell(entry: TraceEntry) {
      change.tell(entry);
      const told = narrate(entry);
      story.take(entry, told);
      shown.take(entry, told);
      whole?.take(entry, told);
    },
  };
  const outcome = redacted(
    outcomeOf(() => runScenario(suite, scenario, { trace })),
    redactor,
  );
  shown.end();
  whole?.end();
  const violation =
    outcome.kind === "ended" && outcome.result.verdict.kind === "violated" ? outcome.result.verdict.violation : null;
  return {
    outcome,
    story: violation === null ? [] : story.of(violation).map(abridgedLine),
    tail: last.lines(),
    lines: shown.count,
    leftOut: shown.leftOut,
    changed: redactor.data(change.end()),
    fileFault: output?.close() ?? null,
  };
}

function outcomeOf(run: () => RunResult): RunOutcome {
  try {
    return { kind: "ended", result: run() };
  } catch (error) {
    return { kind: "fault", message: describeError(error) };
  }
}

/** The length of a line of a story. A program may print whole documents. */
const STORY_LINE_MAX = 800;

function abridgedLine(line: StoryLine): StoryLine {
  return withNote({ ...line, what: truncateMiddle(line.what, STORY_LINE_MAX) });
}

/** An error, or the user's own explanation of a violation, may quote a secret. */
function redacted(outcome: RunOutcome, redactor: Redactor): RunOutcome {
  if (outcome.kind === "fault") return { ...outcome, message: redactor.text(outcome.message) };
  const { result } = outcome;
  if (result.verdict.kind !== "violated") return outcome;
  const violation = redactedViolation(result.verdict.violation, redactor);
  return { ...outcome, result: { ...result, verdict: { kind: "violated", violation } } };
}

/** Keeps the last lines of a long trace. */
class Tail {
  readonly #most: number;
  #lines: string[] = [];

  constructor(most: number) {
    this.#most = most;
  }

  add(line: string): void {
    if (this.#most === 0) return;
    this.#lines.push(line);
    if (this.#lines.length >= 2 * this.#most + 1000) this.#lines = this.#lines.slice(-this.#most);
  }

  lines(): readonly string[] {
    return this.#most === 0 ? [] : this.#lines.slice(-this.#most);
  }
}

/** Characters that are written or sent at a time. */
const CHUNK = 65_536;

/** A file that is written line by line, and gets its name when it is complete. */
class TraceFile {
  readonly #file: string;
  /** The file to write to until then; `#file` itself if that is a pipe or a terminal. */
  readonly #part: string;
  #descriptor = -1;
  #chunk = "";
  #fault: string | null = null;

  constructor(file: string) {
    this.#file = file;
    this.#part = isReplaceable(file) ? temporaryPathOf(file) : file;
    this.#attempt(() => {
      if (this.#part !== file) makeDirectory(dirname(file));
      this.#descriptor = openSync(this.#part, "w");
    });
  }

  write(line: string): void {
    this.#chunk += `${line}\n`;
    if (this.#chunk.length >= CHUNK) this.#flush();
  }

  /** Returns why the file could not be written, or null. */
  close(): string | null {
    this.#flush();
    if (this.#descriptor >= 0) this.#attempt(() => closeSync(this.#descriptor));
    if (this.#part !== this.#file)
      if (this.#fault === null) this.#attempt(() => renameSync(this.#part, this.#file));
      else rmSync(this.#part, { force: true });
    return this.#fault;
  }

  #flush(): void {
    const bytes = Buffer.from(this.#chunk);
    this.#chunk = "";
    this.#attempt(() => {
      for (let from = 0; from < bytes.length; ) from += writeSync(this.#descriptor, bytes, from);
    });
  }

  #attempt(action: () => void): void {
    if (this.#fault !== null) return;
    try {
      action();
    } catch (error) {
      this.#fault = describeFsError(error);
    }
  }
}

/** A scenario to run again, while its trace is sent to a port. */
export interface StreamTask extends ScenarioTask {
  readonly format: LineFormat;
  readonly port: MessagePort;
  /** A 32-bit counter of the chunks that the receiver has printed. */
  readonly taken: SharedArrayBuffer;
}

export interface StreamResult {
  /** How many chunks were sent. */
  readonly chunks: number;
}

/** Chunks that may wait for the receiver. A slow reader slows the run down, so that memory does not fill. */
const CHUNKS_MAX = 4;

/** Runs a scenario, and sends its trace. */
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
  const redactor = redactorFor(suite, scenario);
  const lines = createLineWriter(format, redactor.after(suite.system(scenario).concealed), (line) => {
    chunk += `${line}\n`;
    if (chunk.length >= CHUNK) flush();
  });
  const narrate = narrationOf(suite.narrator?.(), redactor);
  const trace = { tell: (entry: TraceEntry) => lines.take(entry, narrate(entry)) };
  outcomeOf(() => runScenario(suite, scenario, { trace }));
  lines.end();
  flush();
  port.close();
  return { chunks };
}
