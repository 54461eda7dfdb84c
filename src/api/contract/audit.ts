/** Finds hidden state: records the calls of a run, and repeats them afterwards in another order. */
import { difference, type EqualItems } from "../../../models/kernel/contract.ts";
import type { MachineTypes, ProcessId, Step } from "../../../models/kernel/index.ts";
import { ContractError } from "../../engine/harness/run/condition-error.ts";
import type { Audit } from "../../engine/simulator/system.ts";
import { CHUNK_LENGTH, hasCopies, holdsAt } from "./chunk-types.ts";
import { differenceOf, GuardedMachine, isEndless, Shared, type Subject, sourceError, Thrown } from "./guard.ts";
import { copyOrdinary, deepCopy } from "./objects.ts";
import { type Arguments, contractError, describeCall, type FunctionName } from "./places.ts";
import { EXTREMES, silently, withOtherValues } from "./traps.ts";

/** The number of calls that are recorded from the start of a run. Each record holds a copy of a state. */
const CALLS_MAX = 3000;

interface Call {
  readonly process: ProcessId;
  readonly name: FunctionName;
  readonly given: Arguments;
  readonly outcome: unknown;
  /** The outcome as it was when the call returned. */
  readonly copy: unknown;
  /** The same as JSON, which also shows an opaque state. Null if the copy has all of the outcome. */
  readonly json: string | null;
}

const ADVICE = "A machine must keep all its data in its state, and not in variables outside it";

/** Starts to record the calls of a system's guards. */
export function beginAudit<T extends MachineTypes>(
  subject: Subject<T>,
  shared: Shared,
  guards: ReadonlyMap<ProcessId, GuardedMachine<T>>,
): Audit {
  const calls: Call[] = [];
  shared.record = (process, name, given, outcome) => {
    if (calls.length >= CALLS_MAX || isEndless(outcome)) return;
    const whole = outcome instanceof Thrown ? outcome : copyOrdinary(outcome, shared.chunks);
    const json = whole === null ? jsonOf(outcome) : null;
    calls.push({ process, name, given, outcome, copy: whole ?? deepCopy(outcome), json });
  };
  const isLive = ({ process, name }: Call) => isStep(name) && guards.get(process)!.isLive;
  const check = (): boolean => {
    const byValue = calls.filter((call) => !isLive(call));
    const known = compareEachChunkOnce();
    const changed = byValue.filter(({ outcome, copy }) => differenceOf(copy, outcome, known) !== null);
    for (const call of changed) {
      const error = laterChangeOf(call);
      if (error === null) continue;
      if (subject.conditionChecksLeft > 0) throw error;
      // A condition may have made the change, after the checks of conditions had ended.
      subject.conditionChecksLeft = Number.POSITIVE_INFINITY;
      return false;
    }
    if (!subject.reusesEffects && changed.length > 0) {
      subject.reusesEffects = true;
      return false;
    }
    for (const call of byValue.reverse()) repeat(subject, call);
    const live = calls.filter(isLive);
    // The processes took turns in the run. One after the other, they see different values of a shared variable.
    for (const process of [...guards.keys()].reverse())
      repeatLive(
        subject,
        live.filter((call) => call.process === process),
      );
    return true;
  };
  return {
    finish() {
      shared.record = null;
      if (subject.auditError !== null) throw subject.auditError;
      try {
        return silently(check);
      } catch (error) {
        if (error instanceof ContractError) subject.auditError = error;
        throw error;
      }
    },
  };
}

/** The outcomes of a run share most entries of a long list, and so do their copies. No user's code may run meanwhile. */
function compareEachChunkOnce(): EqualItems {
  const equal = new Map<unknown, readonly [copies: unknown[], items: unknown[]]>();
  return (left, right, start) => {
    if (start % CHUNK_LENGTH !== 0 || start + CHUNK_LENGTH > left.length) return 0;
    const pair = equal.get(right[start]);
    if (pair !== undefined && holdsAt(left, start, pair[0]) && holdsAt(right, start, pair[1])) return CHUNK_LENGTH;
    const copies = left.slice(start, start + CHUNK_LENGTH);
    const items = right.slice(start, start + CHUNK_LENGTH);
    if (difference(copies, items, "") !== null) return 0;
    equal.set(right[start], [copies, items]);
    return CHUNK_LENGTH;
  };
}

/** Returns an error if a state or a disk has changed since the call returned it, and otherwise null. */
function laterChangeOf({ process, name, given, outcome, copy }: Call): ContractError | null {
  if (outcome instanceof Thrown || (name !== "disk.write" && !isStep(name))) return null;
  const found = isStep(name)
    ? difference((copy as Step<MachineTypes>).state, (outcome as Step<MachineTypes>).state, "state")
    : difference(copy, outcome, "disk");
  if (found === null) return null;
  const causes = "Either the machine also keeps it in a variable outside the state, or a monitor changes it in place";
  return contractError(`the result of ${describeCall(process, name, given)} changed later (${found}). ${causes}`, null);
}

function repeat<T extends MachineTypes>(subject: Subject<T>, { process, name, given, copy }: Call): void {
  const guard = new GuardedMachine(subject, process, new Shared());
  const outcome = guard.call(name, ...given);
  const { chunks } = guard.shared;
  const known: EqualItems = (copies, list, i) => (chunks && hasCopies(copies, list, i, chunks) ? CHUNK_LENGTH : 0);
  const found = differenceOf(copy, outcome, known);
  if (found !== null) throw hiddenStateError(describeCall(process, name, given), found, guard.locate(name, given));
}

/**
 * Repeats all boots and steps of a process with an opaque state, in their order. The guard could not repeat single steps
 * with other random values and times, so this is done here too.
 */
function repeatLive<T extends MachineTypes>(subject: Subject<T>, calls: readonly Call[]): void {
  if (calls.length === 0) return;
  for (const extreme of EXTREMES) {
    const guard = new GuardedMachine(subject, calls[0]!.process, new Shared());
    let state: unknown = null;
    for (const { process, name, given, copy, json } of calls) {
      const own: Arguments = name === "step" ? [state, given[1], undefined] : given;
      const { result, uses } = withOtherValues(extreme, () => guard.call(name, ...own));
      if (!(result instanceof Thrown)) state = (result as Step<T>).state;
      else if (name === "boot") state = null;
      const found = difference(JSON.parse(json ?? jsonOf(copy)), JSON.parse(jsonOf(result)), "result");
      if (found === null) continue;
      const call = describeCall(process, name, given);
      throw uses.length > 0 ? sourceError(call, uses, found) : hiddenStateError(call, found, guard.locate(name, own));
    }
  }
}

function hiddenStateError(call: string, found: string, place: string | null): ContractError {
  return contractError(`${call} gives another result when it is repeated (${found}). ${ADVICE}`, place);
}

function isStep(name: FunctionName): boolean {
  return name === "step" || name === "boot";
}

function jsonOf(outcome: unknown): string {
  if (outcome instanceof Thrown) return '"an exception"';
  try {
    return JSON.stringify(outcome, (_key, value) => (typeof value === "bigint" ? String(value) : value)) ?? "null";
  } catch {
    return "null";
  }
}
