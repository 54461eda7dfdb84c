import { durationMsOf, type Fault } from "../../simulator/faults.ts";
import { type Arbitrary, fc } from "../fast-check.ts";
import type { Scenario } from "../scenario.ts";

/** A scenario for guided search to mutate, and the time at which it showed a new behaviour. */
export interface Parent {
  readonly scenario: Scenario;
  /** The time from which the scenario is mutated, or null to run it unchanged. */
  readonly atMs: number | null;
}

/**
 * The kinds of fault that mutations never move or repeat. Generators limit these faults to stay within a system's
 * assumptions, and more of them could violate those assumptions.
 */
const FIXED_FAULTS: readonly Fault["kind"][] = ["clockRate", "clockJump", "corrupt"];

/** The random parameters of one mutation. */
interface Draw {
  /**
   * The time at which the mutation applies: right at or shortly after the moment at which the parent scenario showed a
   * new behaviour.
   */
  readonly atMs: number;
  /** Random numbers that select the fault or operation to mutate, and a second one for mutations that need two. */
  readonly first: number;
  readonly second: number;
}

type Mutation = (scenario: Scenario, fromMs: number, draw: Draw) => Scenario;

const MUTATIONS: readonly (readonly [weight: number, Mutation])[] = [
  [4, repeatFault],
  [2, moveFault],
  [3, moveOperation],
  [1, dropFault],
  [2, pullForward],
];

/**
 * Generates variants of a scenario whose runs are identical to the original up to `momentMs`, and differ after it. This
 * works because variants keep the seed, and random draws do not depend on later actions. Variants only rearrange the
 * scenario's own faults and operations. They never repeat an operation, because checkers may rely on unique values.
 */
export function variantsOf(scenario: Scenario, momentMs: number, faultsMax: number): Arbitrary<Scenario> {
  const { chaosMs } = scenario.phases;
  const fromMs = Math.min(momentMs, chaosMs);
  // Delays of all magnitudes, from a microsecond to a tenth of the run.
  const delayMs = fc
    .tuple(fc.integer({ min: 1, max: 1000 }), fc.constantFrom(1, 10, 100, 1000))
    .map(([share, divisor]) => Math.ceil((share * chaosMs) / 10 / divisor) / 1000);
  const draw = fc.record({
    atMs: delayMs.map((ms) => Math.min(chaosMs, fromMs + ms)),
    first: fc.nat(),
    second: fc.nat(),
  });
  const mutation = fc.oneof(...MUTATIONS.map(([weight, apply]) => ({ weight, arbitrary: fc.constant(apply) })));
  const steps = fc.noBias(fc.array(fc.tuple(mutation, draw), { minLength: 1, maxLength: 4, size: "max" }));
  return steps.map((drawn) => {
    const { faults, workload, ...rest } = drawn.reduce((result, [apply, one]) => apply(result, fromMs, one), scenario);
    return {
      ...rest,
      faults: inOrder(faults).slice(0, Math.max(faultsMax, scenario.faults.length)),
      workload: inOrder(workload),
    };
  });
}

function inOrder<T extends { readonly atMs: number }>(actions: readonly T[]): readonly T[] {
  return actions.toSorted((one, other) => one.atMs - other.atMs);
}

function pick<T>(values: readonly T[], number: number): T | undefined {
  return values[number % Math.max(1, values.length)];
}

function movable({ faults }: Scenario): readonly Fault[] {
  return faults.filter(({ kind }) => !FIXED_FAULTS.includes(kind));
}

/**
 * A mutation that injects one of the scenario's faults a second time, possibly with the duration of another fault of
 * the same kind.
 */
function repeatFault(scenario: Scenario, _fromMs: number, { atMs, first, second }: Draw): Scenario {
  const fault = pick(movable(scenario), first);
  if (fault === undefined) return scenario;
  const other = pick(
    scenario.faults.filter(({ kind }) => kind === fault.kind),
    second,
  )!;
  const field = "downMs" in fault ? "downMs" : "durationMs";
  const copy = { ...fault, atMs, [field]: durationMsOf(other) } as Fault;
  return { ...scenario, faults: [...scenario.faults, copy] };
}

function moveFault(scenario: Scenario, fromMs: number, { atMs, first }: Draw): Scenario {
  const moved = pick(laterThan(fromMs, movable(scenario)), first);
  return { ...scenario, faults: scenario.faults.map((fault) => (fault === moved ? { ...fault, atMs } : fault)) };
}

function moveOperation(scenario: Scenario, fromMs: number, { atMs, first }: Draw): Scenario {
  const moved = pick(laterThan(fromMs, scenario.workload), first);
  return { ...scenario, workload: scenario.workload.map((one) => (one === moved ? { ...one, atMs } : one)) };
}

function dropFault(scenario: Scenario, fromMs: number, { first }: Draw): Scenario {
  const dropped = pick(laterThan(fromMs, scenario.faults), first);
  return { ...scenario, faults: scenario.faults.filter((fault) => fault !== dropped) };
}

/**
 * A mutation that picks a later fault or operation, and moves it and everything after it earlier by the same amount.
 * This keeps episodes (related faults and operations) intact.
 */
function pullForward(scenario: Scenario, _fromMs: number, { atMs, first }: Draw): Scenario {
  const anchor = pick(laterThan(atMs, [...movable(scenario), ...scenario.workload]), first);
  if (anchor === undefined) return scenario;
  const shift = <T extends { readonly atMs: number }>(action: T): T =>
    action.atMs < anchor.atMs
      ? action
      : { ...action, atMs: Math.round((action.atMs - anchor.atMs + atMs) * 1000) / 1000 };
  return {
    ...scenario,
    faults: scenario.faults.map((fault) => (FIXED_FAULTS.includes(fault.kind) ? fault : shift(fault))),
    workload: scenario.workload.map(shift),
  };
}

function laterThan<T extends { readonly atMs: number }>(atMs: number, actions: readonly T[]): readonly T[] {
  return actions.filter((action) => action.atMs > atMs);
}
