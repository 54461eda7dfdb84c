import type { Micros, ProcessId } from "../../../models/kernel/index.ts";
import type { Property } from "../../engine/checkers/property.ts";
import { remark } from "../../engine/checkers/remarks.ts";
import { truncate, truncateMiddle } from "../../engine/narration/text.ts";
import type { ProcessView } from "../../engine/simulator/system.ts";
import { exitMessageOf } from "../program-output.ts";
import { describePanic, findPanic } from "../sandbox/go/output/index.ts";
import { type ProgramTypes, realmOfState } from "../sandbox/node/machine.ts";
import { hasEndedByItself } from "./ending.ts";

/**
 * The number of exits after the faults have healed that counts as a crash loop. One or two are allowed, because a
 * process may still run into connections that the faults broke.
 */
const EXITS_IN_A_LOOP = 3;
/**
 * The uptime after which a restarted process counts as recovered: `marginUs` longer than it ran before its last exit,
 * but at most `maxUs`.
 */
const PROOF = { marginUs: 1_000_000, maxUs: 10_000_000 };

interface Restarts {
  readonly process: ProcessView<ProgramTypes>;
  readonly bootUs: Micros;
  /** How long the process has to stay up to count as recovered; 0 if it has not exited. */
  proofUs: Micros;
  exitsSinceHeal: number;
  exitMessage: string;
  lastExit: string;
}

/**
 * The liveness property that a program does not keep exiting and restarting, so that a supervisor cannot hide a program
 * that never works. Uncaught errors are listed as remarks on the verdict.
 *
 * @param isRestarted whether the supervisor restarts a process that ends with this exit code
 */
export function noCrashLoop(isRestarted: (exitCode: number) => boolean): Property<ProgramTypes> {
  return {
    id: "no crash loop",
    isImplicit: true,
    kind: "eventually",
    source: "a program that its supervisor restarts again and again does no work",
    monitor({ now }) {
      const all = new Map<ProcessId, Restarts>();
      const uncaught = new Set<string>();
      /**
       * Whether the faults have healed. Set at the first poll, because liveness properties are only polled after the
       * heal.
       */
      let isHealed = false;
      const watch = ({ id, state }: ProcessView<ProgramTypes>) => {
        const own = all.get(id)!;
        own.exitMessage = exitMessageOf(state.printed) || own.exitMessage;
        if (!hasEndedByItself(state)) return;
        const panic = findPanic(state.printed);
        const error = panic ? describePanic(panic) : state.printed.findLast((line) => line.startsWith("Uncaught "));
        if (realmOfState(state).status.hasCrashed && error !== undefined) uncaught.add(error);
        if (!isRestarted(state.exitCode!)) return;
        own.proofUs = Math.min(now() - own.bootUs + PROOF.marginUs, PROOF.maxUs);
        own.lastExit = `exit code ${state.exitCode}${own.exitMessage === "" ? "" : `: ${truncate(own.exitMessage, 300)}`}`;
        if (isHealed) own.exitsSinceHeal++;
      };
      const unproven = () =>
        [...all.values()].filter(
          ({ process, bootUs, proofUs }) => proofUs > 0 && (process.status !== "up" || now() - bootUs < proofUs),
        );
      return {
        onBoot(process) {
          const own = all.get(process.id) ?? { proofUs: 0, exitsSinceHeal: 0, lastExit: "" };
          all.set(process.id, { ...own, process, bootUs: now(), exitMessage: "" });
          watch(process);
        },
        onStep: (process, before) => void (before.exitCode === null && watch(process)),
        isWaiting: () => unproven().length > 0,
        pending() {
          isHealed = true;
          const looping = unproven().find(({ exitsSinceHeal }) => exitsSinceHeal >= EXITS_IN_A_LOOP);
          return looping === undefined ? null : `${looping.process.id} keeps ending, last with ${looping.lastExit}`;
        },
        // Replace numbers, so that runs with the same error are counted together.
        remarks: () =>
          [...uncaught].map((line) => remark("program/exited", truncateMiddle(line.replace(/\d+/g, "N"), 160))),
      };
    },
  };
}
