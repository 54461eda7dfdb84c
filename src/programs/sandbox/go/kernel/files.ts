import { constants } from "node:fs";
import { posix } from "node:path";
import type { Disk } from "../../node/realm/disk.ts";
import { type Descriptor, FILE_TYPE, NO_BYTES } from "./descriptors.ts";
import { fail } from "./errors.ts";

export interface FileStatus {
  readonly type: number;
  readonly inode: number;
  readonly links: number;
  readonly size: number;
  readonly changedNs: bigint;
}

export interface OpenOptions {
  readonly reads: boolean;
  readonly writes: boolean;
  readonly appends: boolean;
  /** Whether each write waits until its data is durable. */
  readonly syncs: boolean;
  readonly creates: boolean;
  readonly isExclusive: boolean;
  readonly truncates: boolean;
  readonly mustBeDirectory: boolean;
  readonly followsLink: boolean;
}

/** A memory mapping (`mmap`): a copy of a part of a file in the program's memory. */
export interface Mapping {
  readonly inode: number;
  readonly offset: number;
  readonly length: number;
}

/** A write to a file, recorded so that it can be copied into the program's memory mappings (`mmap`) of that file. */
export interface FileChange {
  readonly inode: number;
  readonly at: number;
  readonly bytes: Buffer;
}

const { O_APPEND, O_CREAT, O_EXCL, O_RDWR, O_TRUNC, S_IFDIR, S_IFLNK, S_IFMT } = constants;
const TYPES = { [S_IFDIR]: FILE_TYPE.directory, [S_IFLNK]: FILE_TYPE.link };

/** Converts the simulated disk's stat fields, which are in the order of `struct stat`, to a file status. */
function statusOf(fields: ArrayLike<number | bigint>): FileStatus {
  const [, mode, links, , , , , inode, size, , seconds, nanos] = Array.from(fields, Number);
  const changedNs = seconds! < 0 ? 0n : BigInt(seconds!) * 1_000_000_000n + BigInt(nanos!);
  return { type: TYPES[mode! & S_IFMT] ?? FILE_TYPE.file, inode: inode!, links: links!, size: size!, changedNs };
}

/** Gives a Go program access to the same simulated disk that Node programs use. Paths are absolute. */
export class Files {
  readonly binding: Disk["binding"];
  readonly syncLater: Disk["syncLater"];
  readonly opened = new Set<OpenFile>();
  /** The memory mappings of files, by their addresses in the program's memory. */
  readonly mappings = new Map<number, Mapping>();
  /** The file writes that have not yet been copied into the memory mappings. */
  readonly changes: FileChange[] = [];

  constructor({ binding, syncLater }: Disk) {
    this.syncLater = syncLater;
    this.binding = binding;
  }

  status(path: string, followsLink: boolean): FileStatus {
    return statusOf(this.binding[followsLink ? "stat" : "lstat"](path, false));
  }

  open(path: string, options: OpenOptions): OpenFile {
    const before = this.binding.lstat(path, false, undefined, false);
    if (!options.followsLink && before !== undefined && statusOf(before).type === FILE_TYPE.link) fail("ELOOP");
    if (options.mustBeDirectory && this.status(path, true).type !== FILE_TYPE.directory) fail("ENOTDIR");
    const flags = [
      options.writes && O_RDWR,
      options.appends && O_APPEND,
      options.creates && O_CREAT,
      options.isExclusive && O_EXCL,
      options.truncates && O_TRUNC,
    ].reduce<number>((all, flag) => all | Number(flag), 0);
    const file = new OpenFile(this, this.binding.open(path, flags, 0), this.binding.realpath(path), options);
    this.opened.add(file);
    return file;
  }

  rename(from: string, to: string): void {
    const { realpath } = this.binding;
    const [old, next] = [from, to].map((path) => posix.join(realpath(posix.dirname(path)), posix.basename(path)));
    this.binding.rename(from, to);
    for (const file of this.opened)
      if (`${file.path}/`.startsWith(`${old}/`)) file.path = next + file.path.slice(old!.length);
  }
}

export class OpenFile implements Descriptor {
  readonly type: number;
  readonly options: OpenOptions;
  /** The file's path, with symbolic links resolved. It is kept because the disk lists a directory by its path. */
  path: string;
  position = 0;
  lock: "shared" | "exclusive" | null = null;
  /** The names in a directory when the program began to read it. */
  names: readonly string[] = [];
  readonly #files: Files;
  readonly #fd: number;

  constructor(files: Files, fd: number, path: string, options: OpenOptions) {
    this.#files = files;
    this.#fd = fd;
    this.path = path;
    this.options = options;
    this.type = this.status().type;
  }

  status(): FileStatus {
    return statusOf(this.#files.binding.fstat(this.#fd, false));
  }

  read(length: number): Buffer {
    const bytes = this.readAt(this.position, length);
    this.position += bytes.length;
    return bytes;
  }

  readAt(at: number, length: number): Buffer {
    if (!this.options.reads) fail("EBADF");
    if (this.type === FILE_TYPE.directory) fail("EISDIR");
    const count = Math.min(length, this.status().size - at);
    if (count <= 0) return NO_BYTES;
    const bytes = Buffer.allocUnsafe(count);
    this.#files.binding.read(this.#fd, bytes, 0, count, at);
    return bytes;
  }

  write(bytes: Buffer): number {
    const count = this.writeAt(this.position, bytes);
    this.position = this.options.appends && count > 0 ? this.status().size : this.position + count;
    return count;
  }

  /** Writes `bytes` at `position`, or at the end of the file in append mode. Returns how many of them were written. */
  writeAt(position: number, bytes: Buffer): number {
    if (!this.options.writes) fail("EBADF");
    const { size, inode } = this.status();
    const at = this.options.appends ? size : position;
    const count = this.#files.binding.writeBuffer(this.#fd, bytes, 0, bytes.length, at);
    if (this.#files.mappings.size > 0) this.#files.changes.push({ inode, at, bytes: bytes.subarray(0, count) });
    return count;
  }

  truncate(to: number): void {
    if (!this.options.writes || to < 0) fail("EINVAL");
    const { size, inode } = this.status();
    this.#files.binding.ftruncate(this.#fd, to);
    if (to < size && this.#files.mappings.size > 0)
      this.#files.changes.push({ inode, at: to, bytes: Buffer.alloc(size - to) });
  }

  /** Calls back in a later step, when all writes so far are durable. */
  sync(oncomplete: () => void): void {
    this.#files.syncLater(this.#fd, oncomplete);
  }

  /**
   * Tries to take or release a file lock, as `flock` does, and returns whether that succeeded. The process is alone on
   * its host, but it can conflict with itself by opening a file twice.
   */
  tryLock(lock: OpenFile["lock"]): boolean {
    const { inode } = this.status();
    const conflicts = (other: OpenFile) =>
      other !== this &&
      other.lock !== null &&
      [lock, other.lock].includes("exclusive") &&
      other.status().inode === inode;
    if (lock !== null && [...this.#files.opened].some(conflicts)) return false;
    this.lock = lock;
    return true;
  }

  close(): void {
    this.#files.opened.delete(this);
    this.#files.binding.close(this.#fd);
  }
}
