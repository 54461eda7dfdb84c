/**
 * Records the answers in `properties/apiserver/recorded/tables` again: npx tsx upstream/api/dry-runs/record.ts BINARIES
 *
 * Run it in a network namespace that has only loopback, so that the server can dial no address that an object names.
 */
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as after } from "node:timers/promises";
import { resourceOfKind } from "../../../models/machinery/resources.ts";
import { merged } from "../../../properties/apiserver/kinds/evaluate.ts";
import type { Value } from "../../../properties/apiserver/kinds/shape.ts";
import { edited, withDefaults } from "../../../properties/apiserver/recorded/edits.ts";
import {
  defaultsOf,
  EXAMPLE_NAMESPACE,
  type RecordedKind,
  type Row,
  recordedKinds,
} from "../../../properties/apiserver/recorded/table.ts";
import { TABLES } from "../../../properties/apiserver/recorded/tables/index.ts";
import { ON } from "../../../src/kubernetes/serve/server/envtest/feature-gates.generated.ts";
import { ControlPlane, until } from "../../control-plane.ts";
import { answerOf, lineOf, recordedObject } from "./answers.ts";

/** The release that the models follow. An older server does not replace the answers that were read in its source. */
const MODELLED_RELEASE = "v1.36.";
/** How long the server's informers and controllers get to see a write. */
const SETTLE_MS = 300;

const binaries = process.argv[2]!;
const printed = (flag: string) => execFileSync(join(binaries, "kube-apiserver"), [flag], { encoding: "utf8" });
const version = printed("--version").trim().split(" ").at(-1)!;
const isModelled = version.startsWith(MODELLED_RELEASE);
const controlPlane = new ControlPlane(binaries);

/** Returns the flags that turn on, in an older server, the features that the modelled release has by default. */
function newerFeatures(): Readonly<Record<string, string>> {
  const help = printed("--help");
  const gates = ON.trim().split(/\s+/);
  const off = gates.filter((gate) => new RegExp(`:${gate}=.*default=false`).test(help));
  return {
    "feature-gates": off.map((gate) => `${gate}=true`).join(),
    "runtime-config": "admissionregistration.k8s.io/v1beta1=true",
  };
}

/** Sends a request about an object, or about its collection if the method is POST. */
async function send(method: "GET" | "POST" | "PATCH", object: Value, suffix = "", patch?: Value) {
  const { kind, metadata } = object;
  const isBeta = !isModelled && kind.startsWith("MutatingAdmissionPolicy");
  const apiVersion = isBeta ? `${object.apiVersion}beta1` : object.apiVersion;
  const path = [
    `/${apiVersion === "v1" ? "api" : "apis"}/${apiVersion}`,
    ...(metadata.namespace === undefined ? [] : [`namespaces/${metadata.namespace}`]),
    resourceOfKind(object.apiVersion, kind).name.split(".")[0],
    ...(method === "POST" ? [] : [metadata.name]),
  ].join("/");
  const response = await controlPlane.ask({
    method,
    path: path + suffix,
    headers: { "content-type": method === "PATCH" ? "application/merge-patch+json" : "application/json" },
    ...(method !== "GET" && { body: JSON.stringify(patch ?? { ...object, apiVersion }) }),
  });
  return { code: response.statusCode!, body: { ...JSON.parse(await text(response)), apiVersion: object.apiVersion } };
}

async function store(object: Value) {
  const response = await send("POST", object);
  if (response.code !== 201) throw new Error(`cannot store ${object.kind}: ${response.body.message}`);
  await after(SETTLE_MS);
  return response;
}

/** Returns the rows of a kind with the server's answers. */
async function record(kind: RecordedKind): Promise<readonly Row[]> {
  const { sample, definition } = kind;
  if (definition !== undefined) {
    await store(definition);
    await until(kind.resource, async () => (await send("POST", sample, "?dryRun=All")).code !== 404);
  }
  const rows: Row[] = [];
  let stored: Value;
  for (const row of kind.rows) {
    const [verb, request, , source] = row;
    if (source !== undefined && !isModelled) rows.push(row);
    else if (verb === "create" || verb === "store") {
      const object = edited(sample, request);
      const { code, body } = await (verb === "store" ? store(object) : send("POST", object, "?dryRun=All"));
      const asked = rows.length === 0 ? object : withDefaults(object, defaultsOf({ ...kind, rows }));
      rows.push([verb, request, answerOf(code, body, asked)]);
      if (verb === "store") stored = (await send("GET", object)).body;
    } else {
      const { code, body } = await send("PATCH", stored, `${verb === "status" ? "/status" : ""}?dryRun=All`, request);
      rows.push([verb, request, answerOf(code, body, merged(recordedObject(stored, stored), request))]);
    }
  }
  return rows;
}

const rows: Row[] = [];
try {
  await controlPlane.start({
    "allow-privileged": "true",
    // The clusters to which runs send these examples do not have these plugins.
    "disable-admission-plugins": "RuntimeClass,PodTopologyLabels",
    ...(!isModelled && newerFeatures()),
  });
  await store({ apiVersion: "v1", kind: "Namespace", metadata: { name: EXAMPLE_NAMESPACE } });
  // Nor do those clusters mount tokens, or require that a pod's account exists.
  for (const name of ["default", "a.b"]) {
    const metadata = { name, namespace: EXAMPLE_NAMESPACE };
    await store({ apiVersion: "v1", kind: "ServiceAccount", metadata, automountServiceAccountToken: false });
  }
  for (const kind of recordedKinds()) rows.push(...(await record(kind)));
} finally {
  await controlPlane.stop();
}

const read = rows.filter(([, , , source]) => source !== undefined).length;
console.log(`Recorded ${rows.length - read} answers of ${version}, and kept ${read} that were read in the source.`);
for (const name of Object.keys(TABLES)) {
  const file = new URL(`../../../properties/apiserver/recorded/tables/${name}.ts`, import.meta.url);
  const lines = readFileSync(file, "utf8").replace(/^\[.*$/gm, () => lineOf(rows.shift()!));
  writeFileSync(file, lines.replace(/kube-apiserver v\S+\d/, `kube-apiserver ${version}`));
}
