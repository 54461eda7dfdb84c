// Postgres itself, as WebAssembly. It stays in a worker, because to load it takes half a second. Each start of a
// simulated process puts its memory and its files back to where they were: that takes a few milliseconds.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import process from "node:process";
import { PGlite } from "@electric-sql/pglite";
import { DataFiles, type FileSystem, type WalSink } from "./files.ts";

/** The type of the global `WebAssembly` object, declared here because Node's type definitions do not include it. */
declare const WebAssembly: { readonly Module: new (bytes: Uint8Array) => object };

/** The services that a simulated process provides to its PGlite engine. */
export interface EngineHost {
  /** The process's wall clock and monotonic clock, in milliseconds. */
  readonly clock: { date(): number; monotonic(): number };
  random(bytes: Uint8Array): void;
  /** The write-ahead log from earlier starts of the process. Empty if there is none. */
  readonly log: Uint8Array;
  readonly journal: WalSink;
}

interface Module {
  readonly FS: FileSystem;
  readonly HEAPU8: Uint8Array;
  callMain(args: string[]): number;
  stringToNewUTF8(text: string): number;
  _dlopen(path: number, flags: number): number;
  stackSave(): number;
  stackRestore(pointer: number): void;
  _pgl_setPGliteActive(isActive: number): void;
  _pgl_startPGlite(): void;
}

const { PGDATA } = PGlite.paths;
/** The value that Postgres's `main` returns when it has started successfully and keeps its state. */
const ALIVE = 99;
const SETTINGS = {
  search_path: "public",
  exit_on_error: "false",
  max_worker_processes: 0,
  max_parallel_workers: 0,
  max_parallel_workers_per_gather: 0,
  max_parallel_maintenance_workers: 0,
  io_method: "sync",
  shared_buffers: "8MB",
  // A write to the simulated disk is lost as a whole or not at all.
  full_page_writes: "off",
  wal_sync_method: "fsync",
  // A start after a crash begins at the template, and needs the whole log.
  max_wal_size: "1TB",
  wal_keep_size: "1TB",
  wal_recycle: "off",
  wal_init_zero: "off",
};

/**
 * The Postgres libraries for PL/pgSQL and full text search, which are loaded at startup. They cannot be loaded later,
 * because the engine's memory is restored from a snapshot.
 */
const LIBRARIES = ["plpgsql", "dict_snowball"];
const RTLD_NOW = 2;
const RTLD_GLOBAL = 256;

const fields = Buffer.from("\0\0\0\0\0\x03\0\0user\0postgres\0database\0postgres\0\0");
fields.writeInt32BE(fields.length);
const STARTUP = new Uint8Array(fields);

/** A snapshot of the engine's memory and files. */
interface Moment {
  readonly pages: readonly { readonly at: number; readonly bytes: Uint8Array }[];
  readonly stack: number;
  readonly files: ReturnType<DataFiles["save"]>;
}

const PAGE = 65_536;
const NOTHING = new Uint8Array(PAGE);

let owner: EngineHost | null = null;

function draw(bytes: Uint8Array): Uint8Array {
  if (owner === null) bytes.fill(1);
  else owner.random(bytes);
  return bytes;
}

/** Makes time and randomness come from the simulated process that currently uses the engine. */
function borrowClock(): void {
  const RealDate = Date;
  const date = () => owner?.clock.date() ?? 0;
  globalThis.Date = class extends RealDate {
    constructor(...given: []) {
      super(...(given.length > 0 ? given : ([date()] as unknown as [])));
    }
    static override now = date;
  } as DateConstructor;
  performance.now = () => owner?.clock.monotonic() ?? 0;
  createRequire(import.meta.url)("node:crypto").randomFillSync = draw;
}

class Engine {
  readonly #database: PGlite;
  readonly #module: Module;
  readonly #files: DataFiles;
  /** Snapshots of the engine from before Postgres started, and from when it was ready for queries. */
  readonly #unstarted: Moment;
  readonly #started: Moment;
  /** The messages that Postgres sends to every client that connects. */
  readonly greeting: Uint8Array;

  constructor(database: PGlite, template: Uint8Array) {
    this.#database = database;
    this.#module = database.Module as unknown as Module;
    this.#files = new DataFiles(this.#module.FS, PGDATA);
    this.#files.unpack(template);
    this.#files.drawFrom(draw);
    const ofSchema = new TextDecoder().decode(this.#module.FS.readFile("/pglite/libraries")).split(" ");
    for (const name of [...LIBRARIES, ...ofSchema.filter(Boolean)])
      this.#module._dlopen(this.#module.stringToNewUTF8(`/pglite/lib/postgresql/${name}.so`), RTLD_NOW | RTLD_GLOBAL);
    this.#files.libraries.clear();
    this.#unstarted = this.#save();
    this.#start();
    this.greeting = this.#database.execProtocolRawSync(STARTUP).slice();
    this.#started = this.#save();
  }

  /**
   * Whether the engine has loaded a library since it started. Such an engine cannot be reused, because restoring a
   * snapshot does not fully undo the load.
   */
  get isSpoiled(): boolean {
    return this.#files.libraries.size > 0;
  }

  /** Starts Postgres for a process. The process that used the engine before must not use it any more. */
  open(next: EngineHost): void {
    owner = next;
    this.#files.journal = null;
    if (next.log.length === 0) this.#restore(this.#started);
    else {
      this.#restore(this.#unstarted);
      // Postgres recovers when it was not shut down: as after the start.
      this.#files.copyFrom(this.#started.files, `${PGDATA}/global/pg_control`);
      this.#files.replay(next.log);
      this.#start();
    }
    this.#files.journal = next.journal;
  }

  /** Sends Postgres protocol messages to the engine, and returns its response. */
  query(user: EngineHost, messages: Uint8Array): Uint8Array {
    if (user !== owner) throw new Error("this Postgres has been started again by another process");
    return this.#database.execProtocolRawSync(messages);
  }

  #start(): void {
    const settings = Object.entries(SETTINGS).flatMap(([name, value]) => ["-c", `${name}=${value}`]);
    this.#module._pgl_setPGliteActive(1);
    const code = this.#module.callMain(["--single", "-j", ...settings, "-D", PGDATA, "postgres"]);
    if (code !== ALIVE) throw new Error(`Postgres does not start: ${code}`);
    this.#module._pgl_startPGlite();
  }

  #save(): Moment {
    const { HEAPU8: heap } = this.#module;
    const pages: Moment["pages"][number][] = [];
    for (let at = 0; at < heap.length; at += PAGE) {
      const page = heap.subarray(at, at + PAGE);
      if (!isEmpty(page)) pages.push({ at, bytes: page.slice() });
    }
    return { pages, stack: this.#module.stackSave(), files: this.#files.save() };
  }

  #restore({ pages, stack, files }: Moment): void {
    const { HEAPU8: heap } = this.#module;
    let next = 0;
    for (let at = 0; at < heap.length; at += PAGE) {
      if (pages[next]?.at === at) heap.set(pages[next++]!.bytes, at);
      else {
        const page = heap.subarray(at, at + PAGE);
        // To write to a page that was never used would take memory for it.
        if (!isEmpty(page)) page.fill(0);
      }
    }
    this.#module.stackRestore(stack);
    this.#files.restore(files);
  }
}

function isEmpty(page: Uint8Array): boolean {
  return Buffer.compare(page, NOTHING) === 0;
}

/** The PGlite engine. Null until it is ready for use. */
export let engine: Pick<Engine, "open" | "query" | "greeting"> | null = null;
/** Returns whether this engine can no longer be reused, so that the next process to start needs a new one. */
export let isSpent: () => boolean = () => true;

borrowClock();
const { PGLITE = "", TEMPLATE = "" } = process.env;
const bundle = readFileSync(`${PGLITE}/pglite.data`);
const database = PGlite.create({
  noInitDb: true,
  pgliteWasmModule: new WebAssembly.Module(readFileSync(`${PGLITE}/pglite.wasm`)),
  fsBundle: { arrayBuffer: async () => new Uint8Array(bundle).buffer } as Blob,
});
database.then((made) => {
  const ready = new Engine(made, readFileSync(TEMPLATE));
  engine = ready;
  isSpent = () => ready.isSpoiled;
});
