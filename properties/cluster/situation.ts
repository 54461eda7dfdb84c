import type { ClusterTypes } from "../../models/cluster/types.ts";
import type { KubeObject } from "../../models/machinery/kinds/index.ts";
import type { Monitor } from "../../src/engine/checkers/property.ts";
import { type CallLedger, type CallListener, callLedgerOf } from "./calls.ts";
import type { ClusterContext, ClusterProperty } from "./cluster-property.ts";
import type { Components } from "./components.ts";
import type { Change, ClusterLedger } from "./ledger.ts";

/**
 * The definition of a coverage goal: a state of the cluster that at least one run of a test campaign must reach, with
 * the callbacks that detect it.
 */
export interface Situation {
  readonly id: string;
  /** The components whose own runs can reach the situation. It must not be met by the objects that they begin with. */
  readonly components?: Components;
  readonly source: string;
  /** Detects the situation in the stored changes of the given resources. */
  readonly changes?: readonly [
    resources: string | readonly string[],
    // biome-ignore lint/suspicious/noExplicitAny: of the kind that the resource has.
    shows: (change: Change<any>, ledger: ClusterLedger) => boolean,
  ];
  /** Detects the situation in API calls. */
  readonly calls?: (reach: () => void, calls: CallLedger) => CallListener;
  /** Detects the situation with a custom monitor. */
  readonly watch?: (reach: () => void, context: ClusterContext) => Monitor<ClusterTypes>;
}

/** Whether an update makes an object meet a condition. The objects with which a component run begins do not count. */
export function becomes<O extends KubeObject>({ before, after }: Change<O>, meets: (object: O) => boolean): boolean {
  return before !== null && after !== null && !meets(before) && meets(after);
}

/**
 * Turns the definition of a coverage goal (a situation) into a `sometimes` property, which is satisfied once any run
 * reaches that situation.
 */
export function sometimes({ id, components, source, changes, calls, watch }: Situation): ClusterProperty {
  return {
    id,
    kind: "sometimes",
    ...(components !== undefined && { components }),
    source,
    monitor(context) {
      const ledger = callLedgerOf(context);
      let reached = false;
      const reach = () => {
        reached = true;
        context.reach();
      };
      if (changes !== undefined)
        ledger.ledger.on(changes[0], (change) => {
          if (!reached && changes[1](change, ledger.ledger)) reach();
        });
      if (calls !== undefined) ledger.listen(calls(reach, ledger));
      return ledger.with(watch?.(reach, context));
    },
  };
}

/** Returns the `watch` of a situation that is reached when a process emits this note. */
export function watchNote(note: string): NonNullable<Situation["watch"]> {
  return (reach) => ({
    concerns: { changes: [], messages: [], notes: [note] },
    onNote(_process, name) {
      if (name === note) reach();
    },
  });
}
