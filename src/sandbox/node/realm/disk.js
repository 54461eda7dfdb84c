// Takes the place of Node's binding to the file system. `fs` above it is Node's own.
//
// Every change is a record. After a crash, the records make the disk again, and some that were not synced may be missing.
({ errors, UV, constants, clock, random, after, record, sync, shippedFile }) => {
  const { O_CREAT, O_EXCL, O_TRUNC, O_APPEND, O_WRONLY, O_RDWR, S_IFDIR, S_IFREG, S_IFLNK } = constants;
  const ROOT = 0,
    nodes = new Map(),
    files = new Map(),
    shipped = new Map();
  let nextNode = 1,
    nextFile = 3;
  const fail = (code, syscall, path, dest) => {
    throw new errors.UVException({ errno: UV[`UV_${code}`], syscall, path, dest });
  };

  const resize = (node, size) => {
    if (size > node.data.length) {
      const grown = Buffer.alloc(Math.max(size, node.data.length * 2));
      node.data.copy(grown, 0, 0, node.size);
      node.data = grown;
    }
    if (size < node.size) node.data.fill(0, size, node.size);
    node.size = size;
  };
  const apply = {
    node({ node: i, type, to }) {
      nodes.set(i, {
        i,
        type,
        to,
        data: Buffer.alloc(0),
        size: 0,
        entries: type === S_IFDIR ? new Map() : null,
        links: 0,
        atMs: clock.wall / 1000,
      });
      nextNode = Math.max(nextNode, i + 1);
    },
    entry({ directory, name, node }) {
      const { entries } = nodes.get(directory);
      if (entries.has(name)) nodes.get(entries.get(name)).links--;
      if (node === null) entries.delete(name);
      else {
        entries.set(name, node);
        nodes.get(node).links++;
      }
    },
    write({ node: i, at, text }) {
      const node = nodes.get(i);
      resize(node, Math.max(node.size, at + text.length));
      node.data.write(text, at, "latin1");
      node.atMs = clock.wall / 1000;
    },
    size({ node: i, size }) {
      resize(nodes.get(i), size);
    },
    sync() {},
    boot() {},
    settled() {},
  };
  const change = (op) => {
    apply[op.op](op);
    record(op);
  };
  const make = (type, to) => {
    const node = nextNode;
    change({ op: "node", node, type, to });
    return node;
  };

  /** What came with the program may be read: it is on the disk of every host. */
  const shippedNode = (path) => {
    if (!shipped.has(path)) {
      const data = shippedFile(path);
      shipped.set(
        path,
        data && { i: 1e9 + shipped.size, type: S_IFREG, data, size: data.length, entries: null, links: 1, atMs: 0 },
      );
    }
    return shipped.get(path);
  };
  const partsOf = (path) => {
    const parts = [];
    for (const part of (path[0] === "/" ? path : `/app/${path}`).split("/")) {
      if (part === "..") parts.pop();
      else if (part !== "" && part !== ".") parts.push(part);
    }
    return parts;
  };
  function find(given, syscall, follow = true, depth = 0) {
    const parts = partsOf(String(given)),
      path = `/${parts.join("/")}`;
    let node = nodes.get(ROOT),
      parent = null,
      name = "";
    for (const [k, part] of parts.entries()) {
      if (node === undefined) {
        const own = shippedNode(path);
        return own ? { node: own, path } : fail("ENOENT", syscall, given);
      }
      if (node.entries === null) return fail("ENOTDIR", syscall, given);
      [parent, name] = [node, part];
      node = nodes.get(parent.entries.get(name));
      if (node?.type !== S_IFLNK || (!follow && k === parts.length - 1)) continue;
      if (depth > 20) return fail("ELOOP", syscall, given);
      return find(
        [...(node.to[0] === "/" ? [] : ["", ...parts.slice(0, k)]), node.to, ...parts.slice(k + 1)].join("/"),
        syscall,
        follow,
        depth + 1,
      );
    }
    return { node: node ?? shippedNode(path), parent, name, path };
  }
  const existing = (path, syscall, follow) => {
    const found = find(path, syscall, follow);
    return found.node ? found : fail("ENOENT", syscall, path);
  };
  const opened = (fd, syscall) => files.get(fd) ?? fail("EBADF", syscall);
  const bytesOf = (view) => Buffer.from(view.buffer, view.byteOffset, view.byteLength);
  const isAt = (position) => position !== null && position !== undefined && Number(position) >= 0;

  function open(path, flags, _mode, syscall = "open") {
    let { node, parent, name } = find(path, syscall);
    if (node && flags & O_CREAT && flags & O_EXCL) fail("EEXIST", syscall, path);
    if (!node) {
      if (!(flags & O_CREAT)) fail("ENOENT", syscall, path);
      node = nodes.get(make(S_IFREG));
      change({ op: "entry", directory: parent.i, name, node: node.i });
    }
    if (node.entries && flags & (O_WRONLY | O_RDWR)) fail("EISDIR", syscall, path);
    if (flags & O_TRUNC && node.size > 0) change({ op: "size", node: node.i, size: 0 });
    files.set(nextFile, { node, at: 0, appends: Boolean(flags & O_APPEND) });
    return nextFile++;
  }
  function write(fd, bytes, position) {
    const file = opened(fd, "write"),
      at = file.appends ? file.node.size : isAt(position) ? Number(position) : file.at;
    if (bytes.length > 0) change({ op: "write", node: file.node.i, at, text: bytes.toString("latin1") });
    if (!isAt(position)) file.at = at + bytes.length;
    return bytes.length;
  }
  function read(fd, buffer, offset, length, position) {
    const file = opened(fd, "read"),
      { node } = file,
      at = isAt(position) ? Number(position) : file.at;
    if (node.entries) fail("EISDIR", "read");
    const count = Math.max(0, Math.min(length, node.size - at));
    node.data.copy(bytesOf(buffer), offset, at, at + count);
    if (!isAt(position)) file.at += count;
    return count;
  }
  function mkdir(path, _mode, recursive) {
    if (!recursive) {
      const { node, parent, name } = find(path, "mkdir");
      if (node) fail("EEXIST", "mkdir", path);
      return void change({ op: "entry", directory: parent.i, name, node: make(S_IFDIR) });
    }
    let first,
      soFar = "";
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
  function remove(path, syscall, isDirectory) {
    const { node, parent, name } = existing(path, syscall, false);
    if (isDirectory !== Boolean(node.entries)) fail(isDirectory ? "ENOTDIR" : "EISDIR", syscall, path);
    if (node.entries?.size > 0) fail("ENOTEMPTY", syscall, path);
    change({ op: "entry", directory: parent.i, name, node: null });
  }
  function rename(from, to) {
    const old = existing(from, "rename", false),
      next = find(to, "rename", false);
    if (next.node?.entries?.size > 0) fail("ENOTEMPTY", "rename", from, to);
    if (next.node === old.node) return;
    change({ op: "entry", directory: next.parent.i, name: next.name, node: old.node.i });
    change({ op: "entry", directory: old.parent.i, name: old.name, node: null });
  }
  function name(path, syscall, node) {
    const found = find(path, syscall, false);
    if (found.node) fail("EEXIST", syscall, path);
    change({ op: "entry", directory: found.parent.i, name: found.name, node: node() });
  }
  function stat({ type, i, size, links, atMs }, big) {
    const time = [Math.floor(atMs / 1000), Math.floor((atMs % 1000) * 1e6)];
    const fields = [
      1,
      type | (type === S_IFDIR ? 0o755 : 0o644),
      Math.max(1, links),
      1000,
      1000,
      0,
      4096,
      i,
      size,
      Math.ceil(size / 512),
      ...time,
      ...time,
      ...time,
      ...time,
    ];
    return big ? BigInt64Array.from(fields, BigInt) : Float64Array.from(fields);
  }
  function readdir(path, encoding, withTypes) {
    const { node } = existing(path, "scandir");
    if (!node.entries) fail("ENOTDIR", "scandir", path);
    const sorted = [...node.entries.keys()].sort(),
      names = encoding === "buffer" ? sorted.map((entry) => Buffer.from(entry)) : sorted;
    return withTypes
      ? [
          names,
          sorted.map(
            (entry) => ({ [S_IFREG]: 1, [S_IFDIR]: 2, [S_IFLNK]: 3 })[nodes.get(node.entries.get(entry)).type],
          ),
        ]
      : names;
  }
  const once = (path, flags, mode, use) => {
    const fd = typeof path === "number" ? path : open(path, flags, mode);
    try {
      return use(fd);
    } finally {
      if (fd !== path) files.delete(fd);
    }
  };
  const text = (fd) => {
    const { node, at } = opened(fd, "read");
    if (node.entries) fail("EISDIR", "read");
    return node.data.toString("utf8", at, node.size);
  };

  /** Each call: how many arguments it has before the one that says how to answer, and what it does. */
  const calls = {
    open: [3, open],
    openFileHandle: [3, (path, flags, mode) => new FileHandle(open(path, flags, mode))],
    close: [
      1,
      (fd) => {
        opened(fd, "close");
        files.delete(fd);
      },
    ],
    read: [5, read],
    readBuffers: [
      3,
      (fd, views, position) =>
        views.reduce(
          (sum, view) => sum + read(fd, view, 0, view.byteLength, isAt(position) ? Number(position) + sum : null),
          0,
        ),
    ],
    writeBuffer: [
      5,
      (fd, view, offset, length, position) => write(fd, bytesOf(view).subarray(offset, offset + length), position),
    ],
    writeBuffers: [3, (fd, views, position) => write(fd, Buffer.concat(views.map(bytesOf)), position)],
    writeString: [4, (fd, string, position, encoding) => write(fd, Buffer.from(string, encoding), position)],
    ftruncate: [2, (fd, size = 0) => change({ op: "size", node: opened(fd, "ftruncate").node.i, size })],
    fsync: [1, (fd) => opened(fd, "fsync").node],
    fdatasync: [1, (fd) => opened(fd, "fdatasync").node],
    mkdir: [3, mkdir],
    rmdir: [1, (path) => remove(path, "rmdir", true)],
    unlink: [1, (path) => remove(path, "unlink", false)],
    rename: [2, rename],
    readdir: [3, readdir],
    mkdtemp: [
      2,
      (prefix) => {
        const path = `${prefix}${Math.floor(random() * 36 ** 6)
          .toString(36)
          .padStart(6, "0")}`;
        mkdir(path);
        return path;
      },
    ],
    copyFile: [
      3,
      (from, to, mode) => {
        const { node } = existing(from, "copyfile");
        once(to, O_CREAT | O_TRUNC | O_WRONLY | (mode & 1 ? O_EXCL : 0), 0, (fd) =>
          write(fd, node.data.subarray(0, node.size), 0),
        );
      },
    ],
    symlink: [3, (to, path) => name(path, "symlink", () => make(S_IFLNK, String(to)))],
    link: [2, (from, path) => name(path, "link", () => existing(from, "link").node.i)],
    readlink: [2, (path) => existing(path, "readlink", false).node.to ?? fail("EINVAL", "readlink", path)],
    realpath: [2, (path) => existing(path, "realpath").path],
    access: [2, (path) => void existing(path, "access")],
    stat: [2, (path, big) => stat(existing(path, "stat").node, big)],
    lstat: [2, (path, big) => stat(existing(path, "lstat", false).node, big)],
    fstat: [2, (fd, big) => stat(opened(fd, "fstat").node, big)],
    utimes: [
      3,
      (path, _accessed, changed) => {
        existing(path, "utime").node.atMs = changed * 1000;
      },
    ],
    futimes: [3, () => {}],
    chmod: [2, (path) => void existing(path, "chmod")],
    fchmod: [2, () => {}],
    chown: [3, () => {}],
    fchown: [3, () => {}],
    lchown: [3, () => {}],
  };
  const PROMISE = Symbol("kUsePromises");
  const binding = {
    kUsePromises: PROMISE,
    kFsStatsFieldsNumber: 18,
    statValues: new Float64Array(36),
    bigintStatValues: new BigInt64Array(36),
    FSReqCallback: class FSReqCallback {},
    existsSync: (path) => {
      try {
        return Boolean(find(path, "access").node);
      } catch {
        return false;
      }
    },
    internalModuleStat: (...args) => {
      try {
        return existing(args.at(-1), "stat").node.entries ? 1 : 0;
      } catch {
        return -2;
      }
    },
    readFileUtf8: (path, flags) => once(path, flags, 0, text),
    writeFileUtf8: (path, string, flags, mode) =>
      void once(path, flags, mode, (fd) => write(fd, Buffer.from(string), null)),
  };
  /** In microseconds. Like real disks, this one is slow at times: much can happen between a question and its answer. */
  const duration = () => (random() < 1 / 16 ? random() * 10_000 : 20 + random() * 100);
  /** A call that answers at once, with a callback or with a promise, as the argument after the first `arity` ones says. */
  function operation(arity, act, syncs = false) {
    return (...all) => {
      const args = all.slice(0, arity),
        answer = all[arity];
      const perform = () => {
        try {
          return act(...args);
        } catch (error) {
          if (all[arity + 1] === false) return undefined; // throwIfNoEntry: false
          throw error;
        }
      };
      if (answer === undefined) {
        const result = perform();
        return syncs ? record({ op: "sync", node: result.i }, true) : result; // what the process does next waits for the disk
      }
      // Threads do the work: what is asked for together may be done in any order.
      const work = (resolve, reject) =>
        after(duration(), () => {
          let result;
          try {
            result = perform();
          } catch (error) {
            return reject(error);
          }
          if (syncs) sync({ op: "sync", node: result.i }, () => resolve());
          else resolve(result);
        });
      if (answer === PROMISE) return new Promise(work);
      work(
        (result) => (result === undefined ? answer.oncomplete(null) : answer.oncomplete(null, result)),
        (error) => answer.oncomplete(error),
      );
    };
  }
  for (const [call, [arity, act]] of Object.entries(calls))
    binding[call] = operation(arity, act, call === "fsync" || call === "fdatasync");
  class FileHandle {
    constructor(fd) {
      this.fd = fd;
    }
    getAsyncId() {
      return 1;
    }
    close() {
      return binding.close(this.fd, PROMISE);
    }
    releaseFD() {
      const { fd } = this;
      this.fd = -1;
      return fd;
    }
  }
  binding.FileHandle = FileHandle;

  return {
    binding,
    operation,
    fail,
    /**
     * Makes the disk again from its records. After a power failure, each file has lost some of its last unsynced writes.
     *
     * @returns whether there was a power failure
     */
    mount(records, hostBoots) {
      const lostPower = records.findLast(({ op }) => op === "boot")?.hostBoots < hostBoots;
      const synced = new Map(),
        torn = new Set(),
        dropped = [];
      for (const [k, { op, node }] of records.entries())
        if (op === "sync") synced.set(node, k);
        else if (op === "settled") synced.set("all", k);
      apply.node({ node: ROOT, type: S_IFDIR });
      for (const [k, op] of records.entries()) {
        const mayBeLost =
          lostPower &&
          (op.op === "write" || op.op === "size") &&
          k > Math.max(synced.get(op.node) ?? -1, synced.get("all") ?? -1);
        if (mayBeLost && (torn.has(op.node) || random() < 0.5)) {
          torn.add(op.node);
          dropped.push(k);
        } else apply[op.op](op);
      }
      if (lostPower) record({ op: "settled", dropped }, true);
      record({ op: "boot", hostBoots });
      for (const path of ["/app", "/data", "/tmp"]) if (!find(path, "stat").node) mkdir(path);
      return lostPower;
    },
  };
};
