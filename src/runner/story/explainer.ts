import type { MachineTypes } from "../../../models/kernel/index.ts";
import type { Property } from "../../engine/checkers/property.ts";
import { fieldsConcerning, fieldsReadBy } from "../../engine/harness/run/reads.ts";
import type { Violation } from "../../engine/harness/run/run.ts";
import { isProgramConfig } from "../../engine/harness/suite/sandbox.ts";
import type { TracedStep } from "../../engine/narration/causes.ts";
import { type Frame, framesText } from "../../engine/narration/frames.ts";
import { type NarratedLine, type Narrator, type Waiter, WEIGHT } from "../../engine/narration/narrator.ts";
import type { Replacer } from "../../engine/narration/redactor.ts";
import type { FieldRead } from "../../engine/narration/state-changes.ts";
import { mentionsName } from "../../engine/narration/text.ts";
import { noticeKindOf, type TraceEntry } from "../../engine/simulator/trace.ts";
import { describeLoadedLine } from "../loader/base-test.ts";
import { CallRecorder } from "./calls.ts";
import { ComponentNarrator, type ComponentText } from "./components.ts";
import { type Conclusion, concludeLines, concludeStep, concludeWaiting, readChangesOf } from "./conclusion.ts";
import { type Decisions, findDecisions, narrateDecision } from "./decisions.ts";
import { decisivePartOf, decisiveStepOf, inputAndEffectsOf } from "./decisive.ts";
import { describeFinalState } from "./final-state.ts";
import { mayInspect } from "./inspector.ts";
import { type Outline, Outliner } from "./outline.ts";
import { Places } from "./places.ts";
import { captureStack, framesOf } from "./stacks.ts";
import type { Story, StoryLine, StorySubject, TracedLine } from "./story.ts";
import { type StepPart, WorkLog } from "./work-log.ts";

/** The story of a violation, with the source code behind it. */
export interface Explanation {
  readonly story: readonly StoryLine[];
  /** For a liveness property: the components that should act next. */
  readonly waiting: readonly ComponentText[];
  /** The last values of the fields that the property reads, and for a stall the rest of each state. */
  readonly finalState: readonly string[];
  /** Whether the decisive step is the one after which the run could not recover. */
  readonly isStall?: true;
  /** For a safety property: the step that the violation is about. */
  readonly decisive: readonly ComponentText[];
  /** For a safety property: the last rules of the components whose steps led to the violation. */
  readonly rules: readonly ComponentText[];
  /** The code of the decisions of controllers and schedulers that the violation is about. */
  readonly outlines?: readonly Outline[];
  /** The component whose decision is the decisive step, and the function and the line of that decision. */
  readonly decided?: { readonly decidedBy: string; readonly decidedAt: string };
  /** The line of the code with which the story ends. */
  readonly conclusion?: Conclusion;
  /** The property's `FILE:LINE`. For a user's property, that is the line that creates it. */
  readonly checkedAt?: string;
  /** The function and the line that found the violation. */
  readonly checkedIn?: string;
}

export interface ExplainOptions {
  /** A replacer for JSON.stringify that hides secrets. */
  readonly concealed: Replacer | undefined;
  /** Whether to name the functions that ran in the decisive steps. See {@link CallRecorder} for the cost. */
  readonly namesCalls: boolean;
  /** Whether to do without V8's inspector. The conclusion then costs little, and is the same in every thread. */
  readonly isUninspected?: boolean | undefined;
  /** Returns the place of a property that no stack names. */
  readonly definitionOf: (property: Property<MachineTypes> | undefined) => Frame | undefined;
  /** Returns the first event after which the run cannot recover, or null if that is not known. */
  readonly findStall?: ((violation: Violation, subject: "machine" | "program") => number | null) | undefined;
}

/** The maximum number of waiting components whose functions are named. */
const CALLERS_MAX = 2;

/** The number of earlier steps of a process that show which of its functions run all the time. */
const USUAL_STEPS = 6;

/** The maximum number of processes for which an explanation says what they wait for. */
const PROCESSES_MAX = 5;

/** The age up to which the rules of a whole process are listed for the last line of a story. */
const RECENT_US = 1_000_000;

/** The number of last lines of a story that get all their places, including the rules of the receiver of a call. */
const DECISIVE_LINES = 3;

/** The number of the line about a decision, which is not among the narrated lines of the run. */
const DECISION_NUMBER = Number.MAX_SAFE_INTEGER;

/** Observes a replay, and explains its violation. */
export class Explainer {
  readonly #story: Story;
  readonly #narrator: Narrator<MachineTypes>;
  readonly #work = new WorkLog();
  readonly #places = new Places(this.#work);
  /** The stack at which the property reported the violation, or at which it last read a user's state. */
  #check: Error | undefined;

  readonly #options: ExplainOptions;
  #recorder: CallRecorder | undefined;

  constructor(story: Story, narrator: Narrator<MachineTypes>, options: ExplainOptions) {
    this.#options = options;
    this.#story = story;
    this.#narrator = narrator;
  }

  /** Runs the scenario whose trace goes to {@link take}. */
  during<Result>(run: () => Result): Result {
    return this.#work.during(run);
  }

  take(entry: TraceEntry, lines: readonly NarratedLine[]): void {
    const origin = this.#story.take(entry, lines);
    if (origin !== null && entry.what.kind !== "lost") this.#work.take(origin, lines, this.#story.requestOf);
    if (noticeKindOf(entry.what) === "violation") this.#check = captureStack();
  }

  explain(violation: Violation, property: Property<MachineTypes> | undefined): Explanation {
    try {
      return this.#explain(violation, property);
    } finally {
      this.#recorder?.close();
    }
  }

  #explain(violation: Violation, property: Property<MachineTypes> | undefined): Explanation {
    const reads = this.#readsOf(property, violation);
    const isPending = property?.kind === "eventually";
    const { causes } = this.#story;
    const decisions = findDecisions(violation, property, { narrator: this.#narrator, causes, work: this.#work });
    const { decisive: decision, waiters } = decisions;
    const part = decision?.part ?? (isPending ? null : decisivePartOf(violation, causes, this.#work));
    const declared = this.#narrator.fieldsReadBy?.(violation.property);
    const finalState =
      this.#narrator.finalState?.(declared ?? []) ?? describeFinalState(causes, this.#narrator, reads, isPending);
    const isProgram = causes.processes.some(({ config }) => isProgramConfig(config));
    const stall = (isPending && reads && this.#options.findStall?.(violation, isProgram ? "program" : "machine")) || 0;
    const lines = this.#linesOf(
      { ...violation, reads: reads ?? declared, stalledAt: isPending ? stall : undefined },
      decisions,
      part,
    );
    const check = framesOf(this.#check)[0] ?? this.#options.definitionOf(property);
    const own = property?.isImplicit ? undefined : (framesOf(property?.creation)[0] ?? check);
    const story = reads === undefined ? this.#withRules(lines) : this.#withCode(joinBroadcasts(lines), reads);
    const { outlines, conclusion: decided } = this.#outline(violation, property?.source ?? "", decisions);
    const conclusion =
      decided ??
      (reads === undefined ? this.#concludeModel(violation, property, part, waiters[0]) : undefined) ??
      concludeLines(story, isProgram, isPending);
    // The other rules of a decisive step say less about a line that describes the whole step.
    const isOfWholeStep = ({ origin }: TracedLine) => part && origin?.step === part.step && origin.effect === null;
    const source = reads === undefined ? conclusion?.frame : undefined;
    return {
      story: story.map((line, i) => (source && isOfWholeStep(lines[i]!) ? { ...line, source } : line)),
      finalState,
      ...(stall > 0 && story.some(({ isDecisive }) => isDecisive) && { isStall: true }),
      ...(conclusion && { conclusion }),
      ...(outlines.length > 0 && { outlines }),
      ...(decision &&
        decided && { decided: { decidedBy: decision.pass.worker, decidedAt: framesText([decided.frame]) } }),
      waiting: isPending && !this.#narrator.hidesProcesses ? this.#waiting(violation, waiters, reads) : [],
      rules: isPending || reads !== undefined ? [] : this.#lastRules(violation, lines, part),
      decisive:
        isPending || part === null || this.#narrator.hidesProcesses || isProgramConfig(part.step.process.config)
          ? []
          : [this.#describe(part, violation)],
      ...(own && { checkedAt: describeLoadedLine(own.file, own.line) }),
      ...(check && { checkedIn: describeCheck(check) }),
    };
  }

  /** Selects the lines of the story, and marks those of the decisive step. */
  #linesOf(
    violation: StorySubject,
    { decisive: decision, waiters }: Decisions,
    part: StepPart | null,
  ): readonly TracedLine[] {
    const evidence = { ...violation.evidence, waiting: waiters.flatMap(({ about }) => about) };
    const decisive = part ? decisiveStepOf(part, this.#work, decision !== null) : undefined;
    const has = (line: TracedLine) => decisive?.has(line) === true;
    const lines = this.#story
      .traced({ ...violation, ...(waiters.length > 0 && { evidence }), decisive })
      .map((line) => (has(line) ? { ...line, isDecisive: true } : line));
    if (decision === null || (!decision.isStall && lines.some(has))) return lines;
    const { step } = decision.part;
    const { event, atUs } = step;
    const line = { ...narrateDecision(decision), event, atUs, number: DECISION_NUMBER, isDecisive: true, step };
    const isBefore = (one: TracedLine) =>
      one.atUs < atUs || (one.atUs === atUs && (one.event < event || (one.event === event && one.who !== line.who)));
    const at = lines.findLastIndex(isBefore) + 1;
    return lines.toSpliced(at, 0, { ...line, origin: { step, effect: null, event, atUs } });
  }

  /** Finds the code of the decisions, and the line of the decisive one. */
  #outline(violation: Violation, source: string, { decisive, all }: Decisions) {
    const describe = (recorder: CallRecorder | null) => {
      const outliner = new Outliner(violation, source, this.#work, this.#places, recorder);
      const outlines = all.slice(0, CALLERS_MAX).flatMap((one) => outliner.outline(one) ?? []);
      return { outlines, conclusion: decisive === null ? undefined : outliner.conclude(decisive) };
    };
    if (all.length === 0 || this.#options.isUninspected || !mayInspect()) return describe(null);
    try {
      this.#recorder ??= new CallRecorder();
    } catch {
      // Node's permission model, for example, forbids the inspector.
      return describe(null);
    }
    return describe(this.#recorder);
  }

  #concludeModel(
    { atUs }: Violation,
    property: Property<MachineTypes> | undefined,
    part: StepPart | null,
    waiter: Waiter | undefined,
  ): Conclusion | undefined {
    if (part === null) return waiter && concludeWaiting(waiter, this.#work, this.#places);
    const followsValue = property !== undefined && !this.#options.isUninspected;
    const fields = followsValue ? fieldsConcerning(property, this.#story.causes.processes, atUs) : [];
    return concludeStep(part, fields, this.#work, this.#places);
  }

  #describe(part: StepPart, { atUs }: Violation): ComponentText {
    const heading = new ComponentNarrator(this.#work, this.#places, atUs).headingOf(part);
    return { heading, facts: inputAndEffectsOf(part, this.#work, this.#options.concealed), calls: this.#callsOf(part) };
  }

  #callsOf(part: StepPart): readonly string[] {
    if (!this.#options.namesCalls || part.step.given === null) return [];
    try {
      this.#recorder ??= new CallRecorder();
      return this.#recorder.describe(part, this.#story.causes.stepsBefore(part.step, USUAL_STEPS));
    } catch (error) {
      // Node's permission model, for example, forbids the inspector.
      return [`not known, because the inspector failed: ${String(error)}`];
    }
  }

  #readsOf(property: Property<MachineTypes> | undefined, { atUs }: Violation): readonly FieldRead[] | undefined {
    if (property === undefined || this.#narrator.shownState === undefined) return undefined;
    const stacks: Error[] = [];
    const reads = fieldsReadBy(property, this.#story.causes.processes, atUs, () => {
      if (stacks.length < 200) stacks.push(captureStack());
    });
    if (framesOf(this.#check).length === 0) this.#check = stacks.findLast((stack) => framesOf(stack).length > 0);
    return reads;
  }

  /** Without waiters, describes the processes that the property reads or names, starting with the one it read last. */
  #waiting(
    { explanation, atUs }: Violation,
    waiters: readonly Waiter[],
    reads?: readonly FieldRead[],
  ): ComponentText[] {
    const narrator = new ComponentNarrator(this.#work, this.#places, atUs);
    if (waiters.length > 0)
      return waiters.map((waiter, i) => {
        const step = this.#work.on(waiter.process, waiter)?.last;
        const calls = step === undefined || i >= CALLERS_MAX ? [] : this.#callsOf({ step, span: waiter });
        return { ...narrator.ofWaiter(waiter), calls };
      });
    const { causes } = this.#story;
    const { processes } = causes;
    const read = (reads ?? []).flatMap(({ process }) => processes.filter(({ id }) => id === process));
    const named = processes.filter(({ id }) => mentionsName(id, explanation));
    const others = processes.length <= PROCESSES_MAX ? processes : [];
    const shown = [...new Set([...read, ...named, ...others])].slice(0, PROCESSES_MAX);
    return shown.map((process) => narrator.ofProcess(process, causes.timersOf(process.id)));
  }

  /** The last rules behind the decisive step and, unless it is about an object, the last line. */
  #lastRules({ atUs }: Violation, lines: readonly TracedLine[], decisive: StepPart | null): readonly ComponentText[] {
    const parts = decisive === null ? [] : [decisive];
    const origin = lines.findLast((line) => line.origin !== undefined && line.weight > WEIGHT.plumbing)?.origin;
    if (origin !== undefined && parts.every(({ span }) => span.subject === "")) {
      const span = this.#work.spanOf(origin.step, origin.effect ?? -1);
      // A whole process has mostly taken unrelated rules since an older step.
      if (span.subject !== "" || atUs - origin.atUs < RECENT_US) parts.push({ step: origin.step, span });
    }
    const narrator = new ComponentNarrator(this.#work, this.#places, atUs);
    const texts = parts.flatMap((part) =>
      narrator.ofRules(part.step.process.id, part.span, decisive?.step.atUs ?? atUs),
    );
    return [...new Map(texts.map((text) => [text.heading, text])).values()];
  }

  /** Adds the rules of the models. A place that an earlier line has is repeated only at the end of the story. */
  #withRules(lines: readonly TracedLine[]): readonly StoryLine[] {
    const shown = new Set([""]);
    return lines.map((line, i) => {
      const isLast = i >= lines.length - DECISIVE_LINES || line.isDecisive === true;
      const own = this.#places.inModel(line, isLast);
      const parts = isLast ? [own, this.#places.ofReceiver(line)] : shown.has(own) ? [] : [own];
      shown.add(own);
      return withPlace(line, parts.filter((part) => part !== "").join("; "), this.#places.sourceInModel(line, isLast));
    });
  }

  /**
   * Adds the lines of a user's code, and joins the lines of each step. A place that an earlier line has is repeated only
   * for a change of state, for an ignored input, and in the last step.
   */
  #withCode(lines: readonly TracedLine[], reads: readonly FieldRead[]): readonly StoryLine[] {
    const shown = new Set<string>();
    const decisive = lines.flatMap(({ isDecisive, changed = [] }) => (isDecisive ? changed : []));
    const rankOf = (path: string) => Number(!decisive.includes(path));
    return lines.map((line, i) => {
      const { step, who, whom, role, origin } = line;
      const siblings = lines.filter((other) => other.step === step && other !== line);
      const continues = who === step?.process.id && whom === undefined && isSequel(step, lines[i - 1]?.step);
      // The line about the state mostly has the place of the write, too.
      const isWrite = step?.effects[origin?.effect ?? -1]?.kind === "persist" && origin?.step === step;
      const isKnown = role !== undefined || (isWrite && siblings.some(({ changed }) => changed !== undefined));
      const place = isKnown ? "" : this.#places.inMachine(line, siblings.length === 0);
      const isIdle = siblings.length === 0 && step?.effects.length === 0;
      const isNew = !shown.has(place) || line.changed !== undefined || isIdle || step === lines.at(-1)!.step;
      shown.add(place);
      // The source of a line is that of its first field, so the fields that the decisive step changes come first.
      const read = readChangesOf(line, reads)?.sort((a, b) => rankOf(a) - rankOf(b));
      const marked = { ...line, ...(continues && { continues }), ...(read && { read }) };
      // A program changes its state somewhere in the code that the same step runs.
      const ofProgram = step && siblings.findLast(({ source }) => source)?.source;
      const source = role === undefined ? (this.#places.sourceInMachine(marked) ?? ofProgram) : undefined;
      return withPlace(marked, isNew ? place : "", source);
    });
  }
}

/** Whether a step is the last one again. A program takes several steps at one time to handle a request. */
function isSequel(step: TracedStep, last: TracedStep | undefined): boolean {
  const { process, atUs, given } = step;
  const isOwn = given !== null && "input" in given && given.input.kind !== "request";
  return (
    step === last || (isOwn && isProgramConfig(process.config) && last?.process.id === process.id && last.atUs === atUs)
  );
}

function describeCheck({ name, file, line }: Frame): string {
  const place = describeLoadedLine(file, line);
  return name === "" ? place : `${name} (${place})`;
}

/** Joins consecutive lines of one step that differ only in their receiver, such as those about lost messages. */
function joinBroadcasts(lines: readonly TracedLine[]): readonly TracedLine[] {
  const joined: TracedLine[] = [];
  for (const line of lines) {
    const last = joined.at(-1);
    const isSame = last?.step === line.step && last?.who === line.who && last.what === line.what;
    if (!isSame || last.whom === undefined || line.whom === undefined) joined.push(line);
    else joined[joined.length - 1] = { ...last, whom: `${last.whom}, ${line.whom}` };
  }
  return joined;
}

/** Returns a line as plain data, with its place in the code. */
function withPlace(traced: TracedLine, place: string, source: Frame | undefined): StoryLine {
  const { step: _step, origin: _origin, affected: _affected, access: _access, ...line } = traced;
  return { ...(source && { source }), ...line, ...(place !== "" && { place }) };
}
