import { countUpTo } from "../../simulator/collections.ts";
import type { Call, SequentialModel } from "../history.ts";

/** The invocations and answers of the calls about one object, in their order. */
export interface PartitionEvents {
  /** The key of the partition, or null if the model has no partitions. */
  readonly key: string | null;
  /**
   * The events in order. An invocation is stored as the index of its call in the history, and a response as `~index`.
   */
  readonly events: number[];
  /**
   * For each invocation in `events`, the rank of its response (its position among all responses), or -1 if the call was
   * never answered.
   */
  readonly ranks: number[];
  /** How many calls were answered. */
  answers: number;
}

/**
 * Groups the invocations and responses by partition, and sorts each group by time. Omits unanswered reads, which
 * constrain nothing.
 *
 * Throws an Error if the history is malformed: times are equal, out of order or not numbers, or calls of one process
 * overlap.
 */
export function partitionEvents<State, Op>(
  model: SequentialModel<State, Op>,
  calls: readonly Call<Op>[],
): PartitionEvents[] {
  checkProcesses(calls);
  const { returnTimes, callOfReturn } = sortedReturns(calls);
  const partitions: PartitionEvents[] = [];
  const indexOfKey = new Map<string | null, number>();
  const partitionOf = new Int32Array(calls.length);
  const placeOf = new Int32Array(calls.length);
  let returned = 0;
  for (let call = 0; call <= calls.length; call++) {
    const invokedAt = call < calls.length ? calls[call]!.invokedAt : Number.POSITIVE_INFINITY;
    for (; returned < returnTimes.length && returnTimes[returned]! <= invokedAt; returned++) {
      const answered = callOfReturn[returned]!;
      if (returnTimes[returned] === invokedAt) throw new Error(`two events of the history are at ${invokedAt}`);
      const partition = partitions[partitionOf[answered]!]!;
      partition.ranks[placeOf[answered]!] = partition.answers++;
      partition.ranks.push(-1);
      partition.events.push(~answered);
    }
    if (call === calls.length) break;
    const { op, returnedAt } = calls[call]!;
    if (returnedAt === Number.POSITIVE_INFINITY && model.effect?.(op) === "reads") continue;
    const key = model.partition?.(op) ?? null;
    const index = indexOfKey.getOrInsert(key, partitions.length);
    partitions[index] ??= { key, events: [], ranks: [], answers: 0 };
    const { events, ranks } = partitions[index]!;
    partitionOf[call] = index;
    placeOf[call] = events.length;
    events.push(call);
    ranks.push(-1);
  }
  return partitions;
}

function checkProcesses<Op>(calls: readonly Call<Op>[]): void {
  const busyUntil = new Map<string, number>();
  let last = Number.NEGATIVE_INFINITY;
  for (const { process, invokedAt, returnedAt } of calls) {
    if (!(invokedAt > last && invokedAt < Number.POSITIVE_INFINITY))
      throw new Error(
        `calls are not in the order of their invocations: one at ${invokedAt} comes after one at ${last}`,
      );
    if (!(returnedAt > invokedAt))
      throw new Error(`a call of process ${process}, invoked at ${invokedAt}, returned at ${returnedAt}`);
    const busy = busyUntil.get(process);
    if (busy !== undefined && busy >= invokedAt)
      throw new Error(`process ${process} invoked a call at ${invokedAt}, before the answer to its earlier one`);
    busyUntil.set(process, returnedAt);
    last = invokedAt;
  }
}

/** The times of all answers, sorted, and the call of each. */
function sortedReturns<Op>(calls: readonly Call<Op>[]): { returnTimes: Float64Array; callOfReturn: Int32Array } {
  const times = new Float64Array(calls.length);
  let count = 0;
  for (const { returnedAt } of calls) if (returnedAt !== Number.POSITIVE_INFINITY) times[count++] = returnedAt;
  const returnTimes = times.subarray(0, count).sort();
  for (let i = 1; i < count; i++)
    if (returnTimes[i] === returnTimes[i - 1]) throw new Error(`two events of the history are at ${returnTimes[i]}`);
  const callOfReturn = new Int32Array(count);
  for (let call = 0; call < calls.length; call++) {
    const { returnedAt } = calls[call]!;
    if (returnedAt !== Number.POSITIVE_INFINITY) callOfReturn[countUpTo(returnTimes, returnedAt, Number) - 1] = call;
  }
  return { returnTimes, callOfReturn };
}
