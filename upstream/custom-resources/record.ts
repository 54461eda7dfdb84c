/**
 * Records the answers of a real API server. It dials the addresses that objects name, so give it only loopback:
 *
 *     unshare --net sh -c 'ip link set lo up; npx tsx upstream/custom-resources/record.ts BINARIES'
 */
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { json, text } from "node:stream/consumers";
import { setTimeout as after } from "node:timers/promises";
import { createTlsIdentity } from "../../src/kubernetes/serve/server/certificates.ts";
import { ControlPlane } from "../control-plane.ts";
import { digestOf } from "./probe.ts";
import { allProbes } from "./probes.ts";
import { convert } from "./stories.ts";

/** The server holds back creates for 2 s after a definition is established, and the finalizer looks every 5 s. */
const SETTLE_MS = 3000;
const RELEASE_MS = 8000;

const PATCHES: Readonly<Record<string, string>> = {
  merge: "application/merge-patch+json",
  json: "application/json-patch+json",
  apply: "application/apply-patch+yaml",
};

const { key, cert, ca } = await createTlsIdentity();
const webhook = createServer({ key, cert }, async (request, response) => {
  response.setHeader("content-type", "application/json").end(JSON.stringify(convert(await json(request))));
}).listen(0, "127.0.0.1");
await once(webhook, "listening");
const url = `https://127.0.0.1:${(webhook.address() as AddressInfo).port}/convert`;

const controlPlane = new ControlPlane(process.argv[2]!);
const lines: string[] = [];
try {
  await controlPlane.start();
  for (const probe of allProbes({ url, caBundle: btoa(ca) })) {
    const { name, method, path, body, settles } = probe;
    const headers = { "content-type": PATCHES[method] ?? "application/json", "user-agent": "test/1" };
    const sent = body === undefined ? {} : { body: JSON.stringify(body) };
    const ask = () => controlPlane.ask({ method: method in PATCHES ? "PATCH" : method, path, headers, ...sent });
    let response = await ask();
    // The first request for a resource starts its cache.
    while (response.statusCode === 429) {
      response.resume();
      response = await after(200).then(ask);
    }
    const answer = response.headers["content-type"]?.includes("json") ? await json(response) : await text(response);
    lines.push(`${JSON.stringify([name, digestOf(probe, response.statusCode!, response.headers.warning, answer)])}\n`);
    if (settles === true) await after(name.endsWith("release") ? RELEASE_MS : SETTLE_MS);
  }
} finally {
  webhook.close().closeAllConnections();
  await controlPlane.stop();
}
writeFileSync(new URL("answers.jsonl", import.meta.url), lines.join(""));
