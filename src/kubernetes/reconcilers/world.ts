/** Reconcilers, their cluster and their services as a transition system. */
import { memoized } from "../../../models/kernel/index.ts";
import { reactionTo } from "./built-in.ts";
import { isBehind, lagOf } from "./caches.ts";
import { labelOf } from "./client.ts";
import { nextRequeueOf } from "./delays.ts";
import { inject, openRequestsOf } from "./faults.ts";
import type { Disturbance } from "./operations.ts";
import { CLUSTER, USER } from "./options.ts";
import { fieldsOf } from "./services.ts";
import type { Setup } from "./setup.ts";
import type { Process, State, Transition } from "./state.ts";
import { handle, Turn } from "./turn.ts";

/** A step that the system can take by itself. */
export interface Action {
  readonly name: string;
  /** The process that takes it, or the cluster. */
  readonly who: string;
  /** A `recovery` ends a fault or a part of it. */
  readonly kind: "work" | "requeue" | "recovery";
  /** The key of a requeue. */
  readonly key?: string;
  perform(turn: Turn): void;
}

/** The steps of a world, which may be remembered. */
export type Steps = Pick<World, "setup" | "start" | "actionsOf" | "act" | "disturb">;

/** Returns a step of all reconcilers that no run takes by itself. */
function stepOfAll(name: string, perform: (turn: Turn, who: string) => void): Action {
  const performAll = (turn: Turn) => {
    for (const who of Object.keys(turn.setup.reconcilers)) perform(turn, who);
  };
  return { name, who: USER, kind: "work", perform: performAll };
}

export const BEGIN = stepOfAll("the queued reconciles begin", () => {});
export const RESYNC = stepOfAll("all informers resync", (turn, who) => turn.resync(who));
export const RESTART = stepOfAll("all reconcilers restart", (turn, who) => turn.start(who));

export class World {
  readonly setup: Setup;

  /** Returns the actions that are possible in a state. */
  readonly actionsOf = memoized((state: State): readonly Action[] => {
    const processes = Object.entries(state.processes);
    const others = [...this.#reactions(state), ...lateRequests(state)];
    const recoveries = processes.flatMap(([who, process]) => recoveriesOf(state, who, process));
    const isIdle = others.length + recoveries.length === 0;
    return [...processes.flatMap(([who, process]) => workOf(state, who, process, isIdle)), ...others, ...recoveries];
  });

  constructor(setup: Setup) {
    this.setup = setup;
  }

  /** Starts the reconcilers. Each call runs their code again, so that the coverage of each run includes it. */
  start(podsTogether = false): Transition {
    const { store, services: fakes, reconcilers } = this.setup;
    const services = Object.fromEntries(Object.entries(fakes).map(([name, fake]) => [name, fieldsOf(fake)]));
    const turn = new Turn(this.setup, {
      podsTogether,
      store,
      services,
      nowUs: 0,
      idleWaits: {},
      periods: {},
      processes: {},
      late: [],
    });
    for (const name of Object.keys(reconcilers)) turn.start(name);
    return turn.end();
  }

  act(state: State, action: Action): Transition {
    const turn = new Turn(this.setup, state);
    action.perform(turn);
    return turn.end();
  }

  /** Makes an edit or injects a fault. If that is impossible, it returns the reason. */
  disturb(state: State, move: Disturbance): Transition | string {
    // Time passes again afterwards, however often it has passed before.
    const turn = new Turn(this.setup, { ...state, idleWaits: {}, periods: {} });
    if (move.kind === "fault") {
      if (!this.setup.allowedFaults.includes(move.fault)) return `the option faults lacks ${move.fault}`;
      return inject(turn, move)
        ? turn.end()
        : `${move.fault} finds no ${move.request ?? "target"} in ${move.reconciler}`;
    }
    const ending = turn.edit(move.name);
    if (ending === null) return "the edit changes nothing";
    return ending.kind === "error" ? `the edit fails: ${ending.message}` : turn.end();
  }

  /** Names an open request that would change something. A fair cycle through such a state writes for ever. */
  pendingWrite(state: State): string | null {
    for (const [who, process] of Object.entries(state.processes))
      for (const { request, label } of openRequestsOf(process))
        if (handle(this.setup, state, request).hasEffect) return `${who} never stops writing: ${label}`;
    return null;
  }

  #reactions({ store, nowUs, podsTogether }: State): readonly Action[] {
    const reaction = reactionTo(this.setup.api, store, nowUs, podsTogether);
    if (reaction === null) return [];
    const perform = (turn: Turn) => {
      turn.events.push({ who: CLUSTER, kind: "reaction", changes: reaction.changes, before: store });
      Object.assign(turn.state, { nowUs: reaction.nowUs, idleWaits: {} });
      turn.commit(reaction);
    };
    return [{ name: "the cluster reacts", who: CLUSTER, kind: "work", perform }];
  }
}

/**
 * Chooses the action that has waited longest.
 *
 * @param waiting the names of the actions that were possible before, in that order
 */
export function nextInTurn(actions: readonly Action[], waiting: readonly string[]) {
  const names = actions.map(({ name }) => name);
  const [name, ...others] = new Set([...waiting.filter((one) => names.includes(one)), ...names]);
  return { action: actions.find((one) => one.name === name), waiting: others };
}

/** Returns the name of the action in which a request is handled and answered. */
export function nameOfRequest(who: string, label: string): string {
  return `${who}: ${label}`;
}

/** Whether a name is that of an action in which a request of this process is handled. */
export function isRequestOf(who: string, name: string): boolean {
  return name.startsWith(nameOfRequest(who, ""));
}

function workOf(state: State, who: string, process: Process, isIdle: boolean): readonly Action[] {
  const requeue = process.task === null ? nextRequeueOf(state, who, isIdle) : undefined;
  if (requeue !== undefined) {
    const perform = (turn: Turn) => turn.requeue(who, requeue, isIdle);
    return [{ name: `${who} retries a key`, who, kind: "requeue", key: requeue.key, perform }];
  }
  return openRequestsOf(process).map(({ position, request, label }) => ({
    name: nameOfRequest(who, label),
    who,
    kind: process.status === "former" ? "recovery" : "work",
    perform(turn) {
      const handled = turn.perform(who, request);
      turn.answer(who, position, handled.answer, handled);
    },
  }));
}

function lateRequests({ late }: State): readonly Action[] {
  return late.map(({ who, request }, i) => ({
    name: `late request ${i + 1} arrives: ${labelOf(request)}`,
    who,
    kind: "recovery",
    perform(turn) {
      turn.state.late = late.toSpliced(i, 1);
      turn.perform(who, request, true);
    },
  }));
}

function recoveriesOf({ store }: State, who: string, { status, lags, oldList }: Process): readonly Action[] {
  const actions: Action[] = [];
  const add = (what: string, perform: Action["perform"]) =>
    actions.push({ name: `${who} ${what}`, who, kind: "recovery", perform });
  if (status === "down")
    add("starts", (turn) => {
      turn.events.push({ who, kind: "start" });
      turn.start(who);
    });
  for (const [resource, lag] of Object.entries(lags)) {
    if (!isBehind(store, resource, lag)) continue;
    if (lag.fault === "staleCache") add(`gets events of ${resource}`, (turn) => turn.deliver(who, resource));
    else add(`lists ${resource} again`, (turn) => turn.relist(who, resource));
  }
  if (oldList !== null && isBehind(store, oldList.resource, oldList))
    add("restarts with an old list", (turn) => {
      turn.events.push({ who, kind: "fault", fault: "staleRestart", subject: oldList.resource });
      turn.start(who, { [oldList.resource]: lagOf("staleRestart", oldList) });
    });
  return actions;
}
