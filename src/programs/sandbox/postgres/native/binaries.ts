// Finds an installed Postgres. Only its programs are used: never its servers, data or configuration.
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, realpathSync } from "node:fs";
import { userInfo } from "node:os";
import { delimiter, dirname, isAbsolute, join } from "node:path";
import process from "node:process";

/**
 * The oldest supported major version of Postgres. It is the first that notifies listeners before it acknowledges the
 * commit.
 */
const VERSION_MIN = 14;

export interface Installation {
  /** The directory with `postgres` and `initdb`. */
  readonly directory: string;
  /** The version string, as `postgres --version` prints it. */
  readonly version: string;
  readonly major: number;
  /**
   * The account that runs the server if seatrial runs as root, because Postgres refuses to run as root. Otherwise null.
   * It is not the `postgres` account, which owns the machine's real databases.
   */
  readonly account: { readonly uid: number; readonly gid: number } | null;
}

/**
 * The places where Postgres is installed by Debian and Ubuntu, the PGDG packages for Red Hat and SUSE, Alpine,
 * Homebrew, MacPorts and Postgres.app.
 */
const PLACES: readonly (readonly [parent: string, name: RegExp, below: string])[] = [
  ["/usr/lib/postgresql", /^\d+$/, "bin"],
  ["/usr", /^pgsql-\d+$/, "bin"],
  ["/usr/lib", /^postgresql\d+$/, "bin"],
  ["/usr/libexec", /^postgresql\d+$/, ""],
  ["/opt/homebrew/opt", /^postgresql(@\d+)?$/, "bin"],
  ["/usr/local/opt", /^postgresql(@\d+)?$/, "bin"],
  ["/home/linuxbrew/.linuxbrew/opt", /^postgresql(@\d+)?$/, "bin"],
  ["/opt/local/lib", /^postgresql\d+$/, "bin"],
  ["/Applications/Postgres.app/Contents/Versions", /^\d+$/, "bin"],
  ["/usr/local", /^pgsql$/, "bin"],
];

/** Returns the minimal environment in which Postgres runs, so that no `PG*` variable of the user reaches it. */
export function serverEnvironment(): NodeJS.ProcessEnv {
  const { PATH = "", LD_LIBRARY_PATH } = process.env;
  return { PATH: `/usr/bin:/bin:${PATH}`, LC_ALL: "C", TZ: "UTC", ...(LD_LIBRARY_PATH && { LD_LIBRARY_PATH }) };
}

/**
 * Returns the directories that may contain Postgres's binaries: first those from environment variables, then the usual
 * install locations, each with its newest version first.
 */
function candidates(): readonly string[] {
  const { PATH = "", CONDA_PREFIX, SEATRIAL_POSTGRES_BIN: only } = process.env;
  if (only !== undefined) return [only];
  const newestFirst = (a: string, b: string) => b.localeCompare(a, "en", { numeric: true });
  const placed = PLACES.flatMap(([parent, name, below]) =>
    (existsSync(parent) ? readdirSync(parent) : [])
      .filter((entry) => name.test(entry))
      .sort(newestFirst)
      .map((entry) => join(parent, entry, below)),
  );
  return [...PATH.split(delimiter), ...(CONDA_PREFIX ? [join(CONDA_PREFIX, "bin")] : []), ...placed];
}

function unprivilegedAccount(): Installation["account"] {
  if (process.geteuid?.() !== 0) return null;
  const idOf = (flag: string) => Number(spawnSync("id", [flag, "nobody"], { encoding: "utf8" }).stdout) | 0 || 65_534;
  return { uid: idOf("-u"), gid: idOf("-g") };
}

/**
 * Returns whether the current user has a passwd entry. initdb refuses a user without one, as under `docker run --user`.
 */
function hasPasswdEntry(): boolean {
  try {
    userInfo();
    return true;
  } catch {
    return false;
  }
}

const inspected = new Map<string, Installation | null>();
/** The first installation that root has found, but that the account of the server may not run. */
let forbidden: string | null = null;

/** Says what to do about an installation that exists but cannot be used, or returns null if none was found. */
export function obstacleOfInstallation(): string | null {
  return (
    forbidden &&
    `Postgres cannot run as root, and the user nobody may not run ${forbidden}: install Postgres in a folder that every user may enter, or run as another user`
  );
}

/** Returns the Postgres installation in a directory, or null if the directory has no server that seatrial can run. */
function inspect(candidate: string): Installation | null {
  if (!isAbsolute(candidate) || !existsSync(join(candidate, "postgres"))) return null;
  const directory = dirname(realpathSync(join(candidate, "postgres")));
  if (!existsSync(join(directory, "initdb"))) return null;
  const account = unprivilegedAccount();
  const options = { ...account, cwd: "/", env: serverEnvironment(), encoding: "utf8" } as const;
  const { stdout, error } = spawnSync(join(directory, "postgres"), ["--version"], options);
  if (account !== null && (error as NodeJS.ErrnoException | undefined)?.code === "EACCES") forbidden ??= directory;
  const version = stdout?.trim() ?? "";
  const major = Number(/\(PostgreSQL\) (\d+)/.exec(version)?.[1]);
  return major >= VERSION_MIN ? { directory, version, major, account } : null;
}

/**
 * Returns the first Postgres installation found, restricted to the version `major` if given, or null. Always null on
 * Windows, because the server needs Unix sockets and signals.
 */
export function findInstallation(major?: number): Installation | null {
  if (process.platform === "win32" || !hasPasswdEntry()) return null;
  for (const candidate of candidates()) {
    const found = inspected.getOrInsertComputed(candidate, inspect);
    if (found !== null && (major === undefined || found.major === major)) return found;
  }
  return null;
}
