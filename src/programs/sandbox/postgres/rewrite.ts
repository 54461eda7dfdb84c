// Prepares a program's SQL for a simulated Postgres: what would read real time is replaced, or reported.
import { replaceDatabaseName } from "./database-name.ts";
import { gapName } from "./gaps.ts";
import { keywordOf, type Statement, splitStatements, type Token } from "./sql.ts";
import { isTimeoutName, TIMEOUT_PREFIX } from "./timeouts.ts";

/**
 * The SQL keywords that read the clock, with their result types. They are rewritten to calls of functions with the same
 * names.
 */
export const TIME_KEYWORDS: Readonly<Record<string, string>> = {
  current_timestamp: "timestamptz",
  localtimestamp: "timestamp",
  current_time: "timetz",
  localtime: "time",
  current_date: "date",
};

/** Matches input that a date or time type interprets relative to the current time, such as `now` or `tomorrow`. */
export const PRESENT = /^\s*(now(\(\))?|(today|tomorrow|yesterday)( [\d:]+)?)\s*$/i;

const TIME_TYPE = /^(date|time|timetz|timestamp|timestamptz|zone)$/;
/**
 * Matches the names of views and functions that expose the real server's locks and statistics. `pg_statio_all_tables`
 * is excluded, because Sequelize looks up table names in it.
 */
const STATISTICS = /^(pg_locks|pg_blocking_pids|pg_stat_\w+|pg_current_wal_\w+|pg_control_\w+)$/;
const UNSEEDED = /^(pgp_(sym|pub)_encrypt(_bytea)?|array_shuffle|array_sample)$/;
/**
 * Matches the predefined roles that give access to the server's programs and files. Up to Postgres 15, any role that
 * may create roles may also grant these.
 */
const SERVER_ROLE = /^pg_(execute_server_program|(read|write)_server_files)$/;

export interface Rewritten {
  readonly sql: string;
  readonly gaps: readonly string[];
}

interface Scope {
  readonly sql: string;
  /**
   * Whether the SQL is for an installed Postgres. If false, the engine has its own virtual time and seeded randomness,
   * so only timeouts and the database name are rewritten.
   */
  readonly isNative: boolean;
  /** Whether the SQL is the body of a function or of a `DO` block. */
  readonly isBody: boolean;
  readonly gaps: Set<string>;
}

export function rewriteSql(sql: string, isNative = true, statements = splitStatements(sql)): Rewritten {
  const gaps = new Set<string>();
  return { sql: rewrite({ sql, isNative, isBody: false, gaps }, statements), gaps: [...gaps] };
}

function rewrite(scope: Scope, statements: readonly Statement[]): string {
  let text = "";
  let copied = 0;
  for (const { tokens } of statements)
    for (const [i, { start, end }] of tokens.entries()) {
      if (scope.isNative) findGap(scope, tokens, i);
      const replacement = replaceDatabaseName(tokens, i) ?? replacementOf(scope, tokens, i);
      if (replacement === null) continue;
      text += scope.sql.slice(copied, start) + replacement;
      copied = end;
    }
  return text + scope.sql.slice(copied);
}

function replacementOf(scope: Scope, tokens: readonly Token[], i: number): string | null {
  const { kind, value } = tokens[i]!;
  if (kind === "symbol") return null;
  const first = keywordOf(tokens[0]);
  const before = keywordOf(tokens[i - 1]);
  if (kind === "string") {
    if (isTimeoutName(value) && before === "(" && namesSetting(scope, keywordOf(tokens[i - 2])))
      return `'${TIMEOUT_PREFIX}${value}'`;
    return isBody(tokens, i) ? rewriteBody(scope, tokens[i]!) : null;
  }
  if (isTimeoutName(value) && /^(set|local|session|reset|show)$/.test(before)) {
    const earlier = tokens.slice(0, i).map(keywordOf);
    if (earlier.includes("update")) return null;
    // We learn of a timeout only between two requests.
    if (scope.isBody || earlier.includes("function") || earlier.includes("procedure"))
      scope.gaps.add(gapName("timeout", `${value} in a function`));
    return TIMEOUT_PREFIX + value;
  }
  if (!scope.isNative) return null;
  if (SERVER_ROLE.test(value) && first !== "select") {
    scope.gaps.add(gapName("superuser", value));
    return `refused_${value}`;
  }
  if (kind !== "word" || !Object.hasOwn(TIME_KEYWORDS, value) || before === "." || before === "as") return null;
  return `pg_catalog."${value}"${keywordOf(tokens[i + 1]) === "(" ? "" : "()"}`;
}

/**
 * Returns whether the SQL function `caller` takes the name of a setting, so that a timeout's name in its argument has
 * to be rewritten to the name under which seatrial stores it. With an installed Postgres, `set_config` needs no
 * rewriting, because seatrial replaces it by a version that also handles names passed as parameters.
 */
function namesSetting({ isNative }: Scope, caller: string): boolean {
  return caller === "current_setting" || (caller === "set_config" && !isNative);
}

function isBody(tokens: readonly Token[], i: number): boolean {
  const first = keywordOf(tokens[0]);
  return first === "do" || (first === "create" && keywordOf(tokens[i - 1]) === "as");
}

function rewriteBody(scope: Scope, { value, start, end }: Token): string | null {
  const body = rewrite({ ...scope, sql: value, isBody: true }, splitStatements(value));
  if (body === value) return null;
  const written = scope.sql.slice(start, end);
  const open = /^(\$[^$]*\$|[eE]?')/.exec(written)![0];
  return open[0] === "$" ? open + body + open : `${open}${body.replaceAll("'", "''")}'`;
}

function findGap({ gaps, isBody: isInBody }: Scope, tokens: readonly Token[], i: number): void {
  const { kind, value } = tokens[i]!;
  const at = (offset: number) => keywordOf(tokens[i + offset]);
  if (kind === "string") {
    const isCast = (at(1) === ":" && TIME_TYPE.test(at(3))) || (at(1) === "as" && TIME_TYPE.test(at(2)));
    const isDefault = at(-1) === "default" && /now/i.test(value);
    if (PRESENT.test(value) && (isCast || isDefault || TIME_TYPE.test(at(-1)))) gaps.add(presentGap(value));
    // SQL that a function builds and executes is not rewritten.
    const keyword = isInBody && /\b(current_(timestamp|time|date)|localtime(stamp)?)\b/i.exec(value)?.[0];
    if (keyword && tokens.some((token) => keywordOf(token) === "execute"))
      gaps.add(gapName("realTime", `${keyword.toUpperCase()} in EXECUTE`));
  } else if (STATISTICS.test(value) && keywordOf(tokens[1]) !== "extension" && at(-1) !== "extension")
    gaps.add(gapName("statistics", value));
  else if (UNSEEDED.test(value)) gaps.add(gapName("randomness", value));
  else if (at(0) === "tablesample" && !tokens.some((token) => keywordOf(token) === "repeatable"))
    gaps.add(gapName("randomness", "TABLESAMPLE"));
}

export function presentGap(value: string): string {
  return gapName("realTime", `'${value.trim().toLowerCase()}'`);
}
