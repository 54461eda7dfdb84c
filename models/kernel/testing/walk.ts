import type { MachineTypes } from "../machine.ts";
import type { TestWorld } from "./test-world.ts";

/**
 * The parameters of a random walk: a randomized test of a model, in which random numbers choose each message delivery,
 * timer, crash and restart.
 */
export interface WalkSetup {
  readonly members: number;
  /**
   * A bit mask that selects which optional behaviors of the model are enabled in this randomized test. Each model's
   * test decodes the bits into its own configuration options.
   */
  readonly features: number;
  /** The random numbers that drive the walk. Each number selects one event. */
  readonly choices: readonly number[];
}

/**
 * The events that all random walks share: deliveries, timers, crashes and restarts. In each method, the random number
 * `which` selects the target.
 */
export class RandomEvents<T extends MachineTypes> {
  readonly #world: TestWorld<T>;
  readonly #lateTimerOneIn: number;

  /** @param lateTimerOneIn how rarely a random timer fires instead of the earliest one: once in this many times */
  constructor(world: TestWorld<T>, lateTimerOneIn: number) {
    this.#world = world;
    this.#lateTimerOneIn = lateTimerOneIn;
  }

  /**
   * Delivers, duplicates or drops one packet. Fires a timer instead if the network is empty.
   *
   * @param roll decides what happens to the packet: it may overtake others from 50, is duplicated from `duplicateFrom`, and is
   * dropped from `dropFrom`
   */
  deliver(roll: number, which: number, { duplicateFrom, dropFrom }: { duplicateFrom: number; dropFrom: number }): void {
    const world = this.#world;
    if (world.network.length === 0) {
      this.fire(which);
      return;
    }
    world.now += 1_000;
    // Messages mostly arrive in order: a cluster whose network reorders all of them makes no progress.
    const packet = world.network[roll < 50 ? 0 : which % Math.min(world.network.length, 12)]!;
    if (roll >= dropFrom) world.drop(packet);
    else world.deliver(packet, roll >= duplicateFrom);
  }

  fire(which: number): void {
    const world = this.#world;
    if (world.timers.length === 0) return;
    const due = [...world.timers].sort((left, right) => left.earliest - right.earliest);
    const timer = due[which % this.#lateTimerOneIn === 0 ? which % due.length : 0]!;
    world.now += which % 10_000;
    world.fire(timer.member, timer.name);
  }

  /** Crashes a process, mostly between two effects of a step in which it handles a message. */
  crash(which: number): void {
    const world = this.#world;
    const running = [...world.states.keys()];
    // At most a minority is down, so the walk can go on.
    if (running.length <= world.configs.size / 2 + 1) {
      this.restart(which);
      return;
    }
    const packet = world.network.find(({ to }) => world.states.has(to));
    if (packet === undefined || which % 4 === 0) world.crash(running[which % running.length]!);
    else world.deliver(packet, false, which % 5);
  }

  restart(which: number): void {
    const down = [...this.#world.configs.keys()].filter((id) => !this.#world.states.has(id));
    if (down.length > 0) this.#world.restart(down[which % down.length]!);
  }
}
