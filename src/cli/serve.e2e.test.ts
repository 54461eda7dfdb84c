import { once } from "node:events";
import { writeFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import * as https from "node:https";
import * as k8s from "@kubernetes/client-node";
import { afterAll, expect, test, vi } from "vitest";
import { Reports, seatrial } from "../../test/cli.ts";
import { Credentials } from "../kubernetes/serve/server/authentication.ts";
import { assertOwnKubeconfig } from "../kubernetes/serve/server/kubeconfig.ts";
import { LocalServer } from "../kubernetes/serve/server/server.ts";

const reports = new Reports();
const kubeconfig = reports.at("kubeconfig");
const limited = reports.at("limited");
const record = reports.at("served.json");
afterAll(() => reports.remove());

/** The status of an answer over TLS. */
async function statusOf(url: string, ca: string, token: string, body = ""): Promise<number> {
  const headers = { authorization: `Bearer ${token}` };
  const request = https.request(url, { ca, headers, method: body === "" ? "GET" : "POST" });
  // The server does not read what is too large to the end.
  request.on("error", () => {});
  request.end(body);
  const [response] = (await once(request, "response")) as [IncomingMessage];
  response.resume();
  return response.statusCode ?? 0;
}

test("clients with the kubeconfig use the cluster, others are refused, and an interrupt keeps the recording", async () => {
  let seen: Promise<unknown> | null = null;
  const use = async (output: string, interrupt: () => void) => {
    const config = new k8s.KubeConfig();
    config.loadFromFile(kubeconfig);
    const { server, caData = "" } = config.getCurrentCluster()!;
    const ca = Buffer.from(caData, "base64").toString();
    const { token = "" } = config.getCurrentUser()!;
    const tooLarge = statusOf(`${server}/api/v1/namespaces`, ca, token, "x".repeat(4_000_000)).catch(() => 413);
    const { items } = await config.makeApiClient(k8s.CoreV1Api).listNode();
    const [address = ""] = /http:\S+\/page/.exec(output) ?? [];
    const page = await fetch(address, { method: "POST", body: '{"kind":"advance","ms":0,"eventsMax":0}' });
    const secure = await statusOf(`${server}/api`, ca, token);
    const wrong = await statusOf(`${server}/api`, ca, "wrong");
    const plain = await fetch(new URL("/api", address));
    const account = new k8s.KubeConfig();
    account.loadFromFile(limited);
    const asAccount = (path: string) => statusOf(server + path, ca, account.getCurrentUser()!.token!);
    // That is how kr8s asks who it is.
    const review = await config.makeApiClient(k8s.AuthenticationV1Api).createTokenReview({ body: { spec: { token } } });
    const answers = {
      user: review.status?.user?.username,
      ofAccount: [await asAccount("/api"), await asAccount("/api/v1/nodes"), await asAccount("/page")],
      statuses: [secure, wrong, plain.status],
      tooLarge: await tooLarge,
      nodes: items.length,
      version: await config.makeApiClient(k8s.VersionApi).getCode(),
      page: ((await page.json()) as { readonly sight: { readonly nodes: readonly unknown[] } }).sight.nodes.length,
    };
    interrupt();
    return answers;
  };
  const { status, stdout, stderr } = await seatrial(
    ["serve", "--kubeconfig", kubeconfig, "--record", record, "--service-account", `default/default=${limited}`],
    (child, output) => {
      if (/^Ready/m.test(output)) seen ??= use(output, () => child.kill("SIGINT"));
    },
  );
  // Python's client refuses a version without these.
  const text = expect.stringMatching(/./);
  const version = expect.objectContaining({ gitVersion: text, buildDate: text, gitCommit: text, goVersion: text });
  expect(await seen).toEqual({
    user: "kubernetes-admin",
    ofAccount: [200, 403, 403],
    statuses: [200, 401, 401],
    tooLarge: 413,
    nodes: 6,
    version,
    page: 6,
  });
  expect(stderr).toContain('warning: nodes is forbidden: User "system:serviceaccount:default:default" cannot list');
  expect([status, stdout]).toEqual([0, expect.stringContaining("Recorded: seatrial replay")]);
  expect(reports.json<{ readonly suite: string }>("served.json").suite).toBe("served");
}, 60_000);

test("with --assume-secrets, a pod starts without its Secret, and a hangup keeps the recording", async () => {
  const use = async (output: string) => {
    const pods = `${/http:\S+(?=\/page)/.exec(output)?.[0]}/api/v1/namespaces/default/pods`;
    const containers = [{ name: "main", image: "app", envFrom: [{ secretRef: { name: "absent" } }] }];
    const body = JSON.stringify({ metadata: { name: "hopeful" }, spec: { containers } });
    await fetch(pods, { method: "POST", headers: { "content-type": "application/json" }, body });
    const read = async () => (await fetch(`${pods}/hopeful`)).json();
    await vi.waitFor(async () => expect(await read()).toHaveProperty("status.phase", "Running"), 20_000);
  };
  let used: Promise<unknown> | null = null;
  const { status } = await seatrial(
    ["serve", "--kubeconfig", reports.at("assuming"), "--record", reports.at("hangup.json"), "--assume-secrets"],
    (child, output) => {
      if (/^Ready/m.test(output))
        used ??= use(output)
          .catch(String)
          .finally(() => child.kill("SIGHUP"));
    },
  );
  expect([status, await used]).toEqual([0, undefined]);
  expect(JSON.stringify(reports.json("hangup.json"))).toContain("hopeful");
}, 60_000);

test("a taken port and a kubeconfig of other clusters are mistakes", async () => {
  const server = new LocalServer({}, () => {});
  const other = new LocalServer({}, () => {});
  const port = await server.listen(0);
  await expect(other.listen(port)).rejects.toThrow(`--port ${port}: another program uses this port`);
  server.close();
  const file = reports.at("other");
  writeFileSync(file, "clusters: [{ name: production }]");
  expect(() => assertOwnKubeconfig(file)).toThrow(`${file}: has other content, which would be lost`);
});

test("the recording cannot be one of the kubeconfigs", () => {
  const one = reports.at("one");
  const two = reports.at("two");
  for (const record of [one, two])
    expect(() => new Credentials(one, [`default/a=${two}`], record)).toThrow("is also named for a kubeconfig");
});

test("an option for pods is a mistake with --bare, which has no nodes", async () => {
  const { status, stderr } = await seatrial(["serve", "--bare", "--missing-images", "a"]);
  expect([status, stderr]).toEqual([2, expect.stringContaining("cannot be used with option '--missing-images")]);
});
