/** The checks of a system at rest that need no condition from the user. Each explains a violation, or returns null. */

import { memoized } from "../../../models/kernel/index.ts";
import { isDeleting } from "../../../models/machinery/meta.ts";
import { differenceInObjects } from "../operators/campaign/comparison.ts";
import { withoutErrorRecords } from "../operators/campaign/error-records.ts";
import { stuckFinalizerOf } from "../operators/campaign/finalizers.ts";
import { idOf, isBookkeeping } from "../operators/campaign/objects.ts";
import { mismatchOfCopies, textsOf } from "./copies.ts";
import { fairSteps, type Settled, settle } from "./fair-run.ts";
import { TIMED_OUT } from "./faults.ts";
import { areCallsObserved } from "./memory.ts";
import { type Compared, objectsIn } from "./outcome.ts";
import { hasSameOutcome } from "./periodic-work.ts";
import { quoteKey } from "./phrases.ts";
import { CLOCK_OFFSETS_US, referencesFor, statesAtEnd } from "./references.ts";
import type { State } from "./state.ts";
import { type Survey, withoutSamples } from "./survey.ts";
import { type Action, RESTART, RESYNC, type Steps } from "./world.ts";

/** The errors that faults cause. A status may keep a record of one. */
const FAULT_ERRORS = [TIMED_OUT, "the object has been modified"];

/** The references for some edits that were needed so far, and the source of further ones. */
interface References {
  readonly runs: (readonly Compared[])[];
  readonly further: Iterator<readonly State[]>;
}

export class FinalChecks {
  readonly #world: Steps;
  readonly #survey: () => Survey;
  readonly #textsOf = memoized((state: Compared) => textsOf(state, this.#world.setup.ignored));

  constructor(world: Steps, survey: () => Survey) {
    this.#world = world;
    this.#survey = survey;
  }

  /** Whether the system only polls or retries from a state on, and undoes whatever it changes meanwhile. */
  readonly isFinal = memoized((state: State): boolean => {
    if (this.#world.actionsOf(state).some(({ kind }) => kind !== "requeue")) return false;
    const { state: last, end } = this.#settled(state);
    return end.endless === undefined && !end.isChanging && hasSameOutcome(this.#world.setup, state, last);
  });

  lastingError(state: State): string | null {
    if (Object.values(state.processes).every(({ task, requeues }) => task === null && requeues.length === 0))
      return null;
    const last = this.#settled(state).state;
    // While a key is being retried, it has no requeue.
    const states = [last, ...fairSteps(this.#world, last, true).map(({ transition }) => transition.state)];
    for (const [who, { requeues }] of states.flatMap(({ processes }) => Object.entries(processes)))
      for (const { key, error } of requeues)
        if (error !== null) return `${who} keeps failing to reconcile ${quoteKey(key)}: ${error}`;
    return null;
  }

  /** A finalizer may rightly protect an object while others use it, so it must also outlast all samples. */
  stuckFinalizer(state: State): string | null {
    const stuckIn = ({ store }: State) =>
      objectsIn(store).flatMap(([resource, object]) => {
        const isOwn = (name: string) => !this.#survey().foreignFinalizers.has(name);
        return (!this.#isIgnored(resource, object) && stuckFinalizerOf(resource, object, isOwn)) || [];
      });
    const stuck = stuckIn(state);
    if (stuck.length === 0) return null;
    const later = stuckIn(withoutSamples(this.#world, { state, events: [], end: {} }).state);
    return stuck.find((one) => later.includes(one)) ?? null;
  }

  /** A resync keeps the memory, and a restart empties it. Neither gives a correct reconciler anything to do. */
  changeByRestart(state: State): string | null {
    const mayRestart = this.#world.setup.faults.includes("restart");
    return (
      this.#changeBy(state, RESYNC, "a resync") ?? (mayRestart ? this.#changeBy(state, RESTART, "a restart") : null)
    );
  }

  /** Returns undefined if no run without faults can make these edits. */
  differenceFromReferences(state: State, edits: readonly string[]): string | null | undefined {
    const own = this.#comparedOf(state);
    const known = this.#referencesFor(edits);
    // Copies of random values show only beside a second reference. A run that has stored none has an unchanged clock.
    for (let count = state.nowUs === 0 ? 1 : 2; ; count *= 2) {
      const runs = this.#firstOf(known, count);
      if (runs.length === 0) return undefined;
      const references = runs.flat().map(this.#world.setup.outcomeOf);
      const outcome = withoutErrorRecords(this.#world.setup.outcomeOf(own), references, FAULT_ERRORS);
      const difference = differenceInObjects(outcome, references) ?? this.#mismatchIn(own, runs);
      if (difference === null || runs.length < count) return difference;
    }
  }

  #changeBy(state: State, action: Action, name: string): string | null {
    const world = this.#world;
    const after = settle(world, world.act(state, action));
    for (const event of after.events)
      if (event.kind === "end" && event.ending.kind === "exception")
        return `after ${name}, ${event.who} throws ${event.ending.message}`;
    if (after.end.endless !== undefined) return `after ${name}, ${after.end.endless}`;
    if (after.state.store === state.store && after.state.services === state.services) return null;
    // The references without edits show which places share a random value.
    const mismatchIn = (one: State) =>
      this.#mismatchIn(this.#comparedOf(one), this.#firstOf(this.#referencesFor([]), 2));
    const mismatch = mismatchIn(state) === null ? mismatchIn(after.state) : null;
    if (mismatch !== null) return `after ${name}, ${mismatch}`;
    const outcomeOf = (one: State) => world.setup.outcomeOf(this.#comparedOf(one));
    const differenceFrom = (states: readonly State[]) =>
      differenceInObjects(outcomeOf(state), states.map(outcomeOf), [], `after ${name}`);
    if (differenceFrom([after.state]) === null) return this.#replacedIn(state, after, name);
    const twins = CLOCK_OFFSETS_US.map((us) => settle(world, world.act({ ...state, nowUs: state.nowUs + us }, action)));
    const difference = differenceFrom([after, ...twins].flatMap((run) => statesAtEnd(world, run)));
    return difference === null ? this.#replacedIn(state, after, name) : `${name} changes the result: ${difference}`;
  }

  #mismatchIn(state: Compared, runs: readonly (readonly Compared[])[]): string | null {
    const references = runs.map(([first]) => this.#textsOf(first!));
    return mismatchOfCopies(this.#textsOf(state), references);
  }

  /** A new object may have the content of the one that it replaces, as after a needless rollout. */
  #replacedIn(before: State, { state, end }: Settled, name: string): string | null {
    if (end.limit !== undefined) return null;
    const kept = new Set(objectsIn(state.store).map(([, { metadata }]) => metadata.uid));
    const lost = objectsIn(before.store).find(
      ([resource, object]) =>
        !kept.has(object.metadata.uid) &&
        !isDeleting(object) &&
        !isBookkeeping(resource, object) &&
        !this.#isIgnored(resource, object),
    );
    return lost === undefined ? null : `${name} replaces ${idOf(...lost)}`;
  }

  #referencesFor(edits: readonly string[]): References {
    const begin = () => ({ runs: [], further: referencesFor(this.#world, this.#survey(), edits) });
    return areCallsObserved() ? begin() : this.#world.setup.api.memory.remember(this, JSON.stringify(edits), begin);
  }

  #firstOf(known: References, count: number): readonly (readonly Compared[])[] {
    while (known.runs.length < count) {
      const next = known.further.next();
      if (next.done) break;
      known.runs.push(next.value.map((state) => this.#comparedOf(state)));
    }
    return known.runs.slice(0, count);
  }

  #comparedOf({ store, services }: State): Compared {
    return { store, services: this.#survey().history.without(services) };
  }

  #settled(state: State): Settled {
    return settle(this.#world, { state, events: [] });
  }

  #isIgnored(resource: string, { metadata }: { readonly metadata: { readonly name: string } }): boolean {
    return this.#world.setup.ignored(resource, metadata.name)("");
  }
}
