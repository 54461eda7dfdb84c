import { randomBits, type StreamKey } from "../simulator/random.ts";

export type Settings = Readonly<ReturnType<typeof settingsOf>>;

/** Draws each setting of a walk from a list of values (swarm testing). The draws depend on the order of the fields. */
export function settingsOf(key: StreamKey, isShort: boolean) {
  let salt = 11;
  const of = <const Value>(values: readonly Value[]) => values[(randomBits(key, 0, salt++) >>> 1) % values.length]!;
  return {
    /** The number of choices. */
    length: of(isShort ? [0, 1, 2, 3] : [20, 40, 60]),
    operationsMax: of([2, 3, 4, 6, 10]),
    /** Whether operations go to processes that will probably act on them. A mere answer of the others may be wrong too. */
    aimsOperations: of([true, true, false]),
    crashesMax: of([0, 0, 1, 3, 6]),
    /** The groups of messages that are held back together. */
    heldBy: of(["nothing", "link", "linkAndShape", "partition", "partitionByShape", "message"]),
    heldShare: of([0.15, 0.3, 0.45]),
    /** Whether only the last of the heartbeats or retries that were sent during a long timeout is delivered. */
    holdsRepeats: of([true, true, false]),
    /** Whether one process is isolated, and the probability at each timer and operation that another one or none is. */
    isolates: of([false, false, true]),
    isolationChange: of([0, 0.15, 0.4]),
    /** Whether the messages of the processes that the prefix has isolated stay undelivered. */
    keepsCutOff: of([true, true, false]),
    /** The probability, at each choice, that other groups are held back from now on. */
    changeRate: of([0, 0.03, 0.1]),
    /** The same probability at each timer and operation. */
    changeAtInput: of([0, 0.3, 1]),
    /** The probability that a held message is released when its group is no longer held back. */
    releaseShare: of([0, 0.2, 1]),
    /** The share of the messages in flight after the prefix that are held back. */
    staleShare: of([0, 0.3, 0.6, 1]),
    /** The order of the messages that are not held back. */
    order: of(["oldest", "random", "newest", "priority"]),
    /** The probability that something else happens, although a message is ready. */
    impatience: of([0.01, 0.05, 0.15, 0.4]),
    /** The share of the shapes of inputs after which a walk is impatient, and of those after which a process crashes. */
    triggerShare: of([0, 0.15, 0.3]),
    crashShare: of([0, 0.15, 0.3]),
    /** The probability that a choice concerns the process that has just taken a step. */
    locality: of([0, 0.5, 0.9]),
    /** The probability that an operation or a timer is followed by another one at once. */
    burst: of([0, 0.3, 0.6]),
    /** The weights of everything but the delivery of a ready message. */
    timer: of([0.1, 0.5, 1, 3]),
    operation: of([0.3, 1, 3]),
    late: of([0, 0.2, 1, 3]),
    duplicate: of([0, 0, 0.3, 1]),
    crash: of([0, 0, 0.2, 1]),
    restart: of([0.3, 2]),
    wait: of([0, 0, 0.3, 1]),
    /** Whether a process that has just crashed starts again before anything else happens. */
    restartsAtOnce: of([false, true]),
    /** Whether the timer that is due first fires, or any. */
    timerOrder: of(["due", "random", "random"]),
    /** The share of the messages in flight at the end that are lost. */
    lostAtEnd: of([0, 0.5, 1]),
    /** The share of the crashes in which the host keeps its power. Some bugs need a kill and then a power failure. */
    killShare: of([0.2, 0.5]),
  };
}
