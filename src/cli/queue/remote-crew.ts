import type { Queue, QueueEvents } from "bullmq";
import type { BatchResult } from "../../harness/campaign.ts";
import { counted } from "../../reporters/format.ts";
import { type Crew, faultOf } from "../crew.ts";
import { unlessAborted } from "../interrupt.ts";
import type { Channel, Message } from "./channel.ts";
import { type Connection, PREFIX, unlessAway } from "./connection.ts";
import type { Needs } from "./needs.ts";
import { type Batch, decompressed } from "./order.ts";

const CALL_MS = 1000;
/** A worker that has not answered so many calls is gone. */
const CALLS_MISSED_MAX = 5;
/** News may get lost, and so may the whole content of a Redis that is not persistent. */
const RECHECK_MS = 2000;
/** How many calls to wait before people are told that there is no worker. */
const LONELY_CALLS = 3;

/** Workers on any machine that take the batches of one campaign from the queue. */
export class RemoteCrew implements Crew {
  readonly batchRuns: number;
  readonly #connection: Connection;
  readonly #channel: Channel;
  readonly #campaign: string;
  readonly #call: () => void;
  readonly #say: (line: string) => void;
  readonly #queue: Queue<Batch, string>;
  readonly #events: QueueEvents;
  /** Who waits for which batch. */
  readonly #waiting = new Map<string, () => void>();
  readonly #helpers = new Map<string, { readonly threads: number; readonly heardAt: number }>();
  readonly #refusals = new Set<string>();
  readonly #timer: NodeJS.Timeout;
  readonly #deafen: () => void;
  #calls = 0;
  #told = 0;

  /** @param keep is called every second, and makes sure that Redis still knows the order */
  constructor(
    connection: Connection,
    channel: Channel,
    campaign: string,
    setting: {
      readonly batchRuns: number;
      readonly needs: Needs;
      readonly keep: () => Promise<void>;
      readonly say: (line: string) => void;
    },
  ) {
    const { redis, bullmq } = connection;
    this.#connection = connection;
    this.#channel = channel;
    this.#campaign = campaign;
    this.#say = setting.say;
    this.batchRuns = setting.batchRuns;
    const options = { connection: redis, prefix: PREFIX };
    this.#queue = new bullmq.Queue(campaign, { ...options, streams: { events: { maxLen: 1000 } } });
    this.#events = new bullmq.QueueEvents(campaign, options);
    // The connection itself tells people when Redis is away.
    this.#queue.on("error", () => {});
    this.#events.on("error", () => {});
    for (const event of ["completed", "failed"] as const)
      this.#events.on(event, ({ jobId }: { readonly jobId: string }) => this.#waiting.get(jobId)?.());
    this.#deafen = channel.listen((message) => this.#hear(message));
    this.#call = () => {
      this.#calls++;
      setting.keep().catch(() => {});
      channel.say({ kind: "call", campaign, needs: setting.needs });
      this.#tell();
    };
    this.#timer = setInterval(this.#call, CALL_MS);
    this.#call();
  }

  /** The worker threads that are there. */
  get threads(): number {
    return [...this.#helpers.values()].reduce((sum, { threads }) => sum + threads, 0);
  }

  /** Whoever has made a batch finds the next one without waiting. */
  get places(): number {
    return 4 + 2 * this.threads;
  }

  make(runs: readonly number[], giveUp: AbortSignal): Promise<BatchResult | null> {
    // While Redis is away, its commands wait without a limit.
    return unlessAborted(this.#make(runs, giveUp), giveUp);
  }

  async #make(runs: readonly number[], giveUp: AbortSignal): Promise<BatchResult | null> {
    const [first, count] = [runs[0]!, runs.length];
    const id = `runs-${first}`;
    while (!giveUp.aborted) {
      const job = await this.#queue.getJob(id);
      if (job === undefined) await this.#queue.add("runs", { first, count }, { jobId: id, attempts: 3 });
      else if (typeof job.returnvalue === "string") return decompressed<BatchResult>(job.returnvalue);
      else if (job.finishedOn !== undefined)
        return faultOf(first, `no worker could make the ${counted(count, "run")} from here on: ${job.failedReason}`);
      await this.#news(id, giveUp);
    }
    return null;
  }

  /** Lets the workers go. What they have made stays in the queue. */
  async dismiss(): Promise<void> {
    clearInterval(this.#timer);
    this.#deafen();
    const { redis } = this.#connection;
    if (redis.status === "ready") await unlessAway(redis, this.#queue.drain());
    this.#channel.say({ kind: "over", campaign: this.#campaign });
    await unlessAway(redis, Promise.all([this.#events.close(), this.#queue.close()]));
  }

  /** Waits until there may be something new about a batch. */
  #news(id: string, giveUp: AbortSignal): Promise<void> {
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

  #hear(message: Message): void {
    if (message.campaign !== this.#campaign) return;
    if (message.kind === "here") this.#helpers.set(message.worker, { threads: message.threads, heardAt: this.#calls });
    if (message.kind !== "refusal" || this.#refusals.has(message.worker)) return;
    this.#refusals.add(message.worker);
    this.#say(`! ${message.worker} cannot help: ${message.why}`);
  }

  /** Says how many workers there are, when that has changed. */
  #tell(): void {
    for (const [worker, { heardAt }] of this.#helpers)
      if (this.#calls - heardAt > CALLS_MISSED_MAX) this.#helpers.delete(worker);
    const { size } = this.#helpers;
    if (size === 0 && this.#calls === LONELY_CALLS)
      this.#say(`There is no worker yet. On each machine: npx seatrial worker ${this.#connection.shown}`);
    if (size === this.#told) return;
    this.#told = size;
    this.#say(size === 0 ? "No worker is left" : `${counted(size, "worker")} with ${counted(this.threads, "thread")}`);
  }
}
