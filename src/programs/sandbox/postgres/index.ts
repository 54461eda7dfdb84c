import { printable } from "../../../engine/narration/text.ts";
import { CALENDAR_START_MS } from "../calendar.ts";
import { SOURCE_EXTENSION } from "../node/bundle.ts";
import type { Resident } from "../node/resident.ts";
import type { Service } from "../service.ts";
import { embeddedResident, findPglite, PGLITE_PACKAGE } from "./embedded.ts";
import { INSTALL_HINT } from "./gaps.ts";
import { findInstallation } from "./native/binaries.ts";
import { nativeResident } from "./native/index.ts";
import { PORT } from "./protocol.ts";
import { readSchema } from "./schema.ts";
import { formatPostgresMessage } from "./wording.ts";

export interface PostgresOptions extends Pick<Service, "mayFail"> {
  /** The SQL that makes the tables and rows with which each run starts: a file, a folder of migrations, or a list. */
  readonly schema?: string | URL | readonly (string | URL)[];
  /** A query that is made after each commit. Properties find its rows in `state.exports.rows`. */
  readonly probe?: string;
  /** The earlier name of `probe`. */
  readonly look?: string;
  /**
   * `postgres` runs the installed Postgres, whose transactions overlap. `pglite` runs one transaction at a time. Left
   * out: the first if it is installed. Otherwise the second, and runs in which transactions meet are undecided.
   */
  readonly engine?: "postgres" | "pglite";
}

/** Creates the service. The public `postgres` in src/entries/services.ts describes it. */
export function postgres({ schema, look, probe = look, mayFail = true, engine }: PostgresOptions = {}): Service {
  if (engine !== undefined && engine !== "postgres" && engine !== "pglite")
    throw new Error(`postgres: engine: expected "postgres" or "pglite", not ${printable(JSON.stringify(engine))}`);
  const files = readSchema(schema);
  const installed = engine === "pglite" ? null : findInstallation();
  const library = findPglite();
  if (installed === null && engine === undefined && library === null)
    throw new Error(`postgres() needs an engine. ${INSTALL_HINT}, or run: npm install --save-dev ${PGLITE_PACKAGE}`);
  const own = installed === null ? (engine ?? "pglite") : `postgres ${installed.major}`;

  /** @param recorded the engine that a scenario names. Those without one are from when there was only PGlite */
  function prepare(recorded: string | undefined): Resident {
    const name = recorded ?? (engine === undefined && library !== null ? "pglite" : own);
    if (name === "pglite") {
      const mayQueue = engine === "pglite" || recorded === undefined;
      // Nor do those scenarios name the start of their calendar.
      const calendarMs = recorded === undefined ? 0 : CALENDAR_START_MS;
      if (library !== null) return embeddedResident(library, files, mayQueue, calendarMs);
      throw new Error(`postgres() needs a package that is not installed: npm install --save-dev ${PGLITE_PACKAGE}`);
    }
    const [isKnown, major] = /^postgres(?: (\d+))?$/.exec(name) ?? [];
    if (!isKnown) throw new Error(`system.engines: expected "postgres" or "pglite", not "${printable(name)}"`);
    const installation = (major === undefined ? null : findInstallation(Number(major))) ?? findInstallation();
    if (installation === null) throw new Error(`the engine "${name}" is not installed. ${INSTALL_HINT}`);
    return nativeResident(installation, files);
  }

  // Whoever defines a simulation learns at once of a mistake in the schema.
  const residents = new Map<string | undefined, Resident>([[own, prepare(own)]]);
  return {
    program: new URL(`./server${SOURCE_EXTENSION}`, import.meta.url),
    env: probe === undefined ? {} : { LOOK: probe },
    mayFail,
    port: PORT,
    engine: own,
    remark:
      own === "pglite"
        ? "ran on PGlite, one transaction at a time"
        : "ran one statement at a time, so races inside statements that wait for no lock were not tried",
    ...(engine === undefined &&
      library !== null && {
        remarkWithoutEngine: "ran on PGlite, one transaction at a time, because the scenario has no system.engines",
      }),
    wording: formatPostgresMessage,
    resident(recorded) {
      if (!residents.has(recorded)) residents.set(recorded, prepare(recorded));
      return residents.get(recorded)!;
    },
  };
}
