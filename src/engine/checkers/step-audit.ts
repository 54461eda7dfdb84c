import type { Input, MachineTypes, Micros, ProcessId, RequestId } from "../../../models/kernel/index.ts";
import type { ProcessView } from "../simulator/system.ts";
import type { Monitor, MonitorContext } from "./property.ts";
import { SharedMonitor, sharedByRun } from "./shared-monitor.ts";

type WithKinds = MachineTypes & { readonly message: { readonly kind: string } };

/** A step of a process, with everything that the process sent and replied because of it. */
export interface AuditedStep<T extends MachineTypes> {
  readonly process: ProcessView<T>;
  readonly before: T["state"];
  readonly after: T["state"];
  readonly input: Input<T>;
  readonly sent: { readonly to: ProcessId; readonly message: T["message"] }[];
  readonly replies: { readonly id: RequestId; readonly response: T["response"] }[];
  /**
   * Whether no fault has changed the rate of a clock so far. After such a fault, a timer may fire early or late by the
   * local clock.
   */
  readonly clocksAreSteady: boolean;
}

/**
 * Checks one step. Returns null if the step is correct. Otherwise describes the violation, as the rest of a sentence
 * that begins with the process's id.
 */
export type StepCheck<T extends MachineTypes> = (step: AuditedStep<T>) => string | null;

/** The inputs whose steps a check examines: kinds of messages, `timer` or `request`. */
type Inputs = readonly string[] | "all";

interface Auditor<T extends MachineTypes> {
  readonly inputs: Inputs;
  readonly check: StepCheck<T>;
  readonly context: MonitorContext<T>;
}

/**
 * Collects the effects of each step, and passes the completed step to the checks when the process takes its next step.
 */
class StepAudit<T extends WithKinds> {
  readonly auditors: Auditor<T>[] = [];
  readonly feed: SharedMonitor<T>;
  readonly #byInput = new Map<string, readonly Auditor<T>[]>();
  /**
   * Three arrays indexed by process: the step whose effects are being performed, the checks that are waiting for it,
   * and its virtual time.
   */
  readonly #steps: (AuditedStep<T> | null)[];
  readonly #waiting: (readonly Auditor<T>[])[];
  readonly #takenAt: Micros[];
  #clocksAreSteady = true;

  constructor({ processes, now }: MonitorContext<T>, messages: readonly string[] | undefined) {
    this.#steps = processes.map(() => null);
    this.#waiting = processes.map(() => []);
    this.#takenAt = processes.map(() => 0);
    this.feed = new SharedMonitor<T>({
      concerns: messages === undefined ? {} : { messages },
      onStep: (process, before, after, input) => {
        const { index } = process;
        this.#audit(index);
        const auditors = this.#auditorsOf(input.kind === "receive" ? input.message.kind : input.kind);
        const clocksAreSteady = this.#clocksAreSteady;
        this.#waiting[index] = auditors;
        this.#takenAt[index] = now();
        this.#steps[index] =
          auditors.length === 0 ? null : { process, before, after, input, sent: [], replies: [], clocksAreSteady };
      },
      onSend: ({ index }, to, message) => void this.#steps[index]?.sent.push({ to, message }),
      onReply: ({ index }, id, response) => void this.#steps[index]?.replies.push({ id, response }),
      onCrash: ({ index }) => {
        this.#steps[index] = null;
      },
      onFault: (kind) => {
        if (kind === "clockRate") this.#clocksAreSteady = false;
      },
    });
  }

  #auditorsOf(input: string): readonly Auditor<T>[] {
    let auditors = this.#byInput.get(input);
    if (auditors === undefined) {
      auditors = this.auditors.filter(({ inputs }) => inputs === "all" || inputs.includes(input));
      this.#byInput.set(input, auditors);
    }
    return auditors;
  }

  #audit(index: number): void {
    const step = this.#steps[index]!;
    if (step === null) return;
    const auditors = this.#waiting[index]!;
    for (let i = 0; i < auditors.length; i++) {
      const problem = auditors[i]!.check(step);
      if (problem === null) continue;
      const { id } = step.process;
      auditors[i]!.context.violate(`${id} ${problem}`, { process: id, stepAtUs: this.#takenAt[index] });
    }
  }
}

/**
 * Returns a factory of monitors that check whole steps, so that they can also detect a message that a process failed to
 * send. A step is checked when its process takes the next one, because only then have all its effects been performed. A
 * step that is interrupted by a crash or by the end of the run is not checked.
 *
 * @param messages the kinds of sent messages that the checks need; defaults to all kinds
 */
export function stepAuditor<T extends WithKinds>(messages?: readonly string[]) {
  const auditOf = sharedByRun((context: MonitorContext<T>) => new StepAudit(context, messages));
  return (context: MonitorContext<T>, inputs: Inputs, check: StepCheck<T>): Monitor<T> => {
    const audit = auditOf(context);
    audit.auditors.push({ inputs, check, context });
    return audit.feed.with();
  };
}

/**
 * Returns a getter for the state that a check keeps per process. A process's state is recreated whenever its `epoch`
 * changes, which can be a Raft term or a boot time, for example.
 */
export function memoryByProcess<V>(make: () => V): (process: { readonly index: number }, epoch: number) => V {
  const epochs: number[] = [];
  const values: V[] = [];
  return ({ index }, epoch) => {
    if (epochs[index] !== epoch) {
      epochs[index] = epoch;
      values[index] = make();
    }
    return values[index]!;
  };
}

/**
 * The tolerance in the check that a timer does not fire early. It covers the rounding errors that can accumulate when
 * converting between virtual time and a drifting clock.
 */
const ROUNDING_US: Micros = 10;

/**
 * Whether a timer that was set at or after the local time `since` fired before `durationUs` had passed. Always false
 * once a fault has changed the rate of a clock.
 */
export function firesEarly(
  { input, clocksAreSteady }: { readonly input: { readonly now: Micros }; readonly clocksAreSteady: boolean },
  since: Micros,
  durationUs: Micros,
): boolean {
  return clocksAreSteady && input.now - since < durationUs - ROUNDING_US;
}
