/** The option `failures`: its checks, and the generated runs in which processes stay down. */
import * as Schema from "effect/Schema";
import type { ProcessId } from "../../models/kernel/index.ts";
import { inTimeOrder } from "../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../engine/harness/suite/fast-check.ts";
import type { Scenario } from "../engine/harness/suite/scenario.ts";
import type { ValidationError } from "../engine/harness/suite/schema.ts";
import { type FailureAssumption, FailureRules, mayStayDown, NO_FAILURES } from "../engine/simulator/failures.ts";
import { stopsTarget } from "../engine/simulator/fault-kinds.ts";
import type { Fault } from "../engine/simulator/faults.ts";
import type { FaultScope } from "./faults.ts";
import { check, type FieldsOf, Flag, listOf, matching, objectOf } from "./options.ts";

/** The kinds of fault with which a run stops a process that is to stay down. */
const LASTING_KINDS = ["crash", "kill", "crashByFile", "corrupt"] as const;

const isCount = (value: unknown) => Number.isInteger(value) && (value as number) >= 0;

/** @throws Error if an assumption is malformed, or cannot have an effect */
export function failureRulesOf(
  assumptions: readonly FailureAssumption[] | undefined,
  ids: readonly ProcessId[],
  kinds: readonly Fault["kind"][],
): FailureRules | undefined {
  if (assumptions === undefined || assumptions.length === 0) return undefined;
  const fields: FieldsOf<FailureAssumption> = {
    of: Schema.optional(listOf("a list of names", Schema.Literals(ids))),
    atMost: Schema.optional(matching("a number of processes", isCount)),
    inAll: Schema.optional(Flag),
    forever: Schema.optional(matching("true, false or a number of processes", (one) => one === !!one || isCount(one))),
    restarts: Schema.optional(Flag),
  };
  check(Schema.Array(objectOf("an assumption such as { atMost: 1 }", Schema.Struct(fields))), assumptions, "failures");
  const rules = new FailureRules(assumptions, ids);
  const mistakeIn = (one: FailureAssumption) => {
    const { of = ids, atMost, inAll, forever, restarts } = one;
    if (of.length === 0 || new Set(of).size < of.length) return ".of: expected one or more different names";
    if (inAll === true && atMost === undefined) return ".inAll: has no effect without atMost";
    if (atMost === undefined && forever === undefined && restarts !== false)
      return ": has no effect; add atMost, forever or restarts: false";
    if (restarts === true && !of.every((id) => rules.restarts(id))) return ".restarts: contradicts another assumption";
    if (!mayStayDown(one)) return null;
    if (!of.some((id) => rules.losable.includes(id)))
      return ": no process can stay down, because the limits forbid it or no other process would be left";
    if (typeof forever === "number" && forever > Math.min(atMost ?? forever, of.length))
      return ".forever: is more than the number of processes that may be down";
    if (LASTING_KINDS.some((kind) => kinds.includes(kind))) return null;
    return ": no process can stay down; add crash or kill to the option faults";
  };
  for (const [i, mistake] of assumptions.map(mistakeIn).entries())
    if (mistake !== null) throw new Error(`failures[${i}]${mistake}`);
  return rules;
}

/** Returns an error if a scenario keeps a process down that must restart. */
export function findForbiddenLoss({ phases }: Scenario, rules: FailureRules | undefined): ValidationError | null {
  const at = phases.stayDown.findIndex((id) => rules?.losable.includes(id) === false);
  return at < 0
    ? null
    : { path: ["phases", "stayDown", at], message: "expected a process that the option failures lets stay down" };
}

/**
 * Aims the faults of generated runs away from reliable processes, and lets some processes stay down. That only makes the
 * runs more useful: the simulator itself enforces the assumptions.
 */
export function withFailures<S extends Scenario>(
  runs: Arbitrary<S>,
  scope: FaultScope,
  rules: FailureRules | undefined,
): Arbitrary<S> {
  if (rules === undefined) return runs;
  const fallible = scope.ids.filter((id) => rules.mayStop(id, NO_FAILURES));
  const kinds = LASTING_KINDS.filter((kind) => scope.kinds.includes(kind));
  const moment = fc.record({ way: fc.nat(4), position: fc.nat(), nth: fc.integer({ min: 1, max: 6 }) });
  const choices = fc.record({ key: fc.nat(), moments: fc.tuple(...rules.losable.map(() => moment)) });
  return fc.tuple(runs, fc.noBias(choices)).map(([run, { key, moments }]) => {
    const { chaosMs } = run.phases;
    const faults = run.faults.flatMap((fault, i): Fault[] => {
      if (!stopsTarget(fault) || fallible.includes(fault.target) || !scope.ids.includes(fault.target)) return [fault];
      return fallible.length === 0 ? [] : [{ ...fault, target: fallible[(key + i) % fallible.length]! }];
    });
    const stayDown: ProcessId[] = [];
    for (const id of rules.drawLosses(key))
      if (rules.mayLose(id, { down: stayDown, failed: [], lost: stayDown })) stayDown.push(id);
    const stops = stayDown.map((target, i): Fault => {
      const { way, position, nth } = moments[i]!;
      // A process stops at the start, at one of its first messages, at a message after a request, or at any time.
      const request = way === 2 || way === 3 ? run.workload[position % run.workload.length] : undefined;
      const atMs = way < 2 ? 0 : (request?.atMs ?? position % (chaosMs + 1));
      const edge = position & 256 ? "before" : "after";
      const on = (way === 1 || way === 2) && ({ on: { process: target, effect: "send", edge, nth } } as const);
      const kind = kinds[(position >> 9) % kinds.length]!;
      const fields = { atMs, target, ...on };
      if (kind === "corrupt") return { kind, ...fields };
      const downMs = chaosMs - atMs + 1;
      return kind === "crash" ? { kind, ...fields, downMs, torn: false } : { kind, ...fields, downMs };
    });
    return { ...run, faults: inTimeOrder([...stops, ...faults], chaosMs), phases: { ...run.phases, stayDown } };
  });
}
