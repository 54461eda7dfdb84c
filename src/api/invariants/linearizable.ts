import { isObject, type MachineTypes } from "../../../models/kernel/index.ts";
import type { Call, LinearizabilityEvidence, SequentialModel } from "../../engine/checkers/history.ts";
import { findEarlierCall } from "../../engine/checkers/linearizability/conflict.ts";
import { checkLinearizability } from "../../engine/checkers/linearizability.ts";
import { countOf, type ObligationCounts } from "../../engine/checkers/obligations.ts";
import type { Evidence, MonitorContext, Property } from "../../engine/checkers/property.ts";
import { isProgramConfig } from "../../engine/harness/suite/sandbox.ts";
import { quoteValue } from "../../engine/narration/text.ts";
import {
  type ClientCall,
  type HistoryEntry,
  historyOf,
  type RecordedOperation,
  STATUSES_ABOUT_STATE,
} from "../clients/history.ts";
import type { Deferred, NoCall } from "../conditions.ts";
import { guardFunction, type InvariantOptions, nameIn, propertyMistake, resultMistake } from "./functions.ts";
import { type Attempt, type Model, modelOfAttempts, normalizeOperation, type OperationFor } from "./models.ts";

/** The options of {@link linearizable}. */
export interface LinearizableOptions<T extends MachineTypes> extends InvariantOptions {
  /**
   * Whether the answer to a call leaves its outcome unknown, such as status 202 or a machine's "timeout". By default,
   * no answer does.
   */
  readonly isUnknown?: (call: ClientCall<T>) => boolean;
  /** The number of model steps after which the search gives up, and the run is undecided [1,000,000]. */
  readonly stepsMax?: number;
}

/** Maps a history entry to an operation of the model. Return null, undefined or `false` to skip the entry. */
export type OperationOf<Entry, Op> = (entry: Entry) => Op | null | undefined | false;

const STEPS_MAX = 1_000_000;
const MEMORY_BYTES_MAX = 128 * 2 ** 20;
/** The number of calls that the evidence shows from the end of the longest linearization found. */
const CALLS_SHOWN = 8;

export function linearizable<T>(...none: NoCall): Deferred<T>;
/**
 * An invariant: the clients' calls are linearizable (Herlihy and Wing 1990). Each call seems to take effect at one
 * moment between its request and its answer.
 *
 *     linearizable(registerModel, ({ request, answer }) =>
 *       request.method === "PUT" ? { kind: "write", value: request.body } : { kind: "read", value: answer?.body })
 *
 * A call without an answer, or with an HTTP status from 500, may take effect later or never, and its `answer` is
 * undefined. A call with the status 404, 409 or 412 must fit the state, and changes nothing. Other failed or refused
 * calls are left out.
 *
 * @param model the correct behaviour for one client, such as `registerModel` or `kvModel`
 * @param operationOf turns a call into an operation of the model, or returns undefined to leave it out. For operations
 * that clients have recorded, pass `{ operation: FUNCTION }`.
 */
export function linearizable<T extends MachineTypes, State, Op, const Given extends OperationFor<Op>>(
  model: Model<State, Op>,
  operationOf:
    | OperationOf<ClientCall<T>, Given>
    // biome-ignore lint/suspicious/noExplicitAny: only the user knows what a client records under each name
    | { readonly operation: OperationOf<RecordedOperation<any, any>, Given> },
  options?: LinearizableOptions<T>,
): Property<T>;
export function linearizable<T extends MachineTypes, State, Op, const Given extends OperationFor<Op>>(
  model: Model<State, Op>,
  operationOf:
    | OperationOf<ClientCall<T>, Given>
    // biome-ignore lint/suspicious/noExplicitAny: only the user knows what a client records under each name
    | { readonly operation: OperationOf<RecordedOperation<any, any>, Given> },
  options: LinearizableOptions<T> = {},
): Property<T> {
  const name = nameIn(options, "linearizable", ["isUnknown", "stepsMax"]);
  const { stepsMax = STEPS_MAX } = options;
  if (!Number.isInteger(stepsMax) || stepsMax < 1)
    throw propertyMistake(name, `stepsMax: expected an integer above 0, not ${quoteValue(stepsMax)}`);
  const ofAttempts = modelOfAttempts(name, model);
  const expected = "a function that gives the operation of a call, or { operation: FUNCTION }";
  const entriesOf =
    typeof operationOf === "function"
      ? callsOf<T, Given>(
          guardFunction(name, expected, operationOf),
          guardFunction(name, "a function as isUnknown", options.isUnknown ?? (() => false)),
        )
      : operationsOf<T, Given>(guardFunction(name, expected, operationOf?.operation));
  if (typeof operationOf !== "function" && options.isUnknown !== undefined)
    throw propertyMistake(name, "isUnknown is about calls: a recorded operation is unknown if its function throws");

  function toCall({ entry, label, op }: Mapped<Given>): Call<Attempt<Op>>[] {
    if (op === null || op === undefined || op === false) return [];
    const normal = normalizeOperation<Op>(model, op, entry.outcome !== "unknown");
    if ("error" in normal) throw resultMistake(name, `the operation for ${label} ${normal.error}`);
    const { invokedAt, returnedAt } = entry;
    // A client may have several calls open at once, so the checker treats each call as a separate process.
    return [{ process: label, op: { op: normal.op, isRefused: entry.outcome === "failed" }, invokedAt, returnedAt }];
  }

  /** Whether a call would change the initial state, and has no answer that contradicts it. */
  function isBlindWrite({ op }: Call<Attempt<Op>>): boolean {
    const { initial, step, identity } = ofAttempts;
    const next = step(initial, op);
    return next !== undefined && identity(next) !== identity(initial);
  }

  return {
    id: name,
    creation: new Error(),
    kind: "always",
    source:
      "Herlihy and Wing 1990: each operation appears to take effect at one moment between its call and its answer",
    required: true,
    dependsOn: "history",
    monitor(context) {
      let counts: ObligationCounts | undefined;
      const atEnd = () => {
        const entries = entriesOf(context);
        const calls = entries.flatMap(toCall);
        // The property is exercised only if some answer does not fit the initial state. Other answers would be the same
        // if nothing had ever been written.
        const needsWrite = ({ op, returnedAt }: Call<Attempt<Op>>) =>
          Number.isFinite(returnedAt) && ofAttempts.step(ofAttempts.initial, op) === undefined;
        if (calls.some(needsWrite)) context.reach();
        if (calls.length > 0 && context.isExhaustive !== true)
          counts = countOf("property/read", context.propertyId, Number(!calls.every(isBlindWrite)));
        const verdict = checkLinearizability(ofAttempts, calls, { stepsMax, memoryBytesMax: MEMORY_BYTES_MAX });
        if (verdict.kind === "unknown") context.undecided(`the search gave up, ${verdict.reason}; see stepsMax`);
        if (verdict.kind === "notLinearizable")
          context.violate(...explain(ofAttempts, calls, verdict.evidence, entries));
      };
      return { atEnd, obligations: () => counts };
    },
  };
}

/** A history entry, with the operation that the user's function has mapped it to. */
interface Mapped<Op> {
  readonly entry: HistoryEntry;
  /** A name for the entry that is unique in the run. */
  readonly label: string;
  readonly op: Op | null | undefined | false;
}

function callsOf<T extends MachineTypes, Op>(
  operationOf: OperationOf<ClientCall<T>, Op>,
  isUnknown: (call: ClientCall<T>) => boolean,
) {
  return (context: MonitorContext<T>): readonly Mapped<Op>[] => {
    const isHttp = context.processes.some(({ config }) => isProgramConfig(config));
    return historyOf(context).calls.flatMap((call) => {
      const { answer, outcome } = call;
      const isOpen = outcome === "unknown" || (answer !== undefined && isUnknown(call));
      const isAboutState = isHttp && isObject(answer) && STATUSES_ABOUT_STATE.includes(answer["status"]);
      if (outcome === "failed" && !isOpen && !isAboutState) return [];
      const entry: ClientCall<T> = isOpen
        ? { ...call, outcome: "unknown", answer: undefined, returnedAt: Number.POSITIVE_INFINITY }
        : call;
      return [{ entry, label: `${call.id} at ${call.host}`, op: operationOf(entry) }];
    });
  };
}

function operationsOf<T extends MachineTypes, Op>(operationOf: OperationOf<RecordedOperation, Op>) {
  return (context: MonitorContext<T>): readonly Mapped<Op>[] =>
    historyOf(context).operations.flatMap((entry, i) =>
      entry.outcome === "failed" ? [] : [{ entry, label: `operation ${i} of ${entry.client}`, op: operationOf(entry) }],
    );
}

function explain<State, Op>(
  model: SequentialModel<State, Op>,
  calls: readonly Call<Op>[],
  evidence: LinearizabilityEvidence<Op>,
  entries: readonly Mapped<unknown>[],
): [string, Evidence] {
  const { partition, longest, stuck } = evidence;
  const describe = ({ op, process }: Call<Op>) => `${model.describe(op)} (${process})`;
  const { call, reason } = stuck[0]!;
  const earlier = findEarlierCall(model, calls, evidence);
  const conflict = earlier?.isMissed
    ? `: it misses ${describe(earlier.call)}, which was acknowledged before it began`
    : `${earlier ? ` after ${describe(earlier.call)}` : ""}: ${reason}`;
  const entryOf = ({ process }: Call<Op>) => entries.find(({ label }) => label === process)!.entry;
  const unexplained = entryOf(call);
  const shown = [...longest.slice(-CALLS_SHOWN), ...stuck.slice(0, CALLS_SHOWN)].map((one) => entryOf(one.call));
  return [
    `no order of the calls explains ${describe(call)}${conflict}`,
    {
      ...(partition !== null && { partition }),
      longestOrder: longest.slice(-CALLS_SHOWN).map(({ call, state }) => `${describe(call)} -> ${state}`),
      stuck: stuck.slice(0, CALLS_SHOWN).map(({ call, reason }) => `${describe(call)}: ${reason}`),
      // The story marks this request, and ends at this time.
      ...("id" in unexplained && { unexplainedRequest: unexplained.id }),
      evidentAtMs: Math.max(...shown.map(({ outcome, startMs, endMs }) => (outcome === "unknown" ? startMs : endMs!))),
    },
  ];
}
