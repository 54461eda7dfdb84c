/** Makes a user's machine explorable by `verify`. */

import type { MachineTypes, ProcessId } from "../../models/kernel/index.ts";
import { remark } from "../engine/checkers/remarks.ts";
import type { Exploration, HistoryView, PossibleRequest } from "../engine/explorer/types.ts";
import type { Fault } from "../engine/simulator/faults.ts";
import { HOST_DOWN, PROCESS_ENDED, resultOfResponse } from "./clients/calls.ts";
import { type Generated, sourcesOf, type ValueSource } from "./clients/generated.ts";
import { type ClientCall, type ClientHistory, Ledger, provideHistory } from "./clients/history.ts";
import { type ClientStart, REQUESTS_MAX, type Requests } from "./clients/workload.ts";
import { evaluateCondition, mistake } from "./conditions.ts";
import { deepCopy } from "./contract/objects.ts";
import { type RunningProcess, runningProcesses } from "./properties.ts";
import { type RequestValues, requestValuesOf } from "./request-values.ts";

export function machineExploration(
  request: Requests<unknown> | undefined,
  settings: { readonly faults: readonly Fault["kind"][] } & Pick<
    Exploration,
    "asked" | "isTcp" | "symmetric" | "clockStepsMs" | "isInScope"
  >,
): Exploration<ClientStart> {
  const sourceOf = sourcesOf("request", request, false);
  const values = new Map<ValueSource, RequestValues>();
  function valuesOf(n: number): RequestValues | undefined {
    const source = sourceOf(n);
    return source && values.getOrInsertComputed(source, requestValuesOf);
  }
  const possible = (n: number, body: unknown, generated?: Generated): PossibleRequest<ClientStart> => ({
    body,
    operation: (to: ProcessId) => ({ kind: "request", atMs: 0, to, n, ...(generated && { generated }) }),
  });
  return {
    ...settings,
    copy: deepCopy,
    get remarks() {
      // A function may return an arbitrary only for some numbers, and a different one for each.
      const notes = Array.from({ length: REQUESTS_MAX.quick }, (_, n) => valuesOf(n)?.remark);
      const distinct = [...new Set(notes)];
      return distinct.flatMap((note) => {
        if (note === undefined) return [];
        return remark(
          "verify/sampled-requests",
          distinct.length === 1 ? "each request" : `request ${notes.indexOf(note)}`,
          note,
        );
      });
    },
    requests(n) {
      const alternatives = valuesOf(n)?.of(n);
      if (alternatives !== undefined) return alternatives.map((generated) => possible(n, generated.value, generated));
      return typeof request === "function" ? [possible(n, request(n))] : [];
    },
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
      else if (event.kind === "answer") {
        const result = resultOfResponse(event.answer);
        ledger.end(calls.get(id)!, result.outcome, result);
      } else if (event.kind === "refused") ledger.end(calls.get(id)!, "failed", { error: HOST_DOWN });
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
