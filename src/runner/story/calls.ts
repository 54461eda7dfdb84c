/** Finds the functions that a step calls, and their results, by repeating the step under V8's inspector. */
import type { Debugger, Profiler, Runtime } from "node:inspector";
import { type MachineTypes, StepEffects } from "../../../models/kernel/index.ts";
import type { TracedStep } from "../../engine/narration/causes.ts";
import type { Frame } from "../../engine/narration/frames.ts";
import { Inspector } from "./inspector.ts";
import { captureStack, framesOf, functionAt } from "./stacks.ts";
import { repeatStep } from "./step-code.ts";
import type { StepPart } from "./work-log.ts";

/** The maximum number of functions that are named for one step. */
const FUNCTIONS_MAX = 48;
/** The number of a function's first results that are shown. */
const RESULTS_MAX = 4;
/** The number of returns after which a function counts as the body of a loop, and is no longer watched. */
const RETURNS_MAX = 20;
/** The maximum number of fields in a result that is shown. */
const FIELDS_MAX = 8;

/** The name of a function of the source. `--coverage` adds functions that begin with `$seatrial`. */
const NAME = /^(?!\$seatrial)[#\p{L}_$]/u;

/** A function of a model or of the user. */
export interface Callee {
  readonly name: string;
  readonly file: string;
  readonly scriptId: string;
  /** The position and the length of its code. */
  readonly offset: number;
  readonly length: number;
}

/**
 * Records calls with V8's precise coverage. That discards the thread's optimized code and resets the counters of any
 * other coverage tool, so it is only for a thread that seatrial has started.
 */
export class CallRecorder {
  readonly #session = new Inspector();

  constructor() {
    this.#session.ask("Profiler.enable");
    this.#session.ask("Profiler.startPreciseCoverage", { callCount: true, detailed: false });
    this.#session.ask("Debugger.enable");
    // A user's `debugger` statement must not pause the thread while nothing resumes it.
    this.#session.ask("Debugger.setBreakpointsActive", { active: false });
  }

  close(): void {
    this.#session.disconnect();
  }

  /**
   * Returns one text for each file whose functions ran: `models/raft/quorum.ts: majority → 2, hasWon → false`.
   *
   * @param usual other steps of the process. If there are too many functions, those that run there too are left out first
   */
  describe(part: StepPart, usual: readonly TracedStep[]): readonly string[] {
    const all = this.calleesOf([part]);
    let shown = all;
    if (all.length > FUNCTIONS_MAX) {
      for (const step of usual) repeatStep(step);
      const common = new Set(this.#take().map(keyOf));
      // Shared machinery is less likely to be at fault than the component's own code.
      const rankOf = (one: Callee) =>
        (one.file.startsWith("models/machinery/") ? 1 : 0) + (common.has(keyOf(one)) ? 2 : 0);
      shown = all.toSorted((a, b) => rankOf(a) - rankOf(b)).slice(0, 2 * FUNCTIONS_MAX);
    }
    const { results, order } = this.#resultsOf(part, shown);
    // Of the remaining functions, prefer those with a result to show.
    const kept = shown.toSorted((a, b) => Number(results.has(b)) - Number(results.has(a))).slice(0, FUNCTIONS_MAX);
    const textOf = (one: Callee) => (results.has(one) ? `${one.name} → ${resultsText(results.get(one)!)}` : one.name);
    const files = Map.groupBy(
      kept.sort((a, b) => order.indexOf(a) - order.indexOf(b)),
      ({ file }) => file,
    );
    const texts = [...files].map(([file, own]) => `${file}: ${[...new Set(own.map(textOf))].join(", ")}`);
    return all.length > kept.length ? [...texts, `and ${all.length - kept.length} more`] : texts;
  }

  /** Returns the named functions that run in some parts of steps. */
  calleesOf(parts: readonly StepPart[]): readonly Callee[] {
    const callees = new Map<string, Callee>();
    for (const part of parts)
      repeatPart(part, (isStart) => {
        const taken = this.#take();
        if (!isStart) for (const one of taken) callees.set(keyOf(one), one);
      });
    return [...callees.values()];
  }

  /** Returns the stack of the last return from one of some functions, apart from the returns of its own callers. */
  lastReturnOf(part: StepPart, callees: readonly Callee[]): readonly Frame[] {
    let stack: Error | undefined;
    let lastDepth = 0;
    const counts = new Map<Callee, number>();
    this.#atReturns(part, callees, (callee, frames) => {
      if (frames.length >= lastDepth) stack = captureStack();
      lastDepth = frames.length;
      return counts.set(callee, (counts.get(callee) ?? 0) + 1).get(callee)! < RETURNS_MAX;
    });
    return framesOf(stack);
  }

  /** Returns the named functions that have run since the last call. */
  #take(): readonly Callee[] {
    const { result } = this.#session.ask<Profiler.TakePreciseCoverageReturnType>("Profiler.takePreciseCoverage");
    return result.flatMap(({ scriptId, url, functions }) =>
      functions.flatMap(({ functionName, ranges }) => {
        const { count, startOffset: offset, endOffset } = ranges[0]!;
        const found = count > 0 && NAME.test(functionName) ? functionAt(url, { offset }, functionName) : null;
        return found === null ? [] : { ...found, scriptId, offset, length: endOffset - offset };
      }),
    );
  }

  /** Returns the first results of some functions. `order` is that of their first returns. */
  #resultsOf(part: StepPart, callees: readonly Callee[]) {
    const returned = new Map<Callee, (string | null)[]>();
    this.#atReturns(part, callees, (callee, frames) => {
      const values = [...(returned.get(callee) ?? []), this.#valueText(frames[0]!.returnValue)];
      returned.set(callee, values);
      return values.length <= RESULTS_MAX && values.at(-1) !== null;
    });
    const results = new Map([...returned].filter(([, values]) => values[0] !== null));
    return { results, order: [...returned.keys()] };
  }

  /**
   * Repeats a step with a breakpoint at each return of some functions.
   *
   * @param onReturn returns whether it also wants the next return of that function
   */
  #atReturns(
    part: StepPart,
    callees: readonly Callee[],
    onReturn: (callee: Callee, frames: readonly Debugger.CallFrame[]) => boolean,
  ): void {
    const breakpoints = new Map<string, Callee>();
    for (const own of Map.groupBy(callees, ({ scriptId }) => scriptId).values())
      for (const [callee, location] of this.#returnsOf(own)) {
        const set = this.#session.ask<Debugger.SetBreakpointReturnType>("Debugger.setBreakpoint", { location });
        breakpoints.set(set.breakpointId, callee);
      }
    const remove = (callee?: Callee) => {
      for (const [breakpointId, one] of breakpoints)
        if ((callee ?? one) === one && breakpoints.delete(breakpointId))
          this.#session.ask("Debugger.removeBreakpoint", { breakpointId });
    };
    const onPause = ({ params }: { params: Debugger.PausedEventDataType }) => {
      const callee = breakpoints.get(params.hitBreakpoints?.[0] ?? "");
      if (callee !== undefined && !onReturn(callee, params.callFrames)) remove(callee);
      this.#session.ask("Debugger.resume");
    };
    const activate = (active: boolean) => this.#session.ask("Debugger.setBreakpointsActive", { active });
    this.#session.on("Debugger.paused", onPause);
    repeatPart(part, activate);
    this.#session.off("Debugger.paused", onPause);
    remove();
  }

  /** @param callees functions of one script */
  #returnsOf(callees: readonly Callee[]): readonly (readonly [Callee, Debugger.Location])[] {
    const { scriptId } = callees[0]!;
    const { scriptSource } = this.#session.ask<Debugger.GetScriptSourceReturnType>("Debugger.getScriptSource", {
      scriptId,
    });
    return callees.flatMap((callee) => {
      const lines = scriptSource.slice(0, callee.offset + 1).split("\n");
      const start = { scriptId, lineNumber: lines.length - 1, columnNumber: lines.at(-1)!.length };
      const { locations } = this.#session.ask<Debugger.GetPossibleBreakpointsReturnType>(
        "Debugger.getPossibleBreakpoints",
        {
          start,
          restrictToFunction: true,
        },
      );
      return locations.filter(({ type }) => type === "return").map((location) => [callee, location] as const);
    });
  }

  /** Formats a number, a boolean, null, or a small object of these. Any other value might hold a secret. */
  #valueText(value: Runtime.RemoteObject | undefined, isField = false): string | null {
    if (value?.type === "number" || value?.type === "boolean" || value?.subtype === "null")
      return value.description ?? String(value.value);
    if (isField || value?.className !== "Object" || value.subtype !== undefined) return null;
    const { result } = this.#session.ask<Runtime.GetPropertiesReturnType>("Runtime.getProperties", {
      objectId: value.objectId,
      ownProperties: true,
    });
    const texts = result.slice(0, FIELDS_MAX + 1).map((field) => this.#valueText(field.value, true));
    if (texts.every((text) => text === "null") || texts.length > FIELDS_MAX || texts.includes(null)) return null;
    return `{${result.map(({ name }, i) => `${name}=${texts[i]}`).join(" ")}}`;
  }
}

/** Repeats a step, and reports each start and end of the part's work. */
function repeatPart({ step, span }: StepPart, onEdge: (isStart: boolean) => void): void {
  const { prototype } = StepEffects<MachineTypes>;
  const { workOn } = prototype;
  let isInside = false;
  const enter = (isNowInside: boolean) => {
    if (isNowInside !== isInside) onEdge(isNowInside);
    isInside = isNowInside;
  };
  if (span.subject === "") enter(true);
  else
    prototype.workOn = (subject, worker = "", stage) =>
      enter(subject === span.subject && worker === span.worker && (stage === "reacts") === (span.stage === "reacts"));
  try {
    repeatStep(step);
  } finally {
    prototype.workOn = workOn;
    enter(false);
  }
}

function keyOf({ scriptId, offset }: Callee): string {
  return `${scriptId} ${offset}`;
}

/** Formats the results of successive calls: `true then false`. Equal results are shown once. */
function resultsText(values: readonly (string | null)[]): string {
  const known = values.slice(0, RESULTS_MAX).filter((value) => value !== null);
  const more = known.length < values.length ? " …" : "";
  return (new Set(known).size === 1 ? known[0] : known.join(" then ")) + more;
}
