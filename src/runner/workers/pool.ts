import { AsyncLocalStorage } from "node:async_hooks";
import process from "node:process";
import { fileURLToPath } from "node:url";
import type { MessagePort, Worker } from "node:worker_threads";
import { Piscina } from "piscina";
import type { BatchResult } from "../../engine/harness/campaign/campaign.ts";
import type { Variant } from "../../engine/harness/edits/variant.ts";
import { TaskError } from "../../engine/harness/run/condition-error.ts";
import type { FileHits } from "../../instrumentation/counters.ts";
import type { PatchedBug } from "../bugs/catalogue.ts";
import type { PatchedFinding } from "../bugs/known-findings.ts";
import { HitLedger } from "../coverage/hits.ts";
import { type CoverageSettings, readCoverageSettings } from "../coverage/settings.ts";
import { preloadingCall } from "../loader/built-in.ts";
import type { BatchTask } from "../tasks/batch.ts";
import type { TaskKind, TaskRunner, Tasks } from "../tasks/tasks.ts";
import type { WorkerData } from "./worker.ts";

/** A worker thread ended during a task: it exited, ran out of memory, or was stopped. */
export class WorkerDeath extends Error {
  override readonly name = "WorkerDeath";
}

export interface PoolOptions {
  readonly workers: number;
  /** The number of workers after {@link WorkerPool.widen}. Default: `workers`. */
  readonly workersMax?: number | undefined;
  /** The user's modules that define suites. */
  readonly suites: readonly string[];
  /** The number of threads that start at once. The others start when a task needs them. */
  readonly workersAtFirst?: number;
  readonly real?: Variant["real"];
  /** The known findings. A violation that they explain is not reported as a violation. */
  readonly findings?: readonly PatchedFinding[];
  /** Whether workers measure coverage. `true`: with the settings of the project in the current directory. */
  readonly coverage?: boolean | CoverageSettings;
}

type Answer<Output> =
  | { readonly output: Output; readonly hits?: readonly FileHits[] }
  | { readonly error: string; readonly errorName: string };

const TERMINATION_RETRY_MS = 200;

/**
 * Repeats the request to end a thread until it has exited. V8 drops such a request if it arrives while the inspector
 * interrupts the thread, as the detection of endless loops does. The loop would then keep the process alive for ever.
 */
function terminateUntilExit(thread: Worker): void {
  // A thread that has exited has no id.
  if (thread.threadId < 0) return;
  let timer: NodeJS.Timeout;
  // The delay doubles, because each request adds a listener, and Node warns above ten.
  const retryAfter = (delayMs: number) => {
    timer = setTimeout(() => {
      void thread.terminate();
      retryAfter(2 * delayMs);
    }, delayMs);
  };
  retryAfter(TERMINATION_RETRY_MS);
  thread.once("exit", () => clearTimeout(timer));
}

/** Worker threads that perform tasks. */
export class WorkerPool implements TaskRunner {
  #workers: number;
  /** The coverage settings, or null if the workers do not measure coverage. */
  readonly coverage: CoverageSettings | null;
  readonly #workersMax: number;
  readonly #code: Pick<PoolOptions, "suites" | "real">;
  #separate: WorkerPool | undefined;
  readonly #piscina: Piscina;
  readonly #ledger = new HitLedger();
  /**
   * The collector of coverage hits for the current call of {@link measure}. It keeps the hits of that call's tasks
   * apart from the pool's other hits.
   */
  readonly #ownLedger = new AsyncLocalStorage<HitLedger>();

  /** For each task whose code has called `process.exit`, the description of that call. */
  readonly #exitCalls = new Map<number, string>();
  #tasks = 0;

  #laterFindings: readonly PatchedFinding[] | null = null;
  #preloading: Promise<unknown> = Promise.resolve();

  /** @throws UsageError when the settings for coverage cannot be read */
  constructor(options: PoolOptions) {
    const {
      workers,
      workersAtFirst = workers,
      workersMax = workers,
      suites,
      real,
      findings = [],
      coverage = false,
    } = options;
    this.#workers = workers;
    this.#code = { suites, real };
    this.#workersMax = Math.max(workers, workersMax);
    this.coverage = coverage === true ? readCoverageSettings() : coverage || null;
    const workerData: WorkerData = { suites, real, findings, ...(this.coverage && { coverage: this.coverage }) };
    this.#piscina = new Piscina({
      filename: fileURLToPath(new URL("./worker.mjs", import.meta.url)),
      minThreads: workersAtFirst,
      maxThreads: workers,
      idleTimeout: Number.POSITIVE_INFINITY,
      workerData,
      // A thread that inherited this flag would wait for a debugger of its own.
      ...(process.execArgv.some((flag) => flag.startsWith("--inspect-brk")) && { execArgv: [] }),
    });
    // Ignore errors between tasks: Piscina replaces the dead worker, and nothing is lost.
    this.#piscina.on("error", () => {});
    this.#piscina.on("message", (message) => this.#exitCalls.set(message?.task, message?.exitCall));
    this.#piscina.on("workerDestroy", ({ id }) => {
      for (const thread of this.#piscina.threads) if (thread.threadId === id) terminateUntilExit(thread);
    });
  }

  get workers(): number {
    return this.#workers;
  }

  /** Lowers the number of workers, for a pool that has started before it was known. The other threads stay. */
  narrow(workers: number): void {
    this.#workers = Math.min(this.#workers, workers);
  }

  /** Lets the first workers load built-in suites, even while this thread is busy. {@link load} reports their errors. */
  preload(names: readonly string[]): void {
    const task = preloadingCall(names);
    this.#preloading = Promise.allSettled(
      Array.from({ length: this.#piscina.minThreads }, () => this.run("call", task)),
    );
  }

  /** Replaces the known findings of the options, for a pool that has started before they were read. */
  setFindings(findings: readonly PatchedFinding[]): void {
    this.#laterFindings = findings;
  }

  /**
   * Performs a task in a worker.
   *
   * @param signal stops the task and its worker
   * @param ports all message ports in the input: they move to the worker
   * @throws WorkerDeath when the worker ended during the task; the pool has then started another one
   * @throws TaskError when the task ended with an error
   */
  async run<K extends TaskKind>(
    kind: K,
    input: Tasks[K]["input"],
    signal?: AbortSignal,
    ports: readonly MessagePort[] = [],
  ): Promise<Tasks[K]["output"]> {
    const { stopAtViolation, runs } = input as BatchTask;
    const batch = kind === "batch" && stopAtViolation ? { firstRun: runs[0]!, isViolated: false } : null;
    const addHits = (this.#ownLedger.getStore() ?? this.#ledger).begin(batch);
    const id = this.#tasks++;
    let answer: Answer<Tasks[K]["output"]>;
    try {
      // Piscina takes a list, but derives its type from the overload of `postMessage` that takes options.
      const options = { ...(signal === undefined ? {} : { signal }), transferList: [...ports] as never };
      const findings = this.#laterFindings;
      answer = await this.#piscina.run(
        { id, kind, input: findings === null ? input : { ...input, findings } },
        options,
      );
    } catch (error) {
      addHits([]);
      const cause = this.#exitCalls.get(id) ?? (error as Error).message;
      throw new WorkerDeath(signal?.aborted === true ? String(signal.reason) : cause);
    }
    if ("error" in answer) {
      addHits([]);
      throw new TaskError(answer.error, answer.errorName);
    }
    if (batch !== null) batch.isViolated = (answer.output as BatchResult).violations.length > 0;
    addHits(answer.hits ?? []);
    return answer.output;
  }

  /** Returns a pool of one thread that makes none of this pool's runs, and measures no coverage. It closes with this one. */
  separate(): WorkerPool {
    this.#separate ??= new WorkerPool({ ...this.#code, workers: 1 });
    return this.#separate;
  }

  /** Ends the thread of `separate`, whose next call starts a new one. */
  async closeSeparate(): Promise<void> {
    const pool = this.#separate;
    this.#separate = undefined;
    await pool?.close();
  }

  widen(): number {
    // Piscina reads these limits at each task, and starts a thread when none is free.
    Object.assign(this.#piscina.options, { minThreads: this.#workersMax, maxThreads: this.#workersMax });
    return this.#workersMax;
  }

  /** The hits of the tasks that have ended since the last call. A task whose worker died has none. */
  takeHits(): readonly FileHits[] {
    return this.#ledger.take();
  }

  /** Runs `work`, and returns the coverage hits of its tasks instead of keeping them for {@link takeHits}. */
  async measure<T>(work: () => Promise<T>): Promise<{ readonly value: T; readonly hits: readonly FileHits[] }> {
    if (this.coverage === null) return { value: await work(), hits: [] };
    const ledger = new HitLedger();
    return { value: await this.#ownLedger.run(ledger, work), hits: ledger.take() };
  }

  /** Waits until all workers have loaded a suite, with the seeded bug if one is given. Throws if one cannot load it. */
  async load(suite: string, bug?: PatchedBug): Promise<void> {
    await this.#preloading;
    await Promise.all(Array.from({ length: this.workers }, () => this.run("load", { suite, bug })));
  }

  /** Stops all workers at once, even during a task. */
  async close(): Promise<void> {
    await Promise.all([this.#piscina.destroy(), this.closeSeparate()]);
  }
}
