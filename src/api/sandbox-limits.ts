import type { MachineTypes } from "../../models/kernel/index.ts";
import type { Monitor, MonitorContext, Property } from "../checkers/property.ts";
import { firstUnsupportedCallOrStall, isProgramConfig, type UnsupportedCallOrStall } from "../sandbox/node/machine.ts";
import { explainPostgresGap, explainProbeFailure } from "../sandbox/postgres/gaps.ts";
import type { ConditionContext } from "./properties.ts";

/** Frames in an explanation. The evidence has all of them. */
const FRAMES_SHOWN = 4;

/**
 * The properties of a simulation with programs, and the one that every step returns. After an unsupported call or a
 * stalled step, the rest of the run says nothing about the program: the properties see no more, and are undecided.
 */
export function guardProperties<T extends MachineTypes>(properties: readonly Property<T>[]): readonly Property<T>[] {
  return [...properties.map(guardProperty), stepsReturn()];
}

function guardProperty<T extends MachineTypes>(property: Property<T>): Property<T> {
  return {
    ...property,
    monitor(context) {
      const find = blockerFinder(context);
      const guardedContext: ConditionContext<T> = {
        ...context,
        violate: (...report) => void (find() === null && context.violate(...report)),
        isBlocked: () => find() !== null,
      };
      const monitor = property.monitor(guardedContext);
      // Conditions may throw on the exports of a program that did not get through its start.
      const unlessBlocked =
        <Args extends unknown[], Result>(call: (...args: Args) => Result) =>
        (...args: Args) =>
          find() === null ? call.apply(monitor, args) : null;
      const { onBoot, onStep, pending, atEnd } = monitor;
      const guarded: Monitor<T> = {
        ...(onBoot && { onBoot: unlessBlocked(onBoot) }),
        ...(onStep && { onStep: unlessBlocked(onStep) }),
        ...(pending && { pending: unlessBlocked(pending) }),
        atEnd() {
          const found = find();
          if (found === null) atEnd?.call(monitor);
          else context.undecided(explain(found));
        },
      };
      return { ...bindMethods(monitor), ...guarded };
    },
  };
}

/** A monitor may be an instance of a class, whose methods a spread would lose. */
function bindMethods<T extends MachineTypes>(monitor: Monitor<T>): Monitor<T> {
  const members: Record<string, unknown> = {};
  for (let at = monitor; at !== null && at !== Object.prototype; at = Object.getPrototypeOf(at))
    for (const key of Object.getOwnPropertyNames(at)) {
      const value: unknown = Reflect.get(monitor, key);
      members[key] = typeof value === "function" ? value.bind(monitor) : value;
    }
  return members;
}

function stepsReturn<T extends MachineTypes>(): Property<T> {
  return {
    id: "every step returns",
    kind: "always",
    source: "a Node process handles nothing else until its current callback returns",
    monitor(context) {
      const find = blockerFinder(context);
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
      return { onBoot: check, onStep: check, atEnd };
    },
  };
}

/** A function that gives the first blocker that it has seen in a run, or null. */
function blockerFinder<T extends MachineTypes>({ processes }: MonitorContext<T>): () => UnsupportedCallOrStall | null {
  const configs = processes.map(({ config }): unknown => config).filter(isProgramConfig);
  let found: UnsupportedCallOrStall | null = null;
  return () => {
    for (const config of configs) found ??= firstUnsupportedCallOrStall(config);
    return found;
  };
}

function explain(blocker: UnsupportedCallOrStall): string {
  const { host, stack } = blocker;
  const place = stack.length === 0 ? "" : ` at ${stack.slice(0, FRAMES_SHOWN).join(", called from ")}`;
  switch (blocker.kind) {
    case "stall":
      return `${host} does not return from a step${place}. If the step is only slow, raise stepLimitMs`;
    case "busyWait":
      return `${host} reads the clock in a loop that does not end${place}. Virtual time stands still during a step, so waiting for it cannot be simulated`;
    case "gap":
      return (
        explainPostgresGap(host, blocker.name) ??
        `${host} uses ${blocker.name}${place}, which cannot be simulated. If the program can do without it, name it in allowUnsupported`
      );
  }
}
