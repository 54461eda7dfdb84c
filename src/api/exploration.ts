/** Makes a user's machine explorable by `verify`. */

import type { MachineTypes, ProcessId } from "../../models/kernel/index.ts";
import type { Exploration, HistoryView, PossibleRequest } from "../engine/explorer/types.ts";
import { pluralize } from "../engine/narration/numbers.ts";
import type { Fault } from "../engine/simulator/faults.ts";
import { shapeOf } from "../engine/walks/shapes.ts";
import { HOST_DOWN, PROCESS_ENDED } from "./clients/calls.ts";
import { type Generated, isArbitrary, ValueSource } from "./clients/generated.ts";
import { type ClientCall, type ClientHistory, Ledger, provideHistory } from "./clients/history.ts";
import type { ClientStart, Requests } from "./clients/workload.ts";
import { evaluateCondition, mistake } from "./conditions.ts";
import { type RunningProcess, runningProcesses } from "./properties.ts";

/** The number of values of an arbitrary among which the search looks for different kinds of request. */
const SAMPLES = 200;
const SHAPES_MAX = 6;

export function machineExploration(
  request: Requests<unknown> | undefined,
  settings: { readonly faults: readonly Fault["kind"][] } & Pick<
    Exploration,
    "asked" | "isTcp" | "symmetric" | "clockStepsMs" | "isInScope"
  >,
): Exploration<ClientStart> {
  let samples: readonly (readonly Generated[])[] | undefined;
  const samplesOf = () =>
    (samples ??= isArbitrary(request) ? samplesByShape(new ValueSource("request", request, false)) : []);
  const possible = (n: number, body: unknown, generated?: Generated): PossibleRequest<ClientStart> => ({
    body,
    operation: (to: ProcessId) => ({ kind: "request", atMs: 0, to, n, ...(generated && { generated }) }),
  });
  return {
    ...settings,
    get remarks() {
      const { length } = samplesOf();
      return length === 0
        ? []
        : [`each request is one of ${pluralize(length, "sample")} of the arbitrary, one for each kind`];
    },
    requests: (n) =>
      typeof request === "function"
        ? [possible(n, request(n))]
        : samplesOf()
            .map((alike) => alike[n % alike.length]!)
            .map((generated) => possible(n, generated.value, generated)),
    provideHistory(processes, read) {
      let last: { readonly view: HistoryView; readonly history: ClientHistory<MachineTypes> }[] = [];
      provideHistory(processes, () => {
        const view = read();
        const known = last.find((one) => one.view.steps === view.steps && one.view.unitMs === view.unitMs);
        if (known === undefined) last = [{ view, history: historyOfView(view) }, ...last.slice(0, 3)];
        return (known ?? last[0]!).history;
      });
    },
  };
}

/** Returns the user's state constraint in the form that the explorer takes. */
export function scopeOf<T extends MachineTypes>(
  constraint: ((processes: readonly RunningProcess<T>[]) => boolean) | undefined,
): Exploration["isInScope"] {
  if (constraint === undefined) return undefined;
  return (processes) => {
    const answer = evaluateCondition("constraint", constraint, [
      runningProcesses(processes) as readonly RunningProcess<T>[],
    ]);
    if (typeof answer !== "boolean") throw mistake("constraint: expected a function that returns true or false");
    return answer;
  };
}

/** Returns different values of an arbitrary, grouped by their kind and flags. */
function samplesByShape(source: ValueSource): readonly (readonly Generated[])[] {
  const groups = new Map<number, Map<string, Generated>>();
  for (let seed = 0; seed < SAMPLES; seed++) {
    const generated = source.generate(seed);
    const { value } = generated;
    const shape = typeof value === "object" ? shapeOf(value) : 0;
    groups.set(shape, (groups.get(shape) ?? new Map()).set(JSON.stringify(value), generated));
  }
  return [...groups.values()].slice(0, SHAPES_MAX).map((alike) => [...alike.values()]);
}

function historyOfView({ steps, unitMs, onTimeRead }: HistoryView): ClientHistory<MachineTypes> {
  let nowUs = 0;
  const ledger = new Ledger<MachineTypes>([], () => nowUs);
  const calls = new Map<string, ClientCall<MachineTypes>>();
  for (const events of steps) {
    nowUs += unitMs * 1000;
    for (const event of events) {
      const { id } = event;
      if (event.kind === "call")
        calls.set(id, ledger.startCall({ id, client: id, host: event.host, request: event.request }));
      else if (event.kind === "answer") ledger.end(calls.get(id)!, "ok", { answer: event.answer });
      else if (event.kind === "refused") ledger.end(calls.get(id)!, "failed", { error: HOST_DOWN });
      else ledger.end(calls.get(id)!, "unknown", { error: PROCESS_ENDED });
    }
  }
  for (const call of calls.values())
    for (const field of ["startMs", "endMs"] as const) {
      const value = call[field];
      const get = () => {
        onTimeRead();
        return value;
      };
      Object.defineProperty(call, field, { get });
    }
  return ledger.history;
}
