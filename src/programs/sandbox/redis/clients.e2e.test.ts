import { expect, test } from "vitest";
import { suite } from "../../../../examples/invoice-numbers/simulation.ts";
import { startBeside, writeProgram } from "../../../../test/services.ts";
import { runNumbersOf } from "../../../engine/harness/campaign/campaign.ts";
import { runScenario } from "../../../engine/harness/run/run.ts";
import type { Scenario } from "../../../engine/harness/suite/scenario.ts";
import { decode } from "../../../engine/harness/suite/schema.ts";
import type { AnySuite } from "../../../engine/harness/suite/suite.ts";
import { runBatch } from "../../../engine/searches/batch.ts";
import { simulate } from "../../../entries/simulate.ts";
import { redis } from "./index.ts";
import { LocalRedis } from "./testdata/local.ts";

test("ioredis and redis talk with it as with any Redis", () => {
  const { world, printed } = startBeside(
    redis(),
    `import { Redis } from "ioredis";
     import { createClient } from "redis";
     const one = new Redis(6379, "db");
     const other = createClient({ url: "redis://db:6379" });
     other.on("error", console.log);
     await other.connect();
     const listener = other.duplicate();
     listener.on("error", console.log);
     await listener.connect();
     await listener.subscribe("news", (message) => console.log("heard", message));
     console.log(await one.multi().set("n", 20).incr("n").exec(), await other.hGetAll("nothing"));
     one.defineCommand("double", { numberOfKeys: 1, lua: "return redis.call('GET', KEYS[1]) * 2" });
     console.log(await one.double("n"), await other.publish("news", "hello"));
     setTimeout(() => other.rPush("jobs", "mow"), 300);
     console.log(await one.blpop("jobs", 5), await other.zAdd("z", [{ score: 1.5, value: "a" }]), await other.zScore("z", "a"));
     await one.set("short", "lived", "PX", 50);
     setTimeout(async () => console.log(await other.get("short")), 60);`,
  );
  world.run(2_000_000);
  expect(printed.map((line) => line.replace(/\s+/g, " "))).toEqual([
    "n1: [ [ null, 'OK' ], [ null, 21 ] ] {}",
    "n1: heard hello",
    "n1: 42 1",
    "n1: [ 'jobs', 'mow' ] 1 1.5",
    "n1: null",
  ]);
});

test("a command that it lacks leaves the run undecided, although the program ends on the error", () => {
  const program = writeProgram(`import { Redis } from "ioredis"; await new Redis().pfadd("visitors", "me");`);
  const simulation: AnySuite = simulate("gap", {
    program,
    nodes: 1,
    services: { cache: redis() },
    localhost: ["cache"],
    properties: [],
  });
  const scenario = decode(simulation.schema, { suite: "gap", phases: { chaosMs: 1000 } }, "a scenario") as Scenario;
  expect(runScenario(simulation, scenario).verdict).toMatchObject({
    kind: "unknown",
    reason: expect.stringContaining("cache uses PFADD"),
  });
});

test("a script that does not end is a gap, even if it catches errors", () => {
  const local = new LocalRedis();
  const ask = local.connect();
  expect(ask(["EVAL", "while true do pcall(function() while true do end end) end", "0"])).toMatch(/^-ERR/);
  expect(local.gaps[0]).toBe("a Lua script of more than 20 million instructions");
  expect(ask(["EVAL", "return 1", "0"])).toBe(":1\r\n");
});

test.each([
  [undefined, "nothing", "nothing"],
  ["everysec", "early, late", "early"],
  ["always", "early, late", "early, late"],
] as const)(
  "with appendfsync %s, it has %s after its end, and %s after a power failure",
  (appendfsync, ended, unpowered) => {
    const left = (fault: "kill" | "losePower", seed = 1) => {
      const { world, printed } = startBeside(
        redis(appendfsync === undefined ? {} : { appendfsync }),
        `import { Redis } from "ioredis";
       const db = new Redis(6379, "db");
       db.on("error", () => {});
       db.rpush("log", "early");
       setTimeout(() => db.rpush("log", "late"), 1500);
       setTimeout(async () => console.log((await db.lrange("log", 0, -1)).join(", ") || "nothing"), 3000);`,
        1,
        seed,
      );
      world.schedule(1_600_000, () => (fault === "kill" ? world.kill("db") : world.losePower("db", true)));
      world.schedule(1_700_000, () => world.boot("db"));
      world.run(6_000_000);
      return printed.at(-1);
    };
    expect(left("kill")).toBe(`n1: ${ended}`);
    // An unsynced write survives some power failures.
    const seeds = ended === unpowered ? [1] : [1, 2, 3, 4, 5, 6];
    expect(seeds.some((seed) => left("losePower", seed) === `n1: ${unpowered}`)).toBe(true);
  },
);

test("the example gives a number twice", () => {
  const plan = { suite: suite.name, profile: suite.profiles["quick"]!, seed: 2, runs: 40, shard: { index: 0, of: 1 } };
  const { violations } = runBatch(suite, plan, runNumbersOf(plan), { stopAtViolation: true });
  expect(violations[0]!.violation.explanation).toMatch(/^two invoices have the number \d+$/);
});
