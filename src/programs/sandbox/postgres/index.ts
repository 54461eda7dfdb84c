import { QUEUED_PGLITE } from "../../../engine/formats/scenario.ts";
import { printable } from "../../../engine/narration/text.ts";
import { noteInput } from "../../../os/read-inputs.ts";
import { CALENDAR_START_MS } from "../calendar.ts";
import { SOURCE_EXTENSION } from "../node/modules/cache.ts";
import type { Resident } from "../node/resident.ts";
import type { Service } from "../service.ts";
import { embeddedResident, findPglite, PGLITE_PACKAGE } from "./embedded.ts";
import { INSTALL_HINT } from "./gaps.ts";
import { findInstallation, obstacleOfInstallation } from "./native/binaries.ts";
import { nativeResident } from "./native/index.ts";
import { PORT } from "./protocol.ts";
import { readSchema } from "./schema.ts";
import { formatPostgresMessage } from "./wording.ts";

export interface PostgresOptions extends Pick<Service, "mayFail"> {
  /**
   * The SQL that creates the tables and rows with which each run starts: a file, a folder of migrations, or a list of
   * these.
   */
  readonly schema?: string | URL | readonly (string | URL)[];
  /** A query that runs after each commit. Properties find its rows in `state.exports.rows`. */
  readonly probe?: string;
  /**
   * The database engine. `postgres` runs the installed Postgres, whose transactions can overlap. `pglite` runs one
   * transaction at a time. Defaults to `postgres` if that is installed. Otherwise it falls back to `pglite`, and runs
   * in which transactions would overlap are undecided.
   */
  readonly engine?: "postgres" | "pglite";
}

/**
 * Creates the Postgres service for a simulation, which runs on an installed Postgres or on PGlite. Throws if no engine
 * is installed, or if the schema has an error. The public `postgres` in src/entries/services.ts describes its use.
 */
export function postgres({ schema, probe, mayFail = true, engine }: PostgresOptions = {}): Service {
  const files = readSchema(schema);
  for (const { sql } of files) noteInput(sql);
  const installed = engine === "pglite" ? null : findInstallation();
  const obstacle = engine === "pglite" ? null : obstacleOfInstallation();
  const library = findPglite();
  if (installed === null && engine === undefined && library === null)
    throw new Error(
      `postgres() needs an engine. ${obstacle ?? INSTALL_HINT}, or run: npm install --save-dev ${PGLITE_PACKAGE}`,
    );
  const own = installed === null ? (engine ?? "pglite") : `postgres ${installed.major}`;

  /**
   * Prepares the database engine that a scenario uses, PGlite or an installed Postgres. Returns it as a resident: a
   * part of the service that lives outside the sandbox, and stays alive between runs.
   *
   * @param recorded the engine that the scenario names
   */
  function prepare(recorded: string): Resident {
    const isQueued = recorded === QUEUED_PGLITE;
    const name = !isQueued ? recorded : engine === undefined && library !== null ? "pglite" : own;
    if (name === "pglite") {
      const mayQueue = engine === "pglite" || isQueued;
      // The scenarios that queue their transactions are from before programs had a calendar.
      const calendarMs = isQueued ? 0 : CALENDAR_START_MS;
      if (library !== null) return embeddedResident(library, files, mayQueue, calendarMs);
      throw new Error(`postgres() needs a package that is not installed: npm install --save-dev ${PGLITE_PACKAGE}`);
    }
    const [isKnown, major] = /^postgres(?: (\d+))?$/.exec(name) ?? [];
    if (!isKnown) throw new Error(`system.engines: expected "postgres" or "pglite", not "${printable(name)}"`);
    const installation = (major === undefined ? null : findInstallation(Number(major))) ?? findInstallation();
    if (installation === null)
      throw new Error(`the engine "${name}" is not installed. ${obstacleOfInstallation() ?? INSTALL_HINT}`);
    return nativeResident(installation, files);
  }

  // Prepare the engine now, so that an error in the schema is reported as soon as the simulation is defined.
  const residents = new Map([[own, prepare(own)]]);
  return {
    program: new URL(`./server${SOURCE_EXTENSION}`, import.meta.url),
    env: probe === undefined ? {} : { LOOK: probe },
    mayFail,
    port: PORT,
    engine: own,
    remark:
      own === "pglite"
        ? `ran on PGlite, one transaction at a time${obstacle === null ? "" : `. ${obstacle}`}`
        : "ran one statement at a time, so races inside statements that wait for no lock were not tried",
    ...(engine === undefined &&
      library !== null && {
        remarkWithoutEngine:
          "ran on PGlite, one transaction at a time, because the scenario was saved without an engine",
      }),
    wording: formatPostgresMessage,
    resident: (recorded = own) => residents.getOrInsertComputed(recorded, prepare),
  };
}
