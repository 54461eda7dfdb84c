// What a simulated Postgres cannot do, in the words of a report. The server reports each as an unsupported call.

const PREFIX = "postgres.";

const GAPS = {
  concurrentTransactions:
    "had to queue transactions, because PGlite has one session. Races between them cannot be found that way. " +
    "Install Postgres 14 or later (apt install postgresql, dnf install postgresql-server, brew install postgresql), " +
    'or accept this limit with postgres({ engine: "pglite" })',
  session: "got a statement that needs a session of its own, and PGlite has only one. Install Postgres 14 or later",
  superuser: "got a statement that needs a superuser, which could reach outside the simulation",
  extension: "was asked for an extension that is not installed",
  statistics: "was asked for its statistics or locks, whose times and process ids differ from run to run",
  randomness: "got a statement whose random numbers cannot be seeded",
  realTime: "got a value that Postgres takes from the real clock. Use now() or CURRENT_DATE",
  timeout: "got a timeout that cannot be kept in virtual time",
  lockQueue: "has a cycle of waits that Postgres would resolve by reordering a lock's queue, which cannot be simulated",
  failure: "cannot go on",
} as const;

/** The name of a gap, as `allowUnsupported` has it. */
export function gapName(kind: keyof typeof GAPS, detail?: string): string {
  return `${PREFIX}${kind}${detail === undefined ? "" : `: ${detail}`}`;
}

/** Why a run is undecided after an unsupported call; null if it is not one of Postgres. */
export function explainPostgresGap(host: string, name: string): string | null {
  const [, kind = "", detail] = /^postgres\.(\w+)(?:: (.*))?$/s.exec(name) ?? [];
  if (!Object.hasOwn(GAPS, kind)) return null;
  const what = `${host} ${GAPS[kind as keyof typeof GAPS]}`;
  if (detail === undefined) return what;
  if (kind === "failure") return `${what}: ${detail}`;
  return `${what}. If the program can do without it, add ${JSON.stringify(name)} to allowUnsupported`;
}

/** Why a run says nothing although it got to its end: the probe of a Postgres still fails. Otherwise null. */
export function explainProbeFailure(host: string, state: unknown): string | null {
  const failure = (state as { exports?: { postgresProbeError?: unknown } } | null)?.exports?.postgresProbeError;
  return typeof failure === "string" ? `the probe of ${host} fails, so properties see no rows: ${failure}` : null;
}
