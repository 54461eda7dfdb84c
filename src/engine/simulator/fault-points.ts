import type { Effect, MachineTypes, ProcessId } from "../../../models/kernel/index.ts";

/** A point in the work of a process at which a fault is injected: before or after the n-th effect of a kind. */
export interface FaultPoint {
  /** Null: whichever process gets there first. */
  readonly process: ProcessId | null;
  /** A process whose effects do not count. */
  readonly except?: ProcessId | undefined;
  readonly effect: Effect<MachineTypes>["kind"];
  /** The kind or detail of the message, the kind of the record, or the name of the timer or note. Null: any. */
  readonly detail: string | null;
  /** 1: the first such effect after the point was armed. */
  readonly nth: number;
  readonly edge: "before" | "after";
  readonly fire: (process: ProcessId) => void;
}

/** The points at which faults wait for a process. */
export class FaultPoints {
  /** Replaced at each change, because faults that fire in {@link reach} change it. */
  #armed: readonly { readonly point: FaultPoint; left: number }[] = [];
  readonly #messageDetail: (message: unknown) => string;
  readonly #messageGroup: (message: unknown) => string | null;

  /**
   * @param messageDetail the system's name for a message, beside its kind
   * @param messageGroup the name that it shares with others
   */
  constructor(
    messageDetail: (message: unknown) => string = kindOf,
    messageGroup: (message: unknown) => string | null = () => null,
  ) {
    this.#messageGroup = messageGroup;
    this.#messageDetail = messageDetail;
  }

  /** Whether any fault waits. If none does, nobody has to call {@link reach}. */
  get any(): boolean {
    return this.#armed.length > 0;
  }

  arm(point: FaultPoint): void {
    this.#armed = [...this.#armed, { point, left: point.nth }];
  }

  disarmAll(): void {
    this.#armed = [];
  }

  /** Fires the faults that wait right before or after this effect of a process. */
  reach(process: ProcessId, effect: Effect<MachineTypes>, edge: "before" | "after"): void {
    const all = this.#armed;
    for (let i = 0; i < all.length; i++) {
      const armed = all[i]!;
      const { point } = armed;
      if (point.edge !== edge) continue;
      if (point.process !== null && point.process !== process) continue;
      if (point.effect !== effect.kind || point.except === process) continue;
      if (point.detail !== null && !this.#isCalled(effect, point.detail)) continue;
      if (--armed.left > 0) continue;
      this.#disarm(armed);
      point.fire(process);
    }
  }

  #disarm(armed: object): void {
    this.#armed = this.#armed.filter((other) => other !== armed);
  }

  #isCalled(effect: Effect<MachineTypes>, detail: string): boolean {
    if (detailOf(effect) === detail) return true;
    if (effect.kind !== "send") return false;
    return this.#messageDetail(effect.message) === detail || this.#messageGroup(effect.message) === detail;
  }
}

function detailOf(effect: Effect<MachineTypes>): string {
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

/** The kind of a message, record or response: unions have one. */
function kindOf(value: unknown): string {
  return (value as { readonly kind?: string } | null)?.kind ?? "";
}
