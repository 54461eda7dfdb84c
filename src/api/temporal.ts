/** The forms of property that look at more than one state. They apply to state machines, and `everyStep` to clusters too. */

import { difference } from "../../models/kernel/contract.ts";
import type { MachineTypes, ProcessId } from "../../models/kernel/index.ts";
import { EMPTY_RESULT, type Monitor, type MonitorContext, type Property } from "../engine/checkers/property.ts";
import { printable } from "../engine/narration/text.ts";
import type { ProcessView } from "../engine/simulator/system.ts";
import { historyOf, watchHistory } from "./clients/history.ts";
import { isEmptyResult, ResultReader } from "./condition-results.ts";
import { type Deferred, evaluateCondition, FailedAssertion, mistake, type NoCall } from "./conditions.ts";
import { guardOf } from "./contract/guard.ts";
import { GoalWait } from "./goal-wait.ts";
import { equalsCopy } from "./machines/turn.ts";
import {
  type ConditionArguments,
  type ConditionContext,
  type ConditionOrAssertion,
  offerSample,
  type RunningProcess,
  readerOf,
  runningProcesses,
  USUAL_PARAMETERS,
  watchCondition,
} from "./properties.ts";
import { SyncedStates } from "./synced-states.ts";

type Processes<T extends MachineTypes> = readonly RunningProcess<T>[];
/** The running processes, or the view of a cluster. */
type Seen<T extends MachineTypes> = ConditionArguments<T>[0];
type Result = ReturnType<ConditionOrAssertion<MachineTypes>>;

const GOAL_OPEN = "its first condition has been true, and its second one not since";

/** A message that has been sent, and not yet received. */
export interface MessageInFlight<T extends MachineTypes> {
  readonly from: ProcessId;
  readonly to: ProcessId;
  readonly message: T["message"];
}

export function everyStep<T>(...none: NoCall): Deferred<T>;
/**
 * An invariant of each step that changes a state, like `[][A]_vars` in TLA+. Both lists have the same processes in
 * the same order. Crashes and starts are not steps. For a refinement, map both lists to the abstract state.
 * In a simulation of a cluster, the condition gets the views before and after each write, whoever has made it.
 *
 *     everyStep("terms never fall", (before, after) => after.every(({ state }, i) => state.term >= before[i].state.term))
 */
export function everyStep<T extends MachineTypes>(
  name: string,
  holds: (before: Seen<T>, after: Seen<T>) => Result,
): Property<T>;
export function everyStep<T extends MachineTypes>(
  name: string,
  holds: (before: Seen<T>, after: Seen<T>) => Result,
  ...more: never[]
): Property<T> {
  const reader = readerOf(everyStep, name, holds, more);
  const watch = (context: MonitorContext<T>, kind: "processes" | "view") => {
    let seen: readonly unknown[] = [];
    const condition = { kind: "always", holds, reader, parameters: [kind, kind] } as const;
    const check = watchCondition(context, condition, () => seen);
    return (before: unknown, after: unknown) => {
      seen = [before, after];
      context.reach();
      check();
    };
  };
  const ofMachines = temporalProperty<T>(name, "every step", [holds], (context) => {
    const checkStep = watch(context, "processes");
    return {
      onStep(process, before, after) {
        if (!hasChanged(context, process, before, after)) return;
        const now = runningProcesses(context.processes);
        const earlier = now.map((one) => (one === process ? { ...process, state: before } : one));
        checkStep(earlier, now);
      },
    };
  });
  return {
    ...ofMachines,
    monitor(context: ConditionContext<T>) {
      if (context.view?.watchWrites === undefined) return ofMachines.monitor(context);
      return context.view.watchWrites(watch(context, "view"));
    },
  };
}

export function remembering<T>(...none: NoCall): Deferred<T>;
/**
 * An invariant that remembers the past, like a history variable in TLA+. The condition is called once all
 * processes have started, and then after each restart and each step that changes a state.
 *
 *     remembering("one leader per term", {}, (nodes, leaderOf) =>
 *       nodes.every(({ id, state }) => state.role !== "leader" || (leaderOf[state.term] ??= id) === id))
 *
 * @param initial an object, a list, a Map or a Set. Each run has its own copy, which the condition changes in place
 */
export function remembering<T extends MachineTypes, Memory extends object>(
  name: string,
  initial: Memory,
  holds: (processes: Processes<T>, memory: Memory) => Result,
): Property<T>;
export function remembering<T extends MachineTypes, Memory extends object>(
  name: string,
  initial: Memory,
  holds: (processes: Processes<T>, memory: Memory) => Result,
  ...more: never[]
): Property<T> {
  if (typeof initial !== "object" || initial === null || !isCopyable(initial))
    throw mistake(
      printable(`${JSON.stringify(name)}: expected plain data such as {} as the memory, and then a function`),
    );
  const reader = readerOf(remembering, name, holds, more);
  const condition = { kind: "always", holds, reader, parameters: ["processes", "memory"] } as const;
  const monitorOf = (context: MonitorContext<T>) => {
    const states = new SyncedStates(context);
    let running: Processes<T> = [];
    const checkCondition = watchCondition(context, condition, () => [running, monitor.memory.value]);
    const check = () => {
      running = states.running;
      if (!monitor.memory.hasStarted || running.length === 0) return;
      context.reach();
      checkCondition();
    };
    const monitor: Remembering<T, { value: Memory }> = {
      memory: { hasStarted: false, value: structuredClone(initial) },
      onBoot(process) {
        recordStart(context, monitor, process);
        if (!states.hold(process, null)) check();
      },
      onStep(process, before, after) {
        if (hasChanged(context, process, before, after) && !states.hold(process, before)) check();
      },
      onSync(process) {
        if (states.release(process)) check();
      },
      onCrash: (process) => states.release(process),
    };
    return monitor;
  };
  return { ...temporalProperty(name, "always", [holds], monitorOf), awaitsSyncs: true, maySkipSteps: true };
}

export function inFlight<T>(...none: NoCall): Deferred<T>;
/**
 * An invariant of the processes and the messages in flight. A message is in flight from the step that sends it
 * until it is first received. A lost message stays in the list, because no process can tell a loss from a delay.
 *
 *     inFlight("one token", (nodes, messages) => nodes.filter(hasToken).length + messages.length <= 1)
 */
export function inFlight<T extends MachineTypes>(
  name: string,
  holds: (processes: Processes<T>, messages: readonly MessageInFlight<T>[]) => Result,
): Property<T>;
export function inFlight<T extends MachineTypes>(
  name: string,
  holds: (processes: Processes<T>, messages: readonly MessageInFlight<T>[]) => Result,
  ...more: never[]
): Property<T> {
  const reader = readerOf(inFlight, name, holds, more);
  const condition = { kind: "always", holds, reader, parameters: ["processes", "messages"] } as const;
  return temporalProperty(name, "always", [holds], (context) => {
    const ids = context.processes.map(({ id }) => id);
    const linkOf = (from: ProcessId, to: ProcessId) =>
      monitor.memory.links[ids.indexOf(from) * ids.length + ids.indexOf(to)]!;
    const seen = () => [runningProcesses(context.processes), monitor.memory.links.flat()];
    const check = watchCondition(context, condition, seen);
    // A condition sees the new state at once, so the messages must count at once too, even if they wait for a sync.
    const addSent = ({ id: from, index, effects = [] }: ProcessView<T>) => {
      for (const effect of effects) {
        if (effect.kind !== "send") continue;
        linkOf(from, effect.to).push({ from, to: effect.to, message: effect.message });
        monitor.memory.unsent[index]!.push(effect.to);
        context.reach();
      }
    };
    const monitor: Remembering<T, { links: MessageInFlight<T>[][]; unsent: ProcessId[][] }> = {
      memory: { hasStarted: false, links: ids.flatMap(() => ids.map(() => [])), unsent: ids.map(() => []) },
      onBoot(process) {
        addSent(process);
        if (recordStart(context, monitor, process)) check();
      },
      onStep(process, _before, _after, input) {
        if (input.kind === "receive") {
          const link = linkOf(input.from, process.id);
          const at = link.findIndex(({ message }) => isEqual(message, input.message));
          if (at >= 0) link.splice(at, 1);
        }
        addSent(process);
        check();
      },
      onSend({ index }) {
        monitor.memory.unsent[index]!.shift();
      },
      onCrash({ id, index }) {
        for (const to of monitor.memory.unsent[index]!.splice(0)) linkOf(id, to).pop();
      },
    };
    return monitor;
  });
}

export function leadsTo<T>(...none: NoCall): Deferred<T>;
/**
 * A liveness property, like `P ~> Q` in TLA+: whenever `trigger` is true, `goal` is true then or later. Unlike with
 * `eventually`, the goal need not stay true.
 *
 *     leadsTo("the lock is granted", (nodes) => nodes.some(isWaiting), (nodes) => nodes.some(isHolding))
 */
export function leadsTo<T extends MachineTypes>(
  name: string,
  trigger: (...seen: ConditionArguments<T>) => boolean,
  goal: (...seen: ConditionArguments<T>) => boolean,
): Property<T>;
export function leadsTo<T extends MachineTypes>(
  name: string,
  trigger: (...seen: ConditionArguments<T>) => boolean,
  goal: (...seen: ConditionArguments<T>) => boolean,
  ...more: never[]
): Property<T> {
  const [isTriggered, isReached] = [trigger, goal].map((condition, position) => {
    const reader = readerOf(leadsTo, name, condition, more);
    return (seen: ConditionArguments<T>) => {
      const answer = evaluateCondition(name, condition, seen);
      if (position === 0 && typeof answer === "string" && answer !== "")
        throw reader.refusal("has a trigger that returns a string: expected true or false");
      if (isEmptyResult(answer)) return null;
      // As in `eventually`, a sentence or a failed assertion says why the condition is false.
      return !(answer instanceof FailedAssertion) && typeof answer !== "string" && reader.isReached(answer);
    };
  });
  // The property can fail only if some state has its trigger, but not its goal.
  const holds = (...seen: ConditionArguments<T>) => !isTriggered!(seen) || isReached!(seen) === true;
  const reader = new ResultReader(name, holds, null);
  const condition = { kind: "always", holds, reader, parameters: USUAL_PARAMETERS } as const;
  const monitorOf = (context: MonitorContext<T>) => {
    const states = new SyncedStates(context);
    const wait = context.isExhaustive ? null : new GoalWait(context);
    let reason = GOAL_OPEN;
    const check = () => {
      const { memory } = monitor;
      const { running } = states;
      if (!memory.hasStarted || running.length === 0) return;
      const seen = [running, {}, historyOf(context)] as unknown as ConditionArguments<T>;
      offerSample(context, condition, seen);
      if (!memory.isOpen && isTriggered!(seen)) {
        memory.isOpen = true;
        wait?.open();
        context.reach();
      }
      if (!memory.isOpen) return;
      const answer = isReached!(seen);
      reason = answer === null ? EMPTY_RESULT : GOAL_OPEN;
      if (!answer) return;
      memory.isOpen = false;
      wait?.close();
    };
    const release = (process: ProcessView<T>) => {
      states.release(process);
      check();
    };
    const monitor: Remembering<T, { isOpen: boolean }> = {
      memory: { hasStarted: false, isOpen: false },
      onBoot(process) {
        states.hold(process, null);
        if (recordStart(context, monitor, process)) check();
      },
      onStep: (process, before) => states.hold(process, before) || check(),
      onSync: release,
      onCrash: release,
      pending: () => ((wait?.poll() ?? monitor.memory.isOpen) ? reason : null),
      ...(wait && { isWaiting: () => wait.awaitIfLate() }),
    };
    watchHistory(context, check);
    return monitor;
  };
  return {
    ...temporalProperty(name, "leads to", [trigger, goal], monitorOf),
    kind: "eventually",
    recurs: true,
    awaitsSyncs: true,
  };
}

type Remembering<T extends MachineTypes, Memory> = Monitor<T> & { memory: Memory & { hasStarted: boolean } };

/** Such a property is required to have had something to check: a step, a message, or its trigger. */
function temporalProperty<T extends MachineTypes>(
  name: string,
  form: string,
  conditions: readonly object[],
  create: Property<T>["monitor"],
): Property<T> {
  return {
    id: name,
    creation: new Error(),
    kind: "always",
    source: `${name} (${form})`,
    dependsOn: "memory",
    ignoresInputs: true,
    required: true,
    hasCondition: true,
    conditions,
    monitor(context) {
      if (guardOf(context.processes[0]) === null)
        throw mistake(
          printable(`${JSON.stringify(name)}: this form of property applies only to a simulation of machines`),
        );
      return create(context);
    },
  };
}

/** Records the start of a process, and returns whether all have started once. They first start in their order. */
function recordStart<T extends MachineTypes>(
  { processes }: MonitorContext<T>,
  { memory }: Remembering<T, object>,
  process: ProcessView<T>,
): boolean {
  memory.hasStarted ||= process === processes.at(-1);
  return memory.hasStarted;
}

function hasChanged<T extends MachineTypes>(
  context: MonitorContext<T>,
  process: ProcessView<T>,
  before: unknown,
  after: unknown,
): boolean {
  const { isLive, opaqueReason } = guardOf(process)!;
  if (isLive) context.undecided(`it must compare states, but ${opaqueReason}`);
  return !isLive && before !== after && !equalsCopy(before, after);
}

function isEqual(one: unknown, other: unknown): boolean {
  return difference(one, other, "") === null;
}

function isCopyable(value: object): boolean {
  try {
    return isEqual(value, structuredClone(value));
  } catch {
    return false;
  }
}
