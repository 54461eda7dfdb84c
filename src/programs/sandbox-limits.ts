import type { MachineTypes, ProcessId } from "../../models/kernel/index.ts";
import type { ConditionContext } from "../api/properties.ts";
import { refuseUncopied } from "../api/uncopied.ts";
import type { Monitor, MonitorContext, Property } from "../engine/checkers/property.ts";
import { type Remark, remark } from "../engine/checkers/remarks.ts";
import { sharedByRun } from "../engine/checkers/shared-monitor.ts";
import { checkHooks, HAS_CHECKED_HOOKS } from "../engine/harness/run/monitor-hooks.ts";
import type { ProcessView } from "../engine/simulator/system.ts";
import { hasEndedByItself } from "./deployment/ending.ts";
import { HostGaps } from "./host-gaps.ts";
import { MessageFlood } from "./message-flood.ts";
import { exitMessageOf } from "./program-output.ts";
import { observationsOf } from "./sandbox/go/observations.ts";
import { END_OF_INPUT } from "./sandbox/go/stub-exits.ts";
import {
  firstUnsupportedCallOrStall,
  isProgramConfig,
  type ProgramTypes,
  type UnsupportedCallOrStall,
} from "./sandbox/node/machine.ts";
import { explainWithheld } from "./sandbox/node/modules/withheld.ts";
import { explainPostgresGap, explainProbeFailure } from "./sandbox/postgres/gaps.ts";
import { LUA_GAP, LUA_INSTALLATION } from "./sandbox/redis/gaps.ts";

type Blocker =
  | UnsupportedCallOrStall
  | { readonly kind: "service"; readonly host: ProcessId; readonly stack: readonly string[]; readonly what: string };
type RemarksOn<T extends MachineTypes> = (process: ProcessView<T>) => readonly Remark[];
type Finder = () => Blocker | null;
type FinderOf<T extends MachineTypes> = (context: MonitorContext<T>) => Finder;

/**
 * The number of stack frames shown in the message about an unsupported call or a stalled step. The evidence attached to
 * the result has all of them.
 */
const FRAMES_SHOWN = 4;

/**
 * Guards the properties of a simulation with programs, and adds the property that every step returns. After an
 * unsupported call or a stalled step, the rest of the run says nothing about the program, so the properties stop
 * observing and are undecided.
 *
 * @param builtIn the services that are part of seatrial. If one exits or stalls, that is not the program's fault either
 * @param remarksOn returns remarks about a process at the end of a run
 * @param seesEveryState whether one of the user's properties is about every state, and so needs every probe
 */
export function guardProperties<T extends MachineTypes>(
  properties: readonly Property<T>[],
  builtIn: readonly ProcessId[] = [],
  remarksOn: RemarksOn<T> = () => [],
  seesEveryState = false,
): readonly Property<T>[] {
  const finderOf = sharedByRun((context: MonitorContext<T>) => blockerFinder(context, builtIn));
  return [
    ...properties.map((property) => guardProperty(property, finderOf)),
    stepsReturn(finderOf, remarksOn, seesEveryState ? builtIn : []),
  ];
}

function guardProperty<T extends MachineTypes>(property: Property<T>, finderOf: FinderOf<T>): Property<T> {
  return {
    ...property,
    monitor(context) {
      const find = finderOf(context);
      const guardedContext: ConditionContext<T> = {
        ...context,
        violate: (...report) => void (find() === null && context.violate(...report)),
        abandon(reason) {
          const found = find();
          context.abandon?.(found === null ? reason : `${explain(found)}. Then ${reason}`);
        },
        isBlocked: () => find() !== null,
      };
      const monitor = checkHooks(property, property.monitor(guardedContext));
      // A condition is checked where it is called, and the trial on damaged states copies whole states.
      const isChecked = property.hasCondition !== true && guardedContext.sampler === undefined;
      // Conditions may throw on the exports of a program that did not get through its start.
      const unlessBlocked =
        <Args extends unknown[], Result>(call: (...args: Args) => Result) =>
        (...args: Args) => {
          if (find() !== null) return null;
          return isChecked ? refuseUncopied(() => call.apply(monitor, args)) : call.apply(monitor, args);
        };
      const { onBoot, onStep, pending, pendingBeforeProbes, pendingWithAnswers, atEnd } = monitor;
      const guarded: Monitor<T> = {
        ...(onBoot && { onBoot: unlessBlocked(onBoot) }),
        ...(onStep && { onStep: unlessBlocked(onStep) }),
        ...(pending && { pending: unlessBlocked(pending) }),
        ...(pendingBeforeProbes && { pendingBeforeProbes: unlessBlocked(pendingBeforeProbes) }),
        ...(pendingWithAnswers && { pendingWithAnswers: unlessBlocked(pendingWithAnswers) }),
        atEnd() {
          const found = find();
          if (found !== null) context.undecided(explain(found));
          else if (atEnd) unlessBlocked(atEnd)();
        },
      };
      return { ...bindMethods(monitor), ...guarded };
    },
  };
}

/**
 * Copies a monitor into a plain object with bound methods. A monitor may be a class instance, whose methods a spread
 * would lose.
 */
export function bindMethods<T extends MachineTypes>(monitor: Monitor<T>): Monitor<T> {
  const members: Record<string | symbol, unknown> = { [HAS_CHECKED_HOOKS]: true };
  for (let at = monitor; at !== null && at !== Object.prototype; at = Object.getPrototypeOf(at))
    for (const key of Object.getOwnPropertyNames(at)) {
      const value: unknown = Reflect.get(monitor, key);
      members[key] = typeof value === "function" ? value.bind(monitor) : value;
    }
  return members;
}

/** @param probed the services whose probes must see every committed state */
function stepsReturn<T extends MachineTypes>(
  finderOf: FinderOf<T>,
  remarksOn: RemarksOn<T>,
  probed: readonly ProcessId[],
): Property<T> {
  return {
    id: "every step returns",
    isImplicit: true,
    kind: "always",
    source: "a Node process handles nothing else until its current callback returns",
    monitor(context) {
      const find = finderOf(context);
      const check = () => {
        const found = find();
        if (found?.kind === "stall") context.violate(explain(found), { host: found.host, stack: found.stack });
      };
      const atEnd = () => {
        const found = find();
        if (found !== null) context.undecided(explain(found));
        for (const { id, state } of context.processes) {
          const why = explainProbeFailure(id, state);
          if (why !== null) context.undecided(why);
        }
      };
      const flood = new MessageFlood();
      const programs = new Set(context.processes.flatMap(({ id, config }) => (isProgramConfig(config) ? id : [])));
      const gaps = new HostGaps<T>(programs.size, probed);
      return {
        onCrash: (process) => gaps.read(process),
        onBoot: check,
        onStep: check,
        onSend({ id }, to, message) {
          if (!programs.has(id) || !programs.has(to)) return;
          const sent = message as ProgramTypes["message"];
          if (id !== to) gaps.noteMessage(sent);
          // A program's other messages to itself stand for its disk and its standard streams.
          if (id !== to || sent.kind === "data") flood.add(id, to, sent, context.now());
        },
        slowness: () => flood.explain(),
        atEnd,
        obligations: () => gaps.obligationsAtEnd(context.processes),
        remarks: () => [
          ...gaps.remarksAtEnd(context.processes),
          ...context.processes.flatMap((process) => [...remarksOn(process), ...remarksOnCost(process)]),
        ],
      };
    },
  };
}

/** Returns remarks on the functions of a Go program that make the run slow, or that were suspended. */
function remarksOnCost({ config }: { readonly config: unknown }): readonly Remark[] {
  if (!isProgramConfig(config)) return [];
  const { hotCall, busyLoops } = observationsOf(config);
  return [
    ...(hotCall === null ? [] : [remark("runs/slow", `the program spends most of its time in ${hotCall}`)]),
    ...[...busyLoops].map((loop) => remark("program/busy-loop", loop)),
  ];
}

/**
 * Returns a function that gives the first blocker of a run, or null. A blocker is an unsupported call, a stalled step
 * or a broken built-in service.
 */
function blockerFinder<T extends MachineTypes>(
  { processes }: MonitorContext<T>,
  builtIn: readonly ProcessId[],
): Finder {
  const configs = processes.map(({ config }): unknown => config).filter(isProgramConfig);
  const services = processes.filter(({ id }) => builtIn.includes(id));
  let found: Blocker | null = null;
  return () => {
    if (found !== null) return found;
    for (const config of configs) found ??= firstUnsupportedCallOrStall(config);
    // Drop the stack of a built-in service: its frames are seatrial's own, and mean nothing to the user.
    if (found !== null && builtIn.includes(found.host))
      found = found.kind === "gap" ? { ...found, stack: [] } : brokenService(found.host, "does not return from a step");
    for (const { id, state } of services) {
      const own = state as ProgramTypes["state"] | null;
      if (own !== null && hasEndedByItself(own))
        found ??= brokenService(id, `has ended: ${exitMessageOf(own.printed)}`);
    }
    return found;
  };
}

function brokenService(host: ProcessId, what: string): Blocker {
  return { kind: "service", host, stack: [], what };
}

function explain(blocker: Blocker): string {
  const { host, stack } = blocker;
  const place = stack.length === 0 ? "" : ` at ${stack.slice(0, FRAMES_SHOWN).join(", called from ")}`;
  switch (blocker.kind) {
    case "service":
      return `the simulated service ${host} ${blocker.what}. That is a gap in seatrial, and no fault of the program`;
    case "stall":
      return `${host} does not return from a step${place}. If the step is only slow, raise stepLimitMs`;
    case "busyWait":
      return `${host} reads the clock in a loop that does not end${place}. Virtual time stands still during a step, so waiting for it cannot be simulated`;
    case "spinWait":
      return `${host} runs a loop that does not end${place}. It may be waiting for the clock or for another goroutine without blocking, which cannot be simulated. If the step is only slow, raise stepLimitMs`;
    case "gap":
      if (blocker.name === END_OF_INPUT)
        return `${host} has ended after reading standard input, which is empty. For a Maelstrom node, set the option maelstrom. If it ends for another reason, name "${blocker.name}" in allowUnsupported`;
      if (blocker.name === LUA_GAP) return `${host} cannot run ${LUA_GAP}. Install them: ${LUA_INSTALLATION}`;
      if (blocker.refusal !== undefined)
        return `Node would not load the program of ${host}: ${blocker.refusal}. If a bundler or tsx loads it, name "${blocker.name}" in allowUnsupported`;
      if (blocker.missingPackage !== undefined)
        return `${host} has ended because it cannot find the package ${blocker.missingPackage}. Install the project's dependencies, and build those of its own workspace`;
      if (blocker.exitMessage !== undefined)
        return `${host} seems to have ended because a package has only a stub for WebAssembly, for which seatrial builds it: ${blocker.exitMessage}. If it would also end on Linux, name "${blocker.name}" in allowUnsupported`;
      return (
        explainPostgresGap(host, blocker.name) ??
        explainWithheld(host, blocker) ??
        `${host} uses ${blocker.name}${place}, which cannot be simulated. If the program can do without it, name it in allowUnsupported`
      );
  }
}
