import type { ClockReading, Draft, Micros, Note, Step } from "../kernel/index.ts";
import type { ResourceName } from "../machinery/api.ts";
import type { View } from "../machinery/client/api.ts";
import { Election } from "../machinery/client/election.ts";
import { informer } from "../machinery/client/informer-spec.ts";
import { ApiClientTurn } from "../machinery/client/turn.ts";
import { queueAdd, queueAddAfter } from "../machinery/client/workqueue.ts";
import type { KubeObject } from "../machinery/kinds/index.ts";
import { type ResourceNames, STORED_RESOURCES } from "../machinery/resources.ts";
import type { Controller, ControllerTurn, Discovery } from "./controller.ts";
import type { ControllerManagerState, ControllerManagerTypes, ControllerSlot } from "./types.ts";

/** The controllers of a manager. */
export interface Roster {
  /** In the order of their slots. */
  readonly controllers: readonly Controller[];
  /** The positions of those that watch a resource. */
  readonly watching: ReadonlyMap<ResourceName, readonly number[]>;
  /** The positions of those that observe discovered resources. Null: discovery does not run. */
  readonly observingAll: readonly number[] | null;
}

/** One step of a controller manager in progress, with its side of the API, its election, and the slots of its controllers. */
export class ManagerTurn extends ApiClientTurn<ControllerManagerTypes> {
  declare readonly roster: Roster;
  declare readonly election: Election<ControllerManagerTypes>;
  /** The slots that this step has opened; the others stay as they are. */
  readonly #open: (SlotTurn | undefined)[] = [];

  constructor(clock: ClockReading, state: ControllerManagerState, roster: Roster) {
    super(clock, copyOf(state), state.apiConfig);
    this.roster = roster;
    this.election = new Election<ControllerManagerTypes>(state.config.election, state.election, this.api, this);
  }

  get controllers(): readonly Controller[] {
    return this.roster.controllers;
  }

  /** A slot to be changed. */
  open(at: number): SlotTurn {
    this.#open[at] ??= new SlotTurn(this, this.controllers[at]!, this.state.slots[at]!);
    return this.#open[at];
  }

  isOpen(at: number): boolean {
    return this.#open[at] !== undefined;
  }

  /** A slot to be read. */
  slot(at: number): ControllerSlot {
    return this.#open[at]?.slot ?? this.state.slots[at]!;
  }

  /** Replaces all slots. */
  reset(slots: readonly ControllerSlot[]): void {
    this.#open.length = 0;
    this.state.slots = slots;
  }

  override end(): Step<ControllerManagerTypes> {
    const { slots } = this.state;
    // Who watches the slots compares them by identity.
    if (this.#open.some((open, at) => open !== undefined && !isSame(open.slot, slots[at]!)))
      this.state.slots = slots.map((_, at) => this.slot(at));
    this.state.election = this.election.state;
    return super.end();
  }
}

/** One controller in a step of the manager, on a copy of its slot. */
export class SlotTurn implements ControllerTurn {
  readonly controller: Controller;
  readonly slot: Draft<ControllerSlot>;
  readonly #manager: ManagerTurn;

  constructor(manager: ManagerTurn, controller: Controller, slot: ControllerSlot) {
    this.#manager = manager;
    this.controller = controller;
    this.slot = copyOfSlot(slot);
  }

  get config(): unknown {
    return this.slot.config;
  }

  get now(): Micros {
    return this.#manager.now;
  }

  get wall(): Micros {
    return this.#manager.wall;
  }

  get state(): unknown {
    return this.slot.state;
  }

  set state(state: unknown) {
    this.slot.state = state;
  }

  get discovery(): Discovery | undefined {
    return this.#manager.roster.observingAll === null ? undefined : new ManagerDiscovery(this.#manager);
  }

  view<O extends KubeObject>(resource: ResourceName): View<O> {
    return this.#manager.api.view<O>(resource);
  }

  enqueue(key: string): void {
    this.slot.queue = queueAdd(this.slot.queue, key);
  }

  enqueueAfter(key: string, us: Micros): void {
    this.slot.queue = queueAddAfter(this.slot.queue, key, this.now, us);
  }

  note(note: Note): void {
    this.#manager.note(note);
  }
}

/** What discovery has found. It is in the state of the manager, because several controllers read it. */
class ManagerDiscovery implements Discovery {
  readonly #manager: ManagerTurn;

  constructor(manager: ManagerTurn) {
    this.#manager = manager;
  }

  get resources(): readonly ResourceNames[] {
    return [...STORED_RESOURCES, ...this.#manager.state.customResources];
  }

  add(resource: ResourceNames): void {
    const { state, api } = this.#manager;
    const others = state.customResources.filter(({ name }) => name !== resource.name);
    if (others.length === state.customResources.length && !this.#isStatic(resource.name))
      api.addInformer(informer(resource.name));
    state.customResources = [...others, resource];
  }

  remove(name: ResourceName): void {
    const { state, api } = this.#manager;
    const others = state.customResources.filter((one) => one.name !== name);
    if (others.length < state.customResources.length && !this.#isStatic(name)) api.removeInformer(name);
    state.customResources = others;
  }

  /** Whether a controller has an informer of the resource from the start. */
  #isStatic(name: ResourceName): boolean {
    return this.#manager.roster.watching.has(name);
  }
}

function copyOf(state: ControllerManagerState): ControllerManagerState {
  return {
    kind: "controllerManager",
    config: state.config,
    apiConfig: state.apiConfig,
    phase: state.phase,
    api: state.api,
    election: state.election,
    slots: state.slots,
    customResources: state.customResources,
    wakeAt: state.wakeAt,
  };
}

function copyOfSlot(slot: ControllerSlot): ControllerSlot {
  return {
    name: slot.name,
    config: slot.config,
    state: slot.state,
    started: slot.started,
    queue: slot.queue,
    tasks: slot.tasks,
  };
}

function isSame(one: ControllerSlot, two: ControllerSlot): boolean {
  return one.state === two.state && one.started === two.started && one.queue === two.queue && one.tasks === two.tasks;
}
