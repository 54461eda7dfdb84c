import { posix } from "node:path";
import { fileSystemStatus } from "../../node/realm/file-system-status.ts";
import { USER_ID } from "../../node/realm/inodes.ts";
import { kindOfData } from "../../node/realm/variations.ts";
import { type Descriptor, FILE_TYPE } from "../kernel/descriptors.ts";
import { ERRNO, fail } from "../kernel/errors.ts";
import { type FileStatus, OpenFile, type OpenOptions } from "../kernel/files.ts";
import type { Kernel } from "../kernel/kernel.ts";
import type { FileHandle } from "../kernel/mappings.ts";
import type { Calls } from "../wasm/instance.ts";
import { type Memory, textAt } from "../wasm/memory.ts";

/** The file descriptor of the root directory, the only directory that is open when the program starts. */
const ROOT_FD = 3;
const FOLLOWS_LINK = 1;
const NONBLOCK = 4;
/** The flags of `flock` and `mmap`, with their Linux values. The overlay uses the same values. */
const LOCK_SH = 1;
const LOCK_EX = 2;
const LOCK_NB = 4;
const PROT_WRITE = 2;
const MAP_SHARED = 1;
/** The overlay's flag for a mapping of which only the beginning has memory. */
const MAP_PARTIAL = 1 << 30;
/** The `st_mode` of pipes, devices and sockets. */
const MODES: Readonly<Record<number, number>> = {
  [FILE_TYPE.unknown]: 0o010600,
  [FILE_TYPE.device]: 0o020666,
  [FILE_TYPE.socket]: 0o140777,
};

/**
 * A path as WASI passes it: the descriptor of a directory, and the address and length of a path relative to that
 * directory.
 */
type PathArgs = [fd: number, at: number, length: number];

/** Returns the WebAssembly imports that operate on descriptors of any kind, and on the disk. */
export function fileCalls(kernel: Kernel): Calls {
  const { descriptors, files, devices, clock, variations } = kernel;
  const { binding, mappings } = files;
  descriptors.add(files.open("/", openOptions(FOLLOWS_LINK, 0, 0n, 0)));
  const fileAt = (fd: number) => descriptors.getAs(fd, OpenFile, "ESPIPE");
  const ownedFileAt = (fd: number) => {
    const file = descriptors.get(fd);
    return file instanceof OpenFile ? file : kernel.unsupported("chmod or chown of an open pipe, socket or device");
  };
  const pathAt = (memory: Memory, ...[fd, at, length]: PathArgs) =>
    length === 0
      ? fail("ENOENT")
      : posix.join(descriptors.getAs(fd, OpenFile, "ENOTDIR").path, textAt(memory, at, length));
  const onPath =
    (act: (path: string) => unknown) =>
    (memory: Memory, ...path: PathArgs) =>
      void act(pathAt(memory, ...path));

  /** Fills Go's `Stat_t`, which is WASI's `filestat` followed by the mode, the user and the group. */
  function putStatus(memory: Memory, to: number, of: Descriptor | FileStatus): void {
    const status = of instanceof OpenFile ? of.status() : of;
    const { type, inode, links, size, changedNs } = { inode: 0, links: 1, size: 0, changedNs: 0n, ...status };
    // A time that differs from start to start would make the snapshot useless.
    const ns = clock.isLive ? changedNs : 0n;
    const fields = [1, inode, type, links, size, ns, ns, ns, "mode" in status ? status.mode : MODES[type]!];
    for (const [i, field] of fields.entries()) memory.setUint64(to + 8 * i, BigInt(field));
    for (const offset of [0, 4]) memory.setUint32(to + 8 * fields.length + offset, USER_ID);
  }

  /** Fills Linux's `Statfs_t`. The file system has no ID and no flags. */
  function putFileSystem(memory: Memory, to: number, path: string): void {
    const status = fileSystemStatus(files.disk.isFull(path));
    const { type, bsize, blocks, bfree, bavail, ffree, namelen, frsize } = status;
    const fields = [type, bsize, blocks, bfree, bavail, status.files, ffree, 0, namelen, frsize, 0, 0, 0, 0, 0];
    for (const [i, field] of fields.entries()) memory.setUint64(to + 8 * i, BigInt(field));
  }

  /**
   * The most recent call that completes later. The program calls `wait` next, which records the goroutine to wake at
   * that time.
   */
  let pending = { goroutine: 0 };
  function completeLater(start: (complete: () => void) => void): number {
    const call = { goroutine: 0 };
    pending = call;
    start(() => kernel.events.push(call.goroutine));
    return ERRNO.EINPROGRESS;
  }
  const startSync = (file: FileHandle, isDataOnly = false) =>
    completeLater((complete) => file.sync(complete, isDataOnly));

  /** A thread may lose its CPU after a write has taken effect. Even the answer can then arrive before it returns. */
  function returnFromWrite({ type }: Descriptor, bytes: Buffer): number {
    const mayWait = clock.isLive && (type === FILE_TYPE.socket || type === FILE_TYPE.file);
    const us = mayWait && variations.enabled.slowCalls ? variations.durationUs(`${type} ${kindOfData(bytes)}`) : 0;
    return us === 0 ? 0 : completeLater((complete) => variations.after(us, complete));
  }

  function updateMappings(memory: Memory): void {
    mappings.load(memory);
    if (mappings.isOutgrown) kernel.unsupported("more than 64 MiB of a file in an mmap of 1 GiB or more");
  }

  // Go always passes a vector of one buffer.
  function read(memory: Memory, vector: number, total: number, source: (length: number) => Buffer | null): number {
    const bytes = source(memory.uint32(vector + 4));
    if (bytes === null) return ERRNO.EAGAIN;
    memory.setBytes(memory.uint32(vector), bytes);
    memory.setUint32(total, bytes.length);
    return 0;
  }
  function write(memory: Memory, to: Descriptor, vector: number, total: number, at?: bigint): number {
    const length = memory.uint32(vector + 4);
    const bytes = memory.bytes(memory.uint32(vector), to.fit?.(length) ?? length);
    if (!(to instanceof OpenFile)) {
      to.write(bytes);
      memory.setUint32(total, bytes.length);
      return returnFromWrite(to, bytes);
    }
    memory.setUint32(total, at === undefined ? to.write(bytes) : to.writeAt(Number(at), bytes));
    updateMappings(memory);
    return to.options.syncs ? startSync(to.handle, !to.options.syncsMetadata) : returnFromWrite(to, bytes);
  }

  const calls: Calls = {
    fd_read: (memory, fd: number, vector: number, _count: number, total: number) =>
      read(memory, vector, total, (length) => descriptors.get(fd).read(length)),
    fd_pread: (memory, fd: number, vector: number, _count: number, at: bigint, total: number) =>
      read(memory, vector, total, (length) => fileAt(fd).readAt(Number(at), length)),
    fd_write: (memory, fd: number, vector: number, _count: number, total: number) =>
      write(memory, descriptors.get(fd), vector, total),
    fd_pwrite: (memory, fd: number, vector: number, _count: number, at: bigint, total: number) =>
      write(memory, fileAt(fd), vector, total, at),
    fd_close: (_memory, fd: number) => descriptors.close(fd),
    fd_seek(memory, fd: number, by: bigint, whence: number, to: number) {
      if (descriptors.get(fd).type === FILE_TYPE.device) return memory.setUint64(to, 0n);
      const file = fileAt(fd);
      const position = ([0, file.position, file.status().size][whence] ?? fail("EINVAL")) + Number(by);
      file.position = position < 0 ? fail("EINVAL") : position;
      memory.setUint64(to, BigInt(position));
    },
    fd_sync: (_memory, fd: number) => startSync(descriptors.getAs(fd, OpenFile, "EINVAL").handle),
    sync_data: (_memory, fd: number) => startSync(descriptors.getAs(fd, OpenFile, "EINVAL").handle, true),
    wait(_memory, goroutine: number) {
      pending.goroutine = goroutine;
    },
    fd_fdstat_get(memory, fd: number, to: number) {
      const status = Buffer.alloc(24);
      const { type, isReady } = descriptors.get(fd);
      status[0] = type;
      // Go waits in its poller only for descriptors that say so. Any other would give the program EAGAIN.
      status[2] = isReady === undefined ? 0 : NONBLOCK;
      memory.setBytes(to, status);
    },
    fd_fdstat_set_flags: (_memory, fd: number) => void descriptors.get(fd),
    fd_filestat_get: (memory, fd: number, to: number) => putStatus(memory, to, descriptors.get(fd)),
    fd_filestat_set_size(memory, fd: number, size: bigint) {
      if (descriptors.get(fd).type !== FILE_TYPE.device) fileAt(fd).truncate(Number(size));
      updateMappings(memory);
    },
    fd_prestat_get(memory, fd: number, to: number) {
      if (fd !== ROOT_FD) fail("EBADF");
      memory.setUint32(to, 0);
      memory.setUint32(to + 4, "/".length);
    },
    fd_prestat_dir_name: (memory, _fd: number, to: number) => memory.setBytes(to, Buffer.from("/")),
    fd_readdir(memory, fd: number, to: number, length: number, cookie: bigint, total: number) {
      const directory = descriptors.getAs(fd, OpenFile, "ENOTDIR");
      if (cookie === 0n) directory.names = variations.orderEntries(binding.readdir(directory.path) as string[], String);
      const entries: Buffer[] = [];
      for (let i = Number(cookie), size = 0; i < directory.names.length && size < length; i++) {
        const path = posix.join(directory.path, directory.names[i]!);
        if (binding.lstat(path, false, undefined, false) === undefined) continue;
        entries.push(directoryEntry(i + 1, directory.names[i]!, files.status(path, false)));
        size += entries.at(-1)!.length;
      }
      const bytes = Buffer.concat(entries).subarray(0, length);
      memory.setBytes(to, bytes);
      memory.setUint32(total, bytes.length);
    },

    path_open(memory, fd: number, lookup: number, at: number, length: number, ...rest: OpenArgs) {
      const [how, rights, , flags, to, mode] = rest;
      const path = pathAt(memory, fd, at, length);
      memory.setUint32(
        to,
        descriptors.add(devices.get(path) ?? files.open(path, openOptions(lookup, how, rights, flags), mode)),
      );
      updateMappings(memory);
    },
    path_filestat_get(memory, fd: number, lookup: number, at: number, length: number, to: number) {
      const path = pathAt(memory, fd, at, length);
      putStatus(memory, to, devices.get(path) ?? files.status(path, Boolean(lookup & FOLLOWS_LINK)));
    },
    path_filestat_set_times(
      memory,
      fd: number,
      _lookup: number,
      at: number,
      length: number,
      _read: bigint,
      ns: bigint,
    ) {
      binding.utimes(pathAt(memory, fd, at, length), 0, Number(ns) / 1e9);
    },
    path_create_directory: (memory, fd: number, at: number, length: number, mode: number) =>
      void binding.mkdir(pathAt(memory, fd, at, length), mode),
    path_remove_directory: onPath((path) => binding.rmdir(path)),
    path_unlink_file: onPath((path) => binding.unlink(path)),
    path_rename: (memory, fd: number, at: number, length: number, ...to: PathArgs) =>
      files.rename(pathAt(memory, fd, at, length), pathAt(memory, ...to)),
    path_link: (memory, fd: number, _lookup: number, at: number, length: number, ...to: PathArgs) =>
      binding.link(pathAt(memory, fd, at, length), pathAt(memory, ...to)),
    path_symlink: (memory, target: number, length: number, ...path: PathArgs) =>
      binding.symlink(textAt(memory, target, length), pathAt(memory, ...path)),
    path_readlink(memory, fd: number, at: number, length: number, to: number, capacity: number, total: number) {
      const bytes = Buffer.from(String(binding.readlink(pathAt(memory, fd, at, length)))).subarray(0, capacity);
      memory.setBytes(to, bytes);
      memory.setUint32(total, bytes.length);
    },

    statfs: (memory, to: number, at: number, length: number) => putFileSystem(memory, to, textAt(memory, at, length)),
    fstatfs(memory, to: number, fd: number) {
      if (!(descriptors.get(fd) instanceof OpenFile)) kernel.unsupported("fstatfs of a pipe, socket or device");
      // A host has one disk, and the file may have lost its name.
      putFileSystem(memory, to, "/");
    },
    user: () => USER_ID,
    umask: (_memory, mask: number) => files.disk.setUmask(mask),
    access: (memory, mode: number, ...path: PathArgs) => binding.access(pathAt(memory, ...path), mode),
    chmod: (memory, mode: number, ...path: PathArgs) => binding.chmod(pathAt(memory, ...path), mode),
    fchmod: (_memory, fd: number, mode: number) => ownedFileAt(fd).chmod(mode),
    chown: (memory, user: number, group: number, followsLink: number, ...path: PathArgs) =>
      binding[followsLink ? "chown" : "lchown"](pathAt(memory, ...path), user, group),
    fchown: (_memory, fd: number, user: number, group: number) => ownedFileAt(fd).chown(user, group),

    lock(_memory, fd: number, how: number) {
      const lock = how & LOCK_EX ? "exclusive" : how & LOCK_SH ? "shared" : null;
      if (descriptors.getAs(fd, OpenFile, "EINVAL").tryLock(lock)) return 0;
      return how & LOCK_NB ? ERRNO.EAGAIN : kernel.unsupported("waiting for flock");
    },
    map(memory, fd: number, from: bigint, to: number, length: number, protection: number, flags: number) {
      const file = descriptors.getAs(fd, OpenFile, "ENODEV");
      const offset = Number(from);
      const isShared = (flags & MAP_SHARED) !== 0;
      const writes = isShared && (protection & PROT_WRITE) !== 0;
      if (!file.options.reads || (writes && !file.options.writes)) fail("EACCES");
      if (file.type === FILE_TYPE.directory) fail("ENODEV");
      const isPartial = (flags & MAP_PARTIAL) !== 0;
      mappings.add(memory, { file: file.handle, address: to, offset, length, isShared, writes, isPartial });
      try {
        updateMappings(memory);
      } catch (error) {
        mappings.remove(to);
        throw error;
      }
    },
    unmap: (_memory, address: number) => mappings.remove(address),
    sync_map(_memory, address: number) {
      const file = mappings.fileAt(address);
      return file === undefined ? 0 : startSync(file, true);
    },
  };
  // Any call may reveal what the program has stored in mapped memory, if only by acknowledging it to a peer.
  const afterStores =
    (call: Calls[string]): Calls[string] =>
    (memory, ...args) => {
      mappings.store(memory);
      return call(memory, ...args);
    };
  return Object.fromEntries(Object.entries(calls).map(([name, call]) => [name, afterStores(call)]));
}

type OpenArgs = [how: number, rights: bigint, inheritedRights: bigint, flags: number, to: number, mode: number];

/** Converts WASI's `lookupflags`, `oflags`, `rights` and `fdflags` to options for opening a file. */
function openOptions(lookup: number, how: number, rights: bigint, flags: number): OpenOptions {
  const has = (bits: number, bit: number) => (bits & (1 << bit)) !== 0;
  const mustBeDirectory = has(how, 1);
  return {
    creates: has(how, 0),
    mustBeDirectory,
    isExclusive: has(how, 2),
    truncates: has(how, 3),
    reads: mustBeDirectory || has(Number(rights), 1),
    writes: has(Number(rights), 6),
    appends: has(flags, 0),
    followsLink: Boolean(lookup & FOLLOWS_LINK),
    syncs: has(flags, 1),
    syncsMetadata: has(flags, 4),
  };
}

/** Encodes a WASI `dirent`, followed by the entry's name. */
function directoryEntry(nextCookie: number, name: string, { inode, type }: FileStatus): Buffer {
  const head = Buffer.alloc(24);
  head.writeUInt32LE(nextCookie, 0);
  head.writeUInt32LE(inode, 8);
  head.writeUInt32LE(Buffer.byteLength(name), 16);
  head[20] = type;
  return Buffer.concat([head, Buffer.from(name)]);
}
