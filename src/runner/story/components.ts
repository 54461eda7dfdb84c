/** Describes components at a violation: their last rules, and what they wait for if a liveness property is pending. */

import type { MachineTypes, Micros, ProcessId } from "../../../models/kernel/index.ts";
import { isProgramConfig, type ProgramState } from "../../engine/harness/suite/sandbox.ts";
import type { CausalityTracker } from "../../engine/narration/causes.ts";
import { framesText } from "../../engine/narration/frames.ts";
import type { Waiter } from "../../engine/narration/narrator.ts";
import { formatMicros, joinNames } from "../../engine/narration/text.ts";
import type { ProcessView } from "../../engine/simulator/system.ts";
import type { Places } from "./places.ts";
import type { StepPart, Work, WorkLog } from "./work-log.ts";

/** A component, and the facts about it. */
export interface ComponentText {
  readonly heading: string;
  readonly facts: readonly string[];
  /** Its line in a short story, if it has one. */
  readonly brief?: string;
  /** The functions that ran in a step of the component, with one text for each file. */
  readonly calls?: readonly string[];
}

/** The maximum number of a component's last rules that are named. */
const RULES_MAX = 5;
/** The number of callers that are named for the very last rules. */
const CALLERS_MAX = 2;

export class ComponentNarrator {
  readonly #work: WorkLog;
  readonly #places: Places;
  readonly #atUs: Micros;

  /** @param atUs the time of the violation */
  constructor(work: WorkLog, places: Places, atUs: Micros) {
    this.#work = work;
    this.#places = places;
    this.#atUs = atUs;
  }

  /** Lists the last rules of a process, or of one of its parts for one object, up to a time. Returns nothing if there are none. */
  ofRules(process: ProcessId, span: StepPart["span"], untilUs: Micros): readonly ComponentText[] {
    const facts = this.#rulesOf(this.#work.on(process, span), untilUs);
    return facts.length === 0 ? [] : [{ heading: `${nameOf(process, span)}:`, facts }];
  }

  /** Says whose step this is, and when it was. */
  headingOf({ step, span }: StepPart): string {
    return `${nameOf(step.process.id, span)}, ${this.#ago(step.atUs)}:`;
  }

  /** Describes a component that a suite has named. */
  ofWaiter({ process, worker, subject, object, waitsFor }: Waiter): ComponentText {
    const work = this.#work.on(process, { subject, worker });
    const last = work === undefined ? "it has never worked on it" : `it last worked on it ${this.#ago(work.last.atUs)}`;
    const heading = `${workerText(process, worker)} should act on ${object}; ${last}.`;
    const brief = `${worker || process} should act on ${object}; it ${waitsFor}`;
    return { heading, facts: [`It ${waitsFor}.`, ...this.#rulesOf(work)], brief };
  }

  /** Describes a whole process. */
  ofProcess(process: ProcessView<MachineTypes>, timers: ReturnType<CausalityTracker["timersOf"]>): ComponentText {
    const { id, status } = process;
    if (status !== "up") return { heading: `${id} is not running.`, facts: [] };
    // A program has a single timer for its whole event loop, and no rules.
    const isProgram = isProgramConfig(process.config);
    // A program that has exited counts as up until it is restarted.
    const exitCode = isProgram ? (process.state as ProgramState).exitCode : null;
    const work = this.#work.on(id);
    const set = [...timers].map(([name, origin]) => {
      const place = framesText(this.#places.stackOf(origin).slice(0, 1));
      return `${name} (set ${this.#ago(origin.atUs)}${place === "" ? "" : ` in ${place}`})`;
    });
    const waits =
      set.length === 0
        ? "has no timer set, so it waits for a message or a request"
        : `waits for a message, or for ${isProgram ? "a timer" : `the timer${set.length > 1 ? "s" : ""} ${joinNames(set)}`}`;
    const last = work === undefined ? "" : ` Its last step was ${this.#ago(work.last.atUs)}.`;
    const facts = isProgram ? [] : this.#rulesOf(work);
    if (typeof exitCode === "number") return { heading: `${id} has exited with code ${exitCode}.`, facts };
    return { heading: `${id} ${waits}.${last}`, facts };
  }

  #rulesOf(work: Work | undefined, untilUs = this.#atUs): readonly string[] {
    const last = [...(work?.rules.values() ?? [])]
      .filter(({ step }) => step.atUs <= untilUs)
      .slice(-RULES_MAX)
      .reverse();
    return last.map(
      (origin, i) =>
        `${i === 0 ? "Last rule" : "Before"}: ${this.#places.ofRule(origin, i < 2 ? CALLERS_MAX : 0)}, ${this.#ago(origin.atUs)}`,
    );
  }

  #ago(us: Micros): string {
    return us === this.#atUs ? "just now" : `${formatMicros(this.#atUs - us)} ago`;
  }
}

function nameOf(process: ProcessId, { worker, subject }: StepPart["span"]): string {
  return worker === "" ? process : `${workerText(process, worker)}, for ${subject}`;
}

/** Names a part of a process. The name of a scheduler's process already says what it is. */
function workerText(process: ProcessId, worker: string): string {
  return process.startsWith(worker) ? process : `${worker} in ${process}`;
}
