/** Public bugs of operators, each as the few requests that make it up. They need the faults to do as they say. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, expect, test, vi } from "vitest";
import type { WatchEvent } from "../../../../models/machinery/api.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { runScenario } from "../../../engine/harness/run/run.ts";
import { readRecording } from "../server/recording.ts";
import { startServing } from "../server/serving.ts";
import { servedSuite } from "../suite.ts";
import { controlObject } from "../testing.ts";

vi.setConfig({ testTimeout: 30_000 });

const directory = mkdtempSync(join(tmpdir(), "seatrial-faults-"));
const record = join(directory, "served.json");
const options = { kubeconfig: join(directory, "kubeconfig"), record, port: 0, speed: "ahead" } as const;
const served = await startServing(
  options,
  () => () => {},
  () => {},
);
const ticking = served.ticker.beats();
afterAll(async () => {
  served.ticker.stop();
  await ticking;
  await served.close();
  rmSync(directory, { recursive: true });
});

const SERVER = served.pageUrl.replace(/\/page$/, "");
const CORE = "/api/v1/namespaces/default";
const FAULTS = "/apis/seatrial.io/v1/faults";

// biome-ignore lint/suspicious/noExplicitAny: any answer of the API
type Answer = any;

/** The body of an answer. Null: the connection broke. */
async function ask(method: string, path: string, body?: object, headers: object = {}): Promise<Answer> {
  const type = method !== "PATCH" ? "json" : Array.isArray(body) ? "json-patch+json" : "merge-patch+json";
  const init = { method, headers: { "content-type": `application/${type}`, ...headers }, body: JSON.stringify(body) };
  return fetch(SERVER + path, init).then(
    (response) => response.json(),
    () => null,
  );
}

const until = <T>(check: () => T | Promise<T>) => vi.waitFor(check, { timeout: 20_000, interval: 20 });
const inject = (name: string, spec: object) => ask("POST", FAULTS, controlObject("Fault", name, spec));
const statusOf = async (name: string) => (await ask("GET", `${FAULTS}/${name}`))?.status;
const isBack = () => until(async () => expect(await ask("GET", `${CORE}/pods`)).toHaveProperty("items"));
const pod = (metadata: object) => ({ metadata, spec: { containers: [{ name: "main", image: "app:1" }] } });

/** Lists and watches as client-go's reflector does: first any cached state, and the latest after a watch has expired. */
async function informer(path: string) {
  const cache = new Map<string, KubeObject>();
  const seen: KubeObject[] = [];
  const stop = new AbortController();
  const list = async (version: string) => {
    const { items, metadata } = await ask("GET", `${path}&resourceVersion=${version}`);
    cache.clear();
    for (const item of items) cache.set(item.metadata.name, item);
    seen.push(...items);
    return fetch(`${SERVER}${path}&watch=1&resourceVersion=${metadata.resourceVersion}`, stop);
  };
  const follow = async ({ body }: Response): Promise<void> => {
    for await (const line of createInterface(Readable.fromWeb(body as never).on("error", () => {}))) {
      const { type, object } = JSON.parse(line) as WatchEvent | { type: "ERROR"; object: never };
      if (type === "ERROR") return follow(await list(""));
      if (type === "DELETED") cache.delete(object.metadata.name);
      else cache.set(object.metadata.name, object);
      seen.push(object);
    }
  };
  follow(await list("0")).catch(() => {});
  return { cache, seen, stop: () => stop.abort() };
}

test("dask-kubernetes#976: after a lost answer, the retry finds its service, and skips the workers", async () => {
  await inject("lost-answer", { apiServerCrash: { during: "create", resource: "svc", restartSeconds: 0.1 } });
  const reconcile = async () => {
    const service = await ask("POST", `${CORE}/services`, {
      metadata: { name: "dask" },
      spec: { ports: [{ port: 1 }] },
    });
    if (service?.kind === "Service") await ask("POST", `${CORE}/pods`, pod({ name: "worker" }));
    return service?.reason;
  };
  expect(await reconcile()).toBeUndefined();
  await isBack();
  expect(await reconcile()).toBe("AlreadyExists");
  expect(await ask("GET", `${CORE}/pods/worker`)).toMatchObject({ reason: "NotFound" });
});

test("rabbitmq/cluster-operator#782: a crash between two writes loses the second one for ever", async () => {
  const sized = (storage: string) => ({ spec: { resources: { requests: { storage } } } });
  const claim = `${CORE}/persistentvolumeclaims`;
  await ask("POST", `${CORE}/configmaps`, { metadata: { name: "applied" }, data: { size: "1Gi" } });
  await ask("POST", claim, {
    metadata: { name: "data" },
    spec: { ...sized("1Gi").spec, accessModes: ["ReadWriteOnce"] },
  });
  await inject("lost-write", { apiServerCrash: { resource: "pvc", written: false, restartSeconds: 0.1 } });
  const reconcile = async () => {
    if ((await ask("GET", `${CORE}/configmaps/applied`)).data.size === "2Gi") return "up to date";
    await ask("PATCH", `${CORE}/configmaps/applied`, { data: { size: "2Gi" } });
    return ask("PATCH", `${claim}/data`, sized("2Gi"));
  };
  expect(await reconcile()).toBeNull();
  await isBack();
  expect(await reconcile()).toBe("up to date");
  expect(await ask("GET", `${claim}/data`)).toMatchObject(sized("1Gi"));
});

test("kuberay#715: an operator that counts pods in its cache creates too many, for as long as watches lag", async () => {
  const { cache, stop } = await informer(`${CORE}/pods?labelSelector=ray`);
  await inject("lag", { watchLag: { resource: "Pod", seconds: 0.8 } });
  const from = performance.now();
  for (const _reconcile of [1, 2])
    for (let i = cache.size; i < 3; i++)
      await ask("POST", `${CORE}/pods`, pod({ generateName: "ray-", labels: { ray: "" } }));
  await until(() => expect(cache.size).toBe(6));
  expect(performance.now() - from).toBeGreaterThan(800);
  expect((await statusOf("lag")).message).toMatch(/^it has delayed \d+ events$/);
  await ask("DELETE", `${FAULTS}/lag`);
  stop();
});

test("cassandra-operator#398: an operator that cleans up when it sees a pod terminating misses the deletion", async () => {
  const { cache, seen, stop } = await informer(`${CORE}/pods?labelSelector=cassandra`);
  const seesTerminating = async (name: string) => {
    await ask("POST", `${CORE}/pods`, pod({ name, labels: { cassandra: "" } }));
    await until(() => expect(cache.get(name)).toMatchObject({ status: { phase: "Running" } }));
    await ask("DELETE", `${CORE}/pods/${name}`);
    await until(() => expect(cache.has(name)).toBe(false));
    return seen.some(({ metadata }) => metadata.name === name && metadata.deletionTimestamp !== undefined);
  };
  await inject("gap", { watchGap: { resource: "po", when: "terminating", name: "missed" } });
  expect(await statusOf("gap")).toMatchObject({ phase: "Waiting" });
  expect([await seesTerminating("noticed"), await seesTerminating("missed")]).toEqual([true, false]);
  const message = expect.stringMatching(/^since pods\/missed was terminating, watches have missed \d+ events$/);
  await until(async () => expect(await statusOf("gap")).toMatchObject({ phase: "Over", message }));
  stop();
});

test("cass-operator#412: a restarted operator sees its object terminating, although a new one has its name", async () => {
  const all = `${CORE}/configmaps`;
  const one = `${CORE}/configmaps/datacenter`;
  const datacenter = { metadata: { name: "datacenter", finalizers: ["example.com/delete-claims"] } };
  const before = await informer(`${all}?`);
  await inject("stale", { staleApiServer: { resource: "cm", when: "terminating" } });
  const old = await ask("POST", all, datacenter);
  await ask("DELETE", one);
  await ask("PATCH", one, { metadata: { finalizers: null } });
  const { metadata } = await ask("POST", all, datacenter);
  await until(() => expect(before.cache.get("datacenter")?.metadata.uid).toBe(metadata.uid));
  before.stop();
  const restarted = await informer(`${all}?`);
  await sleep(100);
  const terminating = { uid: old.metadata.uid, deletionTimestamp: expect.any(String) };
  expect(restarted.cache.get("datacenter")?.metadata).toMatchObject(terminating);
  expect((await ask("GET", `${all}?fieldSelector=metadata.name=datacenter`)).items).toMatchObject([{ metadata }]);
  const message = /2 reads got the older state; 1 named no resourceVersion/;
  await until(async () => expect((await statusOf("stale")).message).toMatch(message));
  await ask("DELETE", `${FAULTS}/stale`);
  await until(() => expect(restarted.cache.get("datacenter")?.metadata.uid).toBe(metadata.uid));
  restarted.stop();
});

test("dask-kubernetes#916: an operator with its own service account may not do what its Role lacks", async () => {
  const rbac = "/apis/rbac.authorization.k8s.io/v1/namespaces/default";
  const metadata = { name: "operator" };
  await ask("POST", `${CORE}/serviceaccounts`, { metadata });
  await ask("POST", `${rbac}/roles`, { metadata, rules: [{ apiGroups: [""], resources: ["pods"], verbs: ["list"] }] });
  const subjects = [{ kind: "ServiceAccount", name: "operator", namespace: "default" }];
  await ask("POST", `${rbac}/rolebindings`, { metadata, subjects, roleRef: { kind: "Role", name: "operator" } });
  const { token } = (await ask("POST", `${CORE}/serviceaccounts/operator/token`, { spec: {} })).status;
  const headers = { authorization: `Bearer ${token}` };
  const list = async (resource: string) => (await fetch(new URL(`${CORE}/${resource}`, SERVER), { headers })).status;
  await until(async () => expect([await list("pods"), await list("services")]).toEqual([200, 403]));
});

test("every write that names its version gets its conflict, and a Fault says why another gets none", async () => {
  const path = `${CORE}/configmaps/contended`;
  await ask("POST", `${CORE}/configmaps`, { metadata: { name: "contended" } });
  const writes: ((object: Answer) => Promise<Answer>)[] = [
    (object) => ask("PUT", path, object),
    (object) => ask("PUT", path, object),
    ({ metadata: { resourceVersion } }) => ask("PATCH", path, { metadata: { resourceVersion } }),
    ({ metadata: { resourceVersion } }) => ask("DELETE", path, { preconditions: { resourceVersion } }),
  ];
  for (const write of writes) {
    await inject("conflict", { conflicts: { resource: "configmap" } });
    await ask("PATCH", path, { data: { a: "b" } });
    const message =
      "it has affected no request yet; the patch of contended named no resourceVersion, so it could not conflict";
    await until(async () => expect(await statusOf("conflict")).toMatchObject({ phase: "Active", message }));
    expect(await write(await ask("GET", path))).toMatchObject({ reason: "Conflict" });
    await ask("DELETE", `${FAULTS}/conflict`);
  }
});

test("a Fault takes the name of a resource with its group", async () => {
  const leases = "/apis/coordination.k8s.io/v1/namespaces/default/leases";
  const lease = await ask("POST", leases, { metadata: { name: "grouped" } });
  await inject("grouped", { conflicts: { resource: "leases.coordination.k8s.io" } });
  expect(await ask("PUT", `${leases}/grouped`, lease)).toMatchObject({ reason: "Conflict" });
});

test("a Fault for a custom resource begins when that is defined", async () => {
  await inject("early", { conflicts: { resource: "widgets" } });
  expect(await statusOf("early")).toMatchObject({ phase: "Refused", message: expect.stringContaining("widgets") });
  const versions = [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }];
  const spec = { group: "example.com", scope: "Cluster", names: { kind: "Widget", plural: "widgets" }, versions };
  await ask("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
    metadata: { name: "widgets.example.com" },
    spec,
  });
  await until(async () => expect(await statusOf("early")).toMatchObject({ phase: "Active" }));
  const widget = await ask("POST", "/apis/example.com/v1/widgets", {
    apiVersion: "example.com/v1",
    kind: "Widget",
    metadata: { name: "w" },
  });
  expect(await ask("PUT", "/apis/example.com/v1/widgets/w", widget)).toMatchObject({ reason: "Conflict" });
});

test("the recording has a write once its client has the answer, replays without an end, and names its faults", async () => {
  await ask("POST", `${CORE}/configmaps`, { metadata: { name: "the-last-write" } });
  expect(readFileSync(record, "utf8")).toContain("the-last-write");
  const { verdict, faultCounts, remarks } = runScenario(
    servedSuite,
    readRecording(record, () => {}).decode(servedSuite.schema),
  );
  expect(verdict).toEqual({ kind: "holds" });
  expect(faultCounts).toMatchObject({ kill: 2, watchLag: 1, watchGap: 1, staleApiServer: 1 });
  expect(remarks?.[0]).toMatch(/^the Fault lost-answer took effect after .*: apiServerCrash \{/);
});
