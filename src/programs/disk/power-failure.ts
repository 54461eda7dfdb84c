/**
 * Draws the state in which a power failure leaves a program's disk. `docs/reference/disk.md` lists the rules.
 *
 * The rules for overwrites, appends and names come from Pillai et al., "All File Systems Are Not Created Equal", table 1
 * and section 2.2. Their weakest model also has random bytes after an append, and renames that are not atomic; `posix`
 * has neither. They found that many file systems store a file's data before its rename, which we do not promise. The
 * zeros after an append come from the report "ext4: defer updating i_disksize until endio" (linux-ext4, March 2023).
 * As in LazyFS, data stays in the page cache until the program syncs it.
 */

import { joinNames } from "../../engine/narration/text.ts";
import type { DiskRecord } from "../sandbox/node/realm/disk-records.ts";
import {
  blockOf,
  type Change,
  Durability,
  type FileSystem,
  isChange,
  PAGE_BYTES,
  SECTOR_BYTES,
  splitWrite,
  subjectsOf,
  type Write,
} from "./durability.ts";
import { FileTree } from "./file-tree.ts";

interface PowerFailure {
  readonly fileSystem: FileSystem;
  /** The unit in which data is lost: single sectors, whole writes, or only the last writes of each file. */
  readonly loses: "sectors" | "writes" | "lastWrites";
  random(this: void): number;
}

/** A change that has not reached the disk. For a write, `sectors` has the lost parts. */
interface Loss {
  readonly change: Change;
  readonly sectors: Write[];
  readonly isAfterFailedSync: boolean;
  /** Whether the file has grown without the lost data. */
  readonly leavesZeros?: boolean;
}

/** Says for one item after the other whether it is lost. */
type LossPattern = () => boolean;

/**
 * Returns the records that are left after a power failure, and whether it has lost writes whose fsync had failed.
 *
 * @param records all records of the disk, without those of unfinished fsyncs
 */
export function losePower(records: readonly DiskRecord[], failure: PowerFailure) {
  const settled = records.slice(0, records.findLastIndex(({ op }) => op === "settled") + 1);
  const { kept, losses } = new Writeback(settled, records.slice(settled.length), failure);
  const tree = new FileTree(records);
  kept.push({ op: "settled", cause: "power failure", losses: describeLosses(losses, tree, kept) });
  return { records: kept, isDamaged: losses.some(({ isAfterFailedSync }) => isAfterFailedSync) };
}

/** Divides the records in the page cache into those that have reached the disk and those that have not. */
class Writeback {
  readonly kept: DiskRecord[];
  readonly losses: Loss[] = [];
  readonly #failure: PowerFailure;
  readonly #durability: Durability;
  readonly #tree: FileTree;
  readonly #metadataPattern: LossPattern;
  readonly #dataPatterns = new Map<number, LossPattern>();
  /** The sectors, names and sizes that have missed a change, and therefore miss all later ones. */
  readonly #stale = new Set<string>();
  /** The size that a file had in the page cache before each write that a journal orders as an append. */
  readonly #oldSizes = new Map<Write, number>();
  /** The offsets at which files have missed a truncation or an append. They take no later data behind that offset. */
  readonly #limits = new Map<number, number>();
  #hasJournalEnded = false;

  constructor(settled: readonly DiskRecord[], cached: readonly DiskRecord[], failure: PowerFailure) {
    const { fileSystem, loses, random } = failure;
    this.kept = [...settled];
    this.#tree = new FileTree(settled);
    this.#failure = failure;
    this.#durability = new Durability(settled, cached, fileSystem);
    const unsynced = new Set(cached.filter(isChange).filter((change) => !this.#durability.isDurable(change)));
    const cache = new FileTree(settled);
    for (const record of fileSystem === "journaling" ? cached : []) {
      if (record.op === "write" && !this.#durability.isAbandoned(record) && endOf(record) > cache.sizeOf(record.node))
        this.#oldSizes.set(record, cache.sizeOf(record.node));
      cache.apply(record);
    }
    const units = new Map<number, number>();
    let metadata = 0;
    for (const change of unsynced)
      if (change.op === "write") units.set(change.node, (units.get(change.node) ?? 0) + this.#unitsOf(change).length);
      else metadata++;
    this.#metadataPattern = random() < 0.4 ? () => false : drawPattern(metadata, fileSystem === "journaling", random);
    for (const [node, count] of units) this.#dataPatterns.set(node, drawPattern(count, loses === "lastWrites", random));
    for (const record of cached)
      if (!isChange(record) || !unsynced.has(record)) this.#keep(record);
      else if (record.op === "write") this.#writeData(record);
      else this.#writeMetadata(record);
  }

  #keep(record: DiskRecord): void {
    this.kept.push(record);
    this.#tree.apply(record);
  }

  /** Returns the groups of sectors that are kept or lost together. */
  #unitsOf(write: Write): readonly (readonly Write[])[] {
    const sectors = splitWrite(write, SECTOR_BYTES);
    const isDivided = this.#failure.loses === "sectors" || this.#durability.isAbandoned(write);
    if (!isDivided) return [sectors];
    // A new block joins its file only after all its data has been stored (Pillai et al., section 2.2.1).
    const allocated = endOfBlock(this.#oldSizes.get(write) ?? Number.POSITIVE_INFINITY);
    const startOf = ({ at }: Write) => String(at < allocated ? at : at - (at % PAGE_BYTES));
    return [...Map.groupBy(sectors, startOf).values()];
  }

  #writeMetadata(change: Change): void {
    const subjects = subjectsOf(change);
    if (!this.#metadataPattern() && !subjects.some((subject) => this.#stale.has(subject)))
      return void this.#keep(change);
    this.#hasJournalEnded = this.#failure.fileSystem === "journaling";
    for (const subject of subjects) this.#stale.add(subject);
    if (change.op === "size") this.#limit(change.node, change.size);
    this.losses.push({ change, sectors: [], isAfterFailedSync: false });
  }

  #limit(node: number, offset: number): void {
    this.#limits.set(node, Math.min(offset, this.#limitOf(node)));
  }

  /** The offset up to which a file can take data. A file grows only through the journal. */
  #limitOf(node: number): number {
    const limit = this.#limits.get(node) ?? Number.POSITIVE_INFINITY;
    return this.#hasJournalEnded ? Math.min(limit, this.#tree.sizeOf(node)) : limit;
  }

  #writeData(write: Write): void {
    const { node } = write;
    const isAfterFailedSync = this.#durability.isAbandoned(write);
    const isBlocked = (sector: Write) =>
      this.#stale.has(blockOf(sector, SECTOR_BYTES)) || endOf(sector) > this.#limitOf(node);
    const hasFailedWhole = isAfterFailedSync && this.#failure.random() < 0.75;
    const oldSize = this.#oldSizes.get(write) ?? Number.POSITIVE_INFINITY;
    const oldLimit = this.#limitOf(node);
    const kept: Write[] = [];
    const lost: Write[] = [];
    for (const unit of this.#unitsOf(write)) {
      const isMissed = hasFailedWhole || this.#dataPatterns.get(node)!() || unit.some(isBlocked);
      const isLost = isMissed && !this.#durability.isRewritten(unit[0]!);
      for (const sector of unit) (isLost ? lost : kept).push(sector);
      // The appends to a file reach the disk in order (Pillai et al., section 2.2.2).
      if (isLost && endOf(unit.at(-1)!) > oldSize) this.#limit(node, Math.max(oldSize, unit[0]!.at));
    }
    for (const part of joinAdjacent(kept)) this.#keep(part);
    if (lost.length === 0) return;
    for (const sector of lost) this.#stale.add(blockOf(sector, SECTOR_BYTES));
    // POSIX lets the new size of a file reach the disk without the data. ext4 does that up to the end of the
    // file's last block: see `ext4_da_should_update_i_disksize`.
    const { fileSystem, loses, random } = this.#failure;
    const size = fileSystem === "posix" ? endOf(write) : Math.min(endOf(write), endOfBlock(this.#tree.sizeOf(node)));
    const mayGrow = (fileSystem === "posix" || loses === "sectors") && oldLimit === Number.POSITIVE_INFINITY;
    const leavesZeros = mayGrow && size > this.#tree.sizeOf(node) && random() < 0.5;
    if (leavesZeros) this.#keep({ op: "size", node, size });
    this.losses.push({ change: write, sectors: lost, isAfterFailedSync, leavesZeros });
  }
}

/**
 * Draws which of `count` items are lost: the last ones, all, one, or each by chance. Chance alone would almost never
 * leave a long file with a single defect.
 */
function drawPattern(count: number, isInOrder: boolean, random: () => number): LossPattern {
  const shape = random();
  const position = random();
  let next = 0;
  if (shape < 0.15) return () => true;
  if (shape < 0.45 || isInOrder) return () => next++ >= Math.floor(position * (count + 1));
  return shape < 0.8 ? () => next++ === Math.floor(position * count) : () => random() < 0.5;
}

const endOf = ({ at, text }: Write) => at + text.length;
const endOfBlock = (size: number) => Math.ceil(size / PAGE_BYTES) * PAGE_BYTES;

function joinAdjacent(writes: readonly Write[]): readonly Write[] {
  const joined: Write[] = [];
  for (const write of writes) {
    const last = joined.at(-1);
    if (last === undefined || endOf(last) !== write.at) joined.push(write);
    else joined[joined.length - 1] = { ...last, text: last.text + write.text };
  }
  return joined;
}

/** Describes the losses, with one text for all writes of a line to a file. */
function describeLosses(losses: readonly Loss[], tree: FileTree, kept: readonly DiskRecord[]): readonly string[] {
  const lastRenames = new Map(kept.flatMap((one) => (one.op === "entry" && one.from ? [[one.node, one.serial!]] : [])));
  const sectorsByText = new Map<string, Write[][]>();
  for (const { change, sectors, isAfterFailedSync, leavesZeros } of losses) {
    const origin = change.line === undefined ? "" : `, ${change.op === "write" ? "written" : "made"} at ${change.line}`;
    const isRenamed = change.op === "write" && (lastRenames.get(change.node) ?? 0) > change.serial!;
    const why = isAfterFailedSync
      ? ", whose fsync had failed"
      : isRenamed
        ? ", and not synced before the file's rename"
        : "";
    const text = `${describeChange(change, tree)}${origin}${why}${leavesZeros ? "; the file has grown with zeros" : ""}`;
    sectorsByText.getOrInsert(text, []).push(sectors);
  }
  return [...sectorsByText].map(([text, sectors]) => {
    const ranges = new Set(joinAdjacent(sectors.flat()).map((part) => `${part.at} to ${endOf(part) - 1}`));
    return ranges.size === 0 ? text : `bytes ${joinNames([...ranges], 4)} of ${text}`;
  });
}

function describeChange(change: Change, tree: FileTree): string {
  switch (change.op) {
    case "write":
      return `${tree.hasName(change.node) ? "" : "a former "}${tree.pathOf(change.node)}`;
    case "size":
      return `the truncation of ${tree.pathOf(change.node)}`;
    case "time":
      return `the new modification time of ${tree.pathOf(change.node)}`;
    case "entry":
      if (change.from !== undefined) return `the rename of ${tree.pathAt(change.from)} to ${tree.pathAt(change)}`;
      return `the ${change.node === null ? "removal" : "creation"} of ${tree.pathAt(change)}`;
  }
}
