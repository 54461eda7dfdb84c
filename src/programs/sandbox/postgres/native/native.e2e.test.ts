// What only a Postgres with several sessions does.
import { describe, expect, test } from "vitest";
import { hasPostgres, runClient, STOCK, startClient } from "../../../../../test/postgres.ts";
import { postgres } from "../index.ts";

const db = (probe = "SELECT count FROM stock WHERE item = 'chair'") =>
  postgres({ engine: "postgres", schema: STOCK, probe });
const run = (source: string) => runClient(db(), `const [a, b] = [await connect(), await connect()]; ${source}`);

describe.skipIf(!hasPostgres)("a real Postgres", () => {
  test("loses an update, unless the transactions are serializable", () => {
    const lines = run(`
      for (const level of ["READ COMMITTED", "SERIALIZABLE"]) {
        await Promise.all([a, b].map(async (client) => {
          await client.query("BEGIN ISOLATION LEVEL " + level);
          const count = await one(client, "SELECT count FROM stock");
          await sleep(10);
          await client.query("UPDATE stock SET count = $1", [count + 1]).catch(({ code }) => console.log(code));
          await client.query("COMMIT");
        }));
        console.log(await one(a, "SELECT count FROM stock"));
      }`);
    expect(lines).toEqual(["3", "40001", "4"]);
  });

  test("lets single statements overlap, in both protocols", () => {
    const lines = run(`
      const insert = (item) => \`INSERT INTO sales SELECT \${item} WHERE NOT EXISTS (SELECT FROM sales)\`;
      for (const query of [[insert("'chair'")], [insert("$1"), ["chair"]]]) {
        await Promise.all([a, b].map((client) => client.query(...query)));
        console.log((await a.query("DELETE FROM sales")).rowCount);
      }
      await a.query("CREATE TABLE late (id int UNIQUE DEFERRABLE INITIALLY DEFERRED)");
      await fails(a.query("INSERT INTO late VALUES (1), (1)"));
      await fails(a.query("INSERT INTO late VALUES ($1), ($1)", [1]));`);
    const duplicate = '23505 duplicate key value violates unique constraint "late_id_key"';
    expect(lines).toEqual(["2", "2", duplicate, duplicate]);
  });

  test("aborts the first session whose check finds a deadlock", () => {
    const lines = run(`
      const lock = (client, key) => client.query("SELECT pg_advisory_xact_lock($1)", [key]);
      for (const delayMs of [100, 1500]) {
        for (const [key, client] of [a, b].entries()) await client.query("BEGIN").then(() => lock(client, key));
        const cross = (name, client, key) => lock(client, key)
          .catch(({ code, detail }) => console.log(name, code, detail.split("\\n").length))
          .then(() => client.query("COMMIT"));
        await timed(Promise.all([cross("a", a, 1), sleep(delayMs).then(() => cross("b", b, 0))]));
      }`);
    expect(lines).toEqual(["a 40P01 2", "after 1 s", "b 40P01 2", "after 2.5 s"]);
  });

  test("wakes the sessions that wait for one row in an order that repeats", () => {
    const source = `
      const waiters = await Promise.all([0, 1, 2, 3, 4, 5].map(() => connect()));
      for (let round = 0; round < 3; round++) {
        await a.query("BEGIN; UPDATE stock SET count = 0");
        const counts = waiters.map((client) => one(client, "UPDATE stock SET count = count + 1 RETURNING count"));
        await sleep(50);
        await a.query("COMMIT");
        console.log((await Promise.all(counts)).join(""));
      }`;
    const first = run(source);
    expect(first.map((line) => [...line].sort().join(""))).toEqual(["123456", "123456", "123456"]);
    expect(run(source)).toEqual(first);
  });

  test("ends a wait for a lock by a timeout, a cancel request or another session", () => {
    const lines = run(`
      await a.query("SELECT pg_advisory_lock(1)");
      const wait = (before = "") => timed(fails(b.query(before + "SELECT pg_advisory_lock(1)")));
      await wait("BEGIN; SET LOCAL lock_timeout = 1500;");
      await b.query("ROLLBACK");
      await b.query("SELECT set_config($1, $2, false)", ["statement_timeout", "2s"]);
      await wait();
      await b.query("RESET ALL");
      const cancel = new pg.Connection();
      setTimeout(() => cancel.once("connect", () => cancel.cancel(b.processID, b.secretKey)).connect(5432, "db"), 3000);
      await wait();
      const pid = await one(b, "SELECT pg_backend_pid()");
      setTimeout(() => a.query("SELECT pg_terminate_backend($1)", [pid]), 500);
      await wait();
      await sleep(10);
      a.end();
      console.log(await one(await connect(), "SELECT pg_advisory_lock(1)::text = ''"));`);
    expect(lines).toEqual([
      "55P03 canceling statement due to lock timeout",
      "after 1.5 s",
      "57014 canceling statement due to statement timeout",
      "after 2 s",
      "57014 canceling statement due to user request",
      "after 3 s",
      "57P01 terminating connection due to administrator command",
      "after 0.5 s",
      "true",
    ]);
  });

  test("reports a gap when a function would have caught a lock timeout", () => {
    const lines = run(`
      await a.query(\`CREATE FUNCTION take() RETURNS void LANGUAGE plpgsql AS $$
        BEGIN LOCK stock; EXCEPTION WHEN lock_not_available THEN NULL; END $$\`);
      await a.query("BEGIN; LOCK stock");
      await fails(b.query("SET lock_timeout = 100; SELECT take()"));`);
    expect(lines.at(-1)).toBe("gap: postgres.handler: take");
  });

  test("reads virtual time in every way", () => {
    const lines = run(`
      await a.query(\`CREATE TABLE leases (at timestamptz DEFAULT CURRENT_TIMESTAMP(3));
        CREATE FUNCTION today() RETURNS date LANGUAGE plpgsql AS $$ BEGIN RETURN current_date; END $$\`);
      await sleep(10_000);
      await a.query("BEGIN");
      await sleep(5000);
      await a.query("INSERT INTO leases DEFAULT VALUES");
      const times = ["now()", "at", "localtimestamp", "statement_timestamp()", "clock_timestamp()", "today()"];
      for (const time of times)
        console.log(await one(a, \`SELECT extract(epoch FROM \${time})::int FROM pg_sleep(2), leases\`));
      console.log(JSON.stringify((await a.query("SELECT 'current_date' AS text, CURRENT_DATE::text")).rows[0]));`);
    expect(lines).toEqual(["10", "10", "10", "21", "25", "0", '{"text":"current_date","current_date":"1970-01-01"}']);
  });

  test("serves pipelines, cursors and COPY to postgres.js", () => {
    const lines = run(`
      const { default: postgres } = await import("postgres");
      const { pipeline } = await import("node:stream/promises");
      const sql = postgres({ host: "db", max: 1 });
      await pipeline(["desk\\t3\\n", "lamp\\t4\\n"], await sql\`COPY stock FROM STDIN\`.writable());
      const answers = await Promise.allSettled([sql\`SELECT \${1}::int AS n\`, sql\`SELECT \${1} FROM nowhere\`,
        sql\`UPDATE stock SET count = \${9} WHERE item = 'desk' RETURNING count AS n\`]);
      console.log(answers.map(({ value, reason }) => value?.[0].n ?? reason.code).join());
      for await (const rows of sql\`SELECT item FROM stock ORDER BY item\`.cursor(2)) console.log(rows.length);
      for await (const line of await sql\`COPY (SELECT sum(count) FROM stock) TO STDOUT\`.readable()) console.log(String(line).trim());
      await sql.listen("jobs", console.log);
      await sql.begin((tx) => tx\`SELECT pg_notify('jobs', 'one')\`);`);
    expect(lines).toEqual(["1,42P01,9", "2", "1", "15", "one"]);
  });

  test("shows the probe only committed rows, and lets it wait for no lock", () => {
    const { world, lines } = startClient(
      db(),
      `const [a, b] = [await connect(), await connect()];
      await a.query("BEGIN; UPDATE stock SET count = 7");
      await b.query("SELECT 1");
      await sleep(1000);
      await a.query("LOCK stock");
      await b.query("SELECT 1");
      console.log("locked");
      await sleep(1000);
      await a.query("COMMIT");
      await sleep(1000);
      await a.query("DROP TABLE stock CASCADE");`,
    );
    const seen = [500_000, 1_500_000, 2_500_000, 3_500_000].map((untilUs) => {
      world.run(untilUs);
      return world.process("db").state.exports;
    });
    const failed = { rows: [], postgresProbeError: 'relation "stock" does not exist' };
    const afterLock = [{ rows: [{ count: 2 }] }, { rows: [{ count: 7 }] }, failed];
    expect(seen).toEqual([
      { rows: [{ count: 2 }] },
      ...afterLock.map((one) => ({ ...one, postgresProbeMisses: ["lock"] })),
    ]);
    expect(lines()).toEqual(["locked"]);
  });

  test.each([
    ["SELECT pg_read_file('PG_VERSION')", "postgres.superuser: permission denied for function pg_read_file"],
    ["UPDATE sales SET item = 'today', sold_at = 'now'", "postgres.realTime: 'now'"],
    ["CREATE EXTENSION nowhere", "postgres.extension: nowhere"],
  ])("reports %s as a gap", (sql, gap) => {
    const { world, gap: found } = startClient(db(), `await fails((await connect()).query(${JSON.stringify(sql)}));`);
    world.run(1_000_000);
    expect(found()).toBe(gap);
  });
});
