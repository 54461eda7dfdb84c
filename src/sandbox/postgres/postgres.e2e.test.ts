import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { suite } from "../../../examples/stock/simulation.ts";
import { startBeside } from "../../../test/services.ts";
import { runBatch, runNumbersOf } from "../../harness/campaign.ts";
import { postgres } from "./index.ts";

const directory = mkdtempSync(join(tmpdir(), "seatrial-postgres-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const schema = new URL("../../../examples/stock/schema.sql", import.meta.url);
const db = postgres({ schema, look: "SELECT item, count FROM stock" });

/** Connects, and says what goes wrong instead of ending. */
const CLIENT = `
  import { hostname } from "node:os";
  import pg from "pg";
  const connect = async () => {
    const client = new pg.Client({ host: "db", user: "me", database: "shop" });
    client.on("error", ({ message }) => console.log("lost:", message));
    await client.connect();
    return client;
  };
  const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
`;

describe("a program beside Postgres", () => {
  test("prepares, queries, and gets errors as from any Postgres", () => {
    const { world, printed } = startBeside(
      db,
      `${CLIENT}
      const [a, b] = [await connect(), await connect()];
      const named = { name: "by-item", text: "SELECT count, now() < '1971-01-01' AS is_early FROM stock WHERE item = $1" };
      for (const client of [a, b]) console.log(JSON.stringify((await client.query({ ...named, values: ["chair"] })).rows));
      await a.query("SELECT * FROM nowhere").catch(({ code, message }) => console.log(code, message));
      await a.query("CREATE FUNCTION twice(n int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN 2 * n; END $$");
      console.log((await b.query("SELECT twice(21) AS n, to_tsvector('english', 'running dogs') AS words")).rows[0]);
      `,
    );
    world.run(1_000_000);
    expect(printed).toEqual([
      'n1: [{"count":2,"is_early":true}]',
      'n1: [{"count":2,"is_early":true}]',
      'n1: 42P01 relation "nowhere" does not exist',
      "n1: { n: 42, words: \"'dog':2 'run':1\" }",
    ]);
    expect(world.process("db").state.exports).toEqual({ rows: [{ item: "chair", count: 2 }] });
  });

  test("is told what needs a session of its own", () => {
    const { world, printed } = startBeside(
      db,
      `${CLIENT}
      const a = await connect();
      await a.query("SELECT pg_try_advisory_lock($1)", [1]).catch(({ message }) => console.log(message));
      await a.query("BEGIN");
      await a.query("COPY stock FROM STDIN").catch(({ code, message }) => console.log(code, message));
      await a.query("SELECT 1").catch(({ message }) => console.log(message));
      await a.query("ROLLBACK");
      console.log((await a.query("SELECT pg_advisory_xact_lock(1), 1 AS one")).rows[0].one);
      `,
    );
    world.run(1_000_000);
    const why = "cannot be simulated: all connections share one session of Postgres";
    expect(printed).toEqual([
      `n1: pg_try_advisory_lock ${why}`,
      `n1: 0A000 COPY stock FROM STDIN ${why}`,
      "n1: current transaction is aborted, commands ignored until end of transaction block",
      "n1: 1",
    ]);
  });

  test("waits while another connection is in a transaction, and hears its notifications", () => {
    const { world, printed } = startBeside(
      db,
      `${CLIENT}
      const [a, b] = [await connect(), await connect()];
      b.on("notification", ({ channel, payload }) => console.log("b hears", channel, payload));
      await b.query("LISTEN stock");
      await a.query("BEGIN");
      const asked = b.query("SELECT count FROM stock").then(({ rows }) => console.log("b reads", rows[0].count));
      await a.query("UPDATE stock SET count = 7");
      await a.query("NOTIFY stock, 'seven'");
      await sleep(100);
      console.log("a commits");
      await a.query("COMMIT");
      await asked;
      await a.query("BEGIN");
      await a.query("UPDATE stock SET count = 8");
      a.end();
      console.log("b reads", (await b.query("SELECT count FROM stock")).rows[0].count);
      `,
    );
    world.run(1_000_000);
    expect(printed).toEqual(["n1: a commits", "n1: b hears stock seven", "n1: b reads 7", "n1: b reads 7"]);
  });

  test.each([
    ["is killed", "kill"],
    ["loses its power", "losePower"],
  ] as const)("finds what it has committed, and nothing else, after Postgres %s", (_how, fault) => {
    const { world, printed } = startBeside(
      db,
      `${CLIENT}
      const first = await connect();
      await first.query("UPDATE stock SET count = 5");
      await first.query("CREATE TABLE notes (text text)");
      await first.query("BEGIN");
      await first.query("UPDATE stock SET count = 6");
      await sleep(500);
      const second = await connect();
      console.log((await second.query("SELECT count, (SELECT count(*) FROM notes) AS notes FROM stock")).rows[0]);
      `,
    );
    world.schedule(300_000, () => (fault === "kill" ? world.kill("db") : world.losePower("db", true)));
    world.schedule(400_000, () => world.boot("db"));
    world.run(2_000_000);
    expect(printed.at(-1)).toBe("n1: { count: 5, notes: '0' }");
  });
});

test("the same seed gives the same random numbers, whatever the engine did before", () => {
  const draw = () => {
    const { world, printed } = startBeside(
      postgres(),
      `${CLIENT}
      const { rows } = await (await connect()).query("SELECT gen_random_uuid() AS id, random() AS number FROM generate_series(1, 200)");
      console.log(new Set(rows.map(({ id }) => id)).size, rows.at(-1).id, rows.at(-1).number);`,
    );
    world.run(1_000_000);
    return printed;
  };
  const first = draw();
  expect(first[0]).toMatch(/^n1: 200 /);
  expect(draw()).toEqual(first);
});

test("a mistake in the schema is named with its line", () => {
  const broken = join(directory, "broken.sql");
  writeFileSync(broken, "CREATE TABLE a (id int);\n\nINSERT INTO b VALUES (1);\n");
  expect(() => startBeside(postgres({ schema: broken }), "")).toThrow(`${broken}:3: relation "b" does not exist`);
  expect(() => postgres({ schema: "nowhere.sql" })).toThrow("nowhere.sql: there is no such schema");
});

test("the example sells a chair twice", () => {
  const plan = { suite: "stock", profile: suite.profiles["quick"]!, seed: 2, runs: 10, shard: { index: 0, of: 1 } };
  const { violations } = runBatch(suite, plan, runNumbersOf(plan), { stopAtViolation: true });
  expect(violations[0]!.violation.explanation).toBe("3 of 2 chairs are sold");
});
