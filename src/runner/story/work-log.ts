import { type MachineTypes, type ProcessId, StepEffects } from "../../../models/kernel/index.ts";
import type { WorkStage } from "../../../models/kernel/turn.ts";
import type { Origin, TracedStep } from "../../engine/narration/causes.ts";
import type { NarratedLine } from "../../engine/narration/narrator.ts";
import { BoundedMap } from "../../engine/simulator/bounded-map.ts";

/** A part of a step that works on one object. The subject is "" for any other part. */
export interface Span {
  readonly subject: string;
  readonly worker: string;
  /** The position of its first effect. */
  readonly from: number;
  readonly stage: WorkStage;
}

/** A step, and its work on one object. The subject is "" for the whole step. */
export interface StepPart {
  readonly step: TracedStep;
  readonly span: Pick<Span, "subject" | "worker"> & Partial<Span>;
}

/** One sync of a controller, one attempt of the scheduler with its binding, or their reaction to one event. */
export interface Pass {
  readonly process: ProcessId;
  readonly worker: string;
  readonly subject: string;
  readonly isReaction: boolean;
  readonly parts: StepPart[];
  /** The names of the objects that it has asked to write. */
  readonly written: Set<string>;
}

/** The work of one part of a process on one object. */
export interface Work {
  last: TracedStep;
  /** The latest note of each rule, the oldest first. */
  readonly rules: Map<string, Origin>;
}

const NO_SPAN: Span = { subject: "", worker: "", from: 0, stage: "begins" };

/** The maximum number of objects for which the work of a process is remembered. The oldest is forgotten first. */
const SUBJECTS_MAX = 10_000;

/** The number of the last syncs of a component for one object that are remembered, and that of its last reactions. */
const PASSES_MAX = 3;

/** The number of steps of a long sync that are remembered, apart from its last one. */
const PARTS_MAX = 12;

/** Records the rules that the processes of a run take for each object. */
export class WorkLog {
  readonly #spans = new WeakMap<TracedStep, readonly Span[]>();
  /** The work by process, subject and worker. */
  readonly #work = new Map<ProcessId, BoundedMap<string, Map<string, Work>>>();
  /** The last passes, by {@link keyOf}. */
  readonly #passes = new BoundedMap<string, Pass[]>(SUBJECTS_MAX);
  #allPasses: readonly Pass[] | undefined;
  /** The requests whose outcome the latest step has shown. */
  #ended: { readonly step: TracedStep; readonly request: Origin }[] = [];
  #next: Span[] = [];

  /** Runs a scenario, and observes its calls of `StepEffects.workOn`. */
  during<Result>(run: () => Result): Result {
    const { prototype } = StepEffects;
    const { workOn } = prototype;
    const add = (span: Span) => this.#next.push(span);
    prototype.workOn = function (this: StepEffects<MachineTypes>, subject, worker = "", stage = "begins") {
      add({ subject: subject ?? "", worker, from: this.effects.length, stage });
    };
    try {
      return run();
    } finally {
      prototype.workOn = workOn;
    }
  }

  /**
   * Records a step that has just been taken, or an effect.
   *
   * @param lines its narration
   * @param requestOf returns the sending of a call
   */
  take(origin: Origin, lines: readonly NarratedLine[], requestOf: (call: string) => Origin | undefined): void {
    const { step, effect } = origin;
    for (const { call, about } of lines) {
      const request = call === undefined ? undefined : requestOf(call);
      if (request !== undefined) this.#takeRequest(request, about, step);
    }
    if (effect === null) {
      const spans = this.#next;
      this.#next = [];
      if (spans.some(({ subject }) => subject !== "")) this.#spans.set(step, spans);
      for (const span of [NO_SPAN, ...spans]) if (span.stage !== "reacts") this.#touch(step, span);
      for (const span of spans) if (span.worker !== "" && span.subject !== "") this.#addPart(step, span);
      return;
    }
    const note = step.effects[effect]!;
    if (note.kind !== "note") return;
    const span = this.spanOf(step, effect);
    const { rules } = this.#touch(step, span.stage === "reacts" ? NO_SPAN : span);
    step.isKept = true;
    rules.delete(note.name);
    rules.set(note.name, origin);
  }

  /** The part of a step that an effect belongs to. */
  spanOf(step: TracedStep, effect: number): Span {
    return this.#spans.get(step)?.findLast(({ from }) => from <= effect) ?? NO_SPAN;
  }

  /** The parts of a step that have effects. */
  spansWithEffects(step: TracedStep): readonly Span[] {
    const spans = [...new Set(step.effects.map((_, effect) => this.spanOf(step, effect)))];
    const ofObjects = spans.filter(({ subject, stage }) => subject !== "" && stage !== "reacts");
    return ofObjects.length > 0 ? ofObjects : [NO_SPAN];
  }

  /** The effects of a part of a pass. */
  effectsOf({ step, span }: StepPart): readonly Origin[] {
    const { event, atUs } = step;
    return step.effects.flatMap((_, effect) =>
      this.spanOf(step, effect) === span ? { step, effect, event, atUs } : [],
    );
  }

  /** The remembered passes of all components, in the order in which they began. */
  passes(): readonly Pass[] {
    const positionOf = ({ parts: [first] }: Pass) => this.#spans.get(first!.step)!.indexOf(first!.span as Span);
    this.#allPasses ??= [...this.#passes.values()]
      .flat()
      .sort((a, b) => a.parts[0]!.step.number - b.parts[0]!.step.number || positionOf(a) - positionOf(b));
    return this.#allPasses;
  }

  /** The requests that a server has committed or refused in its latest step. */
  requestsEndedIn(step: TracedStep): readonly Origin[] {
    return this.#ended.flatMap((one) => (one.step === step ? one.request : []));
  }

  /** The keys of the objects that one part of a process has worked on. */
  subjectsOf(process: ProcessId, worker: string): readonly string[] {
    return [...(this.#work.get(process) ?? [])].flatMap(([subject, workers]) => (workers.has(worker) ? [subject] : []));
  }

  /** The last step of each worker of a process on some objects. */
  named(process: ProcessId, isNamed: (subject: string) => boolean) {
    return [...(this.#work.get(process) ?? [])]
      .filter(([subject]) => subject !== "" && isNamed(subject))
      .flatMap(([subject, workers]) =>
        [...workers].map(([worker, { last }]) => ({ step: last, span: { subject, worker } })),
      );
  }

  /** The work of one part of a process on an object, or by default that of the whole process. */
  on(process: ProcessId, { subject, worker }: StepPart["span"] = NO_SPAN): Work | undefined {
    return this.#work.get(process)?.get(subject)?.get(worker);
  }

  #addPart(step: TracedStep, span: Span): void {
    const { subject, worker, stage } = span;
    const key = keyOf(step, span);
    const passes = this.#passes.get(key) ?? [];
    step.isKept = true;
    if (stage === "continues" && passes.length > 0) {
      passes.at(-1)!.parts.splice(PARTS_MAX, 1, { step, span });
      return;
    }
    const pass = { process: step.process.id, worker, subject, isReaction: stage === "reacts" };
    this.#allPasses = undefined;
    this.#passes.renew(
      key,
      [...passes, { ...pass, parts: [{ step, span }], written: new Set<string>() }].slice(-PASSES_MAX),
    );
  }

  #takeRequest(request: Origin, about: readonly string[], step: TracedStep): void {
    if (request.step !== step) this.#ended = [...this.#ended.filter((one) => one.step === step), { step, request }];
    const span = this.spanOf(request.step, request.effect ?? -1);
    const pass = this.#passes
      .get(keyOf(request.step, span))
      ?.find(({ parts }) => parts.some((one) => one.span === span));
    for (const name of about) pass?.written.add(name);
  }

  #touch(step: TracedStep, { subject, worker }: Span): Work {
    const subjects = this.#work.getOrInsertComputed(step.process.id, () => new BoundedMap(SUBJECTS_MAX));
    const workers = subjects.get(subject) ?? new Map<string, Work>();
    subjects.set(subject, workers);
    const work = workers.getOrInsertComputed(worker, () => ({ last: step, rules: new Map() }));
    work.last = step;
    return work;
  }
}

function keyOf({ process }: TracedStep, { worker, subject, stage }: Span): string {
  return `${process.id} ${worker} ${stage === "reacts"} ${subject}`;
}
