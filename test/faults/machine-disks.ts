import { ALL_SEARCHES, systemOf } from "./machine.ts";
import type { Pair } from "./pair.ts";

/** The pairs for the disks of state machines. */
export const MACHINE_DISK_PAIRS: readonly Pair[] = [
  {
    ...ALL_SEARCHES,
    fault: "crash",
    effect: "Unsynced writes are lost.",
    alongside: ["kill"],
    simulation: ({ hasBug }) =>
      systemOf(
        {
          a: { boot: (turn) => turn.send("b", { kind: "put" }), ack: (_, state) => (state.isAcknowledged = true) },
          b: {
            put(turn, state) {
              state.isStored = true;
              turn.persist({ isStored: true }, !hasBug);
              turn.send("a", { kind: "ack" });
            },
          },
        },
        ({ a, b }) => a?.isAcknowledged && b && !b.isStored,
      ),
  },
];
