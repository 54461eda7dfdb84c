import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, resolve } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { BUNDLE_DIRECTORY, createAtomically, SOURCE_EXTENSION } from "../node/bundle.ts";
import type { ResidentProgram } from "../node/resident.ts";
import type { Service } from "../service.ts";
import { formatPostgresMessage } from "./wording.ts";

export interface PostgresOptions extends Pick<Service, "mayFail"> {
  /** A file of SQL that makes the tables, and what is in them at the start of a run. */
  readonly schema?: string | URL;
  /** A query that is made after each commit. Properties find its rows in `state.exports.rows`. */
  readonly probe?: string;
  /** The earlier name of `probe`. */
  readonly look?: string;
}

const PACKAGE = "@electric-sql/pglite";
const TEMPLATE = fileURLToPath(new URL("./template.mjs", import.meta.url));

/**
 * A real Postgres for {@link simulate}, at port 5432 of its host:
 *
 *     services: { db: postgres({ schema: "./schema.sql" }) }
 *
 * It needs the package `@electric-sql/pglite`.
 */
export function postgres({ schema, look, probe = look, mayFail = true }: PostgresOptions = {}): Service {
  const library = libraryOf();
  const file = schema === undefined ? null : schema instanceof URL ? fileURLToPath(schema) : resolve(schema);
  if (file !== null && !existsSync(file)) throw new Error(`${file}: there is no such schema`);
  let engine: ResidentProgram | null = null;
  return {
    program: new URL(`./server${SOURCE_EXTENSION}`, import.meta.url),
    env: probe === undefined ? {} : { LOOK: probe },
    mayFail,
    wording: formatPostgresMessage,
    resident() {
      engine ??= {
        program: new URL(`./engine${SOURCE_EXTENSION}`, import.meta.url),
        env: { PGLITE: `/app${library}`, TEMPLATE: `/app${templateOf(library, file)}` },
      };
      return engine;
    },
  };
}

/** The directory with the files of Postgres. */
function libraryOf(): string {
  try {
    return dirname(createRequire(import.meta.url).resolve(PACKAGE));
  } catch {
    throw new Error(`postgres() needs a package that is not installed: npm install --save-dev ${PACKAGE}`);
  }
}

/** The files of a database with this schema. They are made when the schema, or the version of Postgres, is new. */
function templateOf(library: string, schema: string | null): string {
  const hash = createHash("sha256")
    .update(readFileSync(TEMPLATE))
    .update(readFileSync(join(library, "pglite.wasm")));
  const empty = join(BUNDLE_DIRECTORY, `${hash.copy().digest("hex").slice(0, 24)}.postgres.tar`);
  if (schema !== null) hash.update(readFileSync(schema));
  const file = join(BUNDLE_DIRECTORY, `${hash.digest("hex").slice(0, 24)}.postgres`);
  if (existsSync(file)) return file;
  createAtomically(file, (draft) => {
    const args = [TEMPLATE, draft, empty, ...(schema === null ? [] : [schema])];
    const { status, stderr, error } = spawnSync(process.execPath, args, { encoding: "utf8" });
    if (status !== 0) throw new Error(stderr || String(error));
  });
  return file;
}
