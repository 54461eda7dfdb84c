import type { Gaps } from "./gaps.ts";
import { bytesOf, type Callback, type Host, type Library, nothing } from "./host.ts";
import { createWatchers } from "./watchers.ts";

export type Path = string | Buffer;
/** An offset in a file. If it is absent or negative, the call uses the open file's current position. */
type Position = number | bigint | null | undefined;

export type DiskRecord =
  | { readonly op: "node"; readonly node: number; readonly type: number; readonly to?: string | undefined }
  | { readonly op: "entry"; readonly directory: number; readonly name: string; readonly node: number | null }
  /**
   * Records a copy-on-write: a file or folder that came with the program is about to change, and gets the inode number
   * `node`.
   */
  | { readonly op: "copy"; readonly directory: number; readonly name: string; readonly node: number }
  | { readonly op: "write"; readonly node: number; readonly at: number; readonly text: string }
  | { readonly op: "size"; readonly node: number; readonly size: number }
  | { readonly op: "sync"; readonly node: number }
  | { readonly op: "boot"; readonly hostBoots: number }
  | { readonly op: "settled"; readonly dropped: readonly number[] };

interface Inode {
  i: number;
  readonly type: number;
  /** The target of a symbolic link. */
  readonly to?: string | undefined;
  /**
   * For a directory, the entries that the program has changed, as inode numbers by name. A null value means that the
   * program removed an entry that came with it. The field is null if this is not a directory.
   */
  readonly entries: Map<string, number | null> | null;
  /**
   * The path of this inode among the files that came with the program. A directory also contains the entries of the
   * directory at that path.
   */
  origin?: string;
  /**
   * The parent directory and name of a project file that the program has not changed yet. The first change copies the
   * file to the simulated disk (copy-on-write), and clears this field. Only after that does the file have disk records.
   */
  place?: { readonly parent: Inode; readonly name: string } | undefined;
  data: Buffer;
  size: number;
  links: number;
  atMs: number;
}

/** The result of looking a path up. The root has no parent. */
type Lookup = { node: Inode | undefined; parent: Inode | null; name: string; path: string };

export const PROMISE = Symbol("kUsePromises");

/**
 * A file operation of Node's fs binding. An extra argument after `Args` selects how the result is delivered, such as by
 * promise. `false` after that argument makes the call return undefined instead of throwing.
 */
export interface Operation<Args extends unknown[], Result> {
  (...args: Args): Result;
  (...args: [...Args, typeof PROMISE]): Promise<Result>;
  (...args: [...Args, undefined, false]): Result | undefined;
}

interface DiskServices {
  readonly errors: Pick<Library["internal/errors"], "UVException">;
  readonly clock: { readonly wall: number };
  random(): number;
  after(us: number, fn: () => void): void;
  record(record: DiskRecord, isSynced?: boolean): void;
  /** Writes a record of a file system change to the simulated disk, and calls `then` when the record is durable. */
  sync(record: DiskRecord, then: () => void): void;
}

type DiskHost = Pick<Host, "uv" | "shippedFile"> & { readonly constants: Pick<Host["constants"], "fs"> };

export type Disk = ReturnType<typeof createDisk>;

/**
 * Creates the simulated disk, which serves programs in any language. Its interface is that of Node's fs binding, so
 * Node's own `fs` runs on top of it. Every change is stored as a record. After a crash, the disk is rebuilt from the
 * records, and some unsynced records may be lost. The files that came with the program form a lower layer, and are
 * copied on write.
 */
export function createDisk(host: DiskHost, services: DiskServices, gaps: Pick<Gaps, "unsupported">) {
  const { errors, clock, random, after, record, sync } = services;
  const { O_CREAT, O_EXCL, O_TRUNC, O_APPEND, O_WRONLY, O_RDWR, S_IFDIR, S_IFREG, S_IFLNK } = host.constants.fs;
  const ROOT = 0;
  const nodes = new Map<number | undefined, Inode>();
  const files = new Map<number, { readonly node: Inode; readonly appends: boolean; at: number }>();
  const shipped = new Map<string, Inode | undefined>();
  /** Standard output and standard error, by their descriptors. */
  const outputs = new Map<number, (bytes: Buffer) => unknown>();
  /** Whether the program has changed any file. */
  let hasFiles = false;
  let workingDirectory = "/app";
  let nextNode = 1;
  let nextFile = 3;
  const fail = (code: string, syscall: string, path?: Path, dest?: Path): never => {
    throw new errors.UVException({ errno: host.uv[`UV_${code}`], syscall, path, dest });
  };
  // A record of an earlier start may name a file that the project no longer has.
  const inode = (i?: number | null) =>
    nodes.get(i ?? undefined) ?? gaps.unsupported("a project that changes during a run");

  /**
   * Returns the inode for an entry of `parent` that came with the program, or undefined if there is none. Such files
   * are on the disk of every host.
   */
  function shippedChild(parent: Inode, name: string): Inode | undefined {
    if (parent.origin === undefined) return undefined;
    const origin = `${parent.origin}/${name}`;
    if (!shipped.has(origin)) {
      const file = host.shippedFile(origin);
      const common = {
        i: 1e9 + shipped.size,
        origin,
        place: { parent, name },
        data: Buffer.alloc(0),
        links: 1,
        atMs: 0,
      };
      const ofKind =
        file?.kind === "file"
          ? { type: S_IFREG, size: file.size, entries: null }
          : { type: S_IFDIR, size: 0, entries: new Map() };
      shipped.set(origin, file && { ...common, ...ofKind });
    }
    return shipped.get(origin);
  }
  function childOf(parent: Inode, name: string): Inode | undefined {
    const i = parent.entries!.get(name);
    return i === undefined ? shippedChild(parent, name) : nodes.get(i ?? undefined);
  }
  function namesIn(directory: Inode): string[] {
    const below = directory.origin === undefined ? undefined : host.shippedFile(directory.origin || "/");
    const names = new Set([...directory.entries!.keys(), ...(below?.kind === "folder" ? below.list() : [])]);
    return [...names].filter((name) => directory.entries!.get(name) !== null).sort();
  }
  /**
   * Returns the content of a file. The caller must not modify it, because all processes share the bytes of a file that
   * came with the program.
   */
  function contentOf(node: Inode): Buffer {
    const file = node.place === undefined ? undefined : host.shippedFile(node.origin!);
    return (file?.kind === "file" ? file.read() : node.data).subarray(0, node.size);
  }
  /**
   * Prepares a file or folder to be changed, and returns the inode number by which disk records refer to it. A file
   * that came with the program is first copied to the simulated disk (copy-on-write).
   */
  function writable(node: Inode): number {
    if (node.place !== undefined) {
      const directory = writable(node.place.parent);
      change({ op: "copy", directory, name: node.place.name, node: nextNode });
    }
    return node.i;
  }

  const resize = (node: Inode, size: number) => {
    if (size > node.data.length) {
      const grown = Buffer.alloc(Math.max(size, node.data.length * 2));
      node.data.copy(grown, 0, 0, node.size);
      node.data = grown;
    }
    if (size < node.size) node.data.fill(0, size, node.size);
    node.size = size;
  };
  function apply(change: DiskRecord) {
    const atMs = clock.wall / 1000;
    if (change.op === "node") {
      const { node: i, type, to } = change;
      const entries = type === S_IFDIR ? new Map<string, number | null>() : null;
      nodes.set(i, { i, type, to, data: Buffer.alloc(0), size: 0, entries, links: 0, atMs });
      nextNode = Math.max(nextNode, i + 1);
      hasFiles ||= type === S_IFREG;
    } else if (change.op === "copy") {
      const parent = inode(change.directory);
      const node = shippedChild(parent, change.name) ?? inode(null);
      const data = Buffer.from(contentOf(node));
      nodes.set(change.node, Object.assign(node, { i: change.node, data, size: data.length, place: undefined }));
      parent.entries!.set(change.name, node.i);
      nextNode = Math.max(nextNode, node.i + 1);
      hasFiles = true;
    } else if (change.op === "entry") {
      const { directory, name, node } = change;
      const parent = inode(directory);
      const before = childOf(parent, name);
      if (node !== null) inode(node).links++;
      if (before !== undefined) before.links--;
      parent.entries!.set(name, node);
      if (directory === ROOT && node !== null && (name === "app" || before?.origin === `/${name}`))
        inode(node).origin ??= `/${name}`;
    } else if (change.op === "write") {
      const node = inode(change.node);
      resize(node, Math.max(node.size, change.at + change.text.length));
      node.data.write(change.text, change.at, "latin1");
      node.atMs = atMs;
    } else if (change.op === "size") resize(inode(change.node), change.size);
  }
  const watchers: ReturnType<typeof createWatchers<Inode>> = createWatchers<Inode>(
    (fn) => after(0, fn),
    (path) => (binding.existsSync(path) ? existing(path, "watch").node : host.uv.UV_ENOENT),
    (file, { entries }) => [...(entries ?? [])].flatMap(([name, i]) => (i === file.i ? [name] : [])),
  );
  const change = (op: DiskRecord) => {
    apply(op);
    record(op);
    if (op.op === "write" || op.op === "size") watchers.contentChanged(inode(op.node));
  };
  function setEntry({ parent, name, node: before, path }: Lookup, node: number | null) {
    const directory = writable(parent ?? fail("EBUSY", "open", path));
    // An open file can still be written when it has lost its name.
    if (before !== undefined && [...files.values()].some((file) => file.node === before)) writable(before);
    change({ op: "entry", directory, name, node });
    watchers.entryChanged(parent!, name, before);
  }
  const make = (type: number, to?: string) => {
    const node = nextNode;
    change({ op: "node", node, type, to });
    return node;
  };

  const partsOf = (path: string) => {
    const parts: string[] = [];
    for (const part of (path[0] === "/" ? path : `${workingDirectory}/${path}`).split("/")) {
      if (part === "..") parts.pop();
      else if (part !== "" && part !== ".") parts.push(part);
    }
    return parts;
  };
  function find(given: Path, syscall: string, follow = true, depth = 0): Lookup {
    const parts = partsOf(String(given));
    const path = `/${parts.join("/")}`;
    let node = nodes.get(ROOT);
    let parent: Inode | null = null;
    let name = "";
    for (const [k, part] of parts.entries()) {
      if (node === undefined) return fail("ENOENT", syscall, given);
      if (node.entries === null) return fail("ENOTDIR", syscall, given);
      [parent, name] = [node, part];
      node = childOf(node, name);
      if (node?.type !== S_IFLNK || (!follow && k === parts.length - 1)) continue;
      if (depth > 20) return fail("ELOOP", syscall, given);
      const target = [...(node.to![0] === "/" ? [] : ["", ...parts.slice(0, k)]), node.to, ...parts.slice(k + 1)];
      return find(target.join("/"), syscall, follow, depth + 1);
    }
    return { node, parent, name, path };
  }
  const existing = (path: Path, syscall: string, follow?: boolean) => {
    const found = find(path, syscall, follow);
    return { ...found, node: found.node ?? fail("ENOENT", syscall, path) };
  };
  const opened = (fd: number, syscall: string) => files.get(fd) ?? fail("EBADF", syscall);
  const isAt = (position: Position) => position !== null && position !== undefined && Number(position) >= 0;

  function open(path: Path, flags: number, _mode: number) {
    const found = find(path, "open");
    let { node } = found;
    if (node && flags & O_CREAT && flags & O_EXCL) fail("EEXIST", "open", path);
    if (!node) {
      if (!(flags & O_CREAT)) fail("ENOENT", "open", path);
      node = inode(make(S_IFREG));
      setEntry(found, node.i);
    }
    if (node.entries && flags & (O_WRONLY | O_RDWR)) fail("EISDIR", "open", path);
    if (flags & O_TRUNC && node.size > 0) change({ op: "size", node: writable(node), size: 0 });
    files.set(nextFile, { node, at: 0, appends: Boolean(flags & O_APPEND) });
    return nextFile++;
  }
  function write(fd: number, bytes: Buffer, position: Position) {
    if (outputs.has(fd)) {
      outputs.get(fd)!(bytes);
      return bytes.length;
    }
    const file = opened(fd, "write");
    const at = file.appends ? file.node.size : isAt(position) ? Number(position) : file.at;
    if (bytes.length > 0) change({ op: "write", node: writable(file.node), at, text: bytes.toString("latin1") });
    if (!isAt(position)) file.at = at + bytes.length;
    return bytes.length;
  }
  function read(fd: number, buffer: Uint8Array, offset: number, length: number, position: Position) {
    const file = opened(fd, "read");
    const at = isAt(position) ? Number(position) : file.at;
    if (file.node.entries) fail("EISDIR", "read");
    const count = Math.max(0, Math.min(length, file.node.size - at));
    if (count > 0) contentOf(file.node).copy(bytesOf(buffer), offset, at, at + count);
    if (!isAt(position)) file.at += count;
    return count;
  }
  function mkdir(path: Path, _mode?: number, recursive?: boolean) {
    if (!recursive) {
      const found = find(path, "mkdir");
      if (found.node) fail("EEXIST", "mkdir", path);
      return void setEntry(found, make(S_IFDIR));
    }
    let first: string | undefined;
    let soFar = "";
    for (const part of partsOf(String(path))) {
      soFar += `/${part}`;
      const { node } = find(soFar, "mkdir");
      if (!node) {
        first ??= soFar;
        mkdir(soFar);
      } else if (!node.entries) fail("EEXIST", "mkdir", path);
    }
    return first;
  }
  function remove(path: Path, syscall: string, isDirectory: boolean) {
    const found = existing(path, syscall, false);
    if (isDirectory !== Boolean(found.node.entries)) fail(isDirectory ? "ENOTDIR" : "EISDIR", syscall, path);
    if (isDirectory && namesIn(found.node).length > 0) fail("ENOTEMPTY", syscall, path);
    setEntry(found, null);
  }
  function rename(from: Path, to: Path) {
    const [old, next] = [existing(from, "rename", false), find(to, "rename", false)];
    if (next.node?.entries && namesIn(next.node).length > 0) fail("ENOTEMPTY", "rename", from, to);
    if (next.node === old.node) return;
    setEntry(next, writable(old.node));
    setEntry(old, null);
  }
  function link(path: Path, syscall: string, node: () => number) {
    const found = find(path, syscall, false);
    if (found.node) fail("EEXIST", syscall, path);
    setEntry(found, node());
  }
  function stat({ type, i, size, links, atMs }: Inode, big: boolean) {
    const time = [Math.floor(atMs / 1000), Math.floor((atMs % 1000) * 1e6)];
    const mode = type | (type === S_IFDIR ? 0o755 : 0o644);
    // The order of `struct stat`: device, mode, links, user, group, rdev, block size, inode, size, blocks, four times.
    const fields = [1, mode, Math.max(1, links), 1000, 1000, 0, 4096, i, size, Math.ceil(size / 512)];
    fields.push(...time, ...time, ...time, ...time);
    return big ? BigInt64Array.from(fields, BigInt) : Float64Array.from(fields);
  }
  const ENTRY_TYPES = { [S_IFREG]: 1, [S_IFDIR]: 2, [S_IFLNK]: 3 };
  function readdir(path: Path, encoding?: string, withTypes?: boolean) {
    const { node } = existing(path, "scandir");
    const sorted = node.entries ? namesIn(node) : fail("ENOTDIR", "scandir", path);
    const names = encoding === "buffer" ? sorted.map((entry) => Buffer.from(entry)) : sorted;
    return withTypes ? [names, sorted.map((entry) => ENTRY_TYPES[childOf(node, entry)?.type ?? S_IFREG])] : names;
  }
  const withOpen = <T>(path: Path | number, flags: number, mode: number, use: (fd: number) => T) => {
    const fd = typeof path === "number" ? path : open(path, flags, mode);
    try {
      return use(fd);
    } finally {
      if (fd !== path) files.delete(fd);
    }
  };
  const readText = (fd: number) => {
    const { node, at } = opened(fd, "read");
    if (node.entries) fail("EISDIR", "read");
    return contentOf(node).toString("utf8", at);
  };

  /**
   * Returns a random latency for a disk operation, in microseconds. Like a real disk, this one is sometimes slow, so
   * that much can happen before it answers.
   */
  const duration = () => (random() < 1 / 16 ? random() * 10_000 : 20 + random() * 100);
  /**
   * Wraps `act` as an operation of the fs binding, which can answer synchronously, by callback or by promise.
   *
   * @param arity the number of arguments before the one that selects how to answer
   * @param syncs whether `act` returns the number of an inode that has to become durable
   */
  function operation<Args extends unknown[], Result>(arity: number, act: (...args: Args) => Result, syncs = false) {
    return ((...all: unknown[]) => {
      const answer = all[arity] as typeof PROMISE | { oncomplete: Callback } | undefined;
      const perform = () => {
        try {
          return act(...(all.slice(0, arity) as Args));
        } catch (error) {
          if (all[arity + 1] === false) return undefined; // throwIfNoEntry: false
          throw error;
        }
      };
      if (answer === undefined) {
        const result = perform();
        // The process's next effects wait for the disk.
        return syncs ? record({ op: "sync", node: Number(result) }, true) : result;
      }
      // Threads do the work, so concurrent calls may be done in any order.
      const work = (resolve: (result?: Result) => void, reject: Callback) =>
        after(duration(), () => {
          let result: Result | undefined;
          try {
            result = perform();
          } catch (error) {
            return void reject(error);
          }
          if (syncs) sync({ op: "sync", node: Number(result) }, () => resolve());
          else resolve(result);
        });
      if (answer === PROMISE) return new Promise(work);
      return work(
        (result) => (result === undefined ? answer.oncomplete(null) : answer.oncomplete(null, result)),
        (error) => answer.oncomplete(error),
      );
    }) as Operation<Args, Result>;
  }

  const close = operation(1, (fd: number) => {
    if (!outputs.has(fd)) opened(fd, "close");
    files.delete(fd);
  });
  class FileHandle {
    fd: number;
    constructor(fd: number) {
      this.fd = fd;
    }
    getAsyncId() {
      return 1;
    }
    close() {
      return close(this.fd, PROMISE);
    }
    releaseFD() {
      const { fd } = this;
      this.fd = -1;
      return fd;
    }
  }

  const binding = {
    open: operation(3, open),
    openFileHandle: operation(3, (...args: Parameters<typeof open>) => new FileHandle(open(...args))),
    close,
    read: operation(5, read),
    readBuffers: operation(3, (fd: number, views: Uint8Array[], at: Position) =>
      views.reduce((sum, view) => sum + read(fd, view, 0, view.byteLength, isAt(at) ? Number(at) + sum : null), 0),
    ),
    writeBuffer: operation(5, (fd: number, view: Uint8Array, offset: number, length: number, at: Position) =>
      write(fd, bytesOf(view).subarray(offset, offset + length), at),
    ),
    writeBuffers: operation(3, (fd: number, views: Uint8Array[], at: Position) =>
      write(fd, Buffer.concat(views.map(bytesOf)), at),
    ),
    writeString: operation(4, (fd: number, text: string, at: Position, encoding: BufferEncoding) =>
      write(fd, Buffer.from(text, encoding), at),
    ),
    ftruncate: operation(2, (fd: number, size: number = 0) =>
      change({ op: "size", node: writable(opened(fd, "ftruncate").node), size }),
    ),
    fsync: operation(1, (fd: number) => (outputs.has(fd) ? ROOT : opened(fd, "fsync").node.i), true),
    fdatasync: operation(1, (fd: number) => opened(fd, "fdatasync").node.i, true),
    mkdir: operation(3, mkdir),
    rmdir: operation(1, (path: Path) => remove(path, "rmdir", true)),
    unlink: operation(1, (path: Path) => remove(path, "unlink", false)),
    rename: operation(2, rename),
    readdir: operation(3, readdir),
    mkdtemp: operation(2, (prefix: Path) => {
      const suffix = Math.floor(random() * 36 ** 6).toString(36);
      const path = `${prefix}${suffix.padStart(6, "0")}`;
      mkdir(path);
      return path;
    }),
    copyFile: operation(3, (from: Path, to: Path, mode: number) => {
      const { node } = existing(from, "copyfile");
      const flags = O_CREAT | O_TRUNC | O_WRONLY | (mode & 1 ? O_EXCL : 0);
      withOpen(to, flags, 0, (fd) => write(fd, contentOf(node), 0));
    }),
    symlink: operation(3, (to: Path, path: Path) => link(path, "symlink", () => make(S_IFLNK, String(to)))),
    link: operation(2, (from: Path, path: Path) => link(path, "link", () => writable(existing(from, "link").node))),
    readlink: operation(
      2,
      (path: Path) => existing(path, "readlink", false).node.to ?? fail("EINVAL", "readlink", path),
    ),
    realpath: operation(2, (path: Path) => existing(path, "realpath").path),
    access: operation(2, (path: Path) => void existing(path, "access")),
    stat: operation(2, (path: Path, big: boolean) => stat(existing(path, "stat").node, big)),
    lstat: operation(2, (path: Path, big: boolean) => stat(existing(path, "lstat", false).node, big)),
    fstat: operation(2, (fd: number, big: boolean) => stat(opened(fd, "fstat").node, big)),
    utimes: operation(3, (path: Path, _accessed: number, changed: number) => {
      existing(path, "utime").node.atMs = changed * 1000;
    }),
    futimes: operation(3, nothing),
    chmod: operation(2, (path: Path) => void existing(path, "chmod")),
    fchmod: operation(2, nothing),
    chown: operation(3, nothing),
    fchown: operation(3, nothing),
    lchown: operation(3, nothing),
    kUsePromises: PROMISE,
    kFsStatsFieldsNumber: 18,
    statValues: new Float64Array(36),
    bigintStatValues: new BigInt64Array(36),
    FSReqCallback: class FSReqCallback {},
    FileHandle,
    FSEvent: watchers.FSEvent,
    existsSync: (path: Path): boolean => {
      try {
        return Boolean(find(path, "access").node);
      } catch {
        return false;
      }
    },
    /** Returns whether `path` is a file that the program has created or changed. Used by the module loader. */
    hasWritten: (path: string): boolean => {
      const node = hasFiles && binding.existsSync(path) ? find(path, "access").node : undefined;
      return node?.type === S_IFREG && node.place === undefined;
    },
    internalModuleStat: (...args: Path[]) => {
      try {
        return existing(args.at(-1)!, "stat").node.entries ? 1 : 0;
      } catch {
        return -2;
      }
    },
    readFileUtf8: (path: Path | number, flags: number) => withOpen(path, flags, 0, readText),
    writeFileUtf8: (path: Path | number, text: string, flags: number, mode: number) =>
      void withOpen(path, flags, mode, (fd) => write(fd, Buffer.from(text), null)),
  };

  /** Gives a process its working directory, and descriptors for its standard streams. */
  function connect(to: NodeJS.Process): void {
    for (const { fd, write } of [to.stdout, to.stderr]) outputs.set(fd, write);
    to.cwd = () => workingDirectory;
    to.chdir = (path) => {
      const found = existing(path, "chdir");
      workingDirectory = found.node.entries ? found.path : fail("ENOTDIR", "chdir", path);
    };
  }

  return {
    binding,
    operation,
    fail,
    connect,
    /**
     * Rebuilds the disk by replaying its records. After a power failure, each file loses some of its last unsynced
     * writes.
     *
     * @returns whether there was a power failure
     */
    mount(records: readonly DiskRecord[], hostBoots: number) {
      const lostPower = (records.findLast((op) => op.op === "boot")?.hostBoots ?? hostBoots) < hostBoots;
      const settled = records.findLastIndex(({ op }) => op === "settled");
      const synced = new Map<number, number>();
      const torn = new Set<number>();
      const dropped: number[] = [];
      for (const [k, op] of records.entries()) if (op.op === "sync") synced.set(op.node, k);
      apply({ op: "node", node: ROOT, type: S_IFDIR });
      inode(ROOT).origin = "";
      for (const [k, op] of records.entries()) {
        const mayBeLost =
          lostPower && (op.op === "write" || op.op === "size") && k > Math.max(synced.get(op.node) ?? -1, settled);
        if (mayBeLost && (torn.has(op.node) || random() < 0.5)) {
          torn.add(op.node);
          dropped.push(k);
        } else apply(op);
      }
      if (lostPower) record({ op: "settled", dropped }, true);
      record({ op: "boot", hostBoots });
      for (const name of ["app", "data", "tmp"])
        if (!inode(ROOT).entries!.get(name)) change({ op: "entry", directory: ROOT, name, node: make(S_IFDIR) });
      return lostPower;
    },
  };
}
