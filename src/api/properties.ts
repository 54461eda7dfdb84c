import type { MachineTypes, ProcessId } from "../../models/kernel/index.ts";
import type { ConditionSampler } from "../engine/checkers/condition-samples.ts";
import { EMPTY_RESULT, type Monitor, type MonitorContext, type Property } from "../engine/checkers/property.ts";
import type { ProcessView } from "../engine/simulator/system.ts";
import { type ClientHistory, type HistoryContext, historyOf, watchHistory } from "./clients/history.ts";
import { ResultReader } from "./condition-results.ts";
import { type SampledCondition, sampleOf } from "./condition-samples.ts";
import { checkCondition, type Deferred, evaluateCondition, FailedAssertion, type NoCall } from "./conditions.ts";
import { placeOfCall } from "./contract/places.ts";

/**
 * A running process, as conditions see it. Crashed processes are not included, because they have no observable state.
 */
export type RunningProcess<T extends MachineTypes> = Pick<ProcessView<T>, "id" | "host" | "state" | "config">;

/**
 * `true` if a condition holds; `false`, or a sentence that says why, if it does not. An invariant's condition also
 * holds if it returns `null` or nothing.
 */
export type ConditionResult = boolean | string | null | undefined;

/** The services that run next to the tested processes, by name. A service that is down is undefined. */
export type Services<T extends MachineTypes> = Readonly<Record<ProcessId, RunningProcess<T> | undefined>>;

/**
 * The arguments of a condition: all running processes in the order of their declaration, the services, and the client
 * history. For a cluster, the only argument is a view of its objects.
 */
export type ConditionArguments<T extends MachineTypes> = T extends { readonly view: infer View }
  ? readonly [view: View]
  : readonly [processes: readonly RunningProcess<T>[], services: Services<ServiceTypes<T>>, history: ClientHistory<T>];

/** The services of a program have other exports than the program itself. */
type ServiceTypes<T extends MachineTypes> = T extends { readonly service: infer Own extends MachineTypes } ? Own : T;

/**
 * A synchronous function that says whether something holds. Its arguments are the running processes, the services and
 * the history of the clients' calls. In a simulation of a cluster, its only argument is a view of the objects.
 */
export type Condition<T extends MachineTypes> = (...seen: ConditionArguments<T>) => ConditionResult;

/** An invariant's condition, which may only call `expect` or `assert`. A failed assertion counts as `false`. */
// biome-ignore lint/suspicious/noConfusingVoidType: a bare `void` would also accept a promise
export type ConditionOrAssertion<T extends MachineTypes> = (...seen: ConditionArguments<T>) => ConditionResult | void;

export function always<T>(...none: NoCall): Deferred<T>;
/**
 * An invariant: the condition must hold after every step of a run.
 *
 *     always("one leader", (nodes) => nodes.filter(({ state }) => state.role === "leader").length <= 1)
 *
 * @param name a few words, which become the property's id in reports
 * @param holds a {@link Condition}, or a function that calls `expect` or `assert`
 */
export function always<T extends MachineTypes>(name: string, holds: ConditionOrAssertion<T>): Property<T>;
export function always<T extends MachineTypes>(
  name: string,
  holds: ConditionOrAssertion<T>,
  ...more: unknown[]
): Property<T> {
  return conditionProperty("always", name, holds, readerOf(always, name, holds, more));
}

export function eventually<T>(...none: NoCall): Deferred<T>;
/**
 * A liveness property: the condition must become true after the faults have ended, and stay true. It holds only if it
 * returns `true`, so add `return true` after its assertions.
 *
 *     eventually("all agree", (nodes) => new Set(nodes.map(({ state }) => state.value)).size === 1)
 */
export function eventually<T extends MachineTypes>(name: string, holds: Condition<T>): Property<T>;
export function eventually<T extends MachineTypes>(name: string, holds: Condition<T>, ...more: unknown[]): Property<T> {
  return conditionProperty("eventually", name, holds, readerOf(eventually, name, holds, more));
}

function conditionProperty<T extends MachineTypes>(
  kind: "always" | "eventually",
  name: string,
  holds: ConditionOrAssertion<T>,
  reader: ResultReader,
): Property<T> {
  return {
    id: name,
    creation: new Error(),
    kind,
    source: `${name} (${kind})`,
    dependsOn: "state",
    hasCondition: true,
    conditions: [holds],
    monitor: (context) => monitorCondition(context, kind, name, holds, reader),
  };
}

/** Creates the monitor of a safety or liveness condition for one run. */
export function monitorCondition<T extends MachineTypes>(
  context: MonitorContext<T>,
  kind: "always" | "eventually",
  name: string,
  holds: ConditionOrAssertion<T>,
  reader = new ResultReader(name, holds, null),
): Monitor<T> {
  const { view, sampler, processes } = context as ConditionContext<T>;
  const parameters = view === undefined ? USUAL_PARAMETERS : (["view"] as const);
  const condition = { kind, holds, parameters, reader };
  const seen = argumentsIn(context);
  if (kind === "always") {
    const check = watchCondition(context, condition, seen);
    watchHistory(context, check);
    return { onStep: check, onBoot: check, ...concernsOf(context) };
  }
  const pending = () => {
    const present = seen();
    if (sampler !== undefined) offerSample(context, condition, present);
    const result = reader.evaluate(present);
    if (result === true) return null;
    sampler?.onFailure();
    return reader.reasonOf(result) ?? EMPTY_RESULT;
  };
  if (sampler === undefined) return { pending };
  // A run polls only after the faults, but the states that a liveness condition rejects mostly occur before.
  const onStep = () => processes.every(isRunning) && offerSample(context, condition, seen());
  return { pending, onStep, ...concernsOf(context) };
}

export const USUAL_PARAMETERS = ["processes", "services", "history"] as const;

/** Shows the present arguments of a condition to the trial on damaged states, if the run belongs to one. */
export function offerSample<T extends MachineTypes>(
  context: ConditionContext<T>,
  condition: SampledCondition,
  seen: readonly unknown[],
): void {
  context.sampler?.offer(() => sampleOf(condition, seen, context));
}

/**
 * Returns the function that evaluates an invariant's condition in one run.
 *
 * @param argumentsNow returns the present arguments of the condition
 */
export function watchCondition<T extends MachineTypes>(
  context: ConditionContext<T>,
  condition: SampledCondition,
  argumentsNow: () => readonly unknown[],
): () => void {
  const { reader } = condition;
  const { sampler } = context;
  return () => {
    const seen = argumentsNow();
    if (sampler !== undefined) offerSample(context, condition, seen);
    const why = reader.reasonOf(reader.evaluate(seen));
    if (why === null) return;
    sampler?.onFailure();
    context.violate(why);
  };
}

export function sometimes<T>(...none: NoCall): Deferred<T>;
/**
 * A situation that at least one run must reach, which shows that the simulation tests what you meant it to test.
 * Otherwise the campaign is undecided.
 *
 *     sometimes("a transaction aborts", (nodes) => nodes.some(({ state }) => state.aborted > 0))
 *
 * @param isReached returns `true` in that situation
 */
export function sometimes<T extends MachineTypes>(
  name: string,
  isReached: (...seen: ConditionArguments<T>) => boolean,
): Property<T>;
export function sometimes<T extends MachineTypes>(
  name: string,
  isReached: (...seen: ConditionArguments<T>) => boolean,
  ...more: unknown[]
): Property<T> {
  const reader = readerOf(sometimes, name, isReached, more);
  return {
    id: name,
    kind: "sometimes",
    source: `${name} (sometimes)`,
    dependsOn: "state",
    required: true,
    monitor(context) {
      const seen = argumentsIn(context);
      let isDone = false;
      const check = () => {
        if (isDone) return;
        const answer = evaluateCondition(name, isReached, seen());
        if (answer instanceof FailedAssertion) context.violate(answer.message);
        else if (reader.isReached(answer)) {
          isDone = true;
          context.reach();
        }
      };
      watchHistory(context, check);
      return { onStep: check, onBoot: check, ...concernsOf(context) };
    },
  };
}

/** The context of a monitor, extended with the data for the other arguments of conditions. */
export interface ConditionContext<T extends MachineTypes> extends MonitorContext<T>, HistoryContext<T> {
  readonly sampler?: ConditionSampler;
  readonly neighbours?: readonly ProcessView<T>[];
  /**
   * The argument that conditions get instead of the processes (`content`), and the state fields that it depends on
   * (`changes`).
   */
  readonly view?: {
    readonly content: unknown;
    readonly changes: readonly string[];
    /** Calls a listener with the views before and after each write. Returns the hooks that it needs for that. */
    watchWrites?(listener: (before: unknown, after: unknown) => void): Monitor<T>;
  };
}

function concernsOf<T extends MachineTypes>({ view }: ConditionContext<T>): Pick<Monitor<T>, "concerns"> {
  return view === undefined ? {} : { concerns: { changes: view.changes } };
}

/** Returns a function that gives the present arguments of a monitor's condition. */
export function argumentsIn<T extends MachineTypes>(context: ConditionContext<T>): () => ConditionArguments<T> {
  let history: ClientHistory<T> | undefined;
  return () => {
    const { processes, neighbours, view } = context;
    if (view !== undefined) return [view.content] as unknown as ConditionArguments<T>;
    // A service counts while it starts, because conditions may rely on one that never fails.
    const services =
      neighbours === undefined
        ? {}
        : Object.fromEntries(neighbours.filter(({ status }) => status === "up").map((one) => [one.id, one]));
    history ??= historyOf(context);
    return [runningProcesses(processes), services, history] as unknown as ConditionArguments<T>;
  };
}

export function runningProcesses<T extends MachineTypes>(
  processes: readonly ProcessView<T>[],
): readonly RunningProcess<T>[] {
  // Mostly all are running, and a copy is several times as fast as a filter.
  for (let i = 0; i < processes.length; i++) if (!isRunning(processes[i]!)) return processes.filter(isRunning);
  return processes.slice();
}

function isRunning<T extends MachineTypes>({ status, state, isStarting }: ProcessView<T>): boolean {
  return status === "up" && state !== null && isStarting !== true;
}

/** Checks the arguments with which the user has called `factory`. */
export function readerOf(
  factory: (...given: never[]) => unknown,
  name: string,
  condition: object,
  more: readonly unknown[],
): ResultReader {
  checkCondition(name, condition);
  const reader = new ResultReader(name, condition, placeOfCall(factory));
  if (more.length > 0) throw reader.refusal("is followed by an argument that would be ignored");
  return reader;
}
