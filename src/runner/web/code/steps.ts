import type { Effect, Input, MachineTypes, Micros, ProcessId, RequestId } from "../../../../models/kernel/index.ts";
import type { NarratedLine } from "../../../engine/narration/narrator.ts";
import type { TraceEntry } from "../../../engine/simulator/trace.ts";
import { noticeKindOf } from "../../../engine/simulator/trace.ts";
import { type Probes, probesSince } from "./calls.ts";

/** A step of a process, or its start. */
export interface RecordedStep {
  readonly process: ProcessId;
  readonly atUs: Micros;
  /**
   * The data from which the page finds the code that ran in this step. A step is pure, so its state and input are kept
   * to run it again. For a boot, the record of executed statements (probes) is kept instead.
   */
  readonly how:
    | { readonly kind: "step"; readonly before: unknown; readonly input: Input<MachineTypes> }
    | { readonly kind: "boot"; readonly probes: Int32Array | null };
  /** The step that sent the message which this step received, or null. */
  readonly sender: LineOrigin | null;
  /** The previous step of the same process, or null. */
  readonly previous: RecordedStep | null;
  /** The names of the rules that the step took. A rule is a named decision of a model, such as `vote/granted`. */
  readonly notes: string[];
}

/** The step, and the effect if any, that produced a row of a run. */
export interface LineOrigin {
  readonly step: RecordedStep;
  /** The effect that the row describes, or null if the row is about the step as a whole. */
  readonly effect: Effect<MachineTypes> | null;
  /** For an answer to a client, the step that received the request. */
  readonly request?: LineOrigin | undefined;
}

/**
 * The fields of a trace line (row) that help to choose which of the statements and decisions in its step the page shows
 * as the code behind that line.
 */
export interface LineHint {
  readonly what: string;
  /** The event in which the message was sent, if the row is about a message's arrival. Otherwise null. */
  readonly sentEvent: number | null;
}

interface Request {
  readonly line: NarratedLine;
  readonly origin: LineOrigin;
}

/**
 * The minimum number of recent requests that are remembered for each process, so that the trace line of a later write
 * to the cluster can be linked to the step that requested it.
 */
const REQUESTS_MAX = 500;

/** Observes a run, and records which step produced each of its rows. */
export class StepLog {
  readonly #probes: Probes;
  readonly #last = new Map<ProcessId, RecordedStep>();
  readonly #sent = new WeakMap<object, LineOrigin>();
  readonly #requests = new Map<ProcessId, Request[]>();
  readonly #requestSteps = new Map<RequestId, LineOrigin>();
  #current: LineOrigin | null = null;
  /**
   * The number of instrumentation points (probes) that had been executed at the end of the last trace entry. It marks
   * where the record of the code that ran since then begins.
   */
  #count: number;

  constructor(probes: Probes) {
    this.#probes = probes;
    this.#count = probes.count;
  }

  /**
   * Returns the record of the functions and statements (probes) executed since the last trace entry, or null if the
   * ring buffer no longer holds them all.
   */
  probes(): Int32Array | null {
    return probesSince(this.#probes, this.#count);
  }

  /**
   * Processes a trace entry, and returns the origin of each of its lines. The origin is null for a line that no step
   * produced.
   */
  take(entry: TraceEntry, lines: readonly NarratedLine[]): readonly (LineOrigin | null)[] {
    const origin = this.#originOf(entry);
    this.#current = origin;
    this.#count = this.#probes.count;
    if (origin === null) return lines.map(() => null);
    const { process } = origin.step;
    return lines.map((one) => {
      if (one.whom === undefined || one.whom === process) return origin;
      if (one.who !== process) return this.#requestOf(one) ?? origin;
      if (origin.effect?.kind === "send") this.#remember({ line: one, origin });
      return origin;
    });
  }

  #originOf({ process, what, atUs }: TraceEntry): LineOrigin | null {
    if (process === null) return null;
    const previous = this.#last.get(process.id) ?? null;
    const begin = (how: RecordedStep["how"], sender: LineOrigin | null): LineOrigin => {
      const step = { process: process.id, atUs, how, sender, previous, notes: [] };
      this.#last.set(process.id, step);
      return { step, effect: null };
    };
    if (what.kind === "step") {
      const { input, before } = what;
      const sender = input.kind === "receive" ? this.#sent.get(input.message as object) : undefined;
      const origin = begin({ kind: "step", before, input }, sender ?? null);
      if (input.kind === "request") this.#requestSteps.set(input.id, origin);
      return origin;
    }
    if (what.kind === "lost") return this.#current;
    if (noticeKindOf(what) === "boot") return begin({ kind: "boot", probes: this.probes() }, null);
    if (what.kind !== "effect" || previous === null) return null;
    const { effect } = what;
    const origin = {
      step: previous,
      effect,
      request: effect.kind === "reply" ? this.#requestSteps.get(effect.id) : undefined,
    };
    if (effect.kind === "note") previous.notes.push(effect.name);
    if (effect.kind === "send" && typeof effect.message === "object" && effect.message !== null)
      this.#sent.set(effect.message, origin);
    return origin;
  }

  #remember(request: Request): void {
    const known = this.#requests.get(request.line.who) ?? [];
    known.push(request);
    this.#requests.set(request.line.who, known.length > 2 * REQUESTS_MAX ? known.slice(-REQUESTS_MAX) : known);
  }

  /**
   * Returns the client request that caused a write to the cluster: the client's latest request about the same object,
   * preferably with the same verb. This is needed because a write's row appears when the store commits it, but the rule
   * behind it is the client's.
   */
  #requestOf({ who, whom, what, about }: NarratedLine): LineOrigin | null {
    const verb = what.split(" ", 1)[0]!;
    let best: { readonly origin: LineOrigin; readonly score: number } | null = null;
    for (const { line, origin } of this.#requests.get(who) ?? []) {
      if (line.whom !== whom || !line.about.some((name) => about.includes(name))) continue;
      const score = (line.about[0] === about[0] ? 2 : 0) + (line.what.includes(`${verb} `) ? 1 : 0);
      if (best === null || score >= best.score) best = { origin, score };
    }
    return best?.origin ?? null;
  }
}
