import type { Effect, Input, MachineTypes, Micros, ProcessId, RequestId } from "../../../../models/kernel/index.ts";
import type { NarratedLine } from "../../../engine/narration/narrator.ts";
import type { TraceEntry } from "../../../engine/simulator/trace.ts";
import { type Probes, probesSince } from "./calls.ts";

/** A step of a process, or its start. */
export interface RecordedStep {
  readonly process: ProcessId;
  readonly atUs: Micros;
  /** A step is pure, so it can run again. A start keeps its probes. */
  readonly how:
    | { readonly kind: "step"; readonly before: unknown; readonly input: Input<MachineTypes> }
    | { readonly kind: "boot"; readonly probes: Int32Array | null };
  /** The step that sent its message. */
  readonly sender: LineOrigin | null;
  /** The step before it, of the same process. */
  readonly previous: RecordedStep | null;
  /** The names of the rules that it took. */
  readonly notes: string[];
}

/** The step that made a line of a run. */
export interface LineOrigin {
  readonly step: RecordedStep;
  /** Null: the line is about the step as a whole. */
  readonly effect: Effect<MachineTypes> | null;
  /** For an answer to a client: the step that took the request. */
  readonly request?: LineOrigin | undefined;
}

/** The part of a line that decides which rule of its step is shown. */
export interface LineHint {
  readonly what: string;
  /** Null unless the line is about the arrival of a message. */
  readonly sentEvent: number | null;
}

interface Request {
  readonly line: NarratedLine;
  readonly origin: LineOrigin;
}

/** How many requests of each process are remembered, at least. */
const REQUESTS_MAX = 500;

/** Follows a run, and knows the step behind each of its lines. */
export class StepLog {
  readonly #probes: Probes;
  readonly #last = new Map<ProcessId, RecordedStep>();
  readonly #sent = new WeakMap<object, LineOrigin>();
  readonly #requests = new Map<ProcessId, Request[]>();
  readonly #requestSteps = new Map<RequestId, LineOrigin>();
  #current: LineOrigin | null = null;
  /** The number of probes at the end of the last entry. */
  #count: number;

  constructor(probes: Probes) {
    this.#probes = probes;
    this.#count = probes.count;
  }

  /** The probes since the last entry. */
  probes(): Int32Array | null {
    return probesSince(this.#probes, this.#count);
  }

  /** Returns the origin of each line about the entry; null for a line that no step made. */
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

  #originOf({ process, what, atUs, text }: TraceEntry): LineOrigin | null {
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
    if (what.kind === "words" && text().trim() === "boot") return begin({ kind: "boot", probes: this.probes() }, null);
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
   * A write to a cluster has its line when the store commits it. The rule behind it is that of the client, so this
   * finds the client's latest request about the same object, with the same verb if there is one.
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
