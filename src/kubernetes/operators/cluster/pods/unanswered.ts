import type { MachineTypes } from "../../../../../models/kernel/index.ts";
import type { Property } from "../../../../engine/checkers/property.ts";
import { remark } from "../../../../engine/checkers/remarks.ts";
import { combineMonitors } from "../../../../engine/checkers/shared-monitor.ts";
import { printable } from "../../../../engine/narration/text.ts";
import type { PodAnswers, RunAnswers } from "./answers.ts";
import { ServiceState } from "./service-state.ts";

/**
 * For each run, the user's functions that answer in place of containers, with the calls that they left unanswered. The
 * key is the config object of any of the run's programs, because each run has its own config objects.
 */
const RUNS = new WeakMap<object, RunAnswers>();
const REMARKS_MAX = 5;

/**
 * Creates the answer state for a new run, and registers it so that {@link answersOf} can find it through the run's
 * programs.
 */
export function answersFor(programs: readonly object[], { exec, logs, ports }: PodAnswers): RunAnswers {
  const answers = {
    ...(exec && { exec }),
    ...(logs && { logs }),
    ...(ports && { ports }),
    state: new ServiceState(),
    unanswered: new Set<string>(),
  };
  for (const config of programs) RUNS.set(config, answers);
  return answers;
}

/** Returns the answer state of a run, or undefined if the run has no program. */
export function answersOf(processes: readonly { readonly config: unknown }[]): RunAnswers | undefined {
  return RUNS.get(processes.at(-1)?.config as object);
}

/** Describes the calls that a run's programs have made to containers without getting an answer, one sentence each. */
export function unansweredIn(processes: readonly { readonly config: unknown }[]): readonly string[] {
  return [...(answersOf(processes)?.unanswered ?? [])].slice(0, REMARKS_MAX).map(printable);
}

/**
 * Wraps a property to allow for unanswered calls to containers. After such a call, the program has seen an error that a
 * real cluster would not give. The property is then undecided if it fails, and gets a remark if it holds.
 */
export function guardUnanswered<T extends MachineTypes>(property: Property<T>): Property<T> {
  return {
    ...property,
    monitor(context) {
      const unanswered = () => unansweredIn(context.processes);
      const undecided = (failure: string) => context.undecided(`${unanswered()[0]}. Without it: ${failure}`);
      const own = property.monitor({
        ...context,
        violate: (why, ...rest) => (unanswered().length > 0 ? undecided(why) : context.violate(why, ...rest)),
        abandon: (why) => context.abandon?.([...unanswered().slice(0, 1), why].join(". Then ")),
      });
      let stillPending: string | null = null;
      const atEnd = () => void (stillPending !== null && undecided(stillPending));
      const monitor = combineMonitors(own, {
        atEnd,
        remarks: () => unanswered().map((call) => remark("container/unanswered", call)),
      });
      if (monitor.pending === undefined) return monitor;
      return {
        ...monitor,
        pending() {
          const reason = monitor.pending!();
          stillPending = unanswered().length > 0 ? reason : null;
          return stillPending === null ? reason : null;
        },
        // Keep the run going while the property is still pending, so that it gets as much time as it would without this
        // wrapper.
        isWaiting: () => stillPending !== null || monitor.isWaiting?.() === true,
      };
    },
  };
}
