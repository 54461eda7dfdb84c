import { chromium } from "playwright-core";
import { expect, onTestFinished, test } from "vitest";
import { CHROMIUM, QUIET } from "../../../../test/browser.ts";
import { Reports } from "../../../../test/cli.ts";
import { startServing } from "../../serve/server/serving.ts";
import { pageListener } from "./served.ts";

test.skipIf(CHROMIUM === "")(
  "the page of a served cluster, its console and the clients of the API share objects and faults",
  async () => {
    const reports = new Reports();
    const files = { kubeconfig: reports.at("kubeconfig"), record: reports.at("served.json") };
    const { ticker, close, pageUrl } = await startServing(
      { ...files, port: 0, speed: "ahead" },
      pageListener,
      () => {},
    );
    const ticking = ticker.beats();
    const browser = await chromium.launch({ executablePath: CHROMIUM, args: QUIET });
    onTestFinished(async () => {
      await browser.close();
      ticker.stop();
      await ticking;
      await close();
      reports.remove();
    });
    const page = await browser.newPage();
    page.setDefaultTimeout(90_000);
    const errors: string[] = [];
    page.on("pageerror", (error) => errors.push(String(error)));
    page.on("console", (message) => message.type() === "error" && errors.push(message.text()));
    const type = async (line: string) => {
      await page.fill("#line", line);
      await page.press("#line", "Enter");
    };
    const printed = (hasText: RegExp) => page.locator(".output pre", { hasText }).first().waitFor();
    const api = (path: string, init?: RequestInit) => fetch(pageUrl.replace(/\/page$/, path), init);
    const itemsAt = async (path: string) => ((await (await api(path)).json()) as { readonly items: unknown }).items;

    await page.goto(pageUrl);
    await type("create deployment web --image=web:1");
    await printed(/deployment.apps\/web created/);
    expect(await itemsAt("/apis/apps/v1/deployments")).toMatchObject([{ metadata: { name: "web" } }]);
    await type("get pods -w");
    await printed(/web-\S+ +1\/1 +Running/);
    const body = JSON.stringify({ metadata: { name: "outside" }, spec: { containers: [{ name: "a", image: "a" }] } });
    const headers = { "content-type": "application/json" };
    await api("/api/v1/namespaces/default/pods", { method: "POST", headers, body });
    await printed(/outside +1\/1 +Running/);
    await page.getByRole("button", { name: "Power off node-2" }).click();
    await page.getByText("node-2 has no power").first().waitFor();
    expect(await itemsAt("/apis/seatrial.io/v1/faults")).toMatchObject([{ spec: { nodeLost: { node: "node-2" } } }]);
    expect(errors).toEqual([]);
  },
  240_000,
);
