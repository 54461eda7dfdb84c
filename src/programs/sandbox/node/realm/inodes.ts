import type { DiskRecord, Place } from "./disk-records.ts";
import type { Gaps } from "./gaps.ts";
import type { Host } from "./host.ts";

export const ROOT = 0;

export interface Inode {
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
  /** The content. It may end before `size`, so that the zeros of a preallocated file need no memory. */
  data: Buffer;
  size: number;
  links: number;
  /** The permission bits. */
  mode: number;
  /** The modification time. */
  atMs: number;
  /** As with the mount option `noatime`, a read does not change this time. */
  accessedMs: number;
  changedMs: number;
  readonly bornMs: number;
}

/** The user and group of every process and file. */
export const USER_ID = 1000;

/** The devices in `/dev`. */
const DEVICES = ["full", "null", "random", "stderr", "stdin", "stdout", "urandom", "zero"];

const timesAt = (atMs: number) => ({ atMs, accessedMs: atMs, changedMs: atMs, bornMs: atMs });

export function statOf(node: Inode, isBig: boolean): BigInt64Array | Float64Array {
  const { type, mode, i, size, links } = node;
  // The order of `struct stat`: device, mode, links, user, group, rdev, block size, inode, size, blocks, four times.
  const fields = [1, type | mode, i === ROOT ? 1 : links, USER_ID, USER_ID, 0, 4096, i, size, Math.ceil(size / 512)];
  for (const ms of [node.accessedMs, node.atMs, node.changedMs, node.bornMs]) {
    const seconds = Math.floor(ms / 1000);
    fields.push(seconds, Math.floor((ms - seconds * 1000) * 1e6));
  }
  return isBig ? BigInt64Array.from(fields, BigInt) : Float64Array.from(fields);
}

export type DiskHost = Pick<Host, "uv" | "shippedFile"> & { readonly constants: Pick<Host["constants"], "fs"> };

/** Creates the files and directories of a disk as the page cache has them. Only `apply` changes them. */
export function createInodes(host: DiskHost, gaps: Pick<Gaps, "unsupported">) {
  const { S_IFCHR, S_IFDIR, S_IFREG } = host.constants.fs;
  const nodes = new Map<number | undefined, Inode>();
  const shipped = new Map<string, Inode | undefined>();
  let hasFiles = false;
  let nextNode = 1;
  // A record of an earlier start may name a file that the project no longer has.
  const inode = (i?: number | null) =>
    nodes.get(i ?? undefined) ?? gaps.unsupported("a project that changes during a run");

  /** Returns a file of the lower layer, which consists of the program's files and the devices. */
  function lowerFile(path: string): ReturnType<DiskHost["shippedFile"]> | { readonly kind: "device" } {
    if (path.startsWith("/dev/") && DEVICES.includes(path.slice("/dev/".length))) return { kind: "device" };
    return host.shippedFile(path) ?? (path === "/dev" ? { kind: "folder", list: () => DEVICES } : undefined);
  }

  /**
   * Returns the inode for an entry of `parent` that came with the program, or undefined if there is none. Such files
   * are on the disk of every host.
   */
  function shippedChild(parent: Inode, name: string): Inode | undefined {
    if (parent.origin === undefined) return undefined;
    const origin = `${parent.origin}/${name}`;
    if (!shipped.has(origin)) {
      const file = lowerFile(origin);
      const common = {
        i: 1e9 + shipped.size,
        origin,
        place: { parent, name },
        data: Buffer.alloc(0),
        links: 1,
        ...timesAt(0),
      };
      const ofKind =
        file?.kind === "file"
          ? { type: S_IFREG, mode: 0o644, size: file.size, entries: null }
          : file?.kind === "device"
            ? { type: S_IFCHR, mode: 0o666, size: 0, entries: null }
            : { type: S_IFDIR, mode: 0o755, size: 0, entries: new Map() };
      shipped.set(origin, file && { ...common, ...ofKind });
    }
    return shipped.get(origin);
  }
  function childOf(parent: Inode, name: string): Inode | undefined {
    const i = parent.entries!.get(name);
    return i === undefined ? shippedChild(parent, name) : nodes.get(i ?? undefined);
  }
  function namesIn(directory: Inode): string[] {
    const below = directory.origin === undefined ? undefined : lowerFile(directory.origin || "/");
    const names = new Set([...directory.entries!.keys(), ...(below?.kind === "folder" ? below.list() : [])]);
    return [...names].filter((name) => directory.entries!.get(name) !== null).sort();
  }
  /**
   * Returns the content of a file up to `end`. The caller must not modify it, because all processes share the bytes of a
   * file that came with the program.
   */
  function contentOf(node: Inode, end = node.size): Buffer {
    const file = node.place === undefined ? undefined : host.shippedFile(node.origin!);
    return (file?.kind === "file" ? file.read() : allocate(node, end)).subarray(0, end);
  }

  function allocate(node: Inode, end: number): Buffer {
    if (end > node.data.length) {
      const grown = Buffer.alloc(Math.max(end, node.data.length * 2));
      node.data.copy(grown, 0, 0, node.size);
      node.data = grown;
    }
    return node.data;
  }
  const resize = (node: Inode, size: number) => {
    if (size < node.size) node.data.subarray(size, node.size).fill(0);
    node.size = size;
  };
  function setEntry({ directory, name }: Place, node: number | null, atMs: number | undefined) {
    const parent = inode(directory);
    const before = childOf(parent, name);
    if (node !== null) inode(node).links++;
    if (before !== undefined) before.links--;
    parent.entries!.set(name, node);
    if (directory === ROOT && node !== null && (name === "app" || before?.origin === `/${name}`))
      inode(node).origin ??= `/${name}`;
    if (atMs === undefined) return;
    parent.atMs = atMs;
    for (const changed of [parent, before, childOf(parent, name)]) if (changed !== undefined) changed.changedMs = atMs;
  }
  function apply(change: DiskRecord) {
    if (change.op === "node") {
      const { node: i, type, to, mode = 0o755, atMs = 0 } = change;
      const entries = type === S_IFDIR ? new Map<string, number | null>() : null;
      nodes.set(i, {
        i,
        type,
        mode,
        to,
        data: Buffer.alloc(0),
        size: Buffer.byteLength(to ?? ""),
        entries,
        links: 0,
        ...timesAt(atMs),
      });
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
      setEntry(change, change.node, change.atMs);
      if (change.from !== undefined) setEntry(change.from, null, change.atMs);
    } else if (change.op === "write" || change.op === "size" || change.op === "time") {
      const node = inode(change.node);
      node.atMs = change.atMs ?? node.atMs;
      node.changedMs = (change.op === "time" ? change.changedMs : change.atMs) ?? node.changedMs;
      if (change.op === "time") node.accessedMs = change.accessedMs ?? node.accessedMs;
      if (change.op === "size") resize(node, change.size);
      if (change.op !== "write") return;
      resize(node, Math.max(node.size, change.at + change.text.length));
      allocate(node, change.at + change.text.length).write(change.text, change.at, "latin1");
    } else if (change.op === "mode") Object.assign(inode(change.node), { mode: change.mode, changedMs: change.atMs });
    else if (change.op === "flip") allocate(inode(change.node), change.at + 1)[change.at] ^= change.mask;
  }

  return {
    inode,
    childOf,
    namesIn,
    contentOf,
    apply,
    nextNode: () => nextNode,
    /** Whether the program has changed any file. */
    hasFiles: () => hasFiles,
  };
}
