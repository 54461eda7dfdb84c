import { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { type Browser, chromium, type Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { IncidentResult } from "../check/index.ts";
import type { HistoryResult } from "../harness/histories.ts";
import { runScenario } from "../harness/run.ts";
import type { Scenario } from "../harness/scenario.ts";
import { check } from "../harness/schema.ts";
import type { Line } from "../narration/story.ts";
import { CHROMIUM, QUIET } from "./browser-testing.ts";
import { HOSTILE, suite } from "./fixtures/restarts.ts";
import { type PageOf, pageOf, pageOfCheck, pageOfHistories } from "./page.ts";
import { COUNTER, inProcess, seedWith } from "./testing.ts";

/** What the page shows until it has made the run. */
const LED: readonly Line[] = [
  { event: 1, atUs: 20_000, number: 0, who: "", what: `FAULT b is killed ${HOSTILE}`, weight: 3, about: ["b"] },
];

/** The page only makes its run when it is told to. */
const HOLD = `if (location.pathname.endsWith("/run.html")) {
  const next = window.requestAnimationFrame.bind(window);
  window.requestAnimationFrame = (work) => {
    window.requestAnimationFrame = next;
    window.goOn = work;
  };
}`;

const RESTARTS = new URL("./fixtures/restarts.ts", import.meta.url).pathname;

describe.skipIf(CHROMIUM === "")("the page of a run", () => {
  const directory = mkdtempSync(join(tmpdir(), "seatrial-page-"));
  let browser: Browser;
  let page: Page;
  const faults: string[] = [];
  const inPage = {
    record: () => Promise.reject(new Error("this suite needs no Node")),
    story: () => Promise.resolve(LED),
  };
  let run: PageOf;
  /** The lines before the run. */
  let early: readonly string[];

  beforeAll(async () => {
    const scenario = check(suite.schema, {
      suite: "restarts",
      phases: { chaosMs: 500, settleMs: 1000 },
      workload: [{ kind: "request", atMs: 10, to: "a" }],
      faults: [{ kind: "kill", atMs: 20, target: "b", downMs: 30 }],
    });
    if (!("value" in scenario)) throw new Error(JSON.stringify(scenario));
    const file = join(directory, "run.html");
    run = { title: HOSTILE, suite, scenario: scenario.value as Scenario, modules: [RESTARTS], bug: null };
    writeFileSync(file, await pageOf(run, inPage));
    browser = await chromium.launch({ executablePath: CHROMIUM, args: QUIET });
    page = await browser.newPage();
    page.on("pageerror", (error) => faults.push(String(error)));
    page.on("console", (message) => message.type() === "error" && faults.push(message.text()));
    page.on("request", (request) => request.url().startsWith("file:") || faults.push(request.url()));
    await page.addInitScript(HOLD);
    await page.goto(`file://${file}`);
    early = await page.locator(".waiting .log li").allTextContents();
    await page.evaluate("goOn()");
    await page.waitForSelector(".row");
  }, 60_000);
  afterAll(async () => {
    await browser?.close();
    rmSync(directory, { recursive: true, force: true });
  });

  test("makes the run again, and shows what led to the violation", async () => {
    expect(await page.textContent("h1")).toBe(`b started 2 times ${HOSTILE}`);
    const rows = await page.locator(".row .text").allTextContents();
    expect(rows.map((text) => text.trim())).toEqual([
      "FAULT b is killed, and stays down for 30 ms",
      "b starts",
      expect.stringContaining("VIOLATED restarts/no-process-restarts"),
      "b writes start",
    ]);
  });

  test("has no values of Secrets, also if somebody wrote them into the scenario", async () => {
    const secret = { kind: "Secret", metadata: { name: "db" }, data: { password: "aHVudGVyMg==" } };
    const scenario = { ...run.scenario, system: { objects: [secret] } };
    const html = await pageOf({ ...run, scenario }, inPage);
    expect(html).toContain('"name":"db"');
    expect(html).not.toContain("aHVudGVyMg");
  });

  test("steps through the run with the keyboard, and shows what changed in a state", async () => {
    await page.keyboard.press("ArrowUp");
    expect(await page.textContent(".row[aria-current=true] .text")).toBe("b starts");
    expect(await page.textContent(".changes")).toBe("starts: 1 2");
  });

  test("keeps what is chosen when more events are shown, and fewer again", async () => {
    const chosen = () => page.textContent(".row[aria-current=true] .text");
    await page.getByRole("button", { name: "Everything" }).click();
    expect(await chosen()).toBe("b starts");
    await page.getByRole("button", { name: "What led to it" }).click();
    expect(await chosen()).toBe("b starts");
    await page.keyboard.press("Home");
    expect(await chosen()).toContain("b is killed");
    await page.keyboard.press("End");
    expect(await chosen()).toBe("b writes start");
  });

  test("shows what led to the violation before it has made the run", () => {
    expect(early).toEqual([`0.020  FAULT b is killed ${HOSTILE}`]);
  });

  test("runs again without a fault, and shows what differs", async () => {
    await page.getByText("What if …").click();
    await page.getByLabel("kill takes place").uncheck();
    await page.getByText("Run again").click();
    expect(await page.textContent("[role=status]")).toMatch(
      /^Everything holds\. The first event that differs is number \d+, at 0\.020 s\.$/,
    );
    expect(await page.textContent("h1")).toBe("Holds");
    expect(await page.locator(".outcome .old").allTextContents()).toEqual([
      expect.stringContaining("b is killed"),
      "before 0.050 b starts",
      expect.stringContaining("VIOLATED"),
    ]);
  });

  test("says how often a change helps", async () => {
    await page.getByText("100 runs from the start").click();
    await page.locator(".odds p", { hasText: "violated in 0 of 100 runs" }).waitFor();
    await page.getByLabel("kill takes place").check();
    await page.getByText("Find the moment").waitFor({ state: "detached" });
    await page.getByText("100 runs from the start").click();
    await page.locator(".odds p", { hasText: "violated in 100 of 100 runs" }).waitFor();
    await page.getByText("Find the moment").click();
    await page.getByText("Chance does not decide it").waitFor();
  });

  test("runs again with another setting, or says what is wrong with it", async () => {
    await page.getByText("Manifests and settings").click();
    await page.getByLabel("What to edit").selectOption("phases");
    const phases = page.getByRole("textbox", { name: "phases" });
    await phases.fill("chaosMs: soon\nsettleMs: 1000\nstayDown: []");
    await page.getByText("Run again").click();
    await page.getByText("phases.chaosMs: ").waitFor();
    // The fault strikes, and the run ends before the process is back.
    await phases.fill("chaosMs: 500\nsettleMs: 1000\nstayDown: [b]");
    await page.getByText("Run again").click();
    await page.getByText("phases.chaosMs: ").waitFor({ state: "detached" });
  });

  test("lies beside each failure file that a campaign saves with --html", async () => {
    const reports = join(directory, "reports");
    const seed = seedWith("limited", 1, [0], (one) => runScenario(COUNTER, one).verdict.kind === "violated");
    const args = ["run", "counter", "--suites", "suites.ts", "--seed", String(seed), "--workers", "1", "--runs", "1"];
    const options = ["--profile", "limited", "--no-corpus", "--html", "--reports", reports];
    const { stdout } = await inProcess([...args, ...options]);
    const name = basename(/Open in a browser: (.*\.html)/.exec(stdout)![1]!);
    expect(readdirSync(join(reports, "failures")).sort()).toEqual([name, name.replace("html", "json")]);
    await page.goto(`file://${join(reports, "failures", name)}`);
    // The suite imports a module of Node, so the page has the run and not the simulator.
    await page.getByText("This run was recorded").waitFor({ state: "attached" });
    expect(await page.textContent("h1")).toContain("counted to");
  }, 120_000);

  test("shows what each incident of a check did, and when", async () => {
    const service = { namespace: "default", name: "web", outageSeconds: 40, failedShare: 1, recoveredAfterSeconds: 40 };
    const changes = [
      { atSeconds: -10, tone: "good" as const, text: "all requests answered" },
      { atSeconds: 0, tone: "bad" as const, text: HOSTILE },
    ];
    const lost: IncidentResult = {
      ...{ incident: "node-lost", target: "node-1", equalTargets: [], services: [service], workloads: [], blocked: [] },
      timeline: [{ atSeconds: 0, what: "node-1 node-lost" }],
      film: { untilSeconds: 70, tracks: [{ kind: "service", name: "default/web", changes }], unchanged: 2 },
    };
    const calm = { ...lost, incident: "rollout", services: [{ ...service, outageSeconds: 0, failedShare: 0 }] };
    const result = { verdict: "holds" as const, loaded: [], findings: [], incidents: [lost, calm] };
    const path = join(directory, "check.html");
    const data = { paths: [HOSTILE], result, problems: [], summaries: { "node-lost": "A node loses power." } };
    writeFileSync(path, await pageOfCheck(data));
    expect(statSync(path).size).toBeLessThan(300_000);
    await page.goto(`file://${path}`);
    expect(await page.locator(".table td").allTextContents()).toEqual(["40", "0"]);
    expect(await page.textContent(".incident h2")).toBe("default/web when node-lost strikes node-1");
    expect(await page.textContent(".now.bad")).toBe(HOSTILE);
    await page.getByRole("slider").fill("-5");
    expect(await page.textContent(".now.good")).toBe("all requests answered");
    await page.getByRole("button", { name: "0", exact: true }).click();
    expect(await page.textContent(".incident h2")).toBe("default/web when rollout strikes node-1");
  });

  test("shows the calls of a recorded history around a violation", async () => {
    const call = { process: "c1", operation: `write("${HOSTILE}")`, line: 1, answeredLine: 3, state: HOSTILE };
    const stuck = { process: "c2", operation: "read() = 1", line: 4, answeredLine: null, reason: "its answer is old" };
    const evidence = { partition: "k", calls: 2, ordered: 1, last: [call], stuck: [stuck] };
    const file: HistoryResult = {
      ...{
        file: HOSTILE,
        verdict: "notLinearizable" as const,
        claim: "linearizable",
        format: "edn" as const,
        operations: 2,
        failed: 0,
      },
      ...{ unanswered: 1, milliseconds: 1, reason: null, evidence, explanation: [], isolation: null, hint: null },
      ...{ warnings: [], flaws: [], flawsFound: 0 },
    };
    const path = join(directory, "history.html");
    writeFileSync(path, await pageOfHistories({ format: 1, seatrial: "1", node: "20", model: "kv", files: [file] }));
    await page.goto(`file://${path}`);
    expect(await page.textContent("h1")).toBe(`${HOSTILE}: not linearizable`);
    expect(await page.locator(".calls rect").count()).toBe(2);
    expect(await page.textContent("tr.violated")).toContain("its answer is old");
  });

  test("shows the texts of others as text, and asks for nothing from outside", async () => {
    expect(await page.evaluate("window.broken")).toBeUndefined();
    expect(faults).toEqual([]);
  });
});
