/** The states of a process's disk, and the contents that a kill or a power failure can leave on it. */

import type { DiskFormat, Effect, MachineTypes } from "../../../models/kernel/index.ts";
import { recordsByFile, withFilePrefixes, withPieces } from "../simulator/disk.ts";
import type { Allowed, Interruption } from "../simulator/script/schema.ts";
import type { Pooled } from "./pool.ts";

export interface DiskState {
  readonly durable: Pooled;
  /**
   * The distinct contents that a power failure can make of the records which killed incarnations have left unsynced.
   * The last one has all those records. The records themselves would grow with each kill, so that no search with
   * unlimited crashes would end.
   */
  readonly inherited: readonly Pooled[];
  /**
   * The unsynced records of this incarnation. If files lose their records independently, contents cannot stand for
   * records. This list then has those of killed incarnations too, and `inherited` has only its last content.
   */
  readonly unsynced: readonly Pooled[];
}

interface DiskAfterCrash {
  readonly crash: Omit<Interruption, "afterEffects">;
  readonly left: DiskState;
}

const NONE: readonly never[] = [];

/** Returns the content that a start reads. */
export function recoveredOf({ durable, inherited }: DiskState): Pooled {
  return inherited.at(-1) ?? durable;
}

export class DiskRules {
  readonly #format: DiskFormat<MachineTypes>;
  readonly #allowed: Allowed;
  readonly #pooled: (value: unknown) => Pooled;
  readonly #isByFile: boolean;

  constructor(format: DiskFormat<MachineTypes>, allowed: Allowed, pooled: (value: unknown) => Pooled) {
    this.#format = format;
    this.#allowed = allowed;
    this.#pooled = pooled;
    this.#isByFile = allowed.crash !== undefined && allowed.crashByFile !== undefined && format.file !== undefined;
  }

  /** Whether a kill replaces the unsynced records by contents, so that a later `keep` does not count their pieces. */
  get forgetsPieces(): boolean {
    return this.#format.syncsAtBoot !== true && !this.#isByFile;
  }

  /** Returns a disk after the writes among some effects. */
  write(before: DiskState, effects: readonly Effect<MachineTypes>[]): DiskState {
    let disk: DiskState = { durable: before.durable, inherited: before.inherited, unsynced: before.unsynced };
    for (const effect of effects) {
      if (effect.kind !== "persist") continue;
      disk = { ...disk, unsynced: [...disk.unsynced, this.#pooled(effect.record)] };
      if (effect.sync) disk = syncedDisk(this.#withAllRecords(disk));
    }
    return disk;
  }

  *afterCrash(disk: DiskState): Generator<DiskAfterCrash> {
    if (this.#allowed.kill !== undefined) yield { crash: { kind: "kill" }, left: this.#afterKill(disk) };
    if (this.#allowed.crash === undefined) return;
    let keep = 0;
    for (const content of this.stages(disk)) {
      yield { crash: { kind: "crash", ...(keep > 0 && { keep }) }, left: syncedDisk(content) };
      keep++;
    }
    if (!this.#isByFile) return;
    const records = disk.unsynced.map(({ value }) => value);
    const sizes = [...recordsByFile(this.#format, records).values()].map(({ length }) => length);
    if (sizes.length < 2) return;
    for (const keepByFile of countsUpTo(sizes)) {
      const content = this.#pooled(withFilePrefixes(this.#format, disk.durable.value, records, keepByFile));
      yield { crash: { kind: "crash", keepByFile }, left: syncedDisk(content) };
    }
  }

  /** Yields the contents with a prefix of the unsynced records. Without inherited contents, the n-th has n pieces. */
  *stages(disk: DiskState): Generator<Pooled> {
    const records = disk.unsynced.map(({ value }) => value);
    const pieces = records.reduce((sum: number, record) => sum + this.#format.pieces(record).length, 0);
    yield disk.durable;
    if (!this.#isByFile) yield* disk.inherited;
    for (let keep = 1; keep <= pieces; keep++)
      yield this.#pooled(withPieces(this.#format, this.#beforeUnsynced(disk).value, records, keep));
  }

  #afterKill(disk: DiskState): DiskState {
    const { durable, unsynced } = disk;
    const whole = this.#withAllRecords(disk);
    if (this.#format.syncsAtBoot === true) return syncedDisk(whole);
    if (this.#isByFile) return { durable, inherited: whole === durable ? NONE : [whole], unsynced };
    const stages = new Set(this.#allowed.crash === undefined ? NONE : this.stages(disk));
    const partial = [...stages].filter((stage) => stage !== durable && stage !== whole);
    const inherited = partial.length === 0 && whole === durable ? NONE : [...partial, whole];
    return { durable, inherited, unsynced: NONE };
  }

  #beforeUnsynced(disk: DiskState): Pooled {
    return this.#isByFile ? disk.durable : recoveredOf(disk);
  }

  #withAllRecords(disk: DiskState): Pooled {
    const before = this.#beforeUnsynced(disk);
    if (disk.unsynced.length === 0) return before;
    return this.#pooled(disk.unsynced.reduce((content, { value }) => this.#format.write(content, value), before.value));
  }
}

function syncedDisk(durable: Pooled): DiskState {
  return { durable, inherited: NONE, unsynced: NONE };
}

/** Yields each list whose n-th number is between 0 and the n-th limit. */
function* countsUpTo([limit, ...others]: readonly number[]): Generator<readonly number[]> {
  if (limit === undefined) yield [];
  else for (const rest of countsUpTo(others)) for (let count = 0; count <= limit; count++) yield [count, ...rest];
}
