import { isProgramConfig } from "../../engine/harness/suite/sandbox.ts";
import type { Origin, TracedStep } from "../../engine/narration/causes.ts";
import { type Frame, framesText } from "../../engine/narration/frames.ts";
import { codeOfStep, type StepCode } from "./step-code.ts";
import type { TracedLine } from "./story.ts";
import type { Span, WorkLog } from "./work-log.ts";

/** The maximum number of rules that are named for one step. */
const RULES_MAX = 3;

/** The maximum number of steps between the sending of a call and a line about its result. */
const CALL_STEPS_MAX = 60;

/** Names the rules and the source lines behind the lines of a story. */
export class Places {
  readonly #work: WorkLog;
  readonly #code = new Map<TracedStep, StepCode | null>();
  readonly #files = new Map<string, string>();

  constructor(work: WorkLog) {
    this.#work = work;
  }

  /** For a user's machine: the lines that changed the state, added an effect, or decided to do nothing. */
  inMachine({ step, origin, changed }: TracedLine, isOnlyLine: boolean): string {
    if (step === undefined) return "";
    const code = this.#codeOf(step);
    if (changed !== undefined) return this.#shortText(code?.ofChanges().flatMap(withCaller) ?? []);
    const { effect = null } = origin ?? {};
    const ofEffect = effect === null ? "" : this.#shortText(withCaller(this.stackOf(origin!)));
    if (origin?.step === step && effect !== null) return ofEffect;
    const isIgnored = isOnlyLine && step.effects.length === 0 && code !== null && "input" in step.given!;
    const ignored = isIgnored ? `ignored in ${this.#shortText(withCaller(code.ofLastRead())) || "its step"}` : "";
    return [ofEffect && `sent in ${ofEffect}`, ignored].filter((text) => text !== "").join("; ");
  }

  /** For a user's machine: the one line that changed the state, added an effect, or read the input last. */
  sourceInMachine({ step, origin, changed, read }: TracedLine): Frame | undefined {
    if (step === undefined) return undefined;
    if (changed !== undefined) return this.#codeOf(step)?.ofChange(read?.[0])[0];
    if (origin?.step === step && origin.effect !== null) return this.frameOf(origin);
    return this.#codeOf(step)?.ofLastRead()[0];
  }

  /** For a model: the last of the places that {@link inModel} names. */
  sourceInModel(line: TracedLine, isDecisive: boolean): Frame | undefined {
    // The line of a program may follow from a model's answer, whose source says nothing about the program.
    if (isProgramConfig(line.step?.process.config) && line.who === line.step!.process.id) return undefined;
    const { notes, isOfEffect } = this.#behind(line, isDecisive);
    const frames = (isOfEffect ? [line.origin!] : notes.slice(-RULES_MAX)).flatMap((one) => this.frameOf(one) ?? []);
    return frames.findLast(isOwnCode) ?? frames.at(-1);
  }

  /** The innermost line that added an effect, outside the machinery that all components share if there is one. */
  frameOf({ step, effect }: Pick<Origin, "step" | "effect">): Frame | undefined {
    const frames = this.stackOf({ step, effect });
    return step.effects[effect!]?.kind === "note" ? frames[0] : (frames.find(isOwnCode) ?? frames[0]);
  }

  /**
   * For a model: the rules of the step behind a line, or else the line that added its effect.
   *
   * @param isDecisive whether to name the line that sent a message. That is mostly the same for all messages of a model
   */
  inModel(line: TracedLine, isDecisive: boolean): string {
    const { notes, isOfEffect, span } = this.#behind(line, isDecisive);
    if (!isOfEffect) return this.#rulesText(notes) || (span?.worker ? `${span.worker}, for ${span.subject}` : "");
    return framesText(withCaller(this.stackOf(line.origin!).filter(isOwnCode)));
  }

  /** Returns the rules behind a line of a model, and whether the line that added its effect says more than they do. */
  #behind({ origin }: TracedLine, isDecisive: boolean): { notes: readonly Origin[]; isOfEffect?: true; span?: Span } {
    if (origin === undefined) return { notes: [] };
    const { step, effect } = origin;
    if (effect === null) return { notes: notesOf(step) };
    const span = this.#work.spanOf(step, effect);
    const notes = notesOf(step).filter((note) => this.#work.spanOf(step, note.effect!) === span);
    if (span.worker !== "") return { notes, span };
    // A span is about one object, but the later rules of a whole step may be about something else.
    const own = span.subject === "" ? notes.filter((note) => note.effect! < effect) : notes;
    const isSend = step.effects[effect]!.kind === "send";
    return isSend && (own.length > 0 || !isDecisive) ? { notes: own } : { notes: [], isOfEffect: true };
  }

  /** The rules that the receiver of a call took for it, such as those of an API server for a write. */
  ofReceiver({ step, origin, whom, call }: TracedLine): string {
    if (call === undefined || step === origin?.step) return "";
    const notes: Origin[] = [];
    let at: TracedStep | undefined = step;
    for (let i = 0; at !== undefined && at !== origin?.step && i < CALL_STEPS_MAX; i++, at = at.cause?.step)
      if (at.process.id === whom) notes.unshift(...notesOf(at));
    return at !== origin?.step || notes.length === 0 ? "" : `in ${whom}: ${this.#rulesText(notes)}`;
  }

  /** A rule with its place: `vote/granted in grantVote (models/raft/vote.ts:85)`. */
  ofRule({ step, effect }: Origin, callersMax = 0): string {
    const { name } = step.effects[effect!] as { readonly name: string };
    const [frame, ...callers] = this.stackOf({ step, effect });
    if (frame === undefined) return name;
    const names = [...new Set(callers.flatMap((caller) => caller.name || []))].slice(0, callersMax);
    const called = names.length === 0 ? "" : `, called by ${names.join(", by ")}`;
    // The file says which model the rule belongs to.
    return `${name.split("/").slice(-2).join("/")} in ${framesText([frame])}${called}`;
  }

  /** The stack that added an effect, with the innermost frame first. */
  stackOf({ step, effect }: Pick<Origin, "step" | "effect">): readonly Frame[] {
    return this.#codeOf(step)?.ofEffect(effect!) ?? [];
  }

  /** Formats frames with the names of their files alone, unless two files have the same name. */
  #shortText(frames: readonly Frame[]): string {
    const shorten = (frame: Frame) => {
      const name = frame.file.slice(frame.file.lastIndexOf("/") + 1);
      return this.#files.getOrInsert(name, frame.file) === frame.file ? { ...frame, file: name } : frame;
    };
    return framesText(frames.map(shorten));
  }

  #rulesText(notes: readonly Origin[]): string {
    return [...new Set(notes.map((note) => this.ofRule(note)))].slice(-RULES_MAX).join(", ");
  }

  #codeOf(step: TracedStep): StepCode | null {
    return this.#code.getOrInsertComputed(step, codeOfStep);
  }
}

export function isOwnCode({ file }: Pick<Frame, "file">): boolean {
  return !file.includes("models/machinery/");
}

function notesOf(step: TracedStep): readonly Origin[] {
  const { event, atUs } = step;
  return step.effects.flatMap(({ kind }, effect) => (kind === "note" ? [{ step, effect, event, atUs }] : []));
}

/**
 * Returns the innermost frame of a stack after that of its caller, because it may be a helper that all rules share. The
 * outermost function only dispatches, so it is left out as a caller.
 */
function withCaller(stack: readonly Frame[]): readonly Frame[] {
  return stack.slice(0, stack.length > 2 ? 2 : 1).reverse();
}
