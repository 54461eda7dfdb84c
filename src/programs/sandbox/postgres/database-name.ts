// Every name leads to one database. So SQL that names a database, as introspection and migrations do, means that one.
import { keywordOf, type Token } from "./sql.ts";

/** The database that every program is connected to, regardless of the name that it asks for. */
export const DATABASE = "postgres";

const NAME_COLUMN = /^(datname|catalog_name|(table|constraint|sequence|routine|specific|trigger|udt|domain)_catalog)$/;
const CATALOG = /^(information_schema|pg_database)$/;

/**
 * If token `i` of a statement names a database, returns replacement SQL that names the simulated database instead.
 * Returns null for any other token.
 */
export function replaceDatabaseName(tokens: readonly Token[], i: number): string | null {
  const { kind, value } = tokens[i]!;
  const at = (offset: number) => keywordOf(tokens[i + offset]);
  const isCompared = (offset: number) =>
    at(offset - 1) === "=" &&
    NAME_COLUMN.test(tokens[i + offset - 2]?.value ?? "") &&
    tokens.some((token) => token.kind !== "string" && CATALOG.test(token.value));
  if (kind === "string") return isCompared(0) && !value.startsWith("template") ? `'${DATABASE}'` : null;
  // The statement still has to use its parameter.
  if (at(0) === "$") return /^\d+$/.test(at(1)) && isCompared(0) ? "(left($" : null;
  if (at(-1) === "$") return /^\d+$/.test(value) && isCompared(-1) ? `${value}, 0) || '${DATABASE}')` : null;
  if (kind === "symbol" || at(-1) !== "database") return null;
  const isObject = at(-2) === "on" && /^(grant|revoke|comment)$/.test(keywordOf(tokens[0]));
  return isObject || (at(-2) === "alter" && at(1) !== "rename") ? DATABASE : null;
}
