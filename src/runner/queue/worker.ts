import { setMaxListeners } from "node:events";
import { realpathSync } from "node:fs";
import { hostname } from "node:os";
import { dirname } from "node:path";
import process from "node:process";
import type { Job, Worker } from "bullmq";
import { runNumbersOf } from "../../engine/harness/campaign/campaign.ts";
import { pluralize } from "../../engine/narration/numbers.ts";
import type { CoverageSettings } from "../coverage/settings.ts";
import { PROJECT_ROOT } from "../files/project.ts";
import { UsageError } from "../files/usage-error.ts";
import { unlessAborted } from "../tasks/abort.ts";
import { type Fingerprint, hashOf, takeFingerprint } from "../tasks/fingerprint.ts";
import { LocalBatchRunner } from "../workers/batch-runner.ts";
import { WorkerPool } from "../workers/pool.ts";
import { packHits } from "./batch-hits.ts";
import { unpackBundle } from "./bundle.ts";
import {
  type Batch,
  bundleKeyOf,
  type CampaignSpec,
  type CoverageSpec,
  decode,
  encode,
  type FinishedBatch,
  PLACES,
  REDIS_KEYS,
} from "./campaign-spec.ts";
import { Channel } from "./channel.ts";
import { KEY_PREFIX, type QueueConnection, unlessDisconnected } from "./connection.ts";
import { resolvePlan, resolveUserCodePaths, type UserCode } from "./own-code.ts";
import { unmetEngine, unmetRequirement } from "./requirements.ts";
import { SignatureError } from "./signing.ts";

/** How long to wait for another campaign after finding one that this worker cannot join. */
const SECONDS_TO_FIND_ANOTHER = 3;
/**
 * The time after which a worker treats a campaign's coordinating command as gone, if the command's once-per-second
 * `call` messages have stopped. Its workers still finish the batches in the queue.
 */
const SILENCE_SECONDS = 15;

/**
 * The duration of a batch's lock. The batches of a killed worker go to other workers when their locks expire. This is
 * BullMQ's default: with a shorter one, a busy machine or a slow network makes batches run twice.
 */
const LOCK_MS = 30_000;
const STALLED_CHECK_MS = 1000;
/** The number of times a batch may be lost with its worker before that counts as an error. */
const LOSSES_MAX = 10;

const SAME_SYSTEM_ADVICE =
  "Give both the same environment variables, let Git track every file that the simulation reads, and try --self-check";

/** Runs simulations for campaigns on a queue, one campaign after the other. */
export class QueueWorker {
  readonly #connection: QueueConnection;
  readonly #channel: Channel;
  readonly #threads: number;
  readonly #options: QueueWorkerOptions;
  readonly #name = `${hostname()}:${process.pid}`;
  /** The campaigns that this worker cannot join, each with the reason. */
  readonly #refused = new Map<string, string>();

  private constructor(connection: QueueConnection, channel: Channel, threads: number, options: QueueWorkerOptions) {
    this.#connection = connection;
    this.#channel = channel;
    this.#threads = threads;
    this.#options = options;
  }

  /**
   * Works on campaigns until the signal is aborted.
   *
   * @throws UsageError when there are only campaigns that this worker cannot join
   */
  static async work(connection: QueueConnection, threads: number, options: QueueWorkerOptions): Promise<void> {
    const channel = await Channel.open(connection, options.say);
    try {
      const worker = new QueueWorker(connection, channel, threads, options);
      for (let next = await worker.#next(); next !== null; next = await worker.#next()) await worker.#join(next);
    } finally {
      channel.close();
    }
  }

  /** Waits for a campaign that this worker can join, and returns its id. */
  #next(): Promise<string | null> {
    let timer: NodeJS.Timeout | undefined;
    let stopListening = () => {};
    const found = new Promise<string>((resolve, reject) => {
      stopListening = this.#channel.listen((message) => {
        if (message.kind !== "call") return;
        const why = this.#refused.get(message.campaign) ?? unmetRequirement(message.needs);
        if (why === null) return resolve(message.campaign);
        if (!this.#refused.has(message.campaign)) this.#refuse(message.campaign, why);
        timer ??= setTimeout(reject, SECONDS_TO_FIND_ANOTHER * 1000, new UsageError(`This worker cannot help: ${why}`));
      });
    });
    return unlessAborted(found, this.#options.signal).finally(() => {
      clearTimeout(timer);
      stopListening();
    });
  }

  #refuse(campaign: string, why: string): void {
    this.#refused.set(campaign, why);
    this.#channel.say({ kind: "refusal", campaign, worker: this.#name, why });
  }

  async #join(campaign: string): Promise<void> {
    const { redis, signer } = this.#connection;
    const key = REDIS_KEYS.order(campaign);
    const text = await redis.get(key);
    // The campaign has ended in the meantime, or belongs to another database of this Redis server.
    if (text === null) return;
    const spec = decode<CampaignSpec>(signer, key, text);
    if (spec === null) return this.#refuse(campaign, new SignatureError("the campaign").message);
    let busy = 0;
    const whileBusy = async <T>(work: () => Promise<T>): Promise<T> => {
      busy++;
      return work().finally(() => void busy--);
    };
    // Announce this worker now, so that the command knows about it while the suite is still loading.
    const presence = this.#announce(campaign, () => busy > 0);
    try {
      const folder = await whileBusy(() => this.#unpack(spec));
      const pool = await whileBusy(() => this.#poolFor(spec, folder));
      const difference = await whileBusy(() => this.#differenceFrom(spec, pool));
      if (difference !== null) {
        await pool.close();
        if (!this.#options.signal.aborted)
          this.#refuse(campaign, `${spec.plan.suite}: ${difference}. ${SAME_SYSTEM_ADVICE}`);
        return;
      }
      const runner = new LocalBatchRunner(pool, resolvePlan(spec.plan, folder), spec.making);
      const { index, of } = spec.plan.shard;
      const left = new AbortController();
      setMaxListeners(0, left.signal);
      const make = ({ first, count }: Batch) =>
        runner.make(runNumbersOf(spec.plan, (first - index) / of, count), left.signal);
      const worker = this.#workerOf(campaign, async (batch) => {
        const { value: made, hits } = await whileBusy(() => pool.measure(() => make(batch)));
        if (made === null) throw new Error("its worker has left");
        return { ...made, ...(hits.length > 0 && { hits: packHits(hits) }) };
      });
      const { suite, seed } = spec.plan;
      this.#options.say(
        `${suite}${spec.plan.verification ? "" : `, seed ${seed}`}: helping with ${pluralize(this.#threads, "thread")}`,
      );
      await presence.over;
      // If Redis is disconnected, close at once, because no batch can be delivered. Other workers run those batches
      // when it is back.
      const closing = worker.close(redis.status !== "ready");
      // Do not wait for an exhaustive search, which may never end.
      if (spec.plan.verification !== undefined) left.abort();
      await unlessDisconnected(redis, closing);
      left.abort();
      await pool.close();
      this.#options.say(`${suite}: done`);
    } catch (error) {
      const [why] = (error as Error).message.split("\n");
      this.#refuse(campaign, `it cannot load the suite ${spec.plan.suite}: ${why}`);
    } finally {
      presence.end();
    }
  }

  /** Says how the first runs on this machine differ from those of the command, or returns null. */
  async #differenceFrom(spec: CampaignSpec, pool: WorkerPool): Promise<string | null> {
    if (spec.fingerprint === undefined) return null;
    const fingerprint = await takeFingerprint(pool, spec.plan, spec.making.runSecondsMax, this.#options.signal);
    await pool.closeSeparate();
    return fingerprint === null ? "it was interrupted" : describeDifference(fingerprint, spec.fingerprint);
  }

  /** Unpacks the user's code. Returns its folder, which is the empty string if the campaign has no such code. */
  async #unpack({ own }: CampaignSpec): Promise<string> {
    if (own.parcel === null) return "";
    const { redis, signer } = this.#connection;
    const key = bundleKeyOf(signer, own.parcel);
    const signed = await redis.getBuffer(key);
    if (signed === null) throw new Error("Redis has lost its code");
    const bytes = signer.verify(key, signed);
    if (bytes === null) throw new SignatureError("its code");
    return unpackBundle(own.parcel, bytes);
  }

  /** Returns a pool of threads that have loaded the suite of a campaign. */
  async #poolFor({ own, plan, coverage, engines = {} }: CampaignSpec, folder: string): Promise<WorkerPool> {
    const code = resolveUserCodePaths(own, folder);
    const pool = new WorkerPool({
      workers: this.#threads,
      ...code,
      coverage: coverage !== undefined && settingsOf(coverage, folder, code.real),
    });
    try {
      await pool.load(plan.suite);
      const unmet = unmetEngine(engines, (await pool.run("load", { suite: plan.suite })) ?? {});
      if (unmet !== null) throw new Error(unmet);
      return pool;
    } catch (error) {
      await pool.close();
      throw error;
    }
  }

  /** Creates the BullMQ worker that takes a campaign's batches from the queue, as many at once as there are threads. */
  #workerOf(campaign: string, make: (batch: Batch) => Promise<FinishedBatch>): Worker<unknown, string> {
    const { redis, bullmq, signer } = this.#connection;
    const perform = async ({ id, data }: Job<unknown>) => {
      const batch = decode<Batch>(signer, PLACES.job(campaign, id), data);
      if (batch === null) throw new SignatureError("the job");
      return encode(signer, PLACES.result(campaign, batch), await make(batch));
    };
    const worker = new bullmq.Worker<unknown, string>(campaign, perform, {
      connection: redis,
      prefix: KEY_PREFIX,
      concurrency: this.#threads,
      lockDuration: LOCK_MS,
      stalledInterval: STALLED_CHECK_MS,
      maxStalledCount: LOSSES_MAX,
    });
    const reported = new Set<string>();
    worker.on("error", ({ message }) => {
      // The connection itself reports when Redis is disconnected.
      if (redis.status !== "ready") return;
      // Ignore lost locks: another worker has taken over the batch because Redis was disconnected, or the campaign has
      // ended.
      if (/^(Missing (lock|key)|could not renew lock)/.test(message) || reported.has(message)) return;
      reported.add(message);
      this.#options.say(`! ${message}`);
    });
    return worker;
  }

  /**
   * Announces this worker to a campaign by replying to each of its requests for workers (`call` messages). Stops when
   * the campaign is over, or when its command has disappeared and this worker is idle.
   */
  #announce(campaign: string, isBusy: () => boolean) {
    let silence = 0;
    const { promise: ended, resolve: end } = Promise.withResolvers<void>();
    const timer = setInterval(() => {
      if (this.#connection.redis.status === "ready") silence++;
      if (silence > SILENCE_SECONDS && !isBusy()) end();
    }, 1000);
    const stopListening = this.#channel.listen((message) => {
      if (message.campaign !== campaign) return;
      if (message.kind === "over") end();
      if (message.kind !== "call") return;
      silence = 0;
      this.#channel.say({ kind: "here", campaign, worker: this.#name, threads: this.#threads });
    });
    const over = unlessAborted(ended, this.#options.signal).finally(() => {
      clearInterval(timer);
      stopListening();
    });
    return { over, end };
  }
}

/** Returns null if both have the same hash, or if neither has one. In the second case, the campaign cannot pass. */
function describeDifference(ofWorker: Fingerprint, ofCommand: Fingerprint): string | null {
  if (hashOf(ofWorker) === hashOf(ofCommand)) return null;
  if (ofWorker.kind === "missing") return `${ofWorker.cause} on the worker, but not in the command`;
  if (ofCommand.kind === "missing") return `${ofCommand.cause} in the command, but not on the worker`;
  if (ofWorker.undecided !== undefined && ofWorker.undecided !== ofCommand.undecided)
    return `one of its first runs is undecided on the worker: ${ofWorker.undecided}`;
  return "its first runs differ from those of the command, or the variables or files that they read";
}

/**
 * Returns the coverage settings for this worker, which map local folders to those on the command's machine.
 *
 * @param folder where the bundle was unpacked
 */
function settingsOf(
  { settings, seatrial, bundle }: CoverageSpec,
  folder: string,
  real: UserCode["real"] = [],
): CoverageSettings {
  const ofBinaries = real.map(({ binary }) => ({ here: dirname(binary.file), there: binary.root }));
  const ofBundle = bundle === null ? [] : [{ here: realpathSync(folder), there: bundle }];
  return { ...settings, copies: [...ofBinaries, ...ofBundle, { here: PROJECT_ROOT, there: seatrial }] };
}

export interface QueueWorkerOptions {
  readonly signal: AbortSignal;
  readonly say: (line: string) => void;
}
