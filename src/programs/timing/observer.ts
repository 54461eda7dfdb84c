import type { ProcessId } from "../../../models/kernel/index.ts";
import type { Timing } from "../../api/generator/plan.ts";
import { noticeKindOf, type TraceEntry } from "../../engine/simulator/trace.ts";
import { isNetworkMessage, MESSAGE_GROUP } from "../messages/protocol.ts";
import { type ProgramTypes, realmOfState } from "../sandbox/node/machine.ts";
import type { Duration } from "../sandbox/node/realm/durations.ts";
import { DatabaseTraffic } from "./database-traffic.ts";
import type { FileCall } from "./file-faults.ts";
import { type Transfer, Transfers } from "./transfers.ts";

/** Measurements of a host's work on one request, from receiving it until answering it. */
export interface RequestSpan {
  readonly ms: number;
  /** The number of times the host wrote to a connection, or sent a single message. */
  readonly writes: number;
}

/** The work of the hosts on the requests of a fault-free run. */
export interface Requests {
  readonly spans: readonly RequestSpan[];
  /** The name under which a fault waits for one of their writes. */
  readonly writeDetail: string;
}

/** The timing of the programs, as observed in a fault-free run. */
export interface ProgramTiming extends Timing {
  readonly requests: Requests;
  /** Like `idleCost`, but without the work on a request that comes at the start of the measured time. */
  readonly restCost: number;
  /** Whether a process other than a setup job has connected to another one. */
  readonly hasConnections?: boolean;
}

/**
 * The cost of starting a process, expressed as the number of steps that take about as long. It is used to estimate the
 * cost of a run when long runs are planned.
 */
const START_COST = 300;
/**
 * The length of the time window, just before the end of the fault phase, in which the fault-free run's steps are
 * counted to estimate the cost of simulating idle time.
 */
const IDLE_US = 1_000_000;
/** The part of that window that follows the work on the last request. */
const REST_US = 850_000;

/** Measures the timing of the programs from the trace of a fault-free run. */
export class TimingObserver {
  readonly #jobs: readonly ProcessId[];
  readonly #durations = new Map<string, Duration>();
  readonly #open = new Map<string, { readonly host: ProcessId; readonly atUs: number; writes: number }>();
  readonly #requests: RequestSpan[] = [];
  readonly #stepsUs: number[] = [];
  readonly #traffic = new DatabaseTraffic();
  /** How far each process's wall clock is ahead of virtual time. */
  readonly #skewsUs = new Map<ProcessId, number>();
  readonly #fileCalls = new Map<string, FileCall>();
  readonly #transfers = new Transfers();
  /** The main file of each Node program, by its host. */
  readonly #programs = new Map<ProcessId, string>();
  readonly #finishedPrograms = new Set<string>();
  #starts = 0;
  #heal = { atUs: 0, steps: 0 };
  #hasConnections = false;
  #hasChannel = false;

  /** @param jobs the processes of the setup, whose timers end with them */
  constructor(jobs: readonly ProcessId[]) {
    this.#jobs = jobs;
  }

  get fileCalls(): readonly FileCall[] {
    return [...this.#fileCalls.values()];
  }

  /** The hosts of the Node programs whose event loops were never empty on any host. */
  get lastingHosts(): readonly ProcessId[] {
    return [...this.#programs].flatMap(([id, program]) => (this.#finishedPrograms.has(program) ? [] : id));
  }

  get transfers(): readonly Transfer[] {
    return this.#transfers.distinct.filter(({ from, to }) => !this.#jobs.includes(from) && !this.#jobs.includes(to));
  }

  get timing(): ProgramTiming {
    return {
      durations: [...this.#durations.values(), ...this.#traffic.deadlines].sort((a, b) => a.ms - b.ms),
      requests: { spans: this.#requests, writeDetail: this.#hasChannel ? MESSAGE_GROUP : "data" },
      runCost: this.#stepsUs.length + START_COST * this.#starts,
      idleCost: this.#stepsPerSecondIn(IDLE_US),
      restCost: this.#stepsPerSecondIn(REST_US),
      hasConnections: this.#hasConnections,
    };
  }

  tell({ what, process, atUs }: TraceEntry<ProgramTypes>): void {
    const notice = noticeKindOf(what);
    if (notice === "heal") this.#heal = { atUs, steps: this.#stepsUs.length };
    if (process === null) return;
    if (notice === "boot") this.#starts++;
    this.#hasChannel ||= process.config.channel !== undefined;
    if (what.kind === "step") {
      this.#stepsUs.push(atUs);
      const { input } = what;
      this.#skewsUs.set(process.id, input.wall - atUs);
      if (input.kind === "request" && !("look" in input.body || "stream" in input.body))
        this.#open.set(input.id, { host: process.id, atUs, writes: 0 });
    }
    if ((what.kind === "step" || notice === "boot") && !this.#jobs.includes(process.id)) {
      const { durations, status } = realmOfState(process.state);
      this.#add(durations);
      if (status.isIdle === false && !this.#hasChannel) this.#programs.set(process.id, process.config.program);
      if (status.isIdle === true && process.state.exitCode === null) this.#finishedPrograms.add(process.config.program);
    }
    if (what.kind !== "effect") return;
    const { effect } = what;
    if (effect.kind === "persist" && effect.record.call !== undefined) this.#countCall(process.id, effect.record.call);
    if (effect.kind === "send") this.#noteMessage(process.id, effect.to, effect.message, atUs);
    const answered = effect.kind === "reply" && this.#open.get(effect.id);
    if (!answered) return;
    this.#open.delete(effect.id);
    this.#requests.push({ ms: (atUs - answered.atUs) / 1000, writes: answered.writes });
  }

  #noteMessage(from: ProcessId, to: ProcessId, message: ProgramTypes["message"], atUs: number): void {
    const { kind, connection, side, text = "" } = message;
    if (kind === "connect" && to !== from) this.#hasConnections ||= !this.#jobs.includes(from);
    if (this.#hasChannel ? isNetworkMessage(message) : kind === "data")
      for (const request of this.#open.values()) if (request.host === from) request.writes++;
    if (kind !== "data") return;
    this.#transfers.add(from, to, message, atUs);
    const wallMs = (atUs + (this.#skewsUs.get(from) ?? 0)) / 1000;
    // Read only what is sent to a server (`side` is the receiver's side). A database's answers only repeat what it
    // was told.
    if (side === "server") this.#add(this.#traffic.read(`${from} ${connection}`, text, wallMs));
  }

  /** Returns the rate of the steps in this last part of the fault phase. */
  #stepsPerSecondIn(lastUs: number): number {
    const { atUs, steps } = this.#heal;
    return this.#stepsUs.slice(0, steps).filter((us) => us > atUs - lastUs).length / (lastUs / 1e6);
  }

  #countCall(process: ProcessId, name: string): void {
    const key = `${process} ${name}`;
    this.#fileCalls.set(key, { process, name, count: (this.#fileCalls.get(key)?.count ?? 0) + 1 });
  }

  #add(durations: readonly Duration[]): void {
    for (const { ms, ...rest } of durations)
      if (Number.isFinite(ms) && ms > 0) this.#durations.set(`${ms} ${rest.what}`, { ...rest, ms: Math.ceil(ms) });
  }
}
