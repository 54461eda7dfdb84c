/** Opens each kind of page as the packed package writes it. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Page } from "playwright-core";
import { beforeAll, describe, expect, test } from "vitest";
import { CHROMIUM, useBrowser } from "../../../test/browser.ts";
import { STALE_READ } from "../../../test/fixtures/broken-rules.ts";
import { InstalledProject } from "../../../test/package.ts";
import { PROJECT_ROOT } from "../files/project.ts";

const MANUAL = ["README.md", "docs/tutorials/reconciler.md", "docs/tutorials/scheduler.md"];

const FILES = {
  "counter.mjs": `import { createServer } from "node:http";
    export const counter = { count: 0 };
    function add(_request, response) {
      response.end(String(++counter.count));
    }
    createServer(add).listen(8080);`,
  "counter.simulation.mjs": `import { always, simulate } from "seatrial";
    simulate("counter", {
      program: new URL("./counter.mjs", import.meta.url),
      nodes: 2,
      request: () => ({ path: "/" }),
      properties: [always("counts to one", (nodes) => nodes.every(({ state }) => state.exports.counter.count < 2))],
    });`,
  "member.mjs": `export default () => {
      const values = new Map();
      return { receive() {}, write: (key, value) => void values.set(key, value), read: (key) => values.get(key) };
    };`,
  "seatrial.yaml": "name: unreplicated\nprogram: member.mjs\nlibrary: { without: [status] }\n",
  "operator.mjs": `import { readFileSync } from "node:fs";
    const token = readFileSync("/var/run/secrets/kubernetes.io/serviceaccount/token", "utf8");
    const url = "https://" + process.env.KUBERNETES_SERVICE_HOST + "/api/v1/namespaces/default/configmaps";
    function write(method, path, size) {
      const headers = { authorization: "Bearer " + token, "content-type": "application/json" };
      return fetch(url + path, { method, headers, body: JSON.stringify({ metadata: { name: "plan" }, data: { size } }) });
    }
    setInterval(() => write("POST", "", "1").then(() => write("PUT", "/plan", "2")).catch(() => {}), 1000);`,
  "operator.simulation.mjs": `import { always, simulate } from "seatrial";
    simulate("plans", {
      cluster: {},
      program: new URL("./operator.mjs", import.meta.url),
      campaign: "randomFaults",
      properties: [always("stays small", (cluster) => cluster.get("configmaps", "plan")?.data.size !== "2")],
    });`,
  "operator.json": JSON.stringify({ suite: "plans", system: { nodes: 1, masters: 1 }, phases: { chaosMs: 8000 } }),
  "login.mjs": `import { readFileSync } from "node:fs";
    const token = readFileSync("/var/run/secrets/kubernetes.io/serviceaccount/token", "utf8");
    const url = "https://" + process.env.KUBERNETES_SERVICE_HOST + "/api/v1/namespaces/default/secrets";
    const headers = { authorization: "Bearer " + token, "content-type": "application/json" };
    const stringData = { password: "hunter" + "twenty" };
    await fetch(url, { method: "POST", headers, body: JSON.stringify({ metadata: { name: "login" }, stringData }) });
    setInterval(() => {}, 1000);`,
  "login.simulation.mjs": `import { simulate } from "seatrial";
    const sample = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" } };
    simulate("login", { cluster: {}, program: new URL("./login.mjs", import.meta.url), samples: [sample], settleMs: 20_000 });`,
  "leaders.json": JSON.stringify({
    suite: "disks",
    workload: [{ kind: "fault", atMs: 0, fault: "twoLeaders", reconciler: "disk", request: "cloud.create" }],
    phases: { chaosMs: 2 },
  }),
  "raft.json": JSON.stringify(STALE_READ),
  "ops.jsonl": `{"client":1,"op":"write","value":1,"start":0,"end":10}
    {"client":1,"op":"write","value":2,"start":20,"end":30}
    {"client":2,"op":"read","value":1,"start":40,"end":50}`,
  "web.json": JSON.stringify({
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "web" },
    spec: {
      selector: { matchLabels: { app: "web" } },
      template: {
        metadata: { labels: { app: "web" } },
        spec: { containers: ["nginx", "envoy"].map((name) => ({ name, image: `${name}:1` })) },
      },
    },
  }),
};

describe.skipIf(CHROMIUM === "")("the pages of the packed package", () => {
  let page: Page;
  let project: InstalledProject;
  useBrowser((opened) => (page = opened));
  beforeAll(async () => {
    // A browser that has only ES2025 lacks these methods.
    await page.addInitScript(
      "for (const { prototype } of [Map, WeakMap]) delete prototype.getOrInsert, delete prototype.getOrInsertComputed;",
    );
    project = await InstalledProject.create();
    for (const [name, text] of Object.entries(FILES)) project.write(name, text);
    const manual = MANUAL.map((path) => readFileSync(join(PROJECT_ROOT, path), "utf8")).join("");
    for (const [, text, name] of manual.matchAll(/```js\n(\/\/ (\S+)\n.*?)```/gs)) project.write(name!, text!);
  });

  const texts = (selector: string) => page.locator(selector).allTextContents();
  const select = (hasText: string | RegExp) => page.locator(".row", { hasText }).last().click();
  const press = (name: string) => page.getByRole("button", { name, exact: true }).click();
  const selected = () => page.textContent(".row[aria-current=true] .text");
  const markedLine = () => page.textContent(".excerpt [aria-current=true] code");

  /** Runs a command, and opens the page that it names. Returns its output. */
  const open = async (command: string, shows = "main[aria-busy=false]") => {
    const { stdout, stderr } = project.seatrial(command.split(" "));
    const file = /--html (\S+\.html)/.exec(command)?.[1] ?? /Open in a browser: (\S+)/.exec(stdout)?.[1];
    expect(file, stdout + stderr).toBeDefined();
    await page.goto(pathToFileURL(project.at(file!)).href);
    await page.waitForSelector(shows);
    return stdout;
  };
  const fail = (subject: string) => open(`run ${subject} --seed 1 --bail --html --workers 1 --no-corpus`);

  /** Steps through the story in each tab, and returns to the event and the tab with which the page has opened. */
  const clickThrough = async () => {
    const start = await page.locator(".row").evaluateAll((rows) => rows.findIndex((row) => row.ariaCurrent === "true"));
    const steps = Math.min(12, await page.locator(".row").count());
    for (const tab of (await page.getByRole("tab").all()).reverse()) await tab.click();
    await page.keyboard.press("End");
    for (let step = 0; step < steps; step++) await page.keyboard.press("ArrowUp");
    await page.locator(".row").nth(start).click();
    for (const name of ["Everything", "What led to it"]) await page.getByRole("button", { name }).click();
    expect(await page.textContent(".command code")).toMatch(/seatrial replay /);
  };

  test("a machine: the cause, its messages, all states, the code, and a command that replays it", async () => {
    await fail("election.mjs");
    expect(await page.textContent("h1")).toBe("Violated: at most one leader");
    expect(await page.textContent(".origin")).toMatch(/seed 1, run \d+/);
    expect(await selected()).toMatch(/vote.*isLeader false → true/);
    expect((await texts(".states tr:has-text('isLeader') code")).sort()).toEqual(["false", "true", "true"]);
    expect(await markedLine()).toContain("turn.state.isLeader = true");

    // Each arrow of a vote starts at the step in which its sender has voted.
    const rows = await page.locator(".row").all();
    const arrows = page.locator(".lines g");
    for (const [i, row] of rows.entries()) {
      const [, from, to] = /(\w) → (\w) vote/.exec((await row.textContent())!) ?? [];
      if (from === undefined) continue;
      const voted = page.locator(".row", { hasText: `${to} → ${from} requestVote` });
      const centre = await voted.evaluate((one) => one.offsetTop + one.offsetHeight / 2);
      expect(Number(await arrows.nth(i).locator("line[marker-end]").getAttribute("y1"))).toBe(centre);
    }
    await clickThrough();
    const cause = await selected();
    await press("↑ Previous");
    expect(await selected()).not.toBe(cause);
    await press("↓ Next");
    expect(await selected()).toBe(cause);

    await press("Copy");
    await page.getByText("Copied").waitFor();
    const command = (await page.evaluate("navigator.clipboard.readText()")) as string;
    expect(command).not.toContain("reports/");
    const { status, stdout } = project.run("sh", ["-c", command.replace("npx ", "node node_modules/.bin/")]);
    expect([status, stdout]).toEqual([1, expect.stringContaining("✗ at most one leader")]);

    await page.getByRole("link", { name: "campaign" }).click();
    expect(await page.textContent("#checked")).toContain("election: violates at most one leader");
  });

  test("a counterexample of verify", async () => {
    await open("verify election.mjs --html --workers 1 --reports verified");
    expect(await selected()).toContain("isLeader false → true");
    await clickThrough();
  });

  test("a reconciler: its objects with each step's difference, its services and its code", async () => {
    await fail("disks.simulation.mjs");
    expect(await texts("h1, .explanation")).toEqual([
      "Violated: reaches the desired state",
      expect.stringContaining("the cloud has 2 disks"),
    ]);
    expect(await selected()).toContain("FAULT");
    await clickThrough();
    await select("The property is violated");
    expect(await page.textContent(".states:has-text('disks')")).toMatch(/disk-1.*disk-2/);
    expect(await page.textContent(".excerpt")).toContain("desired(cluster)");
    await select(/changes Disk data: status.id/);
    expect(await texts(".objects ins")).toContainEqual(expect.stringMatching(/^\+ {3}id: disk-\d/));
    await select("calls cloud.create");
    expect(await markedLine()).toContain("await cloud.create({ owner: uid })");
    expect(await texts(".lanes b")).toEqual(["disk", "cluster", "cloud"]);
  });

  test("a reconciler whose violation needs two leaders: the advice to fence its writes", async () => {
    await open("replay leaders.json --suites disks.simulation.mjs --html leaders.html");
    expect(await page.textContent("header")).toMatch(/needs twoLeaders.*fence the writes/);
  });

  test("a scheduler: the pods on their nodes", async () => {
    const story = await fail("scheduler.simulation.mjs");
    expect(story).not.toMatch(/gets late events of pods\n.*gets late events of pods/);
    await clickThrough();
    await select("The property is violated");
    const counts = await Promise.all((await page.locator(".node").all()).map((node) => node.locator(".pod").count()));
    expect(Math.max(...counts)).toBe(2);
  });

  test("a program: its exports and its code", async () => {
    await fail("counter.simulation.mjs --no-shrink");
    await clickThrough();
    expect(await page.textContent(".states .changed")).toContain("count: 2");
    expect(await page.textContent(".excerpt figcaption")).toMatch(/^counter.mjs:\d/);
  });

  test("a library", async () => {
    await fail("seatrial.yaml --no-shrink");
    expect(await page.textContent("h1")).toContain("Violated");
    await clickThrough();
    await press("member.mjs");
    expect(await page.textContent(".excerpt")).toContain("values.get(key)");
  });

  test("an operator: the difference of its write, and its code", async () => {
    await open("replay operator.json --suites operator.simulation.mjs --html operator.html");
    expect(await page.textContent("h1")).toBe("Violated: stays small");
    await clickThrough();
    await select(/update ConfigMap/);
    expect(await texts(".objects :is(del, ins):has-text('size')")).toEqual(['-   size: "1"\n', '+   size: "2"\n']);
    await press("operator.mjs");
    expect(await page.textContent(".excerpt")).toContain("function write");
  });

  test("an operator that writes a Secret: the property in words, and its code without the parts of the value", async () => {
    await fail("login.simulation.mjs --no-shrink");
    expect(await page.textContent("h1")).toBe(
      "Violated: The objects end as they do without faults. same-final-objects",
    );
    await press("login.mjs");
    expect(await page.textContent(".excerpt")).toContain('{ password: "***" + "***" }');
    expect(await page.content()).not.toMatch(/hunter|twenty"/);
  });

  test("a built-in suite: the source of its rules", async () => {
    await open("replay raft.json --html raft.html");
    await page.getByRole("searchbox").fill('"becomes leader"');
    await select("becomes leader");
    expect(await page.textContent(".excerpt figcaption")).toMatch(/^models\/raft\/election.ts/);
    expect(await markedLine()).toContain("electionWon");
  });

  test("a history", async () => {
    await open("check-history ops.jsonl --model register --html history.html", ".calls");
    expect(await page.textContent("tr.violated")).toContain("read() = 1");
  });

  test("a check of manifests", async () => {
    await open("check web.json --incidents rollout --workers 1 --html check.html", "main.check");
    await page.locator(".table td button").first().click();
    expect(await page.textContent(".incident h2")).toContain("rollout");
  });

  test("the playground: a new version, three masters, and a reload", async () => {
    await open("play web.json --masters 3 --html play.html", ".workload b.good");
    await press("❚❚ Pause");
    const [pane, node] = await Promise.all(
      [".cluster", ".host:has-text('web-')"].map((one) => page.locator(one).boundingBox()),
    );
    expect(node!.y + node!.height).toBeLessThan(pane!.y + pane!.height);
    expect(await page.textContent(".feed")).toMatch(/scheduler-\d becomes the leader/);
    await press("New version web");
    await page.fill("#line", "get deployment web -o wide");
    await page.press("#line", "Enter");
    await page.locator(".output pre", { hasText: "nginx:2,envoy:1" }).waitFor();
    await press("Power off master-3");
    await page.locator("button[aria-label='Start api-3']:disabled").waitFor();
    await press("Cut");
    await page.locator(".incidents button:text-is('Cut'):disabled").waitFor();
    const [dialog] = await Promise.all([
      page.waitForEvent("dialog"),
      page.evaluate("setTimeout(() => location.reload())"),
    ]);
    expect(dialog.type()).toBe("beforeunload");
    await dialog.dismiss();
  });
});
