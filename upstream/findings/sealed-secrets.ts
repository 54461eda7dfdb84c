/**
 * Runs the controller of sealed-secrets behind a proxy that fails single requests and interrupts watches:
 * npx tsx upstream/findings/sealed-secrets.ts BINARIES CONTROLLER DEFINITION
 *
 * The controller must send its requests to the address in the variable API; the pages about its bugs say how.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer, text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { parse } from "yaml";
import { ControlPlane, until } from "../control-plane.ts";

const [binaries = "", controller = "", definition = ""] = process.argv.slice(2);
const controlPlane = new ControlPlane(binaries);
const SEALED = "/apis/bitnami.com/v1alpha1/namespaces/default/sealedsecrets";
const SECRETS = "/api/v1/namespaces/default/secrets";
const WAIT_MS = 60_000;

/** The next request that begins like this gets an internal error. */
let failing: string | null = null;
/** While this is set, requests about Secrets wait, and a watch that resumes then gets "410 Gone". */
let gap: Promise<void> | null = null;
/** How long the watches of SealedSecrets are silent after a failed request. */
let lagMs = 0;
const watches = new Set<ServerResponse>();
const sealedWatches = new Set<ServerResponse>();

const proxy = createServer(async (request, response) => {
  const { method = "GET", url: path = "" } = request;
  const refuse = (code: number, reason: string) =>
    response
      .writeHead(code, { "content-type": "application/json" })
      .end(JSON.stringify({ apiVersion: "v1", kind: "Status", status: "Failure", code, reason, message: reason }));
  const isWatch = path.includes("/secrets?") && path.includes("watch=true");
  if (isWatch && gap !== null) return gap.then(() => refuse(410, "Expired"));
  if (failing !== null && `${method} ${path}`.startsWith(failing)) {
    failing = null;
    for (const watch of lagMs > 0 ? sealedWatches : []) {
      watch.cork();
      setTimeout(() => watch.uncork(), lagMs);
    }
    return refuse(500, "InternalError");
  }
  if (isWatch) watches.add(response);
  if (path.includes("/sealedsecrets?") && path.includes("watch=true")) sealedWatches.add(response);
  const headers = { accept: "application/json", "content-type": request.headers["content-type"] ?? "" };
  const answer = await controlPlane.ask({ method, path, headers, body: await buffer(request) });
  response.writeHead(answer.statusCode!, { "content-type": "application/json" }).flushHeaders();
  return answer.on("error", () => response.end()).pipe(response);
});

const create = (name: string) =>
  controlPlane.send("POST", SEALED, {
    apiVersion: "bitnami.com/v1alpha1",
    kind: "SealedSecret",
    metadata: { name },
    spec: { encryptedData: {}, template: { data: { a: "1" } } },
  });

async function edit(name: string): Promise<void> {
  const body = JSON.stringify({ spec: { template: { data: { a: "2" } } } });
  const headers = { "content-type": "application/merge-patch+json" };
  await text(await controlPlane.ask({ method: "PATCH", path: `${SEALED}/${name}`, headers, body }));
}

interface Shown {
  readonly metadata: { readonly generation: number };
  readonly status?: {
    readonly observedGeneration: number;
    readonly conditions: readonly { readonly status: string }[];
  };
  readonly data?: { readonly a: string };
}

const hasStatus = async (name: string) => (await controlPlane.get<Shown>(`${SEALED}/${name}`)).status !== undefined;

async function createAndWait(name: string): Promise<void> {
  await create(name);
  await until(`the status of ${name}`, () => hasStatus(name));
}

async function show(name: string): Promise<void> {
  const { metadata, status } = await controlPlane.get<Shown>(`${SEALED}/${name}`);
  const { data } = await controlPlane.get<Shown>(`${SECRETS}/${name}`);
  const generations = `generation ${metadata.generation}, observed ${status?.observedGeneration}`;
  console.log(`${name}: ${generations}, Synced ${status?.conditions[0]?.status}, Secret ${data && atob(data.a)}`);
}

try {
  await controlPlane.start();
  const definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
  await controlPlane.send("POST", definitions, parse(readFileSync(definition, "utf8")));
  await sleep(5000);
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  const env = { API: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`, POD_NAMESPACE: "default" };
  const args = ["--update-status", "--listen-addr=127.0.0.1:0", "--listen-metrics-addr=127.0.0.1:0"];
  const running = spawn(controller, args, { env });
  process.once("exit", () => running.kill("SIGKILL"));
  const output = Promise.all([text(running.stdout), text(running.stderr)]);

  for (const name of ["control", "failed-status"]) await createAndWait(name);
  await edit("control");
  failing = `PUT ${SEALED}/failed-status/status`;
  await edit("failed-status");
  await until("the failed status write", () => failing === null);
  const lags = { "failed-creation": 0, "failed-creation-with-lag": 1000 };
  for (const [name, ms] of Object.entries(lags)) {
    lagMs = ms;
    failing = `POST ${SECRETS}`;
    await createAndWait(name);
    await sleep(3000);
  }
  await sleep(WAIT_MS);
  for (const name of ["control", "failed-status", ...Object.keys(lags)]) await show(name);

  await controlPlane.send("DELETE", `${SECRETS}/control`);
  await sleep(3000);
  await show("control");
  gap = sleep(3000).then(() => {
    gap = null;
  });
  for (const watch of watches) watch.destroy();
  await controlPlane.send("DELETE", `${SECRETS}/control`);
  await until("the controller to end", () => running.exitCode !== null);
  const lines = (await output).join("").split("\n");
  console.log(`exit code ${running.exitCode}: ${lines.find((line) => line.startsWith("panic: "))}`);
} finally {
  await controlPlane.stop();
  proxy.close().closeAllConnections();
}
