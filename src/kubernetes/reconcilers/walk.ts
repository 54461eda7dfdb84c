/** Builds the operations of one run, and keeps the state to which they lead. */
import type { Draws } from "./draws.ts";
import { fairSteps } from "./fair-run.ts";
import {
  type Cache,
  type Path,
  type Point,
  pointsOfCache,
  pointsOfOwnWrites,
  pointsOfRequests,
} from "./fault-points.ts";
import { CACHE_FAULTS, openRequestsOf } from "./faults.ts";
import { ANY_REQUEST, type Disturbance, type Move } from "./operations.ts";
import { CLUSTER } from "./options.ts";
import type { Setup } from "./setup.ts";
import type { State, Transition } from "./state.ts";
import { type Caches, withCachesOf } from "./survey.ts";
import type { ReconcilerFault } from "./types.ts";
import type { Action, Steps } from "./world.ts";

/** The most steps between two edits or faults, unless the system runs until it is idle. */
const PATH_STEPS_MAX = 80;
const PATH_REQUEUES_MAX = 4;

export class Walk {
  readonly draws: Draws;
  readonly setup: Setup;
  readonly moves: Move[] = [];
  readonly #stepper: Steps;
  #state: State;
  #caches: Caches;
  /** The edits that this run prefers. */
  #focus: readonly string[] = [];
  /** The process that takes a step only if no other can. */
  #starved: string | null = null;
  /** The reconciler that takes no step at all. */
  #held: string | null = null;

  constructor(stepper: Steps, start: State, caches: Caches, draws: Draws) {
    this.draws = draws;
    this.setup = stepper.setup;
    this.#stepper = stepper;
    this.#state = start;
    this.#caches = caches;
  }

  /** From now on, prefers the edits of one sample or the user's own edits, as in swarm testing (Groce et al. 2012). */
  focus(): void {
    const { sampleEdits, ownEdits } = this.setup;
    const isOwn = sampleEdits.length === 0 || (ownEdits.length > 0 && this.draws.chance(0.5));
    this.#focus = isOwn
      ? this.draws.shuffled(ownEdits).slice(0, 2 + this.draws.below(3))
      : this.draws.pick(sampleEdits);
  }

  /** From now on, one process has the lowest priority, as in PCT (Burckhardt et al. 2010). */
  starve(except?: string): void {
    const others = Object.keys(this.setup.reconcilers).filter((name) => name !== except);
    this.#starved = this.draws.pick([...others, CLUSTER]);
  }

  /** Stops a reconciler before one of its requests while `meanwhile` runs. Then one of the faults hits that request. */
  hold(meanwhile: () => void, kinds: readonly ReconcilerFault[]): void {
    const path = this.#lookAhead();
    const points = pointsOfRequests(path, "lostRequest");
    if (points.length > 0) {
      const { at, move } = this.draws.pick(points);
      this.#follow(path, at);
      this.#held = move.reconciler;
    }
    meanwhile();
    const reconciler = this.#held;
    this.#held = null;
    if (reconciler === null) return;
    const request = openRequestsOf(this.#state.processes[reconciler]!)[0]?.label ?? ANY_REQUEST;
    this.draws.shuffled(kinds).some((fault) => this.#disturb({ kind: "fault", fault, reconciler, request }));
  }

  /** Takes some steps, of which some end the faults. Mostly, the faults first last until the system is idle. */
  recover(): void {
    if (this.draws.chance(0.6)) this.#follow(this.#lookAhead());
    this.#follow(this.#randomPath(true));
  }

  /** @param idleness the probability that the system first becomes idle */
  edit(idleness: number, preferred: readonly string[] = this.#focus): void {
    const { draws } = this;
    const { edits, ownEdits } = this.setup;
    const path = this.#lookAhead();
    this.#follow(path, draws.chance(idleness) ? path.names.length : draws.below(path.states.length));
    [...draws.shuffled(preferred), ...draws.shuffled([...edits.keys(), ...ownEdits])].some((name) =>
      this.#disturb({ kind: "edit", name }),
    );
  }

  /** Injects one of the faults, and returns the reconciler that it hits. */
  fault(kinds: readonly ReconcilerFault[], isBeforeEdit: boolean): string | undefined {
    const path = this.#lookAhead();
    for (const fault of this.draws.shuffled(kinds)) {
      const points = CACHE_FAULTS.includes(fault)
        ? this.#pointsOfSomeCache(path, fault, isBeforeEdit)
        : pointsOfRequests(path, fault);
      if (points.length === 0) continue;
      const { at, move } = this.draws.pick(points);
      this.#follow(path, at);
      this.#disturb(move);
      return move.reconciler;
    }
    return undefined;
  }

  #pointsOfSomeCache(path: Path, fault: ReconcilerFault, isBeforeEdit: boolean): readonly Point[] {
    const targets = Object.entries(this.#caches).flatMap(([reconciler, resources]) =>
      resources.map((cache): Cache => ({ reconciler, cache })),
    );
    const ofOwnWrites = this.draws.chance(isBeforeEdit ? 0.25 : 0.75) ? pointsOfOwnWrites(path, fault, targets) : [];
    if (ofOwnWrites.length > 0) return ofOwnWrites;
    // Most reconciles begin with their own object, so its cache matters most.
    const ofOwnObjects = targets.flatMap(({ reconciler }) => {
      const cache = this.setup.reconcilers[reconciler]!.for;
      return cache === undefined ? [] : { reconciler, cache };
    });
    for (const target of this.draws.shuffled([...targets, ...ofOwnObjects])) {
      const points = pointsOfCache(path, fault, target, isBeforeEdit);
      if (points.length > 0) return points;
    }
    return [];
  }

  /** Returns the steps until the system is idle, without any recovery. */
  #lookAhead(): Path {
    if ((this.#held ?? this.#starved) !== null || this.draws.chance(0.3)) return this.#randomPath(false);
    const steps = [...fairSteps(this.#stepper, this.#state, false)];
    const states = [this.#state, ...steps.map(({ transition }) => this.#stateAfter(transition))];
    return { names: steps.map(({ action }) => action.name), states, isSettling: true };
  }

  /** Some processes are slow for a whole path, because many races need one of them to fall far behind. */
  #randomPath(recovers: boolean): Path {
    const { draws } = this;
    const names: string[] = [];
    const states = [this.#state];
    const slowness = new Map<string, boolean>();
    const isSlow = ({ who, kind }: Action) =>
      slowness.getOrInsertComputed(who + kind, () => draws.chance(kind === "requeue" ? 0.7 : 0.3));
    for (let requeues = 0; names.length < PATH_STEPS_MAX;) {
      const state = states.at(-1)!;
      const possible = this.#stepper
        .actionsOf(state)
        .filter(({ who }) => who !== this.#held)
        .filter(({ kind }) => (kind === "requeue" ? requeues < PATH_REQUEUES_MAX : recovers || kind === "work"));
      if (possible.length === 0) break;
      const all = preferring(possible, ({ who }) => who !== this.#starved);
      const quick = preferring(all, (action) => !isSlow(action));
      const action = draws.pick(draws.chance(0.9) ? quick : all);
      if (action.kind === "requeue") requeues++;
      names.push(action.name);
      states.push(this.#stateAfter(this.#stepper.act(state, action)));
    }
    return { names, states, isSettling: false };
  }

  #follow({ names, states, isSettling }: Path, steps = names.length): void {
    if (isSettling && steps === names.length && steps > 0) this.moves.push({ kind: "settle" });
    else for (const name of names.slice(0, Math.min(steps, PATH_STEPS_MAX))) this.moves.push({ kind: "step", name });
    this.#state = states[isSettling && steps === names.length ? steps : Math.min(steps, PATH_STEPS_MAX)]!;
  }

  #disturb(move: Disturbance): boolean {
    const result = this.#stepper.disturb(this.#state, move);
    if (typeof result === "string") return false;
    this.moves.push(move);
    this.#state = this.#stateAfter(result);
    return true;
  }

  /** A step may be the first to read a resource, whose cache can then meet faults. */
  #stateAfter({ state, events }: Transition): State {
    this.#caches = withCachesOf(events, this.#caches);
    return state;
  }
}

/** Returns the preferred actions, or all if there is none. */
function preferring(actions: readonly Action[], isPreferred: (action: Action) => boolean): readonly Action[] {
  return actions.some(isPreferred) ? actions.filter(isPreferred) : actions;
}
