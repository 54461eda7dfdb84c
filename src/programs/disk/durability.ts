/** Decides which changes an fsync has made durable. */
import type { DiskRecord } from "../sandbox/node/realm/disk-records.ts";
import { FileTree, keyOfPlace } from "./file-tree.ts";

/** The guarantees of a file system: those that ext4 and XFS have in common, or only those of POSIX. */
export type FileSystem = "journaling" | "posix";

export type Write = Extract<DiskRecord, { readonly op: "write" }>;
/** A call of the program that has changed the disk. */
export type Change = Extract<DiskRecord, { readonly op: "write" | "size" | "time" | "entry" }>;

export const SECTOR_BYTES = 512;
export const PAGE_BYTES = 4096;

export function isChange(record: DiskRecord): record is Change {
  return record.serial !== undefined && record.op !== "sync" && record.op !== "failedSync";
}

/** Splits a write at the multiples of `bytes`. */
export function splitWrite(write: Write, bytes: number): readonly Write[] {
  const pieces: Write[] = [];
  for (let from = 0; from < write.text.length; from += pieces.at(-1)!.text.length) {
    const at = write.at + from;
    pieces.push({ ...write, at, text: write.text.slice(from, from + bytes - (at % bytes)) });
  }
  return pieces;
}

/** Identifies the sector or page in which a write begins. */
export const blockOf = ({ node, at }: Write, bytes: number) => `${node}:${Math.floor(at / bytes)}`;

/** Returns keys for the names or the size that a change sets. Changes with a common key reach the disk in order. */
export function subjectsOf(change: Change): readonly string[] {
  if (change.op !== "entry") return [`${change.op} ${change.node}`];
  return [change, change.from ?? change].map(keyOfPlace);
}

/** Returns the inodes whose fsync covers a change. POSIX requires an fsync of the directory for a name. */
function inodesOf(change: Change, fileSystem: FileSystem): readonly (number | null | undefined)[] {
  if (change.op !== "entry") return [change.node];
  return [change.directory, change.from?.directory, fileSystem === "posix" ? null : change.node];
}

/** Returns the writes that need no metadata, because they neither lengthen their file nor fill a hole. */
function findOverwrites(records: readonly DiskRecord[]): ReadonlySet<Change> {
  const overwrites = new Set<Change>();
  const tree = new FileTree();
  const allocated = new Map<number, Set<number>>();
  for (const record of records) {
    if (record.op === "size") {
      const pages = [...(allocated.get(record.node) ?? [])];
      allocated.set(record.node, new Set(pages.filter((page) => page * PAGE_BYTES < record.size)));
    } else if (record.op === "write") {
      const pages = allocated.getOrInsert(record.node, new Set());
      const countBefore = pages.size;
      const end = record.at + record.text.length;
      for (let page = Math.floor(record.at / PAGE_BYTES); page * PAGE_BYTES < end; page++) pages.add(page);
      if (pages.size === countBefore && end <= tree.sizeOf(record.node)) overwrites.add(record);
    }
    tree.apply(record);
  }
  return overwrites;
}

/** Returns the inodes whose fdatasync covers a change. A file's data needs neither its times nor its rename. */
function dataInodesOf(change: Change, fileSystem: FileSystem): ReturnType<typeof inodesOf> {
  if (change.op === "time") return [];
  return inodesOf(change, change.op === "entry" && change.from !== undefined ? "posix" : fileSystem);
}

export class Durability {
  readonly #durable = new Set<Change>();
  /**
   * The writes whose first fsync has failed. Linux marks their pages clean, so a later fsync skips them (Rebello et
   * al., "Can Applications Recover from fsync Failures?").
   */
  readonly #abandoned = new Set<Change>();
  /** The serial number of the last durable write to each page. Such a write stores the whole page. */
  readonly #flushedPages = new Map<string, number>();

  /**
   * @param settled the records up to the time when the page cache was last empty
   * @param records the later records, without unfinished fsyncs
   */
  constructor(settled: readonly DiskRecord[], records: readonly DiskRecord[], fileSystem: FileSystem) {
    const dataSynced = new Set<unknown>();
    const overwrites = findOverwrites(records.some((record) => "isDataOnly" in record) ? [...settled, ...records] : []);
    const latestFirst = records.filter(({ serial }) => serial !== undefined).sort((a, b) => b.serial! - a.serial!);
    const synced = new Set<unknown>();
    const failing = new Set<number>();
    const subjects = new Set<string>();
    /** Whether an fsync has committed the journal, which holds the metadata in order, up to a later change. */
    let isCommitted = false;
    for (const record of latestFirst) {
      if (record.op === "failedSync") failing.add(record.node);
      if (record.op === "sync") {
        (record.isDataOnly ? dataSynced : synced).add(record.node);
        failing.delete(record.node);
      }
      if (!isChange(record)) continue;
      const isFullySynced = inodesOf(record, fileSystem).some((node) => synced.has(node));
      const isSynced = isFullySynced || dataInodesOf(record, fileSystem).some((node) => dataSynced.has(node));
      isCommitted ||= fileSystem === "journaling" && (overwrites.has(record) ? isFullySynced : isSynced);
      if (record.op === "write") {
        if (failing.has(record.node)) this.#abandoned.add(record);
        else if (isSynced) this.#durable.add(record);
      } else if (isSynced || isCommitted || subjectsOf(record).some((subject) => subjects.has(subject))) {
        this.#durable.add(record);
        for (const subject of subjectsOf(record)) subjects.add(subject);
      }
    }
    if (this.#abandoned.size === 0) return;
    for (const change of [...this.#durable].reverse())
      for (const page of change.op === "write" ? splitWrite(change, PAGE_BYTES) : [])
        this.#flushedPages.set(blockOf(page, PAGE_BYTES), change.serial!);
  }

  isDurable(change: Change): boolean {
    return this.#durable.has(change);
  }

  isAbandoned(write: Write): boolean {
    return this.#abandoned.has(write);
  }

  /** Whether a sector of an abandoned write has reached the disk together with a later write to its page. */
  isRewritten(sector: Write): boolean {
    return (this.#flushedPages.get(blockOf(sector, PAGE_BYTES)) ?? 0) > sector.serial!;
  }
}
