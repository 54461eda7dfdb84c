/** The assumptions of a system about which of its processes fail. The simulator and the explorer both ask them. */
import type { MachineTypes, ProcessId } from "../../../models/kernel/index.ts";
import type { Process } from "./process.ts";
import { randomBits, type StreamKey } from "./random.ts";

/** An assumption about a group of processes. A process fails when a fault stops it. Pauses and partitions do not count. */
export interface FailureAssumption {
  /** The processes of the group [all]. */
  readonly of?: readonly ProcessId[];
  /** How many of them may be down at once [all]. With 0, they are reliable. */
  readonly atMost?: number;
  /** Whether `atMost` also counts those that have restarted, and so limits the different processes that fail in a run. */
  readonly inAll?: boolean;
  /** Whether those that are down may stay down for ever, or how many of them may. By default, all restart. */
  readonly forever?: boolean | number;
  /** With `false`, a process that has failed never restarts (crash-stop). */
  readonly restarts?: boolean;
}

/** The name under which results count the runs and searches in which a process has stayed down for ever. */
export const STAY_DOWN = "stayDown";

/** The failures of an execution so far. */
export interface FailureRecord {
  readonly down: readonly ProcessId[];
  /** The processes that have failed at any time. */
  readonly failed: readonly ProcessId[];
  /** The processes that are known to stay down. Those that never restart need not be listed. */
  readonly lost: readonly ProcessId[];
}

export const NO_FAILURES: FailureRecord = { down: [], failed: [], lost: [] };

export class FailureRules {
  /** The processes that can stay down for ever, at least if no other one has failed. */
  readonly losable: readonly ProcessId[];
  readonly #groups: readonly (FailureAssumption & { readonly of: readonly ProcessId[] })[];
  readonly #ids: readonly ProcessId[];

  constructor(assumptions: readonly FailureAssumption[], ids: readonly ProcessId[]) {
    this.#groups = assumptions.map((one) => ({ ...one, of: one.of ?? ids }));
    this.#ids = ids;
    this.losable = ids.filter((id) => this.mayLose(id, NO_FAILURES));
  }

  restarts(id: ProcessId): boolean {
    return !this.#groups.some(({ of, restarts }) => restarts === false && of.includes(id));
  }

  /** Whether a failure of a process still counts after its restart. */
  remembers(id: ProcessId): boolean {
    return this.#groups.some(({ of, inAll }) => inAll === true && of.includes(id));
  }

  mayStop(id: ProcessId, record: FailureRecord): boolean {
    return this.#allows({ ...record, down: [...record.down, id] });
  }

  /** Whether a process may stop, unless it is down already, and then stay down for ever. */
  mayLose(id: ProcessId, record: FailureRecord): boolean {
    const isOffered = this.#groups.some((group) => mayStayDown(group) && group.of.includes(id));
    return isOffered && this.mayStop(id, { ...record, lost: [...record.lost, id] });
  }

  /** Draws some processes to stay down, in a random order. The heal loses only as many as the assumptions allow. */
  drawLosses(key: StreamKey): readonly ProcessId[] {
    const bitsOf = (id: ProcessId) => randomBits(key, this.#ids.indexOf(id), 8) >>> 1;
    const quarters = randomBits(key, 0, 9) & 3;
    return this.losable
      .filter((id) => quarters > 0 && (bitsOf(id) & 3) <= quarters)
      .sort((a, b) => bitsOf(a) - bitsOf(b));
  }

  #allows({ down, failed, lost }: FailureRecord): boolean {
    const isLost = (id: ProcessId) => lost.includes(id) || (down.includes(id) && !this.restarts(id));
    // Liveness has no meaning without any process.
    if (this.#ids.every(isLost)) return false;
    return this.#groups.every(({ of, atMost = of.length, inAll, forever = true }) => {
      const counted = of.filter((id) => down.includes(id) || (inAll === true && failed.includes(id)));
      return counted.length <= atMost && (forever === true || of.filter(isLost).length <= Number(forever));
    });
  }
}

export function mayStayDown({ forever, restarts }: FailureAssumption): boolean {
  return Boolean(forever) || restarts === false;
}

/** Returns the failures of a world. A process with a full disk counts as down, because its next write stops it. */
export function failuresOf<T extends MachineTypes>(processes: readonly Process<T>[]): FailureRecord {
  const idsOf = (isMeant: (process: Process<T>) => boolean) => processes.filter(isMeant).map(({ id }) => id);
  return {
    down: idsOf(({ status, disk }) => status !== "up" || disk.full > 0),
    failed: idsOf(({ incarnation }) => incarnation > 0),
    lost: idsOf(({ status }) => status === "dead"),
  };
}
