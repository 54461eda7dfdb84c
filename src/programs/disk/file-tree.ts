import type { DiskRecord, Place } from "../sandbox/node/realm/disk-records.ts";

/** `S_IFREG` */
const REGULAR_FILE = 0o100000;

export const keyOfPlace = ({ directory, name }: Place) => `${directory}/${name}`;

/** The names and sizes of the files that some records describe, without their contents. */
export class FileTree {
  /** The sizes of the files that have had content, by their inode numbers. */
  readonly sizes = new Map<number, number>();
  readonly #created = new Set<number>();
  readonly #entries = new Map<string, number>();
  /** The last name of each inode, even if it has been removed. */
  readonly #places = new Map<number, Place>();

  constructor(records: readonly DiskRecord[] = []) {
    for (const record of records) this.apply(record);
  }

  /** The inode numbers of the files that have a name and have had content. */
  get files(): readonly number[] {
    return [...new Set(this.#entries.values())].filter((node) => this.sizes.has(node));
  }

  /** The inode numbers of the files that have a name and have never had content, such as lock files. */
  get unwrittenFiles(): readonly number[] {
    return [...new Set(this.#entries.values())].filter((node) => this.#created.has(node) && !this.sizes.has(node));
  }

  /** Whether a file still has its last name. */
  hasName(node: number): boolean {
    const place = this.#places.get(node);
    return place === undefined || this.#entries.get(keyOfPlace(place)) === node;
  }

  sizeOf(node: number): number {
    return this.sizes.get(node) ?? 0;
  }

  pathOf(node: number): string {
    const place = this.#places.get(node);
    return place === undefined ? "a file" : this.pathAt(place);
  }

  pathAt(place: Place): string {
    // Lost renames can leave directories inside each other.
    const places = new Set([place]);
    for (const { directory } of places) places.add(this.#places.get(directory) ?? place);
    return [...places].reduce((path, { name }) => `/${name}${path}`, "");
  }

  apply(record: DiskRecord): void {
    if (record.op === "node" && record.type === REGULAR_FILE) this.#created.add(record.node);
    if (record.op === "size" || (record.op === "copy" && record.size > 0)) this.sizes.set(record.node, record.size);
    if (record.op === "write")
      this.sizes.set(record.node, Math.max(this.sizeOf(record.node), record.at + record.text.length));
    if (record.op !== "entry" && record.op !== "copy") return;
    if (record.op === "entry" && record.from !== undefined) this.#entries.delete(keyOfPlace(record.from));
    if (record.node === null) this.#entries.delete(keyOfPlace(record));
    else {
      this.#entries.set(keyOfPlace(record), record.node);
      this.#places.set(record.node, record);
    }
  }
}
