import { spawn } from "node:child_process";
import { once } from "node:events";
import fs from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { hasPostgres } from "../../../../../test/postgres.ts";
import { runNumbersOf, scenarioOf } from "../../../../engine/harness/campaign/campaign.ts";
import type { AnySuite } from "../../../../engine/harness/suite/suite.ts";
import { runBatch } from "../../../../engine/searches/batch.ts";

const SIMULATION = new URL("../../../../../test/fixtures/postgres/simulation.ts", import.meta.url);
const SEATRIAL = fileURLToPath(new URL("../../../../cli/seatrial.mjs", import.meta.url));

const loadSuites = () => import("../../../../../test/fixtures/postgres/simulation.ts");

function planOf(suite: AnySuite, runs: number) {
  return { suite: suite.name, profile: suite.profiles["smoke"]!, seed: 1, runs, shard: { index: 0, of: 1 } };
}

describe.skipIf(!hasPostgres)("a campaign with a real Postgres", () => {
  test("finds the classic mistakes with transactions", async () => {
    for (const suite of (await loadSuites()).broken) {
      const plan = planOf(suite, 20);
      const { violations } = runBatch(suite, plan, runNumbersOf(plan), { stopAtViolation: true });
      expect(violations[0]?.violation.explanation).toBe(suite.summary);
    }
  });

  test("finds nothing with their remedies, repeats its runs, and records the engine", async () => {
    const { fixed } = await loadSuites();
    const plan = planOf(fixed, 4);
    const first = runBatch(fixed, plan, runNumbersOf(plan));
    expect(first).toMatchObject({ violations: [], unknown: [], faults: [] });
    expect(runBatch(fixed, plan, runNumbersOf(plan)).hashes).toEqual(first.hashes);
    expect(scenarioOf(fixed, plan, 0).system).toMatchObject({
      engines: { db: expect.stringMatching(/^postgres \d+$/) },
    });
  });

  test.each(["SIGINT", "SIGKILL"] as const)(
    "ignores PG variables, and leaves nothing behind after %s",
    async (signal) => {
      // The server's directory is the only one there, and the templates are those of the other tests.
      const temporary = fs.mkdtempSync("/tmp/seatrial-signal-");
      onTestFinished(() => fs.rmSync(temporary, { recursive: true, force: true }));
      fs.chmodSync(temporary, 0o1777);
      await loadSuites();
      const nowhere = join(temporary, "nowhere");
      const env = { ...process.env, TMPDIR: temporary, PGHOST: nowhere, PGDATA: nowhere, PGPORT: "none" };
      const args = ["run", "fixed", "--suites", fileURLToPath(SIMULATION), "--workers", "1", "--runs", "100000"];
      const child = spawn(process.execPath, [SEATRIAL, ...args], {
        cwd: temporary,
        env,
        stdio: "ignore",
        detached: true,
      });
      onTestFinished(() => void child.kill("SIGKILL"));
      const servers = () => fs.readdirSync(temporary).filter((name) => name.startsWith("seatrial-postgres-"));
      const patience = { timeout: 100_000, interval: 20 };
      const pids = await vi.waitFor(() => {
        const data = join(temporary, servers()[0]!, "data");
        const sessions = fs.readdirSync(join(data, "seatrial")).map(Number);
        expect(sessions.length).toBeGreaterThan(3);
        return [Number.parseInt(fs.readFileSync(join(data, "postmaster.pid"), "utf8"), 10), ...sessions];
      }, patience);
      // As a terminal does: to the whole group.
      process.kill(-child.pid!, signal);
      await once(child, "exit");
      await vi.waitFor(() => expect(servers()).toEqual([]), patience);
      for (const pid of pids) expect(() => process.kill(pid, 0)).toThrow("ESRCH");
    },
  );
});
