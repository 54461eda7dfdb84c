/**
 * The damage that the fault `corrupt` does to a program's files. Of the faults in Alagappan et al., "Protocol-Aware
 * Recovery for Consensus-Based Storage" (table 2), we lack missing, unopenable and lengthened files, and a read-only or
 * unmountable file system.
 */
import type { DiskRecord } from "../sandbox/node/realm/disk-records.ts";
import { SECTOR_BYTES, type Write } from "./durability.ts";
import { FileTree } from "./file-tree.ts";

/**
 * Returns a function that flips a bit, zeroes a sector or truncates a file, and returns the new records. Returns null
 * if no file has data. The damage is at an offset that the program has written, and so not in preallocated space.
 */
export function planDamage(records: readonly DiskRecord[]): ((random: () => number) => readonly DiskRecord[]) | null {
  const tree = new FileTree(records);
  const files = new Set(tree.files);
  const writes = records.filter(
    (record): record is Write =>
      record.op === "write" && files.has(record.node) && record.at < tree.sizeOf(record.node),
  );
  if (writes.length === 0) return null;
  return (random) => {
    const below = (count: number) => Math.floor(random() * count);
    const pick = <T>(items: readonly T[]) => items[below(items.length)]!;
    const node = pick([...new Set(writes.map((write) => write.node))]);
    const write = pick(writes.filter((one) => one.node === node));
    const path = tree.pathOf(node);
    const size = tree.sizeOf(node);
    const at = write.at + below(Math.min(write.text.length, size - write.at));
    const start = at - (at % SECTOR_BYTES);
    const end = Math.min(start + SECTOR_BYTES, size);
    const [damage, loss] = pick<readonly [DiskRecord, string]>([
      [{ op: "flip", node, at, mask: 1 << below(8) }, `byte ${at} of ${path}, in which one bit is flipped`],
      [
        { op: "write", node, at: start, text: "\0".repeat(end - start) },
        `bytes ${start} to ${end - 1} of ${path}, which are now zeros`,
      ],
      [{ op: "size", node, size: at }, `bytes ${at} to ${size - 1} of ${path}, which is truncated`],
    ]);
    return [...records, damage, { op: "settled", cause: "damage", losses: [loss] }];
  };
}
