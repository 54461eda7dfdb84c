// Small operators without caches of their own, which MODE selects. The variable BUG plants a bug.
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

const { MODE, BUG, LOCK, PROBE, KUBERNETES_SERVICE_HOST } = process.env;
const token = readFileSync("/var/run/secrets/kubernetes.io/serviceaccount/token", "utf8");
const WIDGETS = "apis/example.com/v1/namespaces/default/widgets";
const JOBS = "apis/batch/v1/namespaces/default/jobs";
const PODS = "api/v1/namespaces/default/pods";
const CONFIG_MAPS = "api/v1/namespaces/default/configmaps";

// biome-ignore lint/suspicious/noExplicitAny: what the API sends
type Json = any;

function send(method: string, path: string, body?: object): Promise<Response> {
  const type =
    method === "PATCH" ? `application/${Array.isArray(body) ? "json" : "merge"}-patch+json` : "application/json";
  const headers = { authorization: `Bearer ${token}`, "content-type": type };
  return fetch(`https://${KUBERNETES_SERVICE_HOST}/${path}`, {
    method,
    headers,
    body: body ? JSON.stringify(body) : null,
  });
}

async function call(method: string, path: string, body?: object, tolerated?: number): Promise<Json> {
  const response = await send(method, path, body);
  const answer: Json = await response.json();
  if (response.ok || response.status === tolerated) return response.ok ? answer : null;
  throw new Error(answer.message);
}

const setStatus = ({ metadata }: Json, status: object) =>
  call("PATCH", `${WIDGETS}/${metadata.name}/status`, { status });

/** The names of the Jobs that this process has created. */
const started = new Set<string>();

/** Runs a Job. It stops one that is still running, and keeps one that has finished by itself. */
async function runJob(widget: Json): Promise<void> {
  if (widget.status?.phase) return sleep(3_600_000);
  const { name } = widget.metadata;
  const spec = { template: { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "task:1" }] } } };
  if (await call("POST", JOBS, { metadata: { name }, spec }, 409)) started.add(name);
  const { status } = await call("GET", `${JOBS}/${name}`);
  if (BUG === "forgets-job") {
    if (!status.succeeded) return;
    if (started.has(name)) await call("DELETE", `${JOBS}/${name}?propagationPolicy=Background`);
  } else if (!status.succeeded) {
    if (started.has(name)) await call("DELETE", `${JOBS}/${name}?propagationPolicy=Background`);
    else return;
  }
  await setStatus(widget, { phase: BUG === "fails-late" && status.succeeded ? "Failed" : "Done" });
}

/** Creates a ConfigMap every 100 s, and then records that in the status. */
async function tick(widget: Json): Promise<void> {
  const { name, creationTimestamp } = widget.metadata;
  const due = Math.floor((Date.now() - Date.parse(creationTimestamp)) / 100_000);
  if (due === (widget.status?.tick ?? 0)) return;
  const data = { replicas: String(widget.spec.replicas) };
  await call("POST", CONFIG_MAPS, { metadata: { name: `${name}-${due}` }, data }, BUG === "exists" ? 0 : 409);
  await setStatus(widget, { tick: due });
}

/** Keeps a pod, itself or through a StatefulSet, and makes it a follower if it is seen to be lost. */
async function failOver(widget: Json): Promise<void> {
  const { name } = widget.metadata;
  const role = widget.status?.role;
  // Some operators give the replacement the next serial number.
  const podName = `${name}-${process.env["SERIAL"] && role === "follower" ? 1 : 0}`;
  const pod = await call("GET", `${PODS}/${podName}`, undefined, 404);
  const isRunning = pod?.status.phase === "Running" && !pod.metadata.deletionTimestamp;
  if (isRunning) return role ?? setStatus(widget, { role: "leader" });
  // The pod stops slowly enough for a poll to notice.
  const spec = { containers: [{ name: "main", image: "store:1", lifecycle: { preStop: { sleep: { seconds: 6 } } } }] };
  const metadata = { name };
  const labels = { app: name };
  const set = { metadata, spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } } };
  if (role === "leader" && (BUG !== "tries-once" || !handled.has(name))) {
    handled.add(name);
    await call("POST", CONFIG_MAPS, { metadata: { name: "failover" } }, 409);
    await setStatus(widget, { role: "follower" });
  }
  if (MODE === "set") await call("POST", "apis/apps/v1/namespaces/default/statefulsets", set, 409);
  else if (pod === null) await call("POST", PODS, { metadata: { name: podName }, spec });
}

/** Gives each widget the next free number. With BUG=singleton, all widgets share one ConfigMap. */
async function allocate({ metadata: { name } }: Json): Promise<void> {
  const taken = (await call("GET", `${CONFIG_MAPS}?labelSelector=number`)).items;
  const number = String(BUG === "counts-in-memory" ? handled.size : taken.length);
  const metadata = { name: BUG === "singleton" ? "shared" : name, labels: { number } };
  if (taken.some((one: Json) => one.metadata.name === metadata.name)) return;
  if (BUG === "exists") await call("POST", CONFIG_MAPS, { metadata: { name: "lock" } });
  if (await call("POST", CONFIG_MAPS, { metadata }, 500)) handled.add(name);
}

const nodes = new Map<string, Json>();
const handled = new Set<string>();

async function watchNodes(): Promise<never> {
  for (; ; await sleep(500)) {
    try {
      const { items, metadata } = await call("GET", "api/v1/nodes");
      nodes.clear();
      for (const node of items) nodes.set(node.metadata.name, node);
      const { body } = await send("GET", `api/v1/nodes?watch=1&resourceVersion=${metadata.resourceVersion}`);
      let text = "";
      for await (const part of body!) {
        const lines = (text + Buffer.from(part)).split("\n");
        text = lines.pop()!;
        for (const { type, object } of lines.map((line) => JSON.parse(line))) {
          if (type === "DELETED") nodes.delete(object.metadata.name);
          else if (type !== "ERROR") nodes.set(object.metadata.name, object);
        }
      }
    } catch {}
  }
}

/** Gives each node a taint for the widget. */
async function taintNodes(widget: Json): Promise<void> {
  const key = `example.com/${widget.metadata.name}`;
  for (const { metadata, spec } of nodes.values()) {
    const { taints = [] } = spec;
    if (taints.some((one: Json) => one.key === key) || handled.has(key + metadata.name)) continue;
    if (BUG === "no-retry") handled.add(key + metadata.name);
    const lock = BUG === "no-lock" ? {} : { resourceVersion: metadata.resourceVersion };
    const patch = { metadata: lock, spec: { taints: [...taints, { key, effect: "PreferNoSchedule" }] } };
    const operations = [
      { op: LOCK, path: "/metadata/resourceVersion", value: metadata.resourceVersion },
      { op: "add", path: "/spec/taints", value: patch.spec.taints },
    ];
    await call("PATCH", `api/v1/nodes/${metadata.name}`, LOCK === undefined ? patch : operations);
  }
}

if (PROBE) await call("GET", PROBE, undefined, 403);
if (MODE === "nodes") watchNodes();
const reconcile = { allocate, nodes: taintNodes, job: runJob, pod: failOver, set: failOver }[MODE!] ?? tick;
for (; ; await sleep(MODE === "job" ? 1000 : MODE === "nodes" ? 2000 : 5000)) {
  try {
    for (const widget of (await call("GET", WIDGETS)).items) await reconcile(widget);
  } catch (error) {
    console.log(`reconcile error: ${(error as Error).message}`);
  }
}
