/** The time of a search whose machines read their clocks. */

import { type Remark, remark } from "../checkers/remarks.ts";
import { GAP_US, LATENCY_MAX_US } from "../simulator/script/agenda.ts";
import { msText } from "../simulator/script/words.ts";
import { type MemoryMeter, Pool } from "./pool.ts";
import type { Stimulus } from "./processes.ts";
import type { StateSpace } from "./state-space.ts";
import type { Track, Transition } from "./tracks.ts";

interface Due {
  readonly process: number;
  readonly name: string;
  readonly earliestUs: number;
  readonly latestUs: number;
}

interface Moment {
  readonly id: number;
  readonly nowUs: number;
  /** The number of steps that have read the clock. Each sees a later time than the one before it, as in a run. */
  readonly readings: number;
  /** The timers that are set, the earliest first. */
  readonly timers: readonly Due[];
}

/** One step of an hour ends every lease of a machine that sets no timer for it. */
const DEFAULT_STEPS_MS = [3_600_000];

/** All clocks show the same time, which moves in coarse steps: to the next firing of a timer, or by a fixed amount. */
export class Timeline implements Track {
  readonly column: number;
  readonly assumption: Remark;
  readonly #moments: Pool<Moment>;
  readonly #waits: readonly Stimulus[];

  constructor(column: number, meter: MemoryMeter, stepsMs: readonly number[] = DEFAULT_STEPS_MS) {
    const stepsUs = stepsMs.map((ms) => Math.round(ms * 1000));
    const steps = stepsUs.length === 0 ? "" : ` or in steps of ${stepsUs.map(msText).join(" or ")} (clockStepsMs)`;
    this.column = column;
    this.assumption = remark("verify/equal-clocks", "", steps);
    this.#moments = new Pool(meter);
    this.#waits = stepsUs.map((durationUs) => ({ id: -1, process: 0, kind: "wait", durationUs }));
    this.#idOf(0, 0, []);
  }

  movesIn(): readonly Stimulus[] {
    return this.#waits;
  }

  /** Returns the time that the step for a stimulus reads from its clock. */
  readingFor(row: Int32Array, stimulus: Stimulus): number {
    const moment = this.#momentIn(row);
    return timeOf(moment, stimulus) + GAP_US * (moment.readings + 1);
  }

  /** Whether a timer is the next one, or could be if other timers took longer within their ranges. */
  isNext(row: Int32Array, stimulus: Stimulus): boolean {
    const { timers } = this.#momentIn(row);
    const own = dueOf(timers, stimulus)!;
    return own === timers[0] || timers.every((other) => other === own || other.latestUs > own.earliestUs);
  }

  /** Whether the deadline of a timer is the present moment. */
  hasDueTimer(row: Int32Array): boolean {
    const { timers, nowUs } = this.#momentIn(row);
    return timers.some(({ latestUs }) => latestUs === nowUs);
  }

  admits(space: StateSpace, row: Int32Array, stimulus: Stimulus): boolean {
    const { kind, process } = stimulus;
    if (kind === "stop" || kind === "reset" || kind === "hold" || kind === "isolate") return true;
    const moment = this.#momentIn(row);
    const atUs = timeOf(moment, stimulus);
    const mayPause = space.rules.allowed.pause !== undefined;
    const mustKeep = (owner: number) => !mayPause || (kind !== "wait" && owner === process);
    const arrivalUs = dueOf(moment.timers, stimulus)?.earliestUs ?? atUs;
    if (moment.timers.some((other) => mustKeep(other.process) && other.latestUs < arrivalUs)) return false;
    if (atUs <= moment.nowUs + LATENCY_MAX_US) return true;
    return !space.deadlinesOf(row).some((deadline) => deadline.name === null && mustKeep(deadline.process));
  }

  after(transition: Transition): number {
    const { row, local, stimulus, outcome } = transition;
    const moment = this.#momentIn(row);
    const nowUs = timeOf(moment, stimulus);
    const isIdle = outcome.next === local && outcome.batches.length + outcome.replies.length === 0;
    const readings = moment.readings + (outcome.atUs === null || isIdle || transition.isInitial ? 0 : 1);
    const { process, timers } = outcome.next;
    const hasSameTimers = outcome.started.length === 0 && timers.length === local.timers.length;
    if (hasSameTimers)
      return nowUs === moment.nowUs && readings === moment.readings
        ? moment.id
        : this.#idOf(nowUs, readings, moment.timers);
    const own = timers.map(({ name, minUs, maxUs }) =>
      outcome.started.includes(name)
        ? { process, name, earliestUs: nowUs + minUs, latestUs: nowUs + maxUs }
        : moment.timers.find((one) => one.process === process && one.name === name)!,
    );
    const all = [...moment.timers.filter((one) => one.process !== process), ...own];
    all.sort((a, b) => a.earliestUs - b.earliestUs || a.process - b.process);
    return this.#idOf(nowUs, readings, all);
  }

  #momentIn(row: Int32Array): Moment {
    return this.#moments.items[row[this.column]!]!;
  }

  #idOf(nowUs: number, readings: number, timers: readonly Due[]): number {
    let key = `${nowUs} ${readings}`;
    for (const { process, name, earliestUs, latestUs } of timers)
      key += ` ${process} ${earliestUs} ${latestUs} ${name.length}"${name}`;
    return this.#moments.get(key, (id) => ({ id, nowUs, readings, timers })).id;
  }
}

function dueOf(timers: readonly Due[], stimulus: Stimulus): Due | undefined {
  if (stimulus.kind !== "timer") return undefined;
  return timers.find(({ process, name }) => process === stimulus.process && name === stimulus.name);
}

function timeOf({ nowUs, timers }: Moment, stimulus: Stimulus): number {
  if (stimulus.kind === "wait") return nowUs + stimulus.durationUs;
  return Math.max(nowUs, dueOf(timers, stimulus)?.earliestUs ?? 0);
}
