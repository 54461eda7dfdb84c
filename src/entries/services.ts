/** The databases for programs. Their code is loaded at the first call. */
import type { PostgresOptions } from "../programs/sandbox/postgres/index.ts";
import type { RedisOptions } from "../programs/sandbox/redis/index.ts";
import type { Service } from "../programs/sandbox/service.ts";
import { loadPrograms } from "./products.ts";

/**
 * A real Postgres for {@link simulate}, at port 5432 of its host:
 *
 *     services: { db: postgres({ schema: "./schema.sql" }) }
 *
 * It needs an installed Postgres, or the package `@electric-sql/pglite`.
 *
 * @throws Error that names file and line of a mistake in the schema
 */
export function postgres(options: PostgresOptions = {}): Service {
  return loadPrograms().postgres(options);
}

/**
 * A Redis for {@link simulate}, at port 6379 of its host:
 *
 *     services: { cache: redis() }
 *
 * Scripts need the packages `fengari` and `@msgpack/msgpack`.
 */
export function redis(options: RedisOptions = {}): Service {
  return loadPrograms().redis(options);
}
