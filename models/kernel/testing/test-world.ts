import { assert } from "../assert.ts";
import type { ClockReading, Effect, Input, Machine, MachineTypes, Micros, ProcessId, TimerName } from "../machine.ts";

/** A message in flight. */
export interface Packet<Message> {
  readonly from: ProcessId;
  readonly to: ProcessId;
  readonly message: Message;
}

/** A timer that is set. It fires at `earliest` or later. */
export interface ArmedTimer {
  readonly member: ProcessId;
  readonly name: TimerName;
  readonly earliest: Micros;
}

/** A callback through which tests observe each step of a process: its state before and after, and the effects. */
export type Observer<T extends MachineTypes> = (
  member: ProcessId,
  before: T["state"] | null,
  after: T["state"],
  effects: readonly Effect<T>[],
) => void;

/**
 * The record of one incarnation of a process, from its boot until it crashes or the test ends. Serves as a test case
 * for the machine contract.
 */
export interface Life<T extends MachineTypes> {
  readonly member: ProcessId;
  readonly durable: T["durable"];
  readonly config: T["config"];
  readonly clock: ClockReading;
  readonly inputs: Input<T>[];
}

/**
 * A manually driven world for processes that all run the same machine. The test delivers, drops or duplicates each
 * packet of the in-memory network, and fires each timer. Each process has a disk. This class is for the tests of
 * models; campaigns run in the simulator.
 */
export class TestWorld<T extends MachineTypes> {
  now: Micros = 0;
  readonly machine: Machine<T>;
  readonly states = new Map<ProcessId, T["state"]>();
  readonly disks = new Map<ProcessId, T["durable"]>();
  readonly configs = new Map<ProcessId, T["config"]>();
  network: Packet<T["message"]>[] = [];
  timers: ArmedTimer[] = [];
  /** The boot arguments and inputs of each incarnation of each process. Null if recording is off. */
  lives: Life<T>[] | null = null;
  readonly #observe: Observer<T>;
  readonly #current = new Map<ProcessId, Life<T>>();

  constructor(machine: Machine<T>, observe: Observer<T>) {
    this.machine = machine;
    this.#observe = observe;
  }

  /** Starts a process with an empty disk. */
  start(id: ProcessId, config: T["config"]): void {
    this.configs.set(id, config);
    this.disks.set(id, this.machine.disk.empty);
    this.restart(id);
  }

  /** Starts a process from its disk. */
  restart(id: ProcessId): void {
    const durable = this.disks.get(id)!;
    const config = this.configs.get(id)!;
    const clock = this.clock();
    if (this.lives !== null) {
      const life: Life<T> = { member: id, durable, config, clock, inputs: [] };
      this.lives.push(life);
      this.#current.set(id, life);
    }
    const { state, effects } = this.machine.boot(durable, config, { ...clock, hostBoots: 1 });
    this.states.set(id, state);
    this.#observe(id, null, state, effects);
    for (const effect of effects) this.#carryOut(id, effect);
  }

  /** Crashes a process. Its memory and timers are lost, but its disk and the messages that it has sent remain. */
  crash(id: ProcessId): void {
    this.states.delete(id);
    this.timers = this.timers.filter((timer) => timer.member !== id);
  }

  state(id: ProcessId): T["state"] {
    const state = this.states.get(id);
    assert(state !== undefined, `${id} is not running`);
    return state;
  }

  request(member: ProcessId, id: string, body: T["request"]): void {
    this.take(member, { kind: "request", id, body, ...this.clock() });
  }

  /** Delivers a message directly, bypassing the network, as if a process outside this world had sent it. */
  receive(member: ProcessId, from: ProcessId, message: T["message"], effectsMax?: number): void {
    this.take(member, { kind: "receive", from, message, ...this.clock() }, effectsMax);
  }

  /**
   * Fires a timer, whether or not it is set. If it is set, first advances the clock to the earliest time at which it
   * may fire.
   */
  fire(member: ProcessId, name: TimerName, effectsMax?: number): void {
    const timer = this.timers.find((armed) => armed.member === member && armed.name === name);
    this.timers = this.timers.filter((armed) => armed !== timer);
    if (timer !== undefined) this.now = Math.max(this.now, timer.earliest);
    this.take(member, { kind: "timer", name, ...this.clock() }, effectsMax);
  }

  /**
   * Delivers a packet, or drops it if its receiver is down. With `copy`, the packet also stays in the network, as a
   * duplicate.
   */
  deliver(packet: Packet<T["message"]>, copy = false, effectsMax?: number): void {
    if (!copy) this.drop(packet);
    if (this.states.has(packet.to)) this.receive(packet.to, packet.from, packet.message, effectsMax);
  }

  drop(packet: Packet<T["message"]>): void {
    const position = this.network.indexOf(packet);
    if (position >= 0) this.network.splice(position, 1);
  }

  /** Delivers packets, oldest first, until only those remain for which `hold` returns true. */
  settle(hold: (packet: Packet<T["message"]>) => boolean = none): void {
    for (let count = 0; count < 10_000; count++) {
      const packet = this.network.find((candidate) => !hold(candidate));
      if (packet === undefined) return;
      this.deliver(packet);
    }
    assert(false, "the network does not come to rest");
  }

  /**
   * Runs one step of a process. If the step has more than `effectsMax` effects, the process crashes after that many.
   */
  take(member: ProcessId, input: Input<T>, effectsMax = Number.POSITIVE_INFINITY): void {
    const before = this.state(member);
    if (this.lives !== null) this.#current.get(member)!.inputs.push(input);
    const { state, effects } = this.machine.step(before, input);
    const crashes = effects.length > effectsMax;
    this.states.set(member, state);
    for (let i = 0; i < effects.length && i < effectsMax; i++) this.#carryOut(member, effects[i]!);
    if (crashes) {
      this.crash(member);
      return;
    }
    this.#observe(member, before, state, effects);
    // Deliver the process's messages to itself immediately, because its writes are already durable.
    for (const effect of effects)
      if (effect.kind === "send" && effect.to === member) this.receive(member, member, effect.message);
  }

  #carryOut(member: ProcessId, effect: Effect<T>): void {
    switch (effect.kind) {
      case "send":
        // Messages to processes outside this world do not enter the network. Only the observer sees them.
        if (effect.to !== member && this.configs.has(effect.to))
          this.network.push({ from: member, to: effect.to, message: effect.message });
        return;
      case "persist":
        for (const piece of this.machine.disk.pieces(effect.record))
          this.disks.set(member, this.machine.disk.write(this.disks.get(member)!, piece));
        return;
      case "setTimer":
        this.#unset(member, effect.name);
        this.timers.push({ member, name: effect.name, earliest: this.now + effect.minUs });
        return;
      case "cancelTimer":
        this.#unset(member, effect.name);
        return;
      case "reply":
      case "note":
        return;
    }
  }

  #unset(member: ProcessId, name: TimerName): void {
    this.timers = this.timers.filter((timer) => timer.member !== member || timer.name !== name);
  }

  clock(): ClockReading {
    return { now: this.now, wall: this.now };
  }
}

function none(): boolean {
  return false;
}
