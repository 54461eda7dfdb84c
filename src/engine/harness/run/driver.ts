/** Advances the world of a run, within the run's limits on events and on slowness. */

import type { MachineTypes, Micros } from "../../../../models/kernel/index.ts";
import type { Agenda } from "../../simulator/agenda.ts";
import { ChosenAgenda } from "../../simulator/chooser.ts";
import type { WorldEvent } from "../../simulator/process.ts";
import type { World } from "../../simulator/world.ts";
import type { Monitors } from "./monitors.ts";
import type { RunOptions } from "./run.ts";

/**
 * A fork of a run: it follows the scenario up to the event `afterEvent`, then switches to another seed and runs events
 * in time order.
 */
export interface Variation {
  readonly afterEvent: number;
  readonly seed: number;
  /** Whether the fault phase ends at that event, so that the later faults and operations are left out. */
  readonly heals?: boolean;
}

const EVENTS_MAX = 2_000_000;
const WAIT_POLL_US = 20_000;

export class Driver<T extends MachineTypes> {
  readonly world: World<T>;
  /** Whether a variation has ended the fault phase. */
  isHealedEarly = false;
  readonly #agenda: Agenda<WorldEvent<T>>;
  readonly #monitors: Monitors<T>;
  readonly #eventsMax: number;
  readonly #sliceEvents: number;
  readonly #toleratesSlowness: RunOptions["toleratesSlowness"];
  /** The variation that has yet to be applied, or null. */
  #variation: Variation | null;

  constructor(
    world: World<T>,
    agenda: Agenda<WorldEvent<T>>,
    monitors: Monitors<T>,
    options: RunOptions,
    sliceEvents: number,
  ) {
    this.world = world;
    this.#agenda = agenda;
    this.#monitors = monitors;
    this.#eventsMax = options.eventsMax ?? EVENTS_MAX;
    this.#sliceEvents = sliceEvents;
    this.#toleratesSlowness = options.toleratesSlowness;
    this.#variation = options.variation ?? null;
  }

  /** False once the run has a violation, or has been abandoned. */
  isRunning(): boolean {
    return !this.world.stopped;
  }

  /** Runs the events up to a time, and yields the virtual time after each slice. */
  *runUntil(untilUs: Micros): Generator<Micros, void> {
    const { world } = this;
    if (this.#variation !== null) {
      this.#runToVariation(this.#variation, untilUs);
      if (this.isHealedEarly) return;
    }
    for (;;) {
      world.eventsMax = Math.min(this.#eventsMax, world.events + this.#sliceEvents);
      world.run(untilUs);
      this.#stopIfTooSlow();
      if (world.stopped || world.events < world.eventsMax || world.events >= this.#eventsMax) break;
      yield world.now;
    }
    if (world.events >= this.#eventsMax) this.#monitors.abandon(`not decided within ${this.#eventsMax} events`);
  }

  *runFor(durationMs: number): Generator<Micros, void> {
    yield* this.runUntil(this.world.now + durationMs * 1000);
  }

  *runWhile(goesOn: () => boolean, untilUs: Micros): Generator<Micros, void> {
    const { world } = this;
    while (this.isRunning() && world.now < untilUs && goesOn()) yield* this.runUntil(world.now + WAIT_POLL_US);
  }

  /** Ends a schedule that reorders events, such as `pct`. */
  chooseByTime(): void {
    if (this.#agenda instanceof ChosenAgenda) this.#agenda.chooseByTime();
  }

  /** Returns the choices that such a schedule has made. */
  choices(): readonly number[] {
    return this.#agenda instanceof ChosenAgenda ? this.#agenda.choices : [];
  }

  #stopIfTooSlow(): void {
    const reason = this.isRunning() && this.#monitors.slowness();
    if (reason && this.#toleratesSlowness?.(reason) === false)
      this.#monitors.abandon(`the run was stopped after the time limit, because ${reason}`);
  }

  #runToVariation({ afterEvent, seed, heals = false }: Variation, untilUs: Micros): void {
    const { world } = this;
    world.eventsMax = afterEvent;
    world.run(untilUs);
    if (world.events < afterEvent) return;
    this.#variation = null;
    this.isHealedEarly = heals;
    world.reseed(seed);
    this.chooseByTime();
  }
}
