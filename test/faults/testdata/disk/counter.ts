// Stores a counter in several ways. The arguments choose the way, and whether it has its bug. main.go does the same.
import fs from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";

const [mode, variant] = process.argv.slice(2);
const hasBug = variant === "bug";
const { O_CREAT, O_RDWR, O_SYNC } = fs.constants;
const FILE = "/data/counter";
const PAGE = 4096;
const WRONG = -1;

interface Mode {
  save(n: number): unknown;
  load?(): number | Promise<number>;
}

export const state: { found?: number; stored?: number } = {};

const read = (path = FILE) => (fs.existsSync(path) ? fs.readFileSync(path) : Buffer.alloc(0));
const first = () => read()[0] ?? 0;

async function withFile<T>(path: string, flags: string | number, use: (file: FileHandle) => Promise<T>) {
  const file = await open(path, flags);
  const result = await use(file);
  await file.close();
  return result;
}
const sync = (path = FILE) => withFile(path, "r", (file) => file.sync());
const put = (path: string, at: number, bytes: number[] | Buffer, flags = 0) =>
  withFile(path, O_CREAT | O_RDWR | flags, (file) => file.write(Buffer.from(bytes), 0, bytes.length, at));

function replace(bytes: number[], isInPlace = false) {
  fs.writeFileSync(isInPlace ? FILE : "/data/next", Buffer.from(bytes));
  if (!isInPlace) fs.renameSync("/data/next", FILE);
}

/** The counter points to a page of the file at `path`. */
const pointingInto = (path: string): Mode => ({
  load: () => ((read(path)[first() * PAGE] ?? 0) === first() ? first() : WRONG),
  async save(n) {
    await put(path, n * PAGE, [n]);
    if (!hasBug) await sync(path);
    await put(FILE, 0, [n]);
    await sync();
  },
});

/** The counter has two copies. With the bug, `accepts` lets some damage pass. */
const checked = (accepts: (bytes: Buffer) => boolean): Mode => ({
  save: (n) => replace([n, 255 - n]),
  load() {
    const bytes = read();
    if (!fs.existsSync(FILE) || bytes[0] + bytes[1] === 255 || (hasBug && accepts(bytes))) return first();
    throw new Error("the file is damaged");
  },
});

const MODES: Record<string, Mode> = {
  replace: { save: (n) => replace([n], hasBug) },
  recovery: {
    save: (n) => replace([n]),
    load() {
      if (first() > 0) replace([first()], hasBug);
      return first();
    },
  },
  unsynced: { save: (n) => put(FILE, 0, [n], hasBug ? 0 : O_SYNC) },
  torn: {
    load: () => (new Set(read()).size > 1 ? WRONG : first()),
    save: (n) => put(FILE, 0, Buffer.alloc(hasBug ? 2048 : 512, n), O_SYNC),
  },
  pages: pointingInto(FILE),
  files: pointingInto("/data/pages"),
  rename: {
    async save(n) {
      await put("/data/next", 0, [n], O_SYNC);
      fs.renameSync("/data/next", FILE);
      if (!hasBug) await sync("/data");
    },
  },
  names: {
    load: () => Math.max(0, ...fs.readdirSync("/data").map(Number)),
    async save(n) {
      await put(`/data/${n}`, 0, [n], O_SYNC);
      if (!hasBug) await sync("/data");
    },
  },
  cache: {
    async save(n) {
      if (first() !== n) await put(FILE, 0, [n]);
      else if (hasBug) return;
      await sleep(200);
      await sync();
    },
  },
  write: {
    load: () => read().length,
    save: (n) => put(FILE, n - 1, [n]).catch((error) => hasBug || Promise.reject(error)),
  },
  short: {
    load: () => Math.floor(read().length / 5000),
    async save(n) {
      const { bytesWritten } = await put(FILE, (n - 1) * 5000, Buffer.alloc(5000));
      if (bytesWritten < 5000 && !hasBug) throw new Error("short write");
    },
  },
  read: {
    save: (n) => replace([n]),
    load: () =>
      Promise.resolve()
        .then(first)
        .catch((error) => (hasBug ? 0 : Promise.reject(error))),
  },
  retry: {
    load() {
      const bytes = read();
      let n = 0;
      while (bytes[(n + 1) * PAGE] > 0) n++;
      return n;
    },
    async save(n) {
      await put(FILE, n * PAGE, [n]);
      while (await sync().catch(() => true)) {
        await sleep(100);
        if (!hasBug) await put(FILE, n * PAGE, [n]);
      }
    },
  },
  bytes: checked((bytes) => bytes.length === 2),
  length: checked((bytes) => bytes.length === 0),
};

async function main({ save, load = first }: Mode) {
  state.found = await load();
  for (let n = Math.max(1, state.found); n <= 12; n++) {
    await save(n);
    // These modes have a bug that shows without a restart.
    state.found = ["write", "short", "read"].includes(mode) ? await load() : n;
    state.stored = n;
    await sleep(300);
  }
}
void main(MODES[mode]);
