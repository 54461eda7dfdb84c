import { writeFileSync } from "node:fs";
import { text } from "node:stream/consumers";
import { setTimeout as after } from "node:timers/promises";
import { ControlPlane } from "../control-plane.ts";
import { allSteps } from "./requests.ts";
import { type Loose, lineOf } from "./steps.ts";

const PATCHES: Readonly<Record<string, string>> = {
  merge: "application/merge-patch+json",
  json: "application/json-patch+json",
  apply: "application/apply-patch+yaml",
};

/** How long the server's informers get to see a write. */
const INFORMER_MS = 250;

/** Allows privileged containers, as kubeadm and envtest do. */
class PrivilegedControlPlane extends ControlPlane {
  override run(program: string, options: Readonly<Record<string, string>>): void {
    super.run(program, program === "kube-apiserver" ? { ...options, "allow-privileged": "true" } : options);
  }
}

/**
 * Records the answers of a real API server: npx tsx upstream/security/record.ts BINARIES
 *
 * Run it in a network namespace that has only loopback, so that the server can dial no address that an object names.
 */
const controlPlane = new PrivilegedControlPlane(process.argv[2]!);
const lines: string[] = [];
try {
  await controlPlane.start();
  const steps = allSteps();
  let body: Loose;
  for (let next = steps.next(); next.done !== true; next = steps.next(body)) {
    const { method, path, headers, body: sent } = next.value;
    const response = await controlPlane.ask({
      method: method in PATCHES ? "PATCH" : method,
      path,
      headers: { "content-type": PATCHES[method] ?? "application/json", ...headers } as Record<string, string>,
      ...(sent === undefined ? {} : { body: JSON.stringify(sent) }),
    });
    const { statusCode: status = 0, headers: got } = response;
    const content = await text(response);
    body = got["content-type"]?.startsWith("application/json") ? JSON.parse(content) : content;
    lines.push(lineOf(next.value, status, String(got["warning"] ?? ""), body));
    if (method !== "GET" && status < 400 && !/dryRun|reviews$/.test(path)) await after(INFORMER_MS);
  }
} finally {
  await controlPlane.stop();
}
writeFileSync(new URL("answers.jsonl", import.meta.url), `${lines.join("\n")}\n`);
