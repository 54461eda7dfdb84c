import { setMaxListeners } from "node:events";
import { performance } from "node:perf_hooks";
import type { Queue, QueueEvents } from "bullmq";
import type { BatchResult } from "../../engine/harness/campaign/campaign.ts";
import { pluralize } from "../../engine/narration/numbers.ts";
import { sumBy } from "../../engine/simulator/collections.ts";
import type { FileHits } from "../../instrumentation/counters.ts";
import { HitLedger } from "../coverage/hits.ts";
import { unlessAborted } from "../tasks/abort.ts";
import { type BatchRunner, internalErrorResult } from "../workers/batch-runner.ts";
import { secondsSince } from "../workers/progress.ts";
import { type Batch, decode, encode, type FinishedBatch, PLACES } from "./campaign-spec.ts";
import type { Channel, Message } from "./channel.ts";
import { describeRefusal, ignoreRefusal, KEY_PREFIX, type QueueConnection, unlessDisconnected } from "./connection.ts";
import type { WorkerRequirements } from "./requirements.ts";
import { SignatureError } from "./signing.ts";

const CALL_MS = 1000;
/**
 * The number of unanswered requests for workers (`call` messages) after which a worker counts as gone. A campaign
 * broadcasts one such request per second.
 */
const CALLS_MISSED_MAX = 5;
/**
 * The interval at which a batch's state is polled. Notifications may get lost, and so may all data of a Redis without
 * persistence.
 */
const RECHECK_MS = 2000;
/**
 * The number of requests for workers (`call` messages), broadcast once per second, after which the user is told that
 * there is no worker.
 */
const NO_WORKER_CALLS = 3;
/**
 * The number of seconds for which Redis may refuse commands before the campaign gives up, counted in the campaign's
 * once-per-second `call` broadcasts. A failover takes a few seconds.
 */
const REFUSED_CALLS_MAX = 10;

export interface RemoteRunnerOptions {
  readonly batchRuns: number;
  readonly needs: WorkerRequirements;
  /** Called every second to make sure that Redis still has the campaign's spec. */
  readonly keep: () => Promise<void>;
  readonly say: (line: string) => void;
  /** The time limit in seconds, after which the campaign stops waiting if there are no workers. */
  readonly secondsMax: number;
  /** Whether the campaign stops at its first violation. */
  readonly bail: boolean;
  /** Called once, with the reason, when further waiting is pointless. No more runs follow. */
  readonly onGiveUp: (why: string) => void;
}

/** Executes the batches of one campaign by putting them into the queue, from which workers on any machine take them. */
export class RemoteBatchRunner implements BatchRunner {
  readonly batchRuns: number;
  readonly #connection: QueueConnection;
  readonly #channel: Channel;
  readonly #campaign: string;
  readonly #queue: Queue<string, string>;
  readonly #events: QueueEvents;
  /**
   * For each queued batch that is being awaited, by batch id, the function that ends the wait so that the batch's state
   * is checked again.
   */
  readonly #waiting = new Map<string, () => void>();
  readonly #workers = new Map<string, { readonly threads: number; readonly heardAt: number }>();
  readonly #refusals = new Map<string, string>();
  readonly #timer: NodeJS.Timeout;
  readonly #stopListening: () => void;
  readonly #options: RemoteRunnerOptions;
  readonly #started = performance.now();
  readonly #ledger = new HitLedger();
  readonly #givenUp = new AbortController();
  /**
   * The current period in which Redis has been refusing commands. Its start and end are counted in the campaign's
   * once-per-second `call` broadcasts. Null if Redis has refused none.
   */
  #refused: { readonly since: number; readonly last: number } | null = null;
  #hadWorkers = false;
  #calls = 0;
  #reported: string | null = null;

  constructor(connection: QueueConnection, channel: Channel, campaign: string, options: RemoteRunnerOptions) {
    const { redis, bullmq } = connection;
    this.#connection = connection;
    this.#channel = channel;
    this.#campaign = campaign;
    this.#options = options;
    setMaxListeners(0, this.#givenUp.signal);
    this.batchRuns = options.batchRuns;
    const shared = { connection: redis, prefix: KEY_PREFIX };
    this.#queue = new bullmq.Queue(campaign, { ...shared, streams: { events: { maxLen: 1000 } } });
    this.#events = new bullmq.QueueEvents(campaign, shared);
    // Ignore these errors, because the connection itself reports when Redis is disconnected.
    this.#queue.on("error", () => {});
    this.#events.on("error", () => {});
    for (const event of ["completed", "failed"] as const)
      this.#events.on(event, ({ jobId }: { readonly jobId: string }) => this.#waiting.get(jobId)?.());
    this.#stopListening = channel.listen((message) => this.#receive(message));
    const call = () => {
      this.#calls++;
      options.keep().catch((error) => this.#noteRefusal(error));
      channel.say({ kind: "call", campaign, needs: options.needs });
      this.#reportWorkers();
      this.#checkTime();
    };
    this.#timer = setInterval(call, CALL_MS);
    call();
  }

  /** The total number of threads of the connected workers. */
  get threads(): number {
    return sumBy([...this.#workers.values()], ({ threads }) => threads);
  }

  /**
   * The number of batches to keep in the queue. It exceeds the number of threads, so that a worker that has finished a
   * batch finds the next one without waiting.
   */
  get places(): number {
    return 4 + 2 * this.threads;
  }

  async make(runs: readonly number[], giveUp: AbortSignal): Promise<BatchResult | null> {
    const batch = { firstRun: runs[0]!, isViolated: false };
    const addHits = this.#ledger.begin(this.#options.bail ? batch : null);
    // Stop waiting on an abort, because Redis commands wait indefinitely while Redis is disconnected.
    const finished = await unlessAborted(unlessAborted(this.#make(runs, giveUp), giveUp), this.#givenUp.signal);
    if (finished === null) {
      addHits([]);
      return null;
    }
    const { hits = [], ...made } = finished;
    batch.isViolated = made.violations.length > 0;
    addHits(hits.map(({ layout, counts }) => ({ layout, counts: Float64Array.from(counts) })));
    return made;
  }

  /**
   * Returns the coverage hits of all batches so far. For seatrial's own models, they lack the mapping from counters to
   * lines and branches (the layout), which workers do not send.
   */
  takeHits(): readonly FileHits[] {
    return this.#ledger.take();
  }

  async #make(runs: readonly number[], giveUp: AbortSignal): Promise<FinishedBatch | null> {
    const first = runs[0]!;
    const count = runs.length;
    const id = `runs-${first}`;
    const data = encode(this.#connection.signer, PLACES.job(this.#campaign, id), { first, count });
    while (!giveUp.aborted && !this.#givenUp.signal.aborted) {
      try {
        const job = await this.#queue.getJob(id);
        if (job === undefined) await this.#queue.add("runs", data, { jobId: id, attempts: 3 });
        else if (typeof job.returnvalue === "string") return this.#accept({ first, count }, job.returnvalue);
        else if (job.finishedOn !== undefined)
          return internalErrorResult(
            first,
            `no worker could make the ${pluralize(count, "run")} from here on: ${job.failedReason}`,
          );
      } catch (error) {
        if (!this.#noteRefusal(error)) throw error;
      }
      await this.#waitForChange(id, giveUp);
    }
    return null;
  }

  /** Returns the result of a batch. If no worker of the team has signed it, gives the campaign up and returns null. */
  #accept(batch: Batch, signed: string): FinishedBatch | null {
    const { signer, shown } = this.#connection;
    const finished = decode<FinishedBatch>(signer, PLACES.result(this.#campaign, batch), signed);
    if (finished === null) this.#giveUp(new SignatureError(`a result in ${shown}`).message);
    return finished;
  }

  /**
   * Records that Redis has refused a command, and gives up if it keeps doing so. Returns false if the error is not such
   * a refusal.
   */
  #noteRefusal(error: unknown): boolean {
    const refusal = describeRefusal(error);
    if (refusal === null) return false;
    const why = `${this.#connection.shown} cannot be used as a queue: ${refusal}`;
    const before = this.#refused;
    const isNew = before === null || this.#calls - before.last > CALLS_MISSED_MAX;
    this.#refused = { since: isNew ? this.#calls : before.since, last: this.#calls };
    if (isNew) this.#options.say(`! ${why}. Trying again for ${(REFUSED_CALLS_MAX * CALL_MS) / 1000} s.`);
    if (this.#calls - this.#refused.since >= REFUSED_CALLS_MAX) this.#giveUp(why);
    return true;
  }

  /** Gives up if the time limit has passed and no worker is left to finish the pending batches. */
  #checkTime(): void {
    const isOver = secondsSince(this.#started) > this.#options.secondsMax;
    if (!isOver || this.#workers.size > 0 || this.#calls <= CALLS_MISSED_MAX) return;
    const { redis, shown } = this.#connection;
    const [refusal] = this.#refusals.values();
    if (redis.status !== "ready") this.#giveUp(`the time is over, and ${shown} does not answer`);
    else if (this.#hadWorkers && refusal === undefined) this.#giveUp("the time is over, and no worker is left");
    else if (refusal !== undefined) this.#giveUp(`the time is over, and no worker can help: ${refusal}`);
    else this.#giveUp(`the time is over, and no worker came. On each machine: npx seatrial worker ${shown}`);
  }

  #giveUp(why: string): void {
    if (this.#givenUp.signal.aborted) return;
    this.#options.onGiveUp(why);
    this.#givenUp.abort();
  }

  /** Tells the workers that the campaign is over. Their finished batches stay in the queue. */
  async dismiss(): Promise<void> {
    clearInterval(this.#timer);
    this.#stopListening();
    for (const wake of [...this.#waiting.values()]) wake();
    const { redis } = this.#connection;
    if (redis.status === "ready") await unlessDisconnected(redis, this.#queue.drain().catch(ignoreRefusal));
    this.#channel.say({ kind: "over", campaign: this.#campaign });
    await unlessDisconnected(redis, Promise.all([this.#events.close(), this.#queue.close()]));
  }

  /** Waits until the state of a batch may have changed. */
  #waitForChange(id: string, giveUp: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const done = () => {
        clearTimeout(timer);
        this.#waiting.delete(id);
        giveUp.removeEventListener("abort", done);
        resolve();
      };
      const timer = setTimeout(done, RECHECK_MS);
      this.#waiting.set(id, done);
      giveUp.addEventListener("abort", done);
    });
  }

  #receive(message: Message): void {
    if (message.campaign !== this.#campaign) return;
    if (message.kind === "here") this.#workers.set(message.worker, { threads: message.threads, heardAt: this.#calls });
    if (message.kind !== "refusal") return;
    // A worker announces itself before it has compared its system.
    this.#workers.delete(message.worker);
    if (this.#refusals.has(message.worker)) return;
    this.#refusals.set(message.worker, message.why);
    this.#options.say(`! ${message.worker} cannot help: ${message.why}`);
  }

  /** Prints the number of workers when it has changed. */
  #reportWorkers(): void {
    for (const [worker, { heardAt }] of this.#workers)
      if (this.#calls - heardAt > CALLS_MISSED_MAX) this.#workers.delete(worker);
    this.#hadWorkers ||= this.#workers.size > 0;
    const line = this.#describeWorkers();
    if (line !== null && line !== this.#reported) this.#options.say(line);
    this.#reported = line;
  }

  /** Returns null while the first workers may still be on their way. */
  #describeWorkers(): string | null {
    const { size } = this.#workers;
    if (size > 0) return `${pluralize(size, "worker")} with ${pluralize(this.threads, "thread")}`;
    const advice = `On each machine: npx seatrial worker ${this.#connection.shown}`;
    const until = Number.isFinite(this.#options.secondsMax) ? "its --time is over" : "you interrupt it";
    if (this.#refusals.size > 0)
      return `No worker can help. The command waits for another one until ${until}. ${advice}`;
    if (this.#hadWorkers) return "No worker is left";
    return this.#calls < NO_WORKER_CALLS ? null : `There is no worker yet. ${advice}`;
  }
}
