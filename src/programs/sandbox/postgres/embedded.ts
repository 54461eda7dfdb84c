// The engine PGlite, as the thread of a simulation sees it.
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { createAtomically, useEntry } from "../../../os/cache-directory.ts";
import { bundleDirectory, SOURCE_EXTENSION } from "../node/modules/cache.ts";
import { loadResident, type Resident } from "../node/resident.ts";
import type { EmbeddedResident } from "./embedded-server.ts";
import { REQUEST_CODE } from "./protocol.ts";
import type { SchemaFile } from "./schema.ts";
import { splitStatements } from "./sql.ts";
import { TIMEOUT_ERRORS, TIMEOUT_PREFIX } from "./timeouts.ts";

export const PGLITE_PACKAGE = "@electric-sql/pglite";
const TEMPLATE = fileURLToPath(new URL("./template.mjs", import.meta.url));

/**
 * SQL that replaces `pg_sleep`. The clock does not advance during a query, so the replacement returns at once, and
 * tells the server to delay the answer.
 */
const SLEEP = `
ALTER FUNCTION pg_catalog.pg_sleep(float8) RENAME TO seatrial_real_pg_sleep;
CREATE FUNCTION pg_catalog.pg_sleep(seconds float8) RETURNS void LANGUAGE plpgsql STRICT AS $$
DECLARE
  setting text := current_setting('${TIMEOUT_PREFIX}statement_timeout', true);
  seconds_max float8 := nullif(extract(epoch FROM regexp_replace(nullif(setting, ''), '\\d$', '\\& ms')::interval), 0);
BEGIN
  RAISE INFO USING ERRCODE = '${REQUEST_CODE}', MESSAGE = 'sleep ' || greatest(0, least(seconds, seconds_max));
  IF seconds > seconds_max THEN RAISE query_canceled USING MESSAGE = '${TIMEOUT_ERRORS.statement_timeout.M}'; END IF;
END $$;
CREATE OR REPLACE FUNCTION pg_catalog.pg_sleep_for(interval) RETURNS void LANGUAGE sql STRICT
  AS 'SELECT pg_sleep(extract(epoch FROM $1))';
CREATE OR REPLACE FUNCTION pg_catalog.pg_sleep_until(timestamptz) RETURNS void LANGUAGE sql STRICT
  AS 'SELECT pg_sleep_for($1 - clock_timestamp())';`;

/** The directory with the files of PGlite; null if it is not installed. */
export function findPglite(): string | null {
  try {
    return dirname(createRequire(import.meta.url).resolve(PGLITE_PACKAGE));
  } catch {
    return null;
  }
}

/**
 * Returns a function that gives each simulated Postgres process a PGlite engine with this schema. The engine stays
 * alive between runs. Builds the schema's template database, unless an earlier command has cached it. Throws if the
 * schema has an error.
 *
 * @param calendarMs the wall-clock time at which the schema's statements run
 */
export function embeddedResident(
  library: string,
  schema: readonly SchemaFile[],
  mayQueue: boolean,
  calendarMs: number,
): Resident {
  const program = new URL(`./engine${SOURCE_EXTENSION}`, import.meta.url);
  const env = { PGLITE: `/app${library}`, TEMPLATE: `/app${templateOf(library, schema, calendarMs)}` };
  return (host): EmbeddedResident => {
    const { engine } = loadResident(host, { program, env }) as Pick<EmbeddedResident, "engine">;
    return { engine, mayQueue };
  };
}

function templateOf(library: string, schema: readonly SchemaFile[], calendarMs: number): string {
  const hash = createHash("sha256")
    .update(readFileSync(TEMPLATE))
    .update(readFileSync(join(library, "pglite.wasm")));
  const empty = join(bundleDirectory(), `${hash.copy().digest("hex").slice(0, 24)}.postgres.tar`);
  hash.update(JSON.stringify([calendarMs, SLEEP, ...schema.map(({ sql }) => sql)]));
  const file = join(bundleDirectory(), `${hash.digest("hex").slice(0, 24)}.postgres`);
  if (useEntry(file)) return file;
  const files = [...schema, { path: "pg_sleep", sql: SLEEP }].map(({ path, sql }) => {
    return { path, sql, statements: splitStatements(sql).map(({ start, end }) => [start, end]) };
  });
  const build = (output: string, archive: string, input: typeof files) => {
    const options = { encoding: "utf8", input: JSON.stringify(input) } as const;
    const args = [TEMPLATE, output, archive, String(calendarMs)];
    const { status, stderr, error } = spawnSync(process.execPath, args, options);
    if (status !== 0) throw new Error(stderr || String(error));
  };
  if (!useEntry(empty)) createAtomically(empty, (draft) => build("", draft, []));
  createAtomically(file, (draft) => build(draft, empty, files));
  return file;
}
