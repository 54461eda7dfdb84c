// A throw-away Postgres server: a private directory with its data and its socket, and a shell that supervises it.
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { hash } from "node:crypto";
import { EventEmitter, once } from "node:events";
import fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { TIMEOUT_NAMES, TIMEOUT_PREFIX } from "../timeouts.ts";
import { type Installation, serverEnvironment } from "./binaries.ts";
import { createServerDirectory } from "./leftovers.ts";

export const SUPERUSER = "seatrial";
/**
 * The folder in Postgres's data directory that has one file for each session, named by its process id. Through that
 * file, seatrial passes the virtual time to the session's SQL functions: see `catalog.ts`.
 */
export const SESSIONS_FOLDER = "seatrial";

/**
 * A snapshot of a data directory: the content of each file by its relative path, parents first. A null value stands for
 * a directory.
 */
export type Snapshot = ReadonlyMap<string, Uint8Array | null>;

/**
 * The settings of the Postgres server. They ensure that nothing happens in the background or depends on real time, and
 * that the server does not listen on the network.
 */
const SETTINGS = {
  listen_addresses: "",
  unix_socket_permissions: "0700",
  // 100 for programs, as by default; the probe; and the three that are reserved for superusers.
  max_connections: 104,
  shared_buffers: "16MB",
  dynamic_shared_memory_type: "mmap",
  shared_preload_libraries: "plpgsql",
  fsync: "off",
  full_page_writes: "off",
  wal_recycle: "off",
  wal_init_zero: "off",
  min_wal_size: "2MB",
  max_wal_size: "100GB",
  checkpoint_timeout: "1d",
  bgwriter_lru_maxpages: 0,
  autovacuum: "off",
  track_counts: "off",
  jit: "off",
  max_worker_processes: 0,
  max_wal_senders: 0,
  max_logical_replication_workers: 0,
  max_parallel_workers_per_gather: 0,
  max_parallel_maintenance_workers: 0,
  synchronize_seqscans: "off",
  // We look for deadlocks ourselves, in virtual time.
  deadlock_timeout: "24d",
  restart_after_crash: "off",
  update_process_title: "off",
  log_min_messages: "log",
  log_min_error_statement: "panic",
  lc_messages: "C",
  timezone: "UTC",
  datestyle: "iso, mdy",
  default_text_search_config: "pg_catalog.english",
  ...Object.fromEntries(TIMEOUT_NAMES.map((name) => [TIMEOUT_PREFIX + name, 0])),
};

/**
 * The shell script that supervises the Postgres server. It reads one command per line, and answers each with a line.
 * Its input closes when our thread or process ends for any reason, and it then stops the server and removes the
 * directory. Sessions that wait for a lock are suspended, so they need SIGCONT before they can exit. $1 is the folder
 * of Postgres's binaries, and $2 is the working directory.
 */
const SUPERVISOR = `
trap '' HUP INT TERM PIPE
server=
stop() {
  [ -n "$server" ] || return 0
  kill -"$1" "$server"
  for file in data/${SESSIONS_FOLDER}/*; do [ -e "$file" ] && kill -CONT "\${file##*/}"; done
  [ "$2" != insist ] || while kill -"$1" "$server"; do sleep 0.1; done
  wait "$server"
  server=
} 2>/dev/null
while read -r command argument; do
  case $command in
    init) "$1/initdb" -D data -U ${SUPERUSER} -A trust -E UTF8 --locale="$argument" --wal-segsize=1 -N </dev/null >/dev/null ;;
    start) "$1/postgres" -D data -k "$2" </dev/null >/dev/null & server=$! ;;
    stop) stop "$argument" ;;
  esac
  echo $?
done
stop QUIT insist
cd / && rm -rf "$2"
`;

/** The real-time limit for a server start or a statement. Neither takes this long, even on a busy machine. */
export const REAL_LIMIT_MS = 60_000;

export class Cluster {
  readonly socket: string;
  readonly #data: string;
  readonly #account: Installation["account"];
  readonly #supervisor: ChildProcessWithoutNullStreams;
  readonly #events = new EventEmitter();
  /** The end of the server's log. */
  #log = "";
  /** The snapshot that was restored last. Files whose modification time is 0 are unchanged since then. */
  #restored: Snapshot | null = null;

  constructor({ directory: programs, account }: Installation) {
    const directory = createServerDirectory(parentDirectory(account !== null), account);
    this.#account = account;
    this.#own(directory);
    this.socket = join(directory, ".s.PGSQL.5432");
    this.#data = join(directory, "data");
    // In a session of its own: after a first Ctrl-C, the runs that have begun still need their server.
    const options = { ...account, cwd: directory, env: serverEnvironment(), detached: true };
    this.#supervisor = spawn("/bin/sh", ["-c", SUPERVISOR, "seatrial-postgres", programs, directory], options);
    this.#supervisor.on("error", (error) => {
      fs.rmSync(directory, { recursive: true, force: true });
      this.#log = error.message;
    });
    this.#supervisor.on("close", () => this.#events.emit("answer", "ended"));
    this.#supervisor.stdin.on("error", () => {});
    createInterface(this.#supervisor.stdout).on("line", (line) => this.#events.emit("answer", line));
    createInterface(this.#supervisor.stderr).on("line", (line) => {
      this.#log = `${this.#log}${line}\n`.slice(-1000);
      if (line.includes("ready to accept connections")) this.#events.emit("started", true);
      else if (/FATAL:|PANIC:|database system is shut down/.test(line)) this.#events.emit("started", false);
    });
  }

  /** Creates the data directory. The database sorts text by code points if the machine has such a UTF-8 locale. */
  async initialize(): Promise<void> {
    for (const locale of ["C.UTF-8", "en_US.UTF-8", "C"]) {
      if ((await this.#command(`init ${locale}`)) !== "0") continue;
      const lines = Object.entries(SETTINGS).map(([name, value]) => `${name} = '${value}'\n`);
      this.#write("postgresql.conf", Buffer.from(lines.join("")));
      return this.#write(SESSIONS_FOLDER, null);
    }
    throw new Error(`initdb fails: ${this.#log.trim()}`);
  }

  async start(): Promise<void> {
    this.#log = "";
    const started = this.#next("started");
    const [isReady] = await Promise.all([started, this.#command("start")]);
    if (isReady !== true) throw new Error(`Postgres does not start: ${this.#log.trim()}`);
  }

  /**
   * Stops the server.
   *
   * @param how with `crash`, the server writes nothing more, and the next start recovers from the write-ahead log
   */
  async stop(how: "shutdown" | "crash"): Promise<void> {
    await this.#command(`stop ${how === "crash" ? "QUIT" : "INT"}`);
    // The rest of this server's log must not count for the next one.
    await new Promise(setImmediate);
  }

  /** Stops the server, and removes all its files. */
  async remove(): Promise<void> {
    const ended = this.#next("answer");
    this.#supervisor.stdin.end();
    await ended;
  }

  /** Returns a snapshot of the stopped server's files. Files with equal content share one buffer. */
  save(): Snapshot {
    const known = new Map<string, Uint8Array>();
    const read = (path: string) => {
      const bytes = fs.readFileSync(join(this.#data, path));
      return known.getOrInsert(hash("sha1", bytes), bytes);
    };
    return new Map(this.#list("").map(([path, isDirectory]) => [path, isDirectory ? null : read(path)]));
  }

  /**
   * Restores the stopped server's files from a snapshot. Only changed files are rewritten, because a run changes few of
   * them.
   */
  restore(snapshot: Snapshot): void {
    if (this.#restored !== snapshot) {
      fs.rmSync(this.#data, { recursive: true, force: true });
      this.#write("", null);
    }
    this.#restored = snapshot;
    const kept = new Set<string>();
    for (const [path, isDirectory] of this.#list("").reverse()) {
      const file = `${this.#data}/${path}`;
      if (snapshot.has(path) && (isDirectory || fs.lstatSync(file).mtimeMs === 0)) kept.add(path);
      else fs.rmSync(file, { recursive: true });
    }
    for (const [path, bytes] of snapshot) if (!kept.has(path)) this.#write(path, bytes);
  }

  /**
   * Creates the file through which seatrial passes the virtual time to the SQL functions of the session with this
   * process ID. Returns the file's descriptor.
   */
  openSessionFile(pid: number): number {
    const file = join(this.#data, SESSIONS_FOLDER, String(pid));
    const descriptor = fs.openSync(file, "wx", 0o600);
    this.#own(file);
    return descriptor;
  }

  closeSessionFile(pid: number, descriptor: number): void {
    fs.closeSync(descriptor);
    fs.rmSync(join(this.#data, SESSIONS_FOLDER, String(pid)), { force: true });
  }

  #list(folder: string): (readonly [path: string, isDirectory: boolean])[] {
    return fs.readdirSync(`${this.#data}/${folder}`, { withFileTypes: true }).flatMap((entry) => {
      const path = folder + entry.name;
      return entry.isDirectory() ? [[path, true] as const, ...this.#list(`${path}/`)] : [[path, false] as const];
    });
  }

  #write(path: string, bytes: Uint8Array | null): void {
    const file = join(this.#data, path);
    if (bytes === null) fs.mkdirSync(file, 0o700);
    else {
      fs.rmSync(file, { force: true });
      fs.writeFileSync(file, bytes, { mode: 0o600, flag: "wx" });
      fs.lutimesSync(file, 0, 0);
    }
    this.#own(file);
  }

  #own(file: string): void {
    if (this.#account !== null) fs.lchownSync(file, this.#account.uid, this.#account.gid);
  }

  #command(line: string): Promise<unknown> {
    const answer = this.#next("answer");
    this.#supervisor.stdin.write(`${line}\n`);
    return answer;
  }

  async #next(event: string): Promise<unknown> {
    try {
      return (await once(this.#events, event, { signal: AbortSignal.timeout(REAL_LIMIT_MS) }))[0];
    } catch {
      throw new Error(`Postgres does not answer: ${this.#log.trim()}`);
    }
  }
}

/**
 * Returns the directory in which to create the cluster: the system's temporary directory if it is suitable, and
 * otherwise `/tmp`. The path must be short and plain, because a socket path has at most 103 bytes, and Postgres parses
 * it as a list.
 */
function parentDirectory(isForOthers: boolean): string {
  const path = fs.realpathSync(tmpdir());
  const isOpen = (at: string): boolean => (fs.statSync(at).mode & 0o1) !== 0 && (at === "/" || isOpen(dirname(at)));
  const mayRemove = !isForOthers || ((fs.statSync(path).mode & 0o2) !== 0 && isOpen(path));
  return /^[\w./-]{1,64}$/.test(path) && mayRemove ? path : "/tmp";
}
