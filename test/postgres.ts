import { firstUnsupportedCallOrStall, isProgramConfig } from "../src/programs/sandbox/node/machine.ts";
import { findInstallation } from "../src/programs/sandbox/postgres/native/binaries.ts";
import type { Service } from "../src/programs/sandbox/service.ts";
import { startBeside } from "./services.ts";

export const hasPostgres = findInstallation() !== null;

export const STOCK = new URL("../examples/stock/schema.sql", import.meta.url);

/** `connect` says what goes wrong instead of ending; `one` is the first value of a query; `fails` prints an error. */
const CLIENT = `
  import pg from "pg";
  const connect = async (options = {}) => {
    const client = new pg.Client({ host: "db", user: "me", password: "any", database: "shop", ...options });
    client.on("error", ({ code, message }) => code && console.log("lost:", code, message));
    await client.connect();
    return client;
  };
  const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
  const one = async (client, sql, values) => Object.values((await client.query(sql, values)).rows[0])[0];
  const fails = (work) => work.then(() => console.log("succeeds"), ({ code, message }) => console.log(code, message));
  /** Prints how many tenths of a second something takes. */
  const timed = async (work) => {
    const start = Date.now();
    await work;
    console.log("after", Math.round((Date.now() - start) / 100) / 10, "s");
  };
`;

/** Starts a program with these helpers beside a Postgres. `lines` is what it has printed; `gap` the first gap. */
export function startClient(db: Service, source: string) {
  const { world, printed } = startBeside(db, CLIENT + source);
  const gap = () => {
    const { config } = world.system.processes.find(({ id }) => id === "db")!;
    const found = isProgramConfig(config) ? firstUnsupportedCallOrStall(config) : null;
    return found?.kind === "gap" ? found.name : null;
  };
  return { world, gap, lines: () => printed.map((line) => line.replace(/^n1: /, "")) };
}

/** What such a program prints in a minute. A gap is the last line. */
export function runClient(db: Service, source: string): readonly string[] {
  const { world, gap, lines } = startClient(db, source);
  world.run(60_000_000);
  return gap() === null ? lines() : [...lines(), `gap: ${gap()}`];
}
