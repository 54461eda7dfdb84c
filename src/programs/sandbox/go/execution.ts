import type { ClockReading, Effect } from "../../../../models/kernel/index.ts";
import { isCounting } from "../../../instrumentation/counters.ts";
import { Watchdog } from "../../../os/watchdog.ts";
import { type BootDisk, type ProgramConfig, type ProgramTypes, reportUnsupported } from "../node/machine.ts";
import { findShipped, Project } from "../node/modules/project.ts";
import type { Gap } from "../node/modules/withheld.ts";
import { Counters } from "./coverage.ts";
import { fileCalls } from "./imports/files.ts";
import { processCalls, STOPPED } from "./imports/process.ts";
import { streamCalls } from "./imports/streams.ts";
import { SystemError } from "./kernel/errors.ts";
import { Kernel } from "./kernel/kernel.ts";
import { type Observations, observationsOf } from "./observations.ts";
import { culpritsOf, type GoFrame } from "./output/stack.ts";
import { END_OF_INPUT, gapOfExit } from "./stub-exits.ts";
import type { Calls, Instance, Tenant } from "./wasm/instance.ts";
import { type Caller, type Invoke, Journal } from "./wasm/journal.ts";
import { GoModule, type Snapshot, stepCacheOf } from "./wasm/module.ts";
import { newStepRecord, StepCursor, type StepRecord } from "./wasm/step-cache.ts";

/** Declared here because Node's type definitions do not include WebAssembly. */
declare const WebAssembly: { readonly RuntimeError: ErrorConstructor };

/**
 * The number of calls and jumps that a Go program may make before it is interrupted, so that the watchdog can check
 * whether it is stuck in an endless loop.
 */
const POLL_FUEL = 2048;
/** A step whose calls take more memory is not recorded, because it may never end. */
const RECORD_BYTES_MAX = 32 << 20;
/** An exit is put down to the end of standard input if it follows within this time. */
const AFTER_INPUT_US = 1_000_000;

const projects = new Map<string, Project>();
const sharing = new WeakMap<ProgramConfig, () => boolean>();

/**
 * Lets a process skip the steps that a process of an earlier run has taken with the same inputs. That never changes a
 * run. The config identifies the process, because each run has its own config objects.
 *
 * @param isWorthRecording says whether later runs are likely to give the process the same inputs up to now
 */
export function shareSteps(config: ProgramConfig, isWorthRecording: () => boolean): void {
  sharing.set(config, isWorthRecording);
}

export type Input = Readonly<Parameters<Kernel["begin"]>>;

/** A Go program that runs in a WebAssembly instance, together with its simulated kernel. */
export class Execution implements Tenant {
  kernel: Kernel;
  /**
   * The lines that a stalled step printed early on, or null if no step has stalled. The step's later lines are omitted,
   * because they depend on the real machine.
   */
  printedBeforeStall: readonly string[] | null = null;
  readonly #config: ProgramConfig;
  readonly #watchdog: Watchdog<GoFrame>;
  readonly #instance: Instance;
  #calls: Calls = {};
  #counters = new Counters();
  /**
   * Records the program's calls to the host until its first pause, where a snapshot is taken. Null at all other times.
   */
  #journal: Journal | null = null;
  /** Null if the process shares no steps, or has taken one that is not recorded. */
  #cursor: StepCursor | null = null;
  /** The virtual second of the last step that was not skipped. */
  #lastSecond = 0;
  /** The record of the step that is running, if it gets one. */
  #record: StepRecord | null = null;
  /** The program, or a journal that stands in for it during a call. */
  #caller!: Caller;
  /** The key of the first step in the cache: the clock, the disk and the config. */
  readonly #bootInput: unknown;
  #hasGap = false;
  /** Whether the program has got the error of an allowed gap, which has the same text as that of a stub. */
  #hasAllowedGap = false;
  /** The Go program counter at the last check for an endless loop. The watchdog uses it to read the program's stack. */
  #pc = 0;
  #printedAtPoll: number | undefined;
  /** A program may print its error in one step and exit in a later one. */
  #lastPrinted: readonly string[] = [];
  #ticksOfStep = 0;
  #fuel = POLL_FUEL;
  /** Null while the program repeats work: its package initializers, or the steps of an earlier execution. */
  #observations: Observations | null = null;
  readonly #keepSnapshot: (journal: Journal) => void;

  /** @param isRepeated whether the process is being replayed because another process took its WebAssembly instance */
  constructor(config: ProgramConfig, reading: ClockReading, disk: BootDisk, isRepeated: boolean) {
    const { id, program, args, env, stepLimitMs } = config;
    const module = GoModule.load(program);
    const key = JSON.stringify([id, args, env, config.channel]);
    this.#config = config;
    this.#watchdog = new Watchdog(program, () => this.#instance.frames(this.#pc), stepLimitMs);
    this.#bootInput = [reading, disk, { ...config }];
    this.#keepSnapshot = (journal) => {
      const kept = { paused: this.#instance.save(), journal };
      module.keepSnapshot(key, kept);
      this.#shareStepsOf(kept);
    };
    this.kernel = this.#newKernel(reading, disk);
    let snapshot = module.snapshot(key);
    if (snapshot !== undefined && (!snapshot.journal.replay(this.#invoke) || this.#hasGap)) {
      snapshot = undefined;
      this.kernel = this.#newKernel(reading, disk);
    }
    if (snapshot === undefined) this.#journal = new Journal();
    this.#instance = module.lend(id, this, snapshot?.paused, isRepeated);
    if (snapshot !== undefined) this.#shareStepsOf(snapshot);
  }

  #shareStepsOf(snapshot: Snapshot): void {
    // A skipped step would not add to the counters of coverage.
    if (sharing.has(this.#config) && !isCounting())
      this.#cursor = new StepCursor(stepCacheOf(snapshot), this.#instance);
  }

  get hasInstance(): boolean {
    return this.#instance.tenant === this;
  }

  get timersNs(): readonly number[] {
    this.#cursor?.catchUp();
    return this.#instance.timersNs();
  }

  /**
   * Runs the program until all its goroutines wait, and returns the effects of the step. Returns null if the record of
   * a shared step does not fit the kernel. The process then needs a new execution, which shares no steps.
   *
   * @param input null for the first step
   * @param isRepeated whether an earlier execution of this process has taken the same step
   */
  step(input: Input | null, isRepeated = false): readonly Effect<ProgramTypes>[] | null {
    if (input !== null) this.kernel.begin(...input);
    this.#watchdog.begin(input === null ? "boot" : "step");
    try {
      const journal = this.#journal;
      if (journal !== null) {
        this.#run();
        this.#journal = null;
        // A snapshot that holds a new process ID would fit no other start.
        if (!this.#hasGap && !this.kernel.hasReadNewPid) this.#keepSnapshot(journal);
      }
      this.kernel.clock.goLive();
      this.#observations = isRepeated ? null : observationsOf(this.#config);
      const recorded = this.#cursor?.skip(input ?? this.#bootInput);
      if (recorded === undefined) this.#runNewStep(input ?? this.#bootInput, isRepeated);
      else if (!this.#replay(recorded)) {
        sharing.delete(this.#config);
        return null;
      }
    } catch (error) {
      if (error !== STOPPED) this.#trapped(error);
    } finally {
      this.#watchdog.end();
    }
    if (this.printedBeforeStall !== null) return [];
    this.#counters.collect(this.#config.program, this.#instance.memory);
    this.kernel.files.mappings.store(this.#instance.memory);
    const effects = this.kernel.finish();
    this.#checkExit();
    return effects;
  }

  #runNewStep(input: unknown, isRepeated: boolean): void {
    const cursor = this.#cursor;
    const second = Math.floor(this.kernel.clock.now / 1_000_000);
    cursor?.catchUp();
    // Save at most once in each virtual second, so that checkpoints fall between bursts of work.
    if (second > this.#lastSecond) cursor?.saveIfWorthwhile();
    this.#lastSecond = second;
    this.#record = cursor !== null && !isRepeated && sharing.get(this.#config)?.() ? newStepRecord(input) : null;
    // A step in which the program exits or stalls ends with an exception, and is not kept.
    this.#cursor = null;
    this.#run();
    const record = this.#record;
    if (record === null || this.#hasGap || this.kernel.files.mappings.areWritable) return;
    record.ticks = this.#ticksOfStep;
    if (cursor!.add(record)) this.#cursor = cursor;
  }

  /** Gives the kernel and the observations the effects of a recorded step. Returns whether the record fits. */
  #replay({ journal, ticks, samples }: StepRecord): boolean {
    if (!journal.replay(this.#invoke)) return false;
    for (let nth = 1; nth <= ticks; nth++) this.#observations?.countTick(nth, () => samples.get(nth)!);
    return true;
  }

  #checkExit(): void {
    const { output, exitCode } = this.kernel;
    if (output.printed.length > 0) this.#lastPrinted = output.printed;
    if (exitCode === null || this.#hasAllowedGap) return;
    const { told, hasCrashed } = this.kernel.status;
    if (told === "sigterm" && !hasCrashed) return;
    const endsWithInput = told === null && this.kernel.clock.now - this.kernel.endOfInputUs < AFTER_INPUT_US;
    const gap = endsWithInput ? { name: END_OF_INPUT } : gapOfExit(this.#lastPrinted);
    if (gap !== null && !this.#config.allowUnsupported?.includes(gap.name))
      reportUnsupported(this.#config, { kind: "gap", ...gap, host: this.#config.id, stack: [] });
  }

  call(name: string, args: readonly unknown[]): number | bigint {
    if (this.#record !== null && this.#record.journal.bytes > RECORD_BYTES_MAX) this.#record = null;
    const journal = this.#journal ?? this.#record?.journal;
    return journal?.record(this.#invoke, this.#instance, name, args) ?? this.#invoke(this.#instance, name, args);
  }

  tick(pc: number): number {
    this.#pc = pc;
    this.#printedAtPoll ??= this.kernel.output.printed.length;
    // While the watchdog looks for an endless loop, it asks for a tick at every call, and that depends on the machine.
    if (this.#fuel === POLL_FUEL) this.#observations?.countTick(++this.#ticksOfStep, this.#sample);
    const ticks = this.#watchdog.poll(pc, this.#instance.polls);
    this.#fuel = ticks === 1 ? 1 : POLL_FUEL;
    if (ticks > 0) return this.#fuel;
    const { sites, readsClock } = this.#watchdog.stall!;
    this.#stall({ kind: readsClock ? "spinWait" : "stall" }, sites);
    throw STOPPED;
  }

  readonly #sample = (): readonly GoFrame[] => {
    const frames = this.#instance.frames(this.#pc);
    this.#record?.samples.set(this.#ticksOfStep, frames);
    return frames;
  };

  readonly #invoke: Invoke = (caller, name, args) => {
    this.#caller = caller;
    try {
      const call = this.#calls[name] ?? this.kernel.unsupported(`the import ${name}`);
      return (call(caller.memory, ...(args as never[])) ?? 0) as number | bigint;
    } catch (error) {
      if (error instanceof SystemError) return error.errno;
      throw error;
    } finally {
      this.#caller = this.#instance;
    }
  };

  #run(): void {
    this.#printedAtPoll = undefined;
    this.#ticksOfStep = 0;
    this.#fuel = POLL_FUEL;
    this.#instance.run(POLL_FUEL);
  }

  #newKernel(reading: ClockReading, disk: BootDisk): Kernel {
    const config = this.#config;
    const { root, files = {} } = config;
    const project = projects.getOrInsertComputed(root, () => new Project(root));
    const report = (gap: Gap) => {
      if (config.allowUnsupported?.includes(gap.name)) {
        this.#hasAllowedGap = true;
        return;
      }
      this.#hasGap = true;
      // Without an instance, this is the replay of a journal. The program then starts again, and meets the gap itself.
      const stack = this.#instance === undefined ? null : describe(this.#caller.frames());
      if (stack !== null) reportUnsupported(config, { kind: "gap", ...gap, host: config.id, stack });
    };
    const reportGap = (name: string) => report({ name });
    const shippedFile = (path: string) => findShipped(files, project, path, report);
    const frames = () => this.#caller.frames();
    const onRequest = (method: string, path: string) => this.#observations?.onRequest?.(method, path, frames);
    const onBusyLoop = () => this.#observations?.addBusyLoop(frames());
    const stackDepth = () => this.#caller.stackDepth();
    const host = { shippedFile, reportGap, frames, stackDepth, onRequest, onBusyLoop };
    const kernel = new Kernel(config, host, reading, disk);
    this.#counters = new Counters();
    this.#calls = { ...this.#counters.calls, ...processCalls(kernel), ...streamCalls(kernel), ...fileCalls(kernel) };
    return kernel;
  }

  /**
   * Handles a WebAssembly trap or stack overflow, which ends the program in a way that native Go would not. Rethrows
   * any other error.
   */
  #trapped(error: unknown): void {
    // V8's stack is far smaller than Go's, and how far it reaches depends on the machine.
    const isTooDeep = error instanceof RangeError && /call stack/.test(error.message);
    if (!isTooDeep && !(error instanceof WebAssembly.RuntimeError)) throw error;
    const name = isTooDeep ? "a very deep recursion" : `a trap of WebAssembly (${error.message})`;
    if (this.kernel.hasCrashed || this.#config.allowUnsupported?.includes(name))
      Object.assign(this.kernel, { exitCode: 2, hasCrashed: true });
    else this.#stall({ kind: "gap", name }, isTooDeep ? this.#instance.frames() : []);
  }

  #stall(what: { kind: "gap"; name: string } | { kind: "stall" | "spinWait" }, frames: readonly GoFrame[]): void {
    this.printedBeforeStall = this.kernel.output.printed.slice(0, this.#printedAtPoll);
    reportUnsupported(this.#config, { ...what, host: this.#config.id, stack: describe(frames) });
  }
}

/**
 * Formats the frames that are outside Go's standard library, without duplicates: `main.serve
 * (example.com/app/main.go:12)`.
 */
function describe(frames: readonly GoFrame[]): readonly string[] {
  return [...new Set(culpritsOf(frames).map((frame) => `${frame.function} (${frame.file}:${frame.line})`))];
}
