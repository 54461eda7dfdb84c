/** Shows the events of an execution to monitors, as the simulator would, but mostly once in each round. */
import { type Input, type MachineTypes, NO_EFFECTS } from "../../../models/kernel/index.ts";
import type { Monitor, MonitorContext, Property } from "../checkers/property.ts";
import { ObserverDispatch } from "../simulator/dispatch.ts";
import { firstEffects } from "../simulator/script/agenda.ts";
import type { ProcessView } from "../simulator/system.ts";
import { mix } from "../walks/frontier.ts";
import type { CallRecorder, Environment } from "./environment.ts";
import type { PathEvent } from "./execution.ts";
import { digestOf } from "./fields.ts";
import type { ProcessVersion } from "./process.ts";

type AnyMonitor = Monitor<MachineTypes>;

export interface JudgingOptions {
  /** The number of first events that an earlier execution has had too. */
  readonly known: number;
  /** Whether all monitors see each new step. A violation may last for only a part of a round. */
  readonly seesAllSteps: boolean;
  /** Replaces the states in the views of the processes. Monitors that skip steps still get the originals in `onStep`. */
  readonly wrap?: (state: unknown) => unknown;
}

/** A process as monitors see it. */
class View implements ProcessView<MachineTypes> {
  readonly id: string;
  readonly index: number;
  readonly host: string;
  readonly config: unknown;
  readonly machine: unknown;
  readonly isScreened = true;
  status: ProcessVersion["status"] = "down";
  incarnation = 0;
  state: unknown = null;
  effects: PathEvent["effects"] = NO_EFFECTS;
  version: ProcessVersion | null = null;
  /** The state at the last look of the monitors that skip steps, and the last input since then. */
  shown: unknown = null;
  unshown: Input<MachineTypes> | null = null;
  readonly #durableFields: readonly string[];

  constructor({ system, machines }: Environment, index: number) {
    ({ id: this.id, host: this.host, config: this.config, machine: this.machine } = system.processes[index]!);
    this.index = index;
    this.#durableFields = machines[index]!.durableFields;
  }

  get durable(): unknown {
    return this.version?.currentDisk(this.#durableFields).durable;
  }
}

/** The monitors of one execution. */
export class Review {
  isSuspect = false;
  /** A hash of the history up to its last answer. */
  answeredHistory = 0;
  readonly ofHistory: AnyMonitor[] = [];
  readonly #ofLiveness: { readonly property: Property<MachineTypes>; readonly monitor: AnyMonitor }[] = [];
  /** The monitors without a memory, those with a memory that may skip steps, and those that must see everything. */
  readonly #stateless: AnyMonitor[] = [];
  readonly #skipping: AnyMonitor[] = [];
  readonly #exact: AnyMonitor[] = [];
  readonly #dispatch: ObserverDispatch<MachineTypes>;
  readonly #system: Environment["system"];
  readonly #views: readonly View[];
  /** The processes that have taken steps since the last look, in the order of their last ones. */
  readonly #stepped: View[] = [];
  readonly #calls: CallRecorder | undefined;
  readonly #options: JudgingOptions;
  /** The number of events that the monitors have seen. */
  #shown = 0;
  #history = 0;
  #nowUs = 0;
  #isNew = false;

  constructor(environment: Environment, properties: readonly Property<MachineTypes>[], options: JudgingOptions) {
    this.#options = options;
    this.#views = environment.ids.map((_, index) => new View(environment, index));
    const context: MonitorContext<MachineTypes> = {
      processes: this.#views,
      now: () => this.#nowUs,
      violate: () => {
        this.isSuspect = true;
      },
      reach() {},
      undecided() {},
    };
    this.#calls = environment.recordCalls?.(this.#views, context.now);
    for (const property of properties) {
      const monitor = property.monitor(context);
      if (monitor.pending !== undefined) this.#ofLiveness.push({ property, monitor });
      if (property.dependsOn === "history") this.ofHistory.push(monitor);
      else if (property.dependsOn === "state") this.#stateless.push(monitor);
      else if (property.maySkipSteps !== true) this.#exact.push(monitor);
      else if (monitor.onStep !== undefined) this.#skipping.push(monitor);
    }
    this.#system = environment.system;
    this.#dispatch = new ObserverDispatch(this.#system, this.#exact);
  }

  /** Shows the events of a path that the monitors have not seen yet. */
  show(path: readonly PathEvent[]): void {
    const { known, seesAllSteps } = this.#options;
    for (; this.#shown < path.length && !this.isSuspect; this.#shown++) {
      const event = path[this.#shown]!;
      this.#isNew = this.#shown >= known;
      if (event.kind === "stop" || event.kind === "restart" || event.crash !== null) this.#look();
      this.#showEvent(event);
      if (event.endsRound || (seesAllSteps && this.#isNew)) this.#look();
    }
  }

  /**
   * Polls the liveness properties in the state after the last event. Returns the id of the first that is pending.
   *
   * @param needingProbes the ids of the properties of which only the part counts that needs no probe
   */
  firstPending(needingProbes: ReadonlySet<string>): string | null {
    this.#look();
    const first = this.#ofLiveness.find(({ property, monitor }) =>
      needingProbes.has(property.id)
        ? (monitor.pendingBeforeProbes?.() ?? null) !== null
        : monitor.pending!() !== null || (property.recurs === true && monitor.isWaiting?.() === true),
    );
    return first?.property.id ?? null;
  }

  /** Makes the final checks that rely on convergence. */
  checkAfterConvergence(): void {
    for (const monitor of this.#exact) monitor.atEnd?.();
  }

  #showEvent(event: PathEvent): void {
    const { kind, version, input } = event;
    const view = this.#views[event.process]!;
    const before = view.state;
    this.#nowUs = event.atUs;
    if (input?.kind === "request") {
      this.#calls?.start(input.id, view.id, input.body);
      this.#history = mix(this.#history, digestOf(input.body));
      for (const monitor of this.#exact) monitor.onRequest?.(view, input.id, input.body);
    }
    view.version = version;
    view.status = version.status;
    view.incarnation = version.incarnation;
    view.state = this.#options.wrap?.(version.state) ?? version.state;
    if (kind === "stop") {
      this.#calls?.abort(view.id);
      for (const monitor of [...this.#skipping, ...this.#exact]) monitor.onCrash?.(view);
      return;
    }
    if (kind === "restart") {
      view.shown = version.state;
      for (const monitor of this.#skipping) monitor.onBoot?.(view);
      if (this.#isNew) for (const monitor of this.#stateless) monitor.onBoot?.(view);
    } else if (input === null) return;
    // A crash may undo the step that it interrupts.
    if (event.crash === null) this.#noteStep(view, input);
    view.effects = event.effects;
    if (input === null) for (const monitor of this.#exact) monitor.onBoot?.(view);
    else if (this.#exact.length > 0) {
      const messageKind = input.kind === "receive" ? this.#system.messageKind(input.message) : null;
      this.#dispatch.step(view, before, input, messageKind);
    }
    this.#showEffects(view, event);
    view.effects = NO_EFFECTS;
  }

  #showEffects(view: View, { effects, effectsDone }: PathEvent): void {
    const done = effectsDone === null ? effects : firstEffects(effects, effectsDone);
    for (let i = 0; i < done.length; i++) {
      const effect = done[i]!;
      if (effect.kind === "reply") {
        this.#calls?.answer(effect.id, effect.response);
        this.#history = mix(this.#history ^ digestOf(effect.id), digestOf(effect.response));
        this.answeredHistory = this.#history >> 2;
      }
      if (this.#exact.length === 0) continue;
      if (effect.kind === "send")
        this.#dispatch.send(view, effect.to, effect.message, this.#system.messageKind(effect.message));
      else if (effect.kind === "note") this.#dispatch.note(view, effect.name);
      for (const monitor of this.#exact)
        if (effect.kind === "reply") monitor.onReply?.(view, effect.id, effect.response);
        else if (effect.kind === "persist" && effect.sync) monitor.onSync?.(view);
    }
  }

  #noteStep(view: View, input: Input<MachineTypes> | null): void {
    const stepped = this.#stepped;
    if (stepped.at(-1) !== view) {
      if (view.unshown !== null) stepped.splice(stepped.indexOf(view), 1);
      stepped.push(view);
    }
    view.unshown = input;
  }

  /** Shows the steps of each process since the last look as a single step. */
  #look(): void {
    let isChecked = !this.#isNew;
    for (const view of this.#stepped.splice(0)) {
      const { shown, unshown: input } = view;
      if (input === null) continue;
      const { state } = view.version!;
      view.shown = state;
      view.unshown = null;
      for (const monitor of this.#skipping) {
        monitor.onStep!(view, shown, state, input);
        // A monitor may count a change only at the next step, when no crash can undo it any more.
        monitor.onStep!(view, state, state, input);
      }
      if (!isChecked) for (const monitor of this.#stateless) monitor.onStep?.(view, shown, state, input);
      isChecked = true;
    }
  }
}
