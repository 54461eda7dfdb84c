import type { MachineTypes } from "../../../models/kernel/index.ts";
import type { ProcessView } from "../simulator/system.ts";
import type { Monitor, Property } from "./property.ts";

export type Mutable<T> = { -readonly [K in keyof T]: T[K] };

/**
 * The base of the test harnesses that feed scripted events to the monitor of one property, and record its verdicts. A
 * subclass adds the steps of its kind of process, and calls {@link start} in its constructor.
 */
export abstract class PropertyHarness<T extends MachineTypes> {
  /** Explanations of all violations, in their order. */
  readonly violations: string[] = [];
  reached = false;
  /** Why the property could not be decided, or null. */
  undecided: string | null = null;
  now = 0;
  protected processes: readonly Mutable<ProcessView<T>>[] = [];
  protected monitor: Monitor<T> = {};

  /** Creates the property's monitor, and shows it the boot of each process. */
  protected start(property: Property<T>, processes: readonly Mutable<ProcessView<T>>[]): void {
    this.processes = processes;
    this.monitor = property.monitor({
      processes,
      now: () => this.now,
      violate: (explanation) => this.violations.push(explanation),
      reach: () => {
        this.reached = true;
      },
      undecided: (reason) => {
        this.undecided ??= reason;
      },
    });
    for (const process of processes) this.monitor.onBoot?.(process);
  }

  send(from: string, to: string, message: T["message"]): this {
    this.monitor.onSend?.(this.process(from), to, message);
    return this;
  }

  /** Crashes a process. Its disk keeps its current contents. */
  crash(id: string): this {
    const process = this.process(id);
    process.status = "down";
    process.incarnation++;
    this.monitor.onCrash?.(process);
    return this;
  }

  note(id: string, name: string): this {
    this.monitor.onNote?.(this.process(id), name);
    return this;
  }

  atEnd(): this {
    this.monitor.atEnd?.();
    return this;
  }

  /** The reason why the liveness property under test does not hold yet, or null if it holds. */
  get pending(): string | null {
    return this.monitor.pending?.() ?? null;
  }

  /** The first violation, or null. */
  get violated(): string | null {
    return this.violations[0] ?? null;
  }

  process(id: string): Mutable<ProcessView<T>> {
    const found = this.processes.find((process) => process.id === id);
    if (found === undefined) throw new Error(`no process ${id}`);
    return found;
  }
}
