/**
 * Repeats a foreground deletion under the real garbage collector, once while its watch works and once while a proxy
 * loses the events: npx tsx upstream/findings/foreground-deletion-repeated.ts BINARIES
 */
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import type { KubeObject } from "../../models/machinery/kinds/index.ts";
import { ControlPlane } from "../control-plane.ts";

const CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
const controlPlane = new ControlPlane(process.argv[2]!);

const watches = new Set<ServerResponse>();
let losesEvents = false;
/** Whether the next watch of ConfigMaps is refused as too old, which makes its informer list again. */
let isExpired = false;

const proxy = createServer(async (request, response) => {
  const { method = "GET", url: path = "" } = request;
  const isWatch = path.startsWith("/api/v1/configmaps?") && path.includes("watch=true");
  if (isWatch && isExpired) {
    isExpired = false;
    const status = { kind: "Status", apiVersion: "v1", status: "Failure", reason: "Expired", code: 410 };
    response.writeHead(410, { "content-type": "application/json" }).end(JSON.stringify(status));
    return;
  }
  const headers = { accept: request.headers.accept ?? "", "content-type": request.headers["content-type"] ?? "" };
  const answer = await controlPlane.ask({ method, path, headers, body: await text(request) });
  response.writeHead(answer.statusCode!, { "content-type": answer.headers["content-type"] ?? "" }).flushHeaders();
  if (isWatch) watches.add(response);
  answer.on("data", (chunk) => (isWatch && losesEvents) || response.writableEnded || response.write(chunk));
  answer.on("end", () => response.end()).on("error", () => response.destroy());
});

async function finalizersOf(name: string): Promise<string> {
  const { metadata } = await controlPlane.get<KubeObject>(`${CONFIG_MAPS}/${name}`);
  return metadata.uid === undefined ? "gone" : `finalizers ${metadata.finalizers}`;
}

async function deleteTwice(name: string, isBroken: boolean): Promise<void> {
  const path = `${CONFIG_MAPS}/${name}`;
  await controlPlane.send("POST", CONFIG_MAPS, { metadata: { name, finalizers: ["example.com/hold"] } });
  const { uid } = (await controlPlane.get<KubeObject>(path)).metadata;
  // A dependent keeps the finalizer in place until the events can be cut off.
  const ownerReferences = [{ apiVersion: "v1", kind: "ConfigMap", name, uid, blockOwnerDeletion: true }];
  const secrets = "/api/v1/namespaces/default/secrets";
  await controlPlane.send("POST", secrets, { metadata: { name, ownerReferences, finalizers: ["example.com/hold"] } });
  await sleep(2000);
  await controlPlane.send("DELETE", `${path}?propagationPolicy=Foreground`);
  await sleep(2000);
  console.log(`${name}: while its dependent exists: ${await finalizersOf(name)}`);
  losesEvents = isBroken;
  await controlPlane.send("PATCH", `${secrets}/${name}`, { metadata: { finalizers: null } });
  await sleep(2000);
  console.log(`${name}: once its dependent is gone: ${await finalizersOf(name)}`);
  await controlPlane.send("DELETE", `${path}?propagationPolicy=Foreground`);
  [losesEvents, isExpired] = await sleep(1000, [false, isBroken]);
  for (const watch of isBroken ? watches : []) watch.end();
  await sleep(5000);
  await controlPlane.send("PATCH", path, { metadata: { "$deleteFromPrimitiveList/finalizers": ["example.com/hold"] } });
  await sleep(isBroken ? 60_000 : 2000);
  console.log(`${name}: after a second deletion, and without its own finalizer: ${await finalizersOf(name)}`);
}

try {
  await controlPlane.start();
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  const server = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  const kubeconfig = join(controlPlane.folder, "proxied");
  const parts = {
    clusters: [{ name: "proxy", cluster: { server } }],
    contexts: [{ name: "proxy", context: { cluster: "proxy" } }],
  };
  writeFileSync(kubeconfig, JSON.stringify({ apiVersion: "v1", kind: "Config", "current-context": "proxy", ...parts }));
  const options = { kubeconfig, controllers: "garbagecollector", "leader-elect": "false", "secure-port": "0" };
  const startCollector = (name: string) =>
    controlPlane.run("kube-controller-manager", { ...options, "kube-api-content-type": "application/json" }, name);
  startCollector("first");
  await sleep(15_000);
  await deleteTwice("watched", false);
  await deleteTwice("relisted", true);
  controlPlane.signal("first", "SIGKILL");
  startCollector("second");
  await sleep(15_000);
  console.log(`relisted: after a restart of the collector: ${await finalizersOf("relisted")}`);
} finally {
  proxy.close().closeAllConnections();
  await controlPlane.stop();
}
