import type { Disk } from "../../node/realm/disk.ts";
import type { Memory } from "../wasm/memory.ts";

export type FileHandle = ReturnType<Disk["handleOf"]>;

/** A memory mapping (`mmap`): a copy of a part of a file in the program's memory. */
interface Mapping {
  readonly file: FileHandle;
  readonly address: number;
  readonly offset: number;
  readonly length: number;
  readonly isShared: boolean;
  /** Whether stores to the memory change the file. */
  readonly writes: boolean;
  /** Whether the program has asked for more than `length` bytes. */
  readonly isPartial: boolean;
}

const PAGE_BYTES = 4096;

/** Keeps mapped files and their copies equal, because WebAssembly has no virtual memory. */
export class Mappings {
  #all: readonly Mapping[] = [];
  /** The ranges of files that have changed since the last `load`. */
  readonly #outdated: { readonly mapping: Mapping; readonly start: number; readonly end: number }[] = [];

  /** Whether a file has data at mapped addresses that have no memory. */
  get isOutgrown(): boolean {
    return this.#all.some(
      ({ isPartial, file, offset, length }) => isPartial && file.content().length > offset + length,
    );
  }

  /** Whether the program can change a file without a call. */
  get areWritable(): boolean {
    return this.#all.some(({ writes }) => writes);
  }

  add(memory: Memory, mapping: Mapping): void {
    memory.setBytes(mapping.address, contentOf(mapping));
    this.#all = [...this.#all, mapping];
  }

  remove(at: number): void {
    this.#all = this.#all.filter(({ address }) => address !== at);
  }

  /** Returns the file whose shared mapping contains an address. */
  fileAt(at: number): FileHandle | undefined {
    return this.#all.find(({ isShared, address, length }) => isShared && address <= at && at < address + length)?.file;
  }

  /** Notes that a range of a file has changed. */
  invalidate(file: FileHandle, from: number, to: number): void {
    for (const mapping of this.#all) {
      const start = Math.max(from - mapping.offset, 0);
      const end = Math.min(to - mapping.offset, mapping.length);
      if (mapping.isShared && start < end && mapping.file.inode() === file.inode())
        this.#outdated.push({ mapping, start, end });
    }
  }

  /** Copies the changes of files into the program's memory. */
  load(memory: Memory): void {
    for (const { mapping, start, end } of this.#outdated.splice(0)) {
      const bytes = contentOf(mapping).subarray(start, end);
      memory.setBytes(mapping.address + start, bytes);
      if (start + bytes.length < end)
        memory.setBytes(mapping.address + start + bytes.length, Buffer.alloc(end - start - bytes.length));
    }
  }

  /** Copies the changes of the program's memory into the files. */
  store(memory: Memory): void {
    if (!this.areWritable) return;
    // Compare all mappings before the first store, because two of them may have the same page.
    const changes = this.#all.flatMap((mapping) => (mapping.writes ? changedPages(memory, mapping) : []));
    for (const { file, at, before, after } of changes) {
      const merged = Buffer.from(file.content().subarray(at, at + after.length));
      for (let i = 0; i < after.length; i++) if (after[i] !== before[i]) merged[i] = after[i]!;
      file.store(at, merged);
      this.invalidate(file, at, at + merged.length);
    }
    this.load(memory);
  }
}

function contentOf({ file, offset, length }: Mapping): Buffer {
  return file.content().subarray(offset, offset + length);
}

function changedPages(memory: Memory, mapping: Mapping) {
  const content = contentOf(mapping);
  const copy = memory.bytes(mapping.address, content.length);
  if (copy.equals(content)) return [];
  const pages = [];
  for (let at = 0; at < content.length; at += PAGE_BYTES) {
    const before = content.subarray(at, at + PAGE_BYTES);
    const after = copy.subarray(at, at + PAGE_BYTES);
    if (!before.equals(after))
      pages.push({ file: mapping.file, at: mapping.offset + at, before: Buffer.from(before), after });
  }
  return pages;
}
