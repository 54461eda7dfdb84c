/** A small world as a transition system: its actions, its disturbances, and what must hold in it. */
import { CONTROLLERS } from "../../../../models/controllers/controllers.ts";
import { DISCOVERY } from "../../../../models/controllers/discovery/index.ts";
import { mergedInformers } from "../../../../models/controllers/manager.ts";
import { type Micros, ModelBug } from "../../../../models/kernel/index.ts";
import type { ApiRequest } from "../../../../models/machinery/api.ts";
import { isSuccess } from "../../../../models/machinery/status.ts";
import type { ClusterProperty } from "../../../../properties/cluster/cluster-property.ts";
import { statesAfter, type TransitionSystem } from "../../../engine/explorer/transition-system.ts";
import { scenarioWith } from "../../cluster/scenario/scenario.ts";
import { resolveLookupsIn } from "../../cluster/system/lookups.ts";
import { requestOf } from "../../cluster/system/requests.ts";
import { clusterSystem } from "../../cluster/system/system.ts";
import { ADMIN, Api, MANAGER_USER, objectsOf, type Store, write } from "./api.ts";
import { clusterOf } from "./cluster.ts";
import { Identities } from "./identity.ts";
import { Judge } from "./judge.ts";
import { leaseOf, type NodeStep, nodeSteps, registeredNode } from "./nodes.ts";
import { type Fixtures, laggingIn, type Served, SUBJECT, WorldTurn } from "./turn.ts";
import type { Edit, FaultName, UserRequest, WorldSpec, WorldState } from "./types.ts";

const FAULTS: readonly FaultName[] = ["relist", "loseAnswer", "timeOut", "fail", "restart", "wait"];
export const LAG = 2;
const HORIZON_US = 100_000_000;

/** The amount by which the fault `clockBack` sets the calendar back. */
export const CLOCK_BACK_US = 30_000_000;

/** The numbers of the concurrent syncs to which a fault can happen. */
const FAULTY_SYNCS = [1, 2];

/** The names of the actions in which the subject can make a request. */
const ACTION = {
  event: (resource: string) => `an event of ${resource} arrives`,
  choice: (resource: string) => `all events but those of ${resource} arrive`,
  answer: (sync: number) => `the answer of sync ${sync} arrives`,
  retry: (sync: number) => `failed sync ${sync} is retried`,
  tick: "time passes",
  start: "the controller manager starts",
};

/** The kind of a step, with the details that its imitation in a whole cluster needs. */
export type Move =
  | { readonly kind: "own" | "delivery" | "tick" | "elect" | NodeStep["kind"] | Exclude<FaultName, "fail" | "timeOut"> }
  /** `request` meets the fault during the step `during`. */
  | { readonly kind: "fail" | "timeOut"; readonly request?: ApiRequest; readonly during?: Move }
  | { readonly kind: "edit"; readonly edit: Edit };

interface Step {
  readonly move: Move;
  /** Performs the step from the state `before`. Returns false if it is impossible. */
  perform(turn: WorldTurn, before: WorldState): unknown;
  /** For the fault of a request: the name of the action in which the request is made. */
  readonly during?: string;
}

/** A controller tidies up its revisions whenever it next syncs their owner, so that work may wait. */
const HISTORY = "controllerrevisions";

const OWN: Move = { kind: "own" };
const DELIVERY: Move = { kind: "delivery" };

export class World implements TransitionSystem<WorldState> {
  readonly spec: WorldSpec;
  readonly initial: WorldState;
  /** The state before the first requests. */
  readonly settled: WorldState;
  readonly disturbances: readonly string[];
  /** How often the controllers have taken each of their rules. */
  readonly rules = new Map<string, number>();
  readonly #api = new Api();
  readonly #judge: Judge;
  readonly #fixtures: Fixtures;
  readonly #identities = new Identities();
  readonly #disturbances: ReadonlyMap<string, Step>;
  readonly #horizonUs: Micros;
  /** Many states share a store, so the API's answers and the verdicts on its objects are remembered. */
  readonly #served = new WeakMap<Store, Map<string, Served>>();
  readonly #violations = new Map<string, string | null>();
  readonly #pending = new WeakMap<WorldState, string | null>();
  #last: { readonly state: WorldState; readonly steps: ReadonlyMap<string, Step> } | null = null;

  /** @param known the controllers, of which the world names some */
  constructor(spec: WorldSpec, properties: readonly ClusterProperty[], known = CONTROLLERS) {
    const controllers = spec.controllers.map((name) => known.find((one) => one.name === name)!);
    const { system: cluster } = scenarioWith({ system: clusterOf(spec) });
    this.spec = spec;
    this.#horizonUs = spec.horizonUs ?? HORIZON_US;
    this.#judge = new Judge(
      properties.filter(({ id }) => spec.properties?.includes(id)),
      clusterSystem(cluster).processes,
    );
    this.#fixtures = {
      controllers,
      configs: controllers.map(({ name, defaults }) => ({ ...(defaults as object), ...spec.settings?.[name] })),
      informers: new Map(mergedInformers(controllers).map(({ resource, indexes }) => [resource, indexes])),
      hasDiscovery: spec.controllers.includes(DISCOVERY),
      subject: SUBJECT,
      lag: spec.lag ?? LAG,
      note: (name) => void this.rules.set(name, (this.rules.get(name) ?? 0) + 1),
      serve: (store, request, wall) => this.#serve(store, request, wall, MANAGER_USER),
    };
    this.settled = this.#settle();
    this.initial = this.#after(this.settled, (turn) => this.#send(turn, spec.first ?? []));
    this.#disturbances = new Map([...(spec.faults ?? FAULTS).flatMap((name) => this.#faults(name)), ...this.#edits()]);
    this.disturbances = [...this.#disturbances.keys()];
  }

  actions(state: WorldState): readonly string[] {
    return [...this.#actionsOf(state).keys()];
  }

  act(state: WorldState, action: string): WorldState {
    return this.#after(state, this.#actionsOf(state).get(action)!.perform);
  }

  disturb(state: WorldState, disturbance: string): WorldState | null {
    const { perform, during } = this.#disturbances.get(disturbance)!;
    if (during !== undefined && !this.#actionsOf(state).has(during)) return null;
    if (state.now > this.initial.until || (during === undefined && laggingIn(state).length > 1)) return null;
    const turn = new WorldTurn(this.#fixtures, state);
    if (perform(turn, state) === false) return null;
    turn.state.until = turn.state.now + this.#horizonUs;
    return turn.end();
  }

  /** Says what a step that is possible in a state does. */
  moveOf(state: WorldState, step: string): Move {
    const { move, perform, during } = this.#actionsOf(state).get(step) ?? this.#disturbances.get(step)!;
    if (during === undefined) return move;
    const turn = new WorldTurn(this.#fixtures, state);
    perform(turn, state);
    return { kind: move.kind as "fail" | "timeOut", request: turn.faultyRequest!, during: this.moveOf(state, during) };
  }

  identity(state: WorldState): string {
    return this.#identities.of(state);
  }

  violation(state: WorldState): string | null {
    return state.violation;
  }

  pending(state: WorldState): string | null {
    return this.#pending.getOrInsertComputed(state, () => {
      const { store, until, skewUs, silent } = state;
      // Time passes even if no controller waits for it.
      const now = this.#actionsOf(state).size === 0 ? until : state.now;
      const ofGoal = () =>
        this.spec.goal?.((resource) => objectsOf(store, resource), { wall: now + skewUs, silent }) ?? null;
      return this.#judge.pending(store, now, silent) ?? ofGoal() ?? this.#missedWork(state) ?? writingOf(state);
    });
  }

  /**
   * A controller without any queued or delayed key has missed work if a new one, which sees the same objects at the same
   * time, changes one of them.
   */
  #missedWork(state: WorldState): string | null {
    if (this.#actionsOf(state).size > 0 || Number.isFinite(nextDue(state)) || state.skewUs !== 0) return null;
    const restarted = this.#after({ ...state, until: state.now }, (turn) => turn.startManager());
    for (const [, { store }] of [[ACTION.start, restarted] as const, ...statesAfter(this, restarted)]) {
      const resource = Object.keys(store.tables).find(
        (name) => name !== HISTORY && store.tables[name] !== state.store.tables[name],
      );
      if (resource !== undefined) return `the controllers are idle, but after a restart they would change ${resource}`;
    }
    return null;
  }

  #after(state: WorldState, perform: Step["perform"]): WorldState {
    const turn = new WorldTurn(this.#fixtures, state);
    perform(turn, state);
    return turn.end();
  }

  #settle(): WorldState {
    const names = Array.from({ length: this.spec.nodes ?? 1 }, (_, i) => `node-${i + 1}`);
    const register = (before: Store, name: string) => write(before, registeredNode(name)).store;
    const store = names.reduce(register, this.#api.initial);
    const empty = { watches: {}, slots: [], customResources: [], late: [], silent: "", edits: 0, violation: null };
    const start = this.#after({ now: 0, skewUs: 0, until: this.#horizonUs, store, ...empty }, (turn) => {
      this.#renewLeases(turn, 0);
      this.#send(turn, this.spec.setup ?? []);
      turn.startManager();
    });
    const state = [...statesAfter(this, start)].at(-1)?.[1] ?? start;
    return { ...state, until: state.now + this.#horizonUs };
  }

  #serve(store: Store, request: ApiRequest, wall: Micros, user: string): Served {
    const known = this.#served.getOrInsertComputed(store, () => new Map());
    return known.getOrInsertComputed(user + wall + JSON.stringify(request), () => {
      const { changes, response, store: after } = this.#api.serve(store, request, wall, user);
      const options = "options" in request ? request.options : null;
      const status = response.kind === "status" ? response.status.message : null;
      const identity = this.#identities.of({ store, changes, verb: request.verb, options, status, wall });
      if (user !== ADMIN && !this.#violations.has(identity))
        this.#violations.set(
          identity,
          this.#judge.violation(store, request, changes, response, wall) ??
            this.spec.invariant?.((resource) => objectsOf(after, resource)) ??
            null,
        );
      return { store: after, changes, response, violation: this.#violations.get(identity) ?? null };
    });
  }

  /** Makes a user's requests. Returns whether they have changed anything. */
  #send(turn: WorldTurn, requests: readonly UserRequest[]): boolean {
    const before = turn.state.store;
    for (const given of requests) {
      const { store } = turn.state;
      const caches = Object.entries(store.tables).map(([resource, { objects }]) => ({ resource, objects }));
      const request = requestOf(resolveLookupsIn(given, caches) as UserRequest) as ApiRequest;
      const served = this.#serve(store, request, turn.wall, ADMIN);
      const { response } = served;
      const isMistake =
        response.kind === "status" &&
        (response.status.reason === "BadRequest" ||
          (request.verb === "create" && response.status.reason === "Invalid"));
      if (isMistake) throw new ModelBug(`${this.spec.name}: ${response.status.message}`);
      turn.commit(served);
    }
    return turn.state.store !== before;
  }

  #actionsOf(state: WorldState): ReadonlyMap<string, Step> {
    if (this.#last?.state !== state) this.#last = { state, steps: this.#computeActions(state) };
    return this.#last.steps;
  }

  #computeActions(state: WorldState): ReadonlyMap<string, Step> {
    const steps = new Map<string, Step>();
    const add = (name: string, perform: Step["perform"], move = OWN) => steps.set(name, { move, perform });
    const lagging = laggingIn(state);
    if (lagging.length > 1) {
      for (const resource of lagging) add(ACTION.choice(resource), (turn) => (turn.lagging = resource));
      return steps;
    }
    for (const resource of lagging) add(ACTION.event(resource), (turn) => turn.deliver(resource), DELIVERY);
    if (state.slots.length === 0) add(ACTION.start, (turn) => turn.startManager(), { kind: "elect" });
    for (const [i, call] of (state.slots[SUBJECT]?.calls ?? []).entries())
      add(ACTION.answer(i + 1), (turn) => turn.answer(call, call.response), DELIVERY);
    for (const [at, { retries }] of state.slots.entries())
      for (const [i, key] of retries.entries())
        add(at === SUBJECT ? ACTION.retry(i + 1) : `${this.spec.controllers[at]} retries ${key}`, (turn) =>
          turn.retry(at, key),
        );
    for (const [i, request] of state.late.entries())
      add(`the API handles late request ${i + 1}`, (turn) => {
        turn.state.late = state.late.toSpliced(i, 1);
        turn.serve(request);
      });
    for (const { kind, name, perform } of nodeSteps(state.store, state.silent))
      add(name, (turn) => turn.commit(perform(state.now)), { kind });
    if (!this.#isBusy(state, steps.size) && nextDue(state) <= state.until)
      add(ACTION.tick, (turn) => this.#tick(turn), { kind: "tick" });
    return steps;
  }

  /** Time passes by itself only if nothing but backoffs is left. A sync may well fail until a delayed key is due. */
  #isBusy({ slots }: WorldState, actions: number): boolean {
    return actions > slots.reduce((sum, { retries }) => sum + retries.length, 0);
  }

  #tick(turn: WorldTurn): void {
    const now = nextDue(turn.state);
    this.#renewLeases(turn, now);
    turn.advanceTo(now);
  }

  #renewLeases(turn: WorldTurn, now: Micros): void {
    if (!this.spec.faults?.includes("silence")) return;
    for (const node of objectsOf(turn.state.store, "nodes")) {
      if (node.metadata.name === turn.state.silent) continue;
      turn.commit(write(turn.state.store, leaseOf(node, now)));
      // A lease that lags is like a silent node, which is a fault of its own.
      if ("leases" in turn.state.watches) turn.deliver("leases");
    }
  }

  #edits(): readonly (readonly [string, Step])[] {
    return this.spec.edits.map((edit) => [
      `the user ${edit.name}`,
      {
        move: { kind: "edit", edit },
        perform: (turn) => turn.state.edits++ < (this.spec.editsMax ?? 1) && this.#send(turn, edit.requests),
      },
    ]);
  }

  #faults(kind: FaultName): readonly (readonly [string, Step])[] {
    const one = (name: string, perform: Step["perform"], during?: string) => [
      [name, { move: { kind }, perform, ...(during && { during }) }] as const,
    ];
    const resources = Object.keys(this.settled.watches);
    switch (kind) {
      case "relist":
        // A list in place of a single event would change nothing.
        return one("the lagging informer lists again", (turn, before) => {
          const [resource] = laggingIn(before);
          return resource !== undefined && before.watches[resource]!.events.length > 1 && turn.relist(resource);
        });
      case "loseAnswer":
        return FAULTY_SYNCS.flatMap((sync) =>
          one(`the answer of sync ${sync} is lost`, (turn, { slots }) => {
            const call = slots[SUBJECT]?.calls[sync - 1];
            return call !== undefined && turn.answer(call, null);
          }),
        );
      case "fail":
      case "timeOut": {
        const ofSyncs = FAULTY_SYNCS.flatMap((sync) => [ACTION.answer(sync), ACTION.retry(sync)]);
        const outcome = kind === "fail" ? "is lost" : "times out on its way";
        return [
          ...resources.map(ACTION.event),
          ...resources.map(ACTION.choice),
          ...ofSyncs,
          ACTION.tick,
          ACTION.start,
        ].flatMap((action) => {
          const perform: Step["perform"] = (turn, before) => {
            turn.requestFault = kind;
            this.#actionsOf(before).get(action)!.perform(turn, before);
            turn.end();
            return turn.faultyRequest !== null;
          };
          return one(`${action}, and the next request ${outcome}`, perform, action);
        });
      }
      case "restart":
        return one("the controller manager stops", (turn, { slots }) => slots.length > 0 && turn.stopManager());
      case "wait":
        return one("time passes early", (turn, before) => {
          const isEarly = !this.#actionsOf(before).has(ACTION.tick) && nextDue(before) <= before.until;
          return isEarly && this.#tick(turn);
        });
      case "clockBack":
        return one("the manager's calendar jumps back", ({ state }) => (state.skewUs -= CLOCK_BACK_US));
      case "silence":
        return one("the last node stops or resumes", ({ state }) => {
          state.silent = state.silent === "" ? `node-${this.spec.nodes ?? 1}` : "";
        });
    }
  }
}

/** Names a successful write that waits for its answer. A cycle with such a state never stops writing. */
function writingOf({ slots }: WorldState): string | null {
  const write = slots[SUBJECT]?.calls.find(({ name, response }) => !/ (get|list) /.test(name) && isSuccess(response));
  return write === undefined ? null : `the controller keeps writing: ${write.name}`;
}

function nextDue({ slots }: WorldState): Micros {
  return Math.min(...slots.flatMap(({ delayed }) => delayed.map(([, at]) => at)));
}
