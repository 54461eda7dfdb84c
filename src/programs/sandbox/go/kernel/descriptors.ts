import { type ERRNO, fail } from "./errors.ts";

/** The types of files in WASI. */
export const FILE_TYPE = { unknown: 0, device: 2, directory: 3, file: 4, socket: 6, link: 7 } as const;

/** What a program has open. Calls never block. */
export interface Descriptor {
  readonly type: number;
  /** At most `length` bytes, and none at the end of the stream. Null: it has to wait. */
  read(length: number): Buffer | null;
  /** Takes all bytes. They are valid only during the call. */
  write(bytes: Buffer): void;
  /** Whether a call would not have to wait. Left out: always. */
  isReady?(direction: "read" | "write"): boolean;
  close?(): void;
}

export const NO_BYTES = Buffer.alloc(0);

export class Descriptors {
  readonly #open = new Map<number, Descriptor>();
  #next = 0;

  add(descriptor: Descriptor): number {
    this.#open.set(this.#next, descriptor);
    return this.#next++;
  }

  get(fd: number): Descriptor {
    return this.#open.get(fd) ?? fail("EBADF");
  }

  /** The descriptor, which must be of a class. */
  getAs<T extends Descriptor>(fd: number, kind: abstract new (...args: never[]) => T, or: keyof typeof ERRNO): T {
    const found = this.get(fd);
    return found instanceof kind ? found : fail(or);
  }

  all(): readonly Descriptor[] {
    return [...this.#open.values()];
  }

  isReady(fd: number, direction: "read" | "write"): boolean {
    return this.#open.get(fd)?.isReady?.(direction) ?? true;
  }

  close(fd: number): void {
    this.get(fd).close?.();
    this.#open.delete(fd);
  }
}

/**
 * Takes bytes from the start of a queue, as {@link Descriptor.read} does.
 *
 * @param chunks null is the end of the stream, and stays
 */
export function takeBytes(chunks: (Buffer | null)[], length: number): Buffer | null {
  if (chunks.length === 0) return null;
  const taken: Buffer[] = [];
  for (let left = length; left > 0 && chunks[0]; left -= taken.at(-1)!.length) {
    const first = chunks[0];
    taken.push(first.subarray(0, left));
    if (first.length > left) chunks[0] = first.subarray(left);
    else chunks.shift();
  }
  return taken.length === 1 ? taken[0]! : Buffer.concat(taken);
}

/** The reading and the writing end of a pipe without a limit. */
export function createPipe(): readonly [Descriptor, Descriptor] {
  const chunks: (Buffer | null)[] = [];
  let hasReader = true;
  const reader: Descriptor = {
    type: FILE_TYPE.unknown,
    read: (length) => takeBytes(chunks, length),
    write: () => fail("EBADF"),
    isReady: () => chunks.length > 0,
    close() {
      hasReader = false;
    },
  };
  const writer: Descriptor = {
    type: FILE_TYPE.unknown,
    read: () => fail("EBADF"),
    write(bytes) {
      if (!hasReader) fail("EPIPE");
      if (bytes.length > 0) chunks.push(Buffer.from(bytes));
    },
    close: () => void chunks.push(null),
  };
  return [reader, writer];
}

export function createDevice(read: Descriptor["read"], write: Descriptor["write"]): Descriptor {
  return { type: FILE_TYPE.device, read, write };
}
