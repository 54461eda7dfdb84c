import { performance } from "node:perf_hooks";
import { joinCounts, OBLIGATIONS } from "../../engine/checkers/obligations.ts";
import {
  BatchCollector,
  type CampaignPlan,
  joinBatches,
  runCount,
  runNumbersOf,
  scenarioOf,
} from "../../engine/harness/campaign/campaign.ts";
import { realOf } from "../../engine/harness/edits/variant.ts";
import { type FileCoverage, mergeCodeCoverage } from "../../engine/harness/results/code-coverage.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { type CampaignBackend, type CampaignOptions, type CampaignOutcome, runCampaign } from "../campaign/batches.ts";
import { coverageOfSuite } from "../campaign/coverage.ts";
import { toCoverage } from "../coverage/hits.ts";
import { readCoverageSettings } from "../coverage/settings.ts";
import { PROJECT_ROOT } from "../files/project.ts";
import { UsageError } from "../files/usage-error.ts";
import { finishViolation, type ShrinkControl } from "../replay/shrinking.ts";
import type { FinishedViolation } from "../scenarios/failure-files.ts";
import { outsidePromiseJobs } from "../scenarios/outside-promises.ts";
import { unlessAborted } from "../tasks/abort.ts";
import { type Fingerprint, hashOf, obligationsOf, takeFingerprint } from "../tasks/fingerprint.ts";
import type { FinishTask } from "../tasks/tasks.ts";
import { type BatchRunner, LocalBatchRunner } from "../workers/batch-runner.ts";
import type { WorkerPool } from "../workers/pool.ts";
import { secondsSince } from "../workers/progress.ts";
import { prepareLayouts } from "./batch-hits.ts";
import type { Bundle } from "./bundle.ts";
import {
  bundleKeyOf,
  type CampaignSpec,
  type CoverageSpec,
  decode,
  encode,
  KEY_TTL_SECONDS,
  REDIS_KEYS,
} from "./campaign-spec.ts";
import { Channel } from "./channel.ts";
import {
  connectQueue,
  describeRefusal,
  ignoreRefusal,
  KEY_PREFIX,
  type QueueConnection,
  toUsageError,
} from "./connection.ts";
import { type PackedUserCode, packPlan, packUserCode, resolvePlan, type UserCode } from "./own-code.ts";
import { RemoteBatchRunner } from "./remote-batch-runner.ts";
import { requirementsOf, type WorkerRequirements } from "./requirements.ts";
import { SignatureError } from "./signing.ts";

/** Hands the runs of campaigns out to workers on any machine, and shrinks on this one. */
export class Coordinator implements CampaignBackend {
  readonly #connection: QueueConnection;
  readonly #channel: Channel;
  readonly #options: CoordinatorOptions;
  readonly #needs: WorkerRequirements;
  readonly #campaigns: string[] = [];
  readonly #coverage = new Map<string, readonly FileCoverage[]>();
  readonly #fingerprints = new Map<string, Fingerprint>();
  #threads = 0;

  constructor(connection: QueueConnection, channel: Channel, options: CoordinatorOptions) {
    this.#connection = connection;
    this.#channel = channel;
    this.#options = options;
    this.#needs = requirementsOf(options.own.modules.length > 0 || options.own.real !== undefined);
  }

  /** The peak number of worker threads that have worked at once. */
  get threads(): number {
    return this.#threads;
  }

  /**
   * Runs a campaign on the queue. If the queue cannot execute the runs, the outcome has those that finished, plus an
   * undecided run with the reason.
   */
  async campaign(plan: CampaignPlan, given: CampaignOptions): Promise<CampaignOutcome> {
    const stop = new AbortController();
    const options = { ...given, signal: AbortSignal.any([given.signal, stop.signal]) };
    const outcome = await this.#campaign(plan, options, (why) => stop.abort(why));
    if (!stop.signal.aborted || given.signal.aborted) return outcome;
    const { tally } = outcome;
    const reason = String(stop.signal.reason);
    this.#options.say(`! ${plan.suite}: ${reason}`);
    tally.add({ ...joinBatches([]), unknown: [{ run: runNumbersOf(plan, tally.sums.runs, 1)[0]!, reason }] });
    return { tally, stoppedBy: null };
  }

  /**
   * Returns the code coverage that workers have reported for a suite since the last call. A batch that ran twice counts
   * once.
   */
  takeCoverage(suite: string): readonly FileCoverage[] {
    const files = this.#coverage.get(suite) ?? [];
    this.#coverage.delete(suite);
    return files;
  }

  async #campaign(plan: CampaignPlan, options: CampaignOptions, giveUp: GiveUp): Promise<CampaignOutcome> {
    const { own, say, suites, modules, parcel: bundle } = this.#options;
    const suite = suites.find(({ name }) => name === plan.suite)!;
    const { bail, completesRuns, selfCheck, runSecondsMax, untilMs } = options;
    const started = performance.now();
    const coverage = options.coverage === true ? this.#coverageSpec() : undefined;
    const restoreLayouts = coverage && prepareLayouts();
    const making = {
      bail,
      completesRuns,
      selfCheck,
      runSecondsMax,
      ...(untilMs !== undefined && plan.verification !== undefined && { untilMs }),
      ...(coverage && { coverage: true }),
    };
    const { engines } = suite;
    const fingerprint = await this.#fingerprintOf(plan, options);
    // The fingerprint is a part of the campaign's name, so a resumed campaign reuses no batch of another system.
    const system = { own, ...(engines && { engines }), ...(fingerprint && { fingerprint }) };
    const draft = { plan: packPlan(plan, bundle?.base ?? ""), making, ...system, ...(coverage && { coverage }) };
    if (options.signal.aborted) return { tally: new BatchCollector(), stoppedBy: "interrupt" };
    const campaign = this.#connection.signer.nameOf({ ...draft, needs: this.#needs });
    const spec = await this.#publish(campaign, draft, options, giveUp);
    if (spec === null) return { tally: new BatchCollector(), stoppedBy: "interrupt" };
    // The fingerprint and the calibration have taken a part of the time.
    const secondsMax = options.secondsMax - secondsSince(started);
    const runner = new RemoteBatchRunner(this.#connection, this.#channel, campaign, {
      batchRuns: spec.batchRuns,
      keep: () => this.#keep(campaign, spec),
      needs: this.#needs,
      say,
      secondsMax,
      bail,
      onGiveUp: giveUp,
    });
    const onBatch: CampaignOptions["onBatch"] = (batch, tally) => {
      this.#threads = Math.max(this.#threads, runner.threads);
      options.onBatch?.(batch, tally);
    };
    const outcome = await runCampaign(runner, plan, { ...options, secondsMax, onBatch }).finally(() =>
      runner.dismiss(),
    );
    if (restoreLayouts) {
      const files = await coverageOfSuite(toCoverage(restoreLayouts(runner.takeHits())), suite, modules);
      this.#coverage.set(suite.name, mergeCodeCoverage([this.takeCoverage(suite.name), files]));
    }
    const { sums } = outcome.tally;
    sums.obligations = joinCounts([sums.obligations, obligationsOf(fingerprint)]);
    return outcome;
  }

  /** Returns null for the built-in suites, which their sources identify, and after an interrupt. */
  async #fingerprintOf(plan: CampaignPlan, { runSecondsMax, signal }: CampaignOptions): Promise<Fingerprint | null> {
    const { own, pool, say } = this.#options;
    if (own.modules.length === 0) return null;
    const value = await takeFingerprint(pool, plan, runSecondsMax, signal);
    // A worker takes the fingerprint of each suite on a new thread too.
    await pool.closeSeparate();
    if (value !== null) this.#fingerprints.set(plan.suite, value);
    // The campaign still runs, because a system that is broken on every machine needs the report of its errors.
    if (value?.kind === "missing")
      say(`! ${plan.suite} cannot pass: ${OBLIGATIONS["system/identified"].reason(value.cause)}`);
    return value;
  }

  /** Stores the spec of a campaign in Redis. Returns null after an interrupt, or after a call of `giveUp`. */
  async #publish(campaign: string, draft: Draft, options: CampaignOptions, giveUp: GiveUp) {
    const { redis, shown } = this.#connection;
    const started = performance.now();
    // Check the time limit on a timer, because Redis commands wait indefinitely while Redis is disconnected.
    const timer = setInterval(() => {
      const isOver = secondsSince(started) > options.secondsMax;
      if (isOver && redis.status !== "ready") giveUp(`the time is over, and ${shown} does not answer`);
    }, 1000);
    const publish = async () => {
      this.#campaigns.push(campaign);
      const spec = await this.#specOf(campaign, draft, options);
      await this.#keep(campaign, spec);
      return spec;
    };
    try {
      return await unlessAborted(publish(), options.signal);
    } catch (error) {
      const refusal = error instanceof SignatureError ? error.message : describeRefusal(error);
      if (refusal === null) throw error;
      giveUp(`${shown} cannot be used as a queue: ${refusal}`);
      return null;
    } finally {
      clearInterval(timer);
    }
  }

  #coverageSpec(): CoverageSpec {
    const settings = this.#options.pool.coverage ?? readCoverageSettings();
    return { settings, seatrial: PROJECT_ROOT, bundle: this.#options.parcel?.base ?? null };
  }

  /**
   * Shrinks a counterexample on this machine. Caches the result in Redis, for another campaign or for a restart after
   * an interrupt.
   */
  async finish(task: FinishTask, control?: ShrinkControl): Promise<FinishedViolation> {
    const { redis, signer } = this.#connection;
    const { own } = this.#options;
    const fingerprint = hashOf(this.#fingerprints.get(task.suite) ?? null);
    const key = REDIS_KEYS.finished(signer.nameOf({ task, own, fingerprint, needs: this.#needs }));
    // A suite also lacks a fingerprint if a corpus file has ended its campaign before the first generated run.
    const isIdentified = own.modules.length === 0 || fingerprint !== undefined;
    const stored = isIdentified && redis.status === "ready" ? await redis.get(key).catch(ignoreRefusal) : null;
    const known = decode<FinishedViolation>(signer, key, stored);
    if (known !== null) return known;
    const finished = await finishViolation(this.#options.pool, task, control);
    // With more time, shrinking would have another result.
    const isFinal = finished.shrinking?.stoppedBy === undefined;
    if (isIdentified && isFinal && redis.status === "ready")
      await redis.set(key, encode(signer, key, finished), "EX", KEY_TTL_SECONDS).catch(ignoreRefusal);
    return finished;
  }

  /**
   * Disconnects from the queue.
   *
   * @param isDone whether all results were reported. If not, the queue keeps the finished batches for the next start.
   */
  async close(isDone: boolean): Promise<void> {
    const { redis } = this.#connection;
    if (isDone && redis.status === "ready")
      for (const campaign of this.#campaigns) await this.#forget(campaign).catch(ignoreRefusal);
    this.#channel.close();
    redis.disconnect();
  }

  /**
   * Returns the stored spec if this campaign was started before. Otherwise calibrates the batch size and stores a new
   * spec.
   *
   * @throws SignatureError if the stored spec is not signed
   */
  async #specOf(campaign: string, draft: Draft, options: CampaignOptions): Promise<CampaignSpec> {
    const { making } = draft;
    const plan = resolvePlan(draft.plan, this.#options.parcel?.base ?? "");
    const { redis, signer } = this.#connection;
    const key = REDIS_KEYS.order(campaign);
    if ((await redis.exists(key)) === 0) {
      // Workers repeat the runs of the calibration, so its hits do not count.
      const { pool } = this.#options;
      const { value: batchRuns } = await pool.measure(() =>
        calibrateBatchRuns(new LocalBatchRunner(pool, plan, making), plan, options),
      );
      await redis.set(key, encode(signer, key, { ...draft, batchRuns }), "EX", KEY_TTL_SECONDS, "NX");
    }
    // Read the spec back, because another command may have started the same campaign at the same moment.
    const spec = decode<CampaignSpec>(signer, key, await redis.get(key));
    if (spec === null) throw new SignatureError("the campaign");
    return spec;
  }

  /**
   * Renews the keys that workers need, and writes them again if they are missing, because Redis may have restarted
   * without its data.
   */
  async #keep(campaign: string, spec: CampaignSpec): Promise<void> {
    const { redis, signer } = this.#connection;
    if (redis.status !== "ready") return;
    await redis.zadd(REDIS_KEYS.campaigns, Date.now(), campaign);
    const renew = async (key: string, value: (key: string) => string | Buffer) => {
      if ((await redis.expire(key, KEY_TTL_SECONDS)) === 0) await redis.set(key, value(key), "EX", KEY_TTL_SECONDS);
    };
    const { parcel: bundle } = this.#options;
    if (bundle !== null) await renew(bundleKeyOf(signer, bundle.hash), (key) => signer.sign(key, bundle.bytes));
    await renew(REDIS_KEYS.order(campaign), (key) => encode(signer, key, spec));
  }

  /** Removes campaigns that no command has continued for a week. */
  async forgetAbandoned(): Promise<void> {
    const before = Date.now() - KEY_TTL_SECONDS * 1000;
    for (const campaign of await this.#connection.redis.zrangebyscore(REDIS_KEYS.campaigns, 0, before))
      await this.#forget(campaign);
  }

  async #forget(campaign: string): Promise<void> {
    const { redis, bullmq } = this.#connection;
    const queue = new bullmq.Queue(campaign, { connection: redis, prefix: KEY_PREFIX });
    await queue.obliterate({ force: true }).finally(() => queue.close());
    await redis.del(REDIS_KEYS.order(campaign));
    await redis.zrem(REDIS_KEYS.campaigns, campaign);
  }
}

interface CoordinatorOptions {
  readonly pool: WorkerPool;
  readonly own: PackedUserCode;
  readonly parcel: Bundle | null;
  readonly say: (line: string) => void;
  /** The suites and the user's modules, which determine the files that count for coverage. */
  readonly suites: readonly AnySuite[];
  readonly modules: readonly string[];
}

/** A callback that abandons a campaign, for the reason `why`, by aborting its signal. */
type GiveUp = (why: string) => void;

/**
 * The description of a campaign that queue workers receive, before the number of runs per batch has been determined.
 */
type Draft = Omit<CampaignSpec, "batchRuns">;

/**
 * Connects to the queue at an address, and packs the user's own code.
 *
 * @param pool the local pool that calibrates the batch size and shrinks counterexamples
 * @param say prints status messages about workers and the bundle
 * @throws UsageError when the queue cannot be used
 */
export async function openCoordinator(
  address: string,
  pool: WorkerPool,
  plans: readonly { readonly suite: AnySuite; readonly plan: CampaignPlan }[],
  { modules, findings, results }: UserCode,
  say: (line: string) => void,
): Promise<Coordinator> {
  const connection = await connectQueue(address, say);
  let channel: Channel | null = null;
  try {
    channel = await Channel.open(connection, say);
    if (modules.length > 0) for (const { suite, plan } of plans) await bundlePrograms(suite, plan);
    const suites = plans.map(({ suite }) => suite);
    const real = suites.flatMap((suite) => realOf(suite) ?? []);
    const { own, parcel: bundle } = await packUserCode({ modules, real, findings, results });
    if (bundle !== null) say(`Workers get ${bundle.summary}`);
    const coordinator = new Coordinator(connection, channel, { pool, own, parcel: bundle, say, suites, modules });
    await coordinator.forgetAbandoned();
    // Test a write, because a full Redis or a read-only replica still answers PING.
    await connection.redis.set(REDIS_KEYS.probe, "", "EX", 1);
    await connection.redis.del(REDIS_KEYS.probe);
    return coordinator;
  } catch (error) {
    channel?.close();
    connection.redis.disconnect();
    throw toUsageError(error, connection.shown);
  }
}

/** Builds the system of the first run, because some suites bundle their programs only then. */
async function bundlePrograms(suite: AnySuite, plan: CampaignPlan): Promise<void> {
  try {
    suite.system(await outsidePromiseJobs(suite, () => scenarioOf(suite, plan, 0)));
  } catch (error) {
    if (error instanceof UsageError) throw error;
    // The campaign reports the error, with a way to replay it.
  }
}

/**
 * The target size of a batch of runs on the queue, as a fraction of all runs. `SECONDS_MIN` and `SECONDS_MAX` limit the
 * batch's duration. These values keep both a lost batch and the overhead of fetching one cheap.
 */
const SHARE = 1 / 200;
const SECONDS_MIN = 0.5;
const SECONDS_MAX = 5;
/**
 * Before a campaign is queued, ever larger trial batches are timed locally to choose the batch size. A trial batch that
 * takes this long always ends the calibration, because workers are waiting for it.
 */
const CALIBRATION_SECONDS = 1;

/**
 * Determines the number of runs per batch. Executes the first runs, doubling their number until they take half the
 * target duration of a batch. Fewer runs would measure code that V8 has not compiled yet, and batches would be ten
 * times too small.
 */
async function calibrateBatchRuns(
  runner: BatchRunner,
  plan: CampaignPlan,
  { secondsMax, signal }: CampaignOptions,
): Promise<number> {
  if (runner.batchRuns !== null) return runner.batchRuns;
  const total = runCount(plan);
  for (let runs = 1; ; runs *= 2) {
    const some = runNumbersOf(plan, 0, Math.min(runs, total));
    const started = performance.now();
    if ((await runner.make(some, signal)) === null) return 1;
    const seconds = secondsSince(started);
    const each = seconds / some.length;
    const wanted = Math.min(Math.max(SECONDS_MIN, each * total * SHARE), SECONDS_MAX, secondsMax * SHARE * 4);
    if (seconds >= Math.min(wanted / 2, CALIBRATION_SECONDS) || runs >= total)
      return Math.max(1, Math.round(wanted / each));
  }
}
