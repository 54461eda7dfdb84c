/** Reads a member's backend from the records of its simulated disk (bbolt, internal/common). */
import type { DiskRecord } from "../programs/sandbox/node/realm/disk-records.ts";
import { contentAfter } from "./wal.ts";

const FILE_NAME = "db";
/** The offsets of fields in a page. The last three are in the two meta pages, with which the file begins. */
const PAGE = { flags: 8, count: 10, elements: 16, pageSize: 24, rootBucket: 32, transaction: 64 };
const LEAF_FLAG = 2;
const ELEMENT_BYTES = 16;
const BUCKET_HEADER_BYTES = 16;

/** Returns the index of the last entry that the backend claims to contain, or null if that cannot be read. */
export function readConsistentIndex(records: readonly DiskRecord[]): number | null {
  const node = records.filter((record) => record.op === "entry").findLast(({ name }) => name === FILE_NAME)?.node;
  const changes = records.filter((record) => record.op === "write" || record.op === "size");
  const file = Buffer.from(changes.filter((record) => record.node === node).reduce(contentAfter, ""), "latin1");
  try {
    const second = pageOf(file, 1);
    const latest = second.readUInt32LE(PAGE.transaction) > file.readUInt32LE(PAGE.transaction) ? second : file;
    const bucket = findValue(file, latest.subarray(PAGE.rootBucket), "meta");
    const value = bucket && findValue(file, bucket, "consistent_index");
    return value && Number(value.readBigUInt64BE());
  } catch (error) {
    // The file is missing or torn.
    if (error instanceof RangeError) return null;
    throw error;
  }
}

function pageOf(file: Buffer, number: number): Buffer {
  return file.subarray(number * file.readUInt32LE(PAGE.pageSize));
}

/** Returns the bytes from the start of a key's value on. The bucket must fit into one page, which has 64 KiB here. */
function findValue(file: Buffer, bucket: Buffer, key: string): Buffer | null {
  const root = bucket.readUInt32LE();
  const page = root === 0 ? bucket.subarray(BUCKET_HEADER_BYTES) : pageOf(file, root);
  if (page.readUInt16LE(PAGE.flags) !== LEAF_FLAG) return null;
  for (let i = 0; i < page.readUInt16LE(PAGE.count); i++) {
    const element = page.subarray(PAGE.elements + i * ELEMENT_BYTES);
    const start = element.readUInt32LE(4);
    const length = element.readUInt32LE(8);
    if (element.toString("latin1", start, start + length) === key) return element.subarray(start + length);
  }
  return null;
}
