import { constants } from "node:fs";
import { posix } from "node:path";
import type { Disk } from "../../node/realm/disk.ts";
import { type Descriptor, FILE_TYPE, NO_BYTES } from "./descriptors.ts";
import { fail } from "./errors.ts";
import { type FileHandle, Mappings } from "./mappings.ts";

export interface FileStatus {
  readonly type: number;
  /** The type and the permissions, as in `st_mode`. */
  readonly mode: number;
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
  /** Whether it also waits for all of the file's metadata, as with O_SYNC but not O_DSYNC. */
  readonly syncsMetadata: boolean;
  readonly creates: boolean;
  readonly isExclusive: boolean;
  readonly truncates: boolean;
  readonly mustBeDirectory: boolean;
  readonly followsLink: boolean;
}

const { O_APPEND, O_CREAT, O_EXCL, O_RDWR, O_TRUNC, O_WRONLY, S_IFDIR, S_IFLNK, S_IFMT } = constants;
const TYPES = { [S_IFDIR]: FILE_TYPE.directory, [S_IFLNK]: FILE_TYPE.link };

/** Converts the simulated disk's stat fields, which are in the order of `struct stat`, to a file status. */
function statusOf(fields: ArrayLike<number | bigint>): FileStatus {
  const [, mode, links, , , , , inode, size, , , , seconds, nanos] = Array.from(fields, Number);
  const changedNs = seconds! < 0 ? 0n : BigInt(seconds!) * 1_000_000_000n + BigInt(nanos!);
  const type = TYPES[mode! & S_IFMT] ?? FILE_TYPE.file;
  return { type, mode: mode!, inode: inode!, links: links!, size: size!, changedNs };
}

/** Gives a Go program access to the same simulated disk that Node programs use. Paths are absolute. */
export class Files {
  readonly disk: Disk;
  readonly binding: Disk["binding"];
  readonly opened = new Set<OpenFile>();
  readonly mappings = new Mappings();

  constructor(disk: Disk) {
    this.disk = disk;
    this.binding = disk.binding;
  }

  status(path: string, followsLink: boolean): FileStatus {
    return statusOf(this.binding[followsLink ? "stat" : "lstat"](path, false));
  }

  open(path: string, options: OpenOptions, mode = 0o666): OpenFile {
    const before = this.binding.lstat(path, false, undefined, false);
    if (!options.followsLink && before !== undefined && statusOf(before).type === FILE_TYPE.link) fail("ELOOP");
    if (options.mustBeDirectory && this.status(path, true).type !== FILE_TYPE.directory) fail("ENOTDIR");
    const flags = [
      options.writes && (options.reads ? O_RDWR : O_WRONLY),
      options.appends && O_APPEND,
      options.creates && O_CREAT,
      options.isExclusive && O_EXCL,
      options.truncates && O_TRUNC,
    ].reduce<number>((all, flag) => all | Number(flag), 0);
    const file = new OpenFile(this, this.binding.open(path, flags, mode), String(this.binding.realpath(path)), options);
    if (options.truncates) this.mappings.invalidate(file.handle, 0, Number.POSITIVE_INFINITY);
    this.opened.add(file);
    return file;
  }

  rename(from: string, to: string): void {
    const folderOf = (path: string) => {
      const folder = String(this.binding.realpath(posix.dirname(path)));
      return this.status(folder, false).type === FILE_TYPE.directory ? folder : fail("ENOTDIR");
    };
    const [old, next] = [from, to].map((path) => posix.join(folderOf(path), posix.basename(path)));
    this.binding.rename(from, to);
    for (const file of this.opened)
      if (`${file.path}/`.startsWith(`${old}/`)) file.path = next + file.path.slice(old!.length);
  }
}

export class OpenFile implements Descriptor {
  readonly type: number;
  readonly options: OpenOptions;
  readonly handle: FileHandle;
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
    this.handle = files.disk.handleOf(fd);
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
    const { size } = this.status();
    const at = this.options.appends ? size : position;
    const count = this.#files.binding.writeBuffer(this.#fd, bytes, 0, bytes.length, at);
    this.#files.mappings.invalidate(this.handle, at, at + count);
    return count;
  }

  chmod(mode: number): void {
    this.#files.binding.fchmod(this.#fd, mode);
  }

  chown(user: number, group: number): void {
    this.#files.binding.fchown(this.#fd, user, group);
  }

  truncate(to: number): void {
    if (!this.options.writes || to < 0) fail("EINVAL");
    const { size } = this.status();
    this.#files.binding.ftruncate(this.#fd, to);
    this.#files.mappings.invalidate(this.handle, Math.min(size, to), Math.max(size, to));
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
