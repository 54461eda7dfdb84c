import type { Effect, MachineTypes, ProcessId } from "../../../models/kernel/index.ts";
import { type PrintedLine, wordsOf } from "./words.ts";

type Event = Effect<MachineTypes> | PrintedLine;

/** A point in the work of a process at which a fault is injected: before or after the n-th effect of a kind. */
export interface FaultPoint {
  /** The process that must reach the point, or null for whichever process reaches it first. */
  readonly process: ProcessId | null;
  /** A process whose effects never trigger this point. */
  readonly except?: ProcessId | undefined;
  readonly effect: Event["kind"];
  /**
   * The name that the effect must match: the kind or detail of a message, the kind of a record, or the name of a timer
   * or note. A record with a field `call` also matches the first words of that field. Null matches any.
   */
  readonly detail: string | null;
  /** Words that the effect must have; see `wordsOf`. */
  readonly words?: readonly string[] | undefined;
  /**
   * The occurrence of the effect that triggers the fault. 1 means the first matching effect after the point was armed.
   */
  readonly nth: number;
  readonly edge: "before" | "after";
  /** The process that the fault ends, if any. `self` is the one that reaches the point. */
  readonly victim?: string | undefined;
  readonly fire: (process: ProcessId) => void;
}

/** The armed fault points of a world. Fires each one when a process reaches it. */
export class FaultPoints {
  /**
   * The armed points, each with the number of matching effects left until it fires. The array is replaced instead of
   * mutated, because faults that fire can change it while {@link reach} iterates over it.
   */
  #armed: readonly { readonly point: FaultPoint; left: number }[] = [];
  readonly #messageDetail: (message: unknown) => string;
  readonly #messageGroup: (message: unknown) => string | null;

  /**
   * @param messageDetail returns the system's more precise name for a message, beyond its kind
   * @param messageGroup returns the name of the group that a message belongs to, or null
   */
  constructor(
    messageDetail: (message: unknown) => string = kindOf,
    messageGroup: (message: unknown) => string | null = () => null,
  ) {
    this.#messageGroup = messageGroup;
    this.#messageDetail = messageDetail;
  }

  /** Whether any fault point is armed. If none is, callers can skip {@link reach}. */
  get any(): boolean {
    return this.#armed.length > 0;
  }

  arm(point: FaultPoint): void {
    this.#armed = [...this.#armed, { point, left: point.nth }];
  }

  disarmAll(): void {
    this.#armed = [];
  }

  /** Fires the armed faults whose point is right before or right after (`edge`) this effect of a process. */
  reach(process: ProcessId, effect: Event, edge: "before" | "after"): void {
    const all = this.#armed;
    for (let i = 0; i < all.length; i++) {
      const armed = all[i]!;
      const { point } = armed;
      if (point.edge !== edge && effect.kind !== "print") continue;
      if (!this.#matches(point, process, effect)) continue;
      if (--armed.left > 0) continue;
      this.#armed = this.#armed.filter((other) => other !== armed);
      point.fire(process);
    }
  }

  /** Whether a line of a process counts for an armed point. */
  awaits(process: ProcessId, line: PrintedLine): boolean {
    return this.#armed.some(({ point }) => this.#matches(point, process, line));
  }

  /** Returns the points that a process will reach if it carries out these effects. */
  reachedBy(process: ProcessId, effects: readonly Effect<MachineTypes>[]): readonly FaultPoint[] {
    return this.#armed.flatMap(({ point, left }) =>
      effects.filter((effect) => this.#matches(point, process, effect)).length >= left ? point : [],
    );
  }

  #matches(point: FaultPoint, process: ProcessId, effect: Event): boolean {
    if (point.process !== null && point.process !== process) return false;
    if (point.effect !== effect.kind || point.except === process) return false;
    if (point.words !== undefined) {
      const words = wordsOf(effect);
      if (!point.words.every((word) => words.includes(word))) return false;
    }
    return point.detail === null || this.#isCalled(effect, point.detail);
  }

  #isCalled(effect: Event, detail: string): boolean {
    if (detailOf(effect) === detail) return true;
    if (effect.kind === "persist") {
      const call = (effect.record as { readonly call?: unknown } | null)?.call;
      return typeof call === "string" && `${call} `.startsWith(`${detail} `);
    }
    if (effect.kind !== "send") return false;
    return this.#messageDetail(effect.message) === detail || this.#messageGroup(effect.message) === detail;
  }
}

function detailOf(effect: Event): string {
  switch (effect.kind) {
    case "send":
      return kindOf(effect.message);
    case "persist":
      return kindOf(effect.record);
    case "reply":
      return kindOf(effect.response);
    default:
      return effect.name;
  }
}

/** Returns the `kind` field of a message, record or response, or an empty string if it has none. */
function kindOf(value: unknown): string {
  return (value as { readonly kind?: string } | null)?.kind ?? "";
}
