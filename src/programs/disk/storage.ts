import type { ProcessId } from "../../../models/kernel/index.ts";
import type { DiskErrorFault, Storage } from "../../engine/simulator/storage.ts";
import type { ProcessView } from "../../engine/simulator/system.ts";
import { diskStateOf } from "../sandbox/node/disk-state.ts";
import type { ProgramTypes } from "../sandbox/node/machine.ts";
import type { DiskRecord } from "../sandbox/node/realm/disk-records.ts";
import { planDamage } from "./damage.ts";
import type { FileSystem } from "./durability.ts";
import { losePower } from "./power-failure.ts";

/**
 * Returns the disk faults of programs.
 *
 * @param builtIn seatrial's own databases. Their recovery is not under test, so they only lose their last writes
 */
export function programStorage(fileSystem: FileSystem, builtIn: readonly ProcessId[]): Storage<ProgramTypes> {
  return {
    losePower:
      ({ id, config }, isTorn) =>
      (durable, unsynced, random) => {
        const written = [...durable, ...unsynced.filter(({ op }) => op !== "sync")] as DiskRecord[];
        const { records, isDamaged } = losePower(
          written,
          builtIn.includes(id)
            ? { fileSystem: "journaling", loses: "lastWrites", random }
            : { fileSystem, loses: isTorn ? "sectors" : "writes", random },
        );
        diskStateOf(config).isDamaged ||= isDamaged;
        return records;
      },
    damage({ id, config }, content, all) {
      // No system can recover from the loss of all its copies, so only one host of a run is damaged.
      const isSpared = builtIn.includes(id) || all.some((one) => one.id !== id && diskStateOf(one.config).isDamaged);
      const damage = isSpared ? null : planDamage(content as readonly DiskRecord[]);
      if (damage === null) return null;
      return (_durable, _unsynced, random) => {
        diskStateOf(config).isDamaged = true;
        return damage(random);
      };
    },
    failCalls({ id, config }, fault) {
      if (builtIn.includes(id)) return null;
      const { faults } = diskStateOf(config);
      const active = { fault, spared: fault.afterCalls ?? 0 };
      faults.add(active);
      return () => void faults.delete(active);
    },
    isCompletedCall: (effect) => effect.kind === "persist" && "serial" in effect.record && !("isBackground" in effect),
    isOutput: (effect, id) =>
      effect.kind === "reply" || (effect.kind === "send" && effect.to !== id && effect.message.text !== undefined),
    interimState: (state) => ({ ...state, exitCode: null, printed: [] }),
  };
}

/** Whether a program has ended with an error after its disk has failed, which is a correct reaction. */
export function hasStoppedForDisk({ state, config }: ProcessView<ProgramTypes>): boolean {
  const { hasReturnedError, isDamaged } = diskStateOf(config);
  return Boolean(state.exitCode) && (hasReturnedError || isDamaged);
}

/** Returns the liveness exemption of a run in which a program stays down because of its disk, or null. */
export function diskExemption(processes: readonly ProcessView<ProgramTypes>[]): string | null {
  const stopped = processes.find(
    (process) => diskStateOf(process.config).hasRefusedDamage || (process.state !== null && hasStoppedForDisk(process)),
  );
  return stopped === undefined ? null : `${stopped.id} has stopped with an error after its disk failed`;
}

/** Returns the kind of fault that has affected the call behind a record, if any. */
export function diskFaultOf(given: ProgramTypes["record"]): DiskErrorFault["kind"] | undefined {
  const record = given as DiskRecord;
  if (record.op === "error") return record.code === "ENOSPC" ? "fullDisk" : "diskError";
  return record.op === "write" && record.isShort ? "fullDisk" : undefined;
}
