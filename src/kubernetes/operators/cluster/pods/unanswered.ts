import type { MachineTypes } from "../../../../../models/kernel/index.ts";
import type { Property } from "../../../../engine/checkers/property.ts";
import { combineMonitors } from "../../../../engine/checkers/shared-monitor.ts";
import { printable } from "../../../../engine/narration/text.ts";
import type { PodAnswers, RunAnswers } from "./answers.ts";

/** By the config of a run's program. Each run has configs of its own. */
const RUNS = new WeakMap<object, RunAnswers>();
const REMARKS_MAX = 5;

/** The answers of a new run, which {@link unansweredIn} then finds by its programs. */
export function answersFor(programs: readonly object[], { exec, logs, ports }: PodAnswers): RunAnswers {
  const answers = {
    ...(exec && { exec }),
    ...(logs && { logs }),
    ...(ports && { ports }),
    state: {},
    unanswered: new Set<string>(),
  };
  for (const config of programs) RUNS.set(config, answers);
  return answers;
}

/** The calls of a run's programs to containers that have had no answer so far, as sentences. */
export function unansweredIn(processes: readonly { readonly config: unknown }[]): readonly string[] {
  const answers = RUNS.get(processes.at(-1)?.config as object);
  return [...(answers?.unanswered ?? [])].slice(0, REMARKS_MAX).map(printable);
}

/**
 * After a call without an answer, the program has met an error that a real cluster would not give. The property is
 * then undecided if it fails, and has a remark if it holds.
 */
export function guardUnanswered<T extends MachineTypes>(property: Property<T>): Property<T> {
  return {
    ...property,
    monitor(context) {
      const unanswered = () => unansweredIn(context.processes);
      const undecided = (failure: string) => context.undecided(`${unanswered()[0]}. Without it: ${failure}`);
      const own = property.monitor({
        ...context,
        violate: (why, evidence) => (unanswered().length > 0 ? undecided(why) : context.violate(why, evidence)),
      });
      let stillPending: string | null = null;
      const atEnd = () => void (stillPending !== null && undecided(stillPending));
      const monitor = combineMonitors(own, { atEnd, remarks: unanswered });
      if (monitor.pending === undefined) return monitor;
      return {
        ...monitor,
        pending() {
          const reason = monitor.pending!();
          stillPending = unanswered().length > 0 ? reason : null;
          return stillPending === null ? reason : null;
        },
        // The property gets as much time as it would without the guard.
        isWaiting: () => stillPending !== null || monitor.isWaiting?.() === true,
      };
    },
  };
}
