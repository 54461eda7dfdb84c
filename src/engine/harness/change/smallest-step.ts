/** Shrinks a run that differs from the base, and describes its differing step. */
import type { Effect, Input, MachineTypes, Step } from "../../../../models/kernel/index.ts";
import type { Property } from "../../checkers/property.ts";
import { messageDetail, type System } from "../../simulator/system.ts";
import type { Level } from "../campaign/change-effect.ts";
import { type ShrinkBudget, shrink } from "../shrinking/shrink.ts";
import type { Scenario } from "../suite/scenario.ts";
import type { AnySuite } from "../suite/suite.ts";
import { compareRun, type DifferingCall, StepComparer, type Versions, visibleEffectsOf } from "./step-comparer.ts";
import { findDifference, findEnclosingDifference, formatValue, type ValueDifference } from "./values.ts";

/** A difference is only information, so it gets about a second. */
const BUDGET: ShrinkBudget = { executionsMax: 120, eventsMax: 150_000 };
const SAME_AS_BASE = "same-as-base";
const EFFECTS_MAX = 3;

/** One thing that a step does differently. The values are JSON, or `nothing`. */
export interface StepDifference {
  readonly subject: string;
  readonly before: string;
  readonly after: string;
}

/** Returns the differing step of a scenario, or of a simpler one. Returns null if no step differs. */
export function findSmallestStep(versions: Versions, scenario: Scenario, isShrunk: boolean) {
  let run = compareRun(versions, scenario);
  if (isShrunk && run.call !== null && run.result !== null) {
    const simpler = compareRun(versions, shrinkDifference(versions, scenario, run.effect.level));
    if (simpler.effect.level >= run.effect.level && simpler.result !== null) run = simpler;
  }
  const { call, effect, result } = run;
  if (call === null) return null;
  return {
    scenario: effect.scenario,
    hash: result?.hash,
    atMs: effect.step!.atMs,
    action: `${call.process} ${describeCall(call, versions.instrumented.system(effect.scenario))}`,
    differences: differencesOf(call),
  };
}

/** Makes the difference a property, so that the usual shrinker minimizes it. */
function shrinkDifference(versions: Versions, scenario: Scenario, level: Level): Scenario {
  const { instrumented } = versions;
  let comparer: StepComparer;
  const property: Property<MachineTypes> = {
    id: SAME_AS_BASE,
    kind: "always",
    source: "the base revision",
    monitor({ violate }) {
      const { effect } = comparer;
      const check = () => void (effect.level >= level && violate("a step differs from the base's"));
      return { onBoot: check, onStep: check };
    },
  };
  const suite: AnySuite = {
    ...instrumented,
    system(given) {
      comparer = new StepComparer(versions, given);
      return comparer.suite.system(given);
    },
    clients: (world, given) => comparer.suite.clients!(world, given),
    properties: [property, ...instrumented.properties],
    propertiesOf: (given) => instrumented.propertiesOf?.(given, instrumented.properties)?.concat(SAME_AS_BASE),
  };
  try {
    return shrink(suite, scenario, BUDGET).scenario;
  } catch {
    // The last call of the run may be the one that differs, or a simpler scenario may end with an error.
    return scenario;
  }
}

function describeCall({ name, given }: DifferingCall, system: System<MachineTypes>): string {
  if (name !== "step") return name === "boot" ? "boots" : `calls disk.${name}`;
  const input = given[1] as Input<MachineTypes>;
  if (input.kind === "receive") return `receives ${messageDetail(system, input.message)} from ${input.from}`;
  return input.kind === "timer" ? `handles the timer ${input.name}` : `handles the request ${formatValue(input.body)}`;
}

function differencesOf({ name, before, after }: DifferingCall): readonly StepDifference[] {
  if (name !== "boot" && name !== "step") return [format("result", findDifference(before, after)!)];
  const ofEffects = effectDifferences(visibleEffectsOf(before), visibleEffectsOf(after));
  const ofState = findDifference((before as Step<MachineTypes>).state, (after as Step<MachineTypes>).state);
  return [...ofEffects.slice(0, EFFECTS_MAX), ...(ofState === null ? [] : [format("state", ofState)])];
}

type Effects = readonly Effect<MachineTypes>[];

/** Pairs the effects that only one version has, if they are of one kind and have one target. */
function effectDifferences(before: Effects, after: Effects): StepDifference[] {
  const added = [...after];
  const take = (matches: (effect: Effects[number]) => boolean) => {
    const index = added.findIndex(matches);
    return index < 0 ? undefined : added.splice(index, 1)[0];
  };
  const removed = before.filter((old) => take((effect) => findDifference(old, effect) === null) === undefined);
  if (removed.length + added.length === 0 && findDifference(before, after) !== null)
    return [format("order of effects", { path: "", before: before.map(nameOf), after: after.map(nameOf) })];
  const changed = removed.map((old) => [old, take((effect) => nameOf(effect) === nameOf(old))] as const);
  return [...changed, ...added.map((effect) => [undefined, effect] as const)].map(([old, effect]) =>
    format(
      nameOf((old ?? effect)!),
      findEnclosingDifference(old && contentOf(old), effect && contentOf(effect))!,
      ", ",
    ),
  );
}

function nameOf(effect: Effects[number]): string {
  if (effect.kind === "send") return `send to ${effect.to}`;
  if (effect.kind === "reply") return `reply to ${effect.id}`;
  return effect.kind === "persist" ? "persist" : `${effect.kind} ${effect.name}`;
}

/** Returns the fields of an effect that its name does not show. */
function contentOf(effect: Effects[number]): object {
  const { kind: _kind, to: _to, id: _id, name: _name, ...content } = effect as unknown as Record<string, unknown>;
  return content;
}

function format(subject: string, { path, before, after }: ValueDifference, separator = "."): StepDifference {
  return { subject: subject + path.replace(".", separator), before: formatValue(before), after: formatValue(after) };
}
