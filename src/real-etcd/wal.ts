/** Reads a member's write-ahead log from the records of its simulated disk (etcd, server/storage/wal). */
import type { RaftLogEntry } from "../api/invariants/raft/status.ts";
import type { DiskRecord } from "../programs/sandbox/node/realm/disk-records.ts";
import { ETCD_TYPES, type RawEntry } from "./messages.ts";

/** The Raft log that a member has written. A snapshot covers the entries before `firstIndex`. */
export interface WrittenLog {
  readonly firstIndex: number;
  readonly entries: readonly RaftLogEntry[];
  readonly commitIndex: number;
  /** The index of the last snapshot that the member has taken or received. */
  readonly snapshotIndex: number;
}

/** A segment has 64 MB, which no run fills. */
const FIRST_SEGMENT = "0000000000000000-0000000000000000.wal";
const RECORD = { entry: 2, hardState: 3, snapshot: 5 };
const LENGTH_BYTES = 8;
const EMPTY: WrittenLog = { firstIndex: 1, entries: [], commitIndex: 0, snapshotIndex: 0 };

export function termAt({ entries, firstIndex }: WrittenLog, index: number): number | undefined {
  return entries[index - firstIndex]?.term;
}

/** Returns the content of a file after a change, with one character for each byte. Zeros at its end may be missing. */
export function contentAfter(content: string, change: Extract<DiskRecord, { readonly op: "size" | "write" }>): string {
  if (change.op === "size") return content.slice(0, change.size);
  const { at, text } = change;
  return content.slice(0, at).padEnd(at, "\0") + text + content.slice(at + text.length);
}

export class WalReader {
  #log = EMPTY;
  #node: number | null = null;
  /** The content of the file, with one character for each byte. */
  #content = "";
  #offset = 0;
  #crc = 0;
  #snapshot: { readonly index: number; readonly term: number } | null = null;

  /** Applies further records of the disk, and returns the log. That is the same object if it has not changed. */
  read(records: readonly DiskRecord[]): WrittenLog {
    for (const record of records) {
      if (record.op === "entry" && record.name === FIRST_SEGMENT) {
        this.#node = record.node;
        this.#change(0, "");
      } else if ((record.op === "size" || record.op === "write") && record.node === this.#node)
        this.#change(record.op === "size" ? record.size : record.at, contentAfter(this.#content, record));
    }
    while (records.length > 0 && this.#readRecord());
    return this.#log;
  }

  #change(from: number, content: string): void {
    this.#content = content;
    if (from < this.#offset) {
      this.#log = EMPTY;
      this.#offset = 0;
      this.#crc = 0;
      this.#snapshot = null;
    }
  }

  /** Returns false at the end of the log, which is the first record that is missing, incomplete or torn. */
  #readRecord(): boolean {
    // The file is allocated in advance, so its unwritten part has zeros.
    const bytesAt = (at: number, count: number) =>
      Buffer.from(this.#content.slice(at, at + count).padEnd(count, "\0"), "latin1");
    const start = this.#offset + LENGTH_BYTES;
    const length = bytesAt(this.#offset, LENGTH_BYTES).readUInt32LE();
    if (length === 0 || length > this.#content.length) return false;
    let record: { type: number; crc: number; data: Uint8Array };
    try {
      record = decode("Record", bytesAt(start, length));
    } catch {
      return false;
    }
    if (record.crc !== crc32c(this.#crc, record.data)) return false;
    this.#crc = record.crc;
    this.#offset = start + Math.ceil(length / LENGTH_BYTES) * LENGTH_BYTES;
    if (record.type === RECORD.entry) this.#append(decode("Entry", record.data));
    else if (record.type === RECORD.hardState) {
      const { commit } = decode<{ commit: number }>("HardState", record.data);
      this.#installSnapshotUpTo(commit);
      this.#log = { ...this.#log, commitIndex: commit };
    } else if (record.type === RECORD.snapshot) {
      const { index, term } = decode<RawEntry>("Snapshot", record.data);
      if (index > this.#log.commitIndex) this.#snapshot = { index, term };
      this.#log = { ...this.#log, snapshotIndex: index };
    }
    return true;
  }

  #append({ index, term, data }: RawEntry): void {
    this.#installSnapshotUpTo(index - 1);
    const { firstIndex, entries } = this.#log;
    const kept = index < firstIndex || index > firstIndex + entries.length ? [] : entries.slice(0, index - firstIndex);
    const entry = { term, ...(data.length > 0 && { command: Buffer.from(data).toString("base64") }) };
    this.#log = { ...this.#log, firstIndex: index - kept.length, entries: [...kept, entry] };
  }

  /** etcd ignores a received snapshot if it has died before a later record built on it (wal.ValidSnapshotEntries). */
  #installSnapshotUpTo(index: number): void {
    const snapshot = this.#snapshot;
    if (snapshot === null || snapshot.index > index) return;
    this.#snapshot = null;
    if (termAt(this.#log, snapshot.index) !== snapshot.term)
      this.#log = { ...this.#log, firstIndex: snapshot.index + 1, entries: [] };
  }
}

function decode<Message>(type: string, bytes: Uint8Array): Message {
  return ETCD_TYPES.lookupType(type).decode(bytes) as Message;
}

/** Continues a checksum with Castagnoli's polynomial, which Node lacks. */
export function crc32c(previous: number, bytes: Uint8Array): number {
  let crc = ~previous;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f63b78 : 0);
  }
  return ~crc >>> 0;
}
