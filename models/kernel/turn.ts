import {
  type ClockReading,
  type Effect,
  type MachineTypes,
  type Micros,
  NO_EFFECTS,
  type Note,
  type ProcessId,
  type RequestId,
  type Step,
  type TimerName,
} from "./machine.ts";

/** A machine's state during a step. Its top-level fields can be assigned, but their values stay immutable. */
export type Draft<State> = { -readonly [Field in keyof State]: State[Field] };

/**
 * @internal Whether some work on an object begins a sync, prepares one that decides in a later step, continues one, or
 * only reacts to an event, such as a change of that object.
 */
export type WorkStage = "begins" | "prepares" | "continues" | "reacts";

/**
 * Collects the effects of a step in order, and holds the time at which the step happens.
 *
 * The fields use `declare`, and only the constructor assigns them. A run creates one instance for every event, and a
 * class that defines its fields before assigning them takes up to twice as long to construct.
 */
export class StepEffects<T extends MachineTypes> {
  /** The host's monotonic clock. */
  declare readonly now: Micros;
  /** The host's wall clock. */
  declare readonly wall: Micros;
  /** The effects of the step so far, in order. */
  declare readonly effects: Effect<T>[];

  constructor(clock: ClockReading) {
    this.now = clock.now;
    this.wall = clock.wall;
    this.effects = [];
  }

  /**
   * @internal Says that the next effects are work on one object, so that the story of a failure can name the rules that
   * were taken for it. A replay observes this call, which does nothing else.
   *
   * @param _subject the key of the object, or null when that work ends
   * @param _worker the part of the process that does the work, such as a controller
   */
  workOn(_subject: string | null, _worker?: string, _stage?: WorkStage): void {}

  /** Records that the step has taken a rule, for coverage and for the triggers of faults. */
  note(note: Note): void {
    this.effects.push(note);
  }

  /** Sends a message to a process. */
  send(to: ProcessId, message: T["message"]): void {
    this.effects.push({ kind: "send", to, message });
  }

  persist(record: T["record"], sync: boolean): void {
    this.effects.push({ kind: "persist", record, sync });
  }

  setTimer(name: TimerName, minUs: Micros, maxUs: Micros = minUs): void {
    this.effects.push({ kind: "setTimer", name, minUs, maxUs });
  }

  cancelTimer(name: TimerName): void {
    this.effects.push({ kind: "cancelTimer", name });
  }

  /** Answers a client's request. */
  reply(id: RequestId, response: T["response"]): void {
    this.effects.push({ kind: "reply", id, response });
  }
}

/**
 * A step of a machine in progress. The rules of a model receive the turn as an argument: they read its state, assign
 * fields, and add effects in order.
 *
 *     step(state, input) {
 *       const turn = new Turn<CounterTypes>(input, copyOf(state));
 *       if (input.kind === "request") add(turn, input);
 *       return turn.end();
 *     }
 *
 * Pass a copy of the state, because the rules mutate it. Write the copy as one object literal that names every field:
 * all states then have the same shape, and a spread of sixteen fields takes up to 50 times as long.
 */
export class Turn<T extends MachineTypes> extends StepEffects<T> {
  declare readonly state: Draft<T["state"]>;

  constructor(clock: ClockReading, state: T["state"]) {
    super(clock);
    this.state = state;
  }

  /**
   * Ends the step, and returns its result: the machine's new state and the effects collected so far. This object must
   * not be used afterwards.
   */
  end(): Step<T> {
    return { state: this.state, effects: this.effects.length === 0 ? NO_EFFECTS : this.effects };
  }
}

/**
 * Returns a version of a list in the state in which the item at `index` is safe to mutate (copy on write). The list and
 * the item are each copied at most once per step. Other lists and items keep their identity.
 *
 *     state.sessions = withDraft(before.sessions, state.sessions, index, copyOfSession);
 *
 * @param before the list before the step
 * @param list the list in the draft of the state: `before` itself, or a copy that this step has created
 */
export function withDraft<Item>(
  before: readonly Item[],
  list: readonly Item[],
  index: number,
  copyOf: (item: Item) => Item,
): readonly Item[] {
  const item = list[index]!;
  if (!before.includes(item)) return list;
  const drafts = list === before ? before.slice() : (list as Item[]);
  drafts[index] = copyOf(item);
  return drafts;
}
