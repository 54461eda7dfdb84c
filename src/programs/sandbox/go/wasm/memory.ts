/** The memory of a program, as its imports use it. Addresses come from WebAssembly as signed numbers. */
export interface Memory {
  uint32(at: number): number;
  /** Returns a view of `length` bytes at address `at`. The view is valid only until the program resumes. */
  bytes(at: number, length: number): Buffer;
  setUint32(at: number, value: number): void;
  setUint64(at: number, value: bigint): void;
  setBytes(at: number, bytes: Uint8Array): void;
  /** Grows the program's memory so that all addresses below `end` are usable. */
  grow(end: number): void;
}

/**
 * The part of `WebAssembly.Memory` that we use. Declared here because Node's type definitions do not include
 * WebAssembly.
 */
export interface WasmMemory {
  readonly buffer: ArrayBuffer;
  grow(pages: number): number;
}

/** A copy of the part of a memory that a program can change. */
export interface MemoryCopy {
  readonly start: number;
  readonly end: number;
  /** Copies share the pages in which they do not differ. */
  readonly pages: readonly Buffer[];
}

const PAGE_BYTES = 65_536;

export class LinearMemory implements Memory {
  readonly #memory: WasmMemory;
  #all: Buffer;
  /** The end of the memory that the current program has requested. All bytes after it are zero. */
  #end: number;

  constructor(memory: WasmMemory) {
    this.#memory = memory;
    this.#all = Buffer.from(memory.buffer);
    this.#end = this.#all.length;
  }

  uint32(at: number): number {
    return this.#all.readUInt32LE(at);
  }

  bytes(at: number, length: number): Buffer {
    return this.#all.subarray(at, at + length);
  }

  setUint32(at: number, value: number): void {
    this.#all.writeUInt32LE(value, at);
  }

  setUint64(at: number, value: bigint): void {
    this.#all.writeBigUInt64LE(value, at);
  }

  setBytes(at: number, bytes: Uint8Array): void {
    this.#all.set(bytes, at);
  }

  grow(end: number): void {
    this.#end = Math.max(this.#end, end);
    if (end <= this.#all.length) return;
    this.#memory.grow(Math.ceil((end - this.#all.length) / PAGE_BYTES));
    this.#all = Buffer.from(this.#memory.buffer);
  }

  /** @param earlier a copy whose unchanged pages are used again */
  copyFrom(start: number, earlier?: MemoryCopy): MemoryCopy {
    const pages: Buffer[] = [];
    for (let at = start; at < this.#end; at += PAGE_BYTES) {
      const page = this.#all.subarray(at, Math.min(at + PAGE_BYTES, this.#end));
      const old = earlier?.pages[pages.length];
      pages.push(old?.equals(page) ? old : Buffer.from(page));
    }
    return { start, end: this.#end, pages };
  }

  restore({ start, end, pages }: MemoryCopy): void {
    this.grow(end);
    this.#all.fill(0, end, this.#end);
    for (const [i, page] of pages.entries()) this.#all.set(page, start + i * PAGE_BYTES);
    this.#end = end;
  }
}

export function textAt(memory: Memory, at: number, length: number): string {
  return memory.bytes(at, length).toString();
}
