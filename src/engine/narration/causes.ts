import type { BootReading, Effect, Input, MachineTypes, Micros, ProcessId } from "../../../models/kernel/index.ts";
import { BoundedMap } from "../simulator/bounded-map.ts";
import { isComposite } from "../simulator/collections.ts";
import type { ProcessView } from "../simulator/system.ts";
import { type AffectedInput, noticeKindOf, type TraceEntry } from "../simulator/trace.ts";

/** A step of a process, or its start. */
export interface TracedStep {
  readonly process: ProcessView<MachineTypes>;
  /** The position among all steps of the run. */
  readonly number: number;
  readonly event: number;
  readonly atUs: Micros;
  /** The arguments with which the step can be repeated. Null for an old step that is not kept. */
  given:
    | { readonly before: unknown; readonly input: Input<MachineTypes> }
    | { readonly durable: unknown; readonly reading: BootReading }
    | null;
  /** Whether `given` outlasts the most recent steps. */
  isKept: boolean;
  /** The effect that sent the step's message or set its timer. Null if there is none, or if the step is old. */
  cause: Origin | null;
  /** The effects that have been carried out so far, in order. */
  readonly effects: Effect<MachineTypes>[];
}

/** A step, or one of its effects. */
export interface Origin {
  readonly step: TracedStep;
  /** The position of the effect among those of the step, or null for the step as a whole. */
  readonly effect: number | null;
  /** The event and the time of the effect. After a sync, they are later than those of the step. */
  readonly event: number;
  readonly atUs: Micros;
}

/** The number of recent steps whose causes and arguments are remembered. This bounds the memory of a long run. */
const STEPS_MAX = 15_000;

/** The maximum number of steps in the chain of causes of an event. */
const DEPTH_MAX = 8;

/** The maximum number of different messages that are remembered by their value, because they are not objects. */
const VALUES_MAX = 10_000;

/** The sends of one message, by sender and receiver. */
type Sends = Map<string, Origin>;

/**
 * Finds the step behind each effect, also after a sync, and the effect behind each message and timer. It recognizes a
 * message by object identity, because the world delivers the object that was sent.
 */
export class CausalityTracker {
  readonly #sentObjects = new WeakMap<object, Sends>();
  readonly #sentValues = new BoundedMap<unknown, Sends>(VALUES_MAX);
  readonly #timers = new Map<ProcessId, Map<string, Origin>>();
  readonly #last = new Map<ProcessId, Origin>();
  readonly #recent: TracedStep[] = [];
  #count = 0;
  /** The origin of the latest entry of a process. */
  #latest: Origin | null = null;

  /** Records a trace entry. Returns its step and effect, or null if no step produced it. */
  take({ event, atUs, process, what }: TraceEntry): Origin | null {
    if (process === null) return null;
    const { id } = process;
    const notice = noticeKindOf(what);
    if (notice === "exit") this.#timers.delete(id);
    if (what.kind === "lost") return this.#last.get(id) ?? null;
    let origin: Origin;
    if (what.kind === "effect") {
      const step = this.#last.get(id)?.step ?? this.#begin(process, event, atUs, null);
      origin = { step, effect: step.effects.push(what.effect) - 1, event, atUs };
      this.#remember(id, what.effect, origin);
    } else if (what.kind === "step" || notice === "boot")
      origin = { step: this.#begin(process, event, atUs, argumentsOf(what, process)), effect: null, event, atUs };
    else if (notice === "stepResult") origin = { step: this.#last.get(id)!.step, effect: null, event, atUs };
    else return null;
    this.#last.set(id, origin);
    this.#latest = origin;
    return origin;
  }

  /** The processes that have started, in the order of the system. */
  get processes(): readonly ProcessView<MachineTypes>[] {
    return [...this.#last.values()].map(({ step }) => step.process).sort((a, b) => a.index - b.index);
  }

  /** The timers of a process that are set, each with the effect that set it. */
  timersOf(id: ProcessId): ReadonlyMap<string, Origin> {
    return this.#timers.get(id) ?? new Map();
  }

  /** The effect that has sent a message to a process, or has set its timer. */
  originOf(id: ProcessId, input: Input<MachineTypes> | AffectedInput): Origin | null {
    if (input.kind === "receive") return this.#sendsOf(input.message)?.get(`${input.from} ${id}`) ?? null;
    return input.kind === "timer" ? (this.#timers.get(id)?.get(input.name) ?? null) : null;
  }

  /** The step that ran in an event, or whose effects were carried out in it. */
  stepOf(event: number): TracedStep | null {
    if (this.#latest?.event === event) return this.#latest.step;
    return this.#recent.find((step) => step.event === event) ?? null;
  }

  /** The last step of a process at a time. */
  stepAt(id: unknown, atUs: unknown): TracedStep | null {
    return this.#recent.findLast((step) => step.atUs === atUs && step.process.id === id) ?? null;
  }

  /** The last steps of a process before one of its steps. */
  stepsBefore({ process, number }: TracedStep, count: number): readonly TracedStep[] {
    const earlier = this.#recent.filter((step) => step.process.id === process.id && step.number < number);
    return earlier.sort((a, b) => a.number - b.number).slice(-count);
  }

  /** Whether the latest step or effect was at this time. */
  isInStep(atUs: Micros): boolean {
    return this.#latest?.atUs === atUs;
  }

  /** The chain of causes of an event, with the distance of each event in it. The event itself has distance 0. */
  of(event: number): ReadonlyMap<number, number> {
    const chain = new Map([[event, 0]]);
    let step = this.stepOf(event);
    for (let depth = 0; step !== null && depth < DEPTH_MAX; depth++, step = step.cause?.step ?? null) {
      chain.set(step.event, depth);
      if (step.cause !== null && depth + 1 < DEPTH_MAX) chain.set(step.cause.event, depth + 1);
    }
    return chain;
  }

  #begin(process: TracedStep["process"], event: number, atUs: Micros, given: TracedStep["given"]): TracedStep {
    const input = given !== null && "input" in given ? given.input : null;
    const cause = input && this.originOf(process.id, input);
    if (input?.kind === "timer") this.#timers.get(process.id)?.delete(input.name);
    const step = { process, number: this.#count++, event, atUs, given, isKept: false, cause, effects: [] };
    const old = this.#recent[step.number % STEPS_MAX];
    if (old !== undefined) old.cause = null;
    if (old?.isKept === false) old.given = null;
    this.#recent[step.number % STEPS_MAX] = step;
    return step;
  }

  #remember(id: ProcessId, effect: Effect<MachineTypes>, origin: Origin): void {
    if (effect.kind === "cancelTimer") this.#timers.get(id)?.delete(effect.name);
    else if (effect.kind === "setTimer") this.#timers.getOrInsert(id, new Map()).set(effect.name, origin);
    else if (effect.kind === "send") {
      const { message, to } = effect;
      const sends = (this.#sendsOf(message) ?? new Map<string, Origin>()).set(`${id} ${to}`, origin);
      if (isComposite(message)) this.#sentObjects.set(message, sends);
      else this.#sentValues.set(message, sends);
    }
  }

  #sendsOf(message: unknown): Sends | undefined {
    return isComposite(message) ? this.#sentObjects.get(message) : this.#sentValues.get(message);
  }
}

function argumentsOf(what: TraceEntry["what"], process: TracedStep["process"]): TracedStep["given"] {
  if (what.kind === "step") return what;
  const reading = what.kind === "words" && what.notice?.kind === "boot" ? what.notice.reading : undefined;
  return reading === undefined ? null : { durable: process.recovered, reading };
}
