import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import * as k8s from "@kubernetes/client-node";
import { afterAll, beforeAll, expect, test } from "vitest";
import { apiServer, apiServerConfig } from "../../../../models/apiserver/index.ts";
import { ServerWorld } from "../../../../models/apiserver/testing/world.ts";
import { listRequest } from "../../../../models/machinery/client/requests.ts";
import { raftRules } from "../../../../models/raft/index.ts";
import { storeMember } from "../../../../models/store/index.ts";
import { testConfig } from "../../../../models/store/testing/cluster.ts";
import { createApiListener, customResources } from "./index.ts";

// biome-ignore lint/suspicious/noExplicitAny: answers are looked at as they come
type Loose = any;

// The official client, over real sockets, in front of an API server of the models.

const world = new ServerWorld();
world.start("m1", storeMember(raftRules), testConfig("m1", ["m1"], { watchWindow: 1000 }));
function startServer() {
  world.start("a", apiServer, apiServerConfig("a", ["m1"]));
  world.advance(5_000_000);
}
startServer();

/** Gives each watch what is new. */
const feeds = new Set<() => void>();
function tell() {
  for (const feed of feeds) feed();
}

const server = createServer(
  createApiListener({
    call(_http, request, answer) {
      answer(world.call("a", request));
      tell();
    },
    watch(_http, request, watcher) {
      const seen = world.watch("a", request);
      let told = 0;
      const feed = () => {
        const events = seen.events.slice(told);
        told = seen.events.length;
        if (events.length > 0) watcher.events(events);
        if (seen.end === undefined) return;
        feeds.delete(feed);
        watcher.ended(seen.end);
      };
      feeds.add(feed);
      if (seen.end === undefined) watcher.opened();
      feed();
      return () => void feeds.delete(feed);
    },
    wallUs: () => 0,
    custom() {
      const definitions = world.call("a", listRequest("customresourcedefinitions.apiextensions.k8s.io"));
      return definitions.kind === "list" ? customResources(definitions.items) : [];
    },
  }),
);
const config = new k8s.KubeConfig();

beforeAll(async () => {
  await new Promise<void>((done) => void server.listen(0, "127.0.0.1", done));
  const { port } = server.address() as AddressInfo;
  config.loadFromClusterAndUser(
    { name: "simulated", server: `http://127.0.0.1:${port}`, skipTLSVerify: true },
    { name: "admin" },
  );
});
afterAll(() => {
  server.close();
  server.closeAllConnections();
});

const namespace = "default";
const deployment = (name: string) => ({
  metadata: { name },
  spec: {
    replicas: 2,
    selector: { matchLabels: { app: name } },
    template: { metadata: { labels: { app: name } }, spec: { containers: [{ name: "main", image: "app:v1" }] } },
  },
});
const failure = (promise: Promise<unknown>) =>
  promise.then(
    () => null,
    ({ code, body }) => ({ code, ...JSON.parse(body) }),
  );

test("objects are created, read, listed, replaced, patched and deleted", async () => {
  const apps: Loose = config.makeApiClient(k8s.AppsV1Api);
  const created = await apps.createNamespacedDeployment({ namespace, body: deployment("web") });
  expect(created.metadata).toMatchObject({ name: "web", namespace, generation: 1 });
  expect(created.metadata.creationTimestamp).toBeInstanceOf(Date);
  const replaced = await apps.replaceNamespacedDeployment({
    name: "web",
    namespace,
    body: { ...created, spec: { ...created.spec, replicas: 3 } },
  });
  expect(replaced.spec.replicas).toBe(3);
  expect(replaced.metadata.creationTimestamp).toEqual(created.metadata.creationTimestamp);
  const patch = (body: unknown, strategy: string) =>
    apps.patchNamespacedDeployment({ name: "web", namespace, body }, k8s.setHeaderOptions("Content-Type", strategy));
  expect(
    (await patch([{ op: "replace", path: "/spec/replicas", value: 4 }], k8s.PatchStrategy.JsonPatch)).spec.replicas,
  ).toBe(4);
  expect((await patch({ spec: { replicas: 5 } }, k8s.PatchStrategy.MergePatch)).spec.replicas).toBe(5);
  const containers = [{ name: "main", image: "app:v2" }];
  const strategic = await patch(
    { spec: { template: { spec: { containers } } } },
    k8s.PatchStrategy.StrategicMergePatch,
  );
  expect(strategic.spec.template.spec.containers[0]).toMatchObject({
    image: "app:v2",
    imagePullPolicy: "IfNotPresent",
  });
  expect((await apps.readNamespacedDeploymentScale({ name: "web", namespace })).spec).toEqual({ replicas: 5 });
  const list = await apps.listDeploymentForAllNamespaces({ labelSelector: "none=of-them" });
  expect([list.kind, list.apiVersion, list.items]).toEqual(["DeploymentList", "apps/v1", []]);
  const [item] = (await apps.listNamespacedDeployment({ namespace })).items;
  // As the real API server, a list does not repeat the kind.
  expect([item.metadata.name, item.kind]).toEqual(["web", undefined]);
  await apps.deleteNamespacedDeployment({ name: "web", namespace, propagationPolicy: "Background" });
  expect(await failure(apps.readNamespacedDeployment({ name: "web", namespace }))).toMatchObject({
    code: 404,
    kind: "Status",
    reason: "NotFound",
    message: 'deployments.apps "web" not found',
    details: { name: "web", group: "apps", kind: "deployments" },
  });
});

test("a dry run changes nothing", async () => {
  const core: Loose = config.makeApiClient(k8s.CoreV1Api);
  const body = { metadata: { name: "dry" } };
  const made = await core.createNamespacedConfigMap({ namespace, body, dryRun: "All" });
  expect(made.metadata.uid).toBeDefined();
  expect((await failure(core.readNamespacedConfigMap({ namespace, name: "dry" }))).code).toBe(404);
  await core.createNamespacedConfigMap({ namespace, body });
  await core.deleteNamespacedConfigMap({ namespace, name: "dry", dryRun: "All" });
  expect((await core.readNamespacedConfigMap({ namespace, name: "dry" })).metadata.name).toBe("dry");
});

test("long lists come in pages, and names are generated", async () => {
  const core: Loose = config.makeApiClient(k8s.CoreV1Api);
  for (let i = 0; i < 5; i++)
    await core.createNamespacedSecret({ namespace, body: { metadata: { generateName: "page-" } } });
  const first = await core.listNamespacedSecret({ namespace, limit: 3 });
  expect([first.items.length, first.metadata.remainingItemCount]).toEqual([3, 2]);
  const second = await core.listNamespacedSecret({ namespace, limit: 3, _continue: first.metadata._continue });
  expect([second.items.length, second.metadata._continue]).toEqual([2, undefined]);
  expect(first.items[0].metadata.name).toMatch(/^page-[a-z0-9]{5}$/);
});

test("what the API refuses has its code, its reason and the API's words", async () => {
  const core: Loose = config.makeApiClient(k8s.CoreV1Api);
  const body = { metadata: { name: "a", resourceVersion: "1" }, data: {} };
  await core.createNamespacedConfigMap({ namespace, body: { metadata: { name: "a" } } });
  expect(await failure(core.replaceNamespacedConfigMap({ namespace, name: "a", body }))).toMatchObject({
    code: 409,
    reason: "Conflict",
  });
  const pod = { metadata: { name: "A b" }, spec: { containers: [] } };
  expect(await failure(core.createNamespacedPod({ namespace, body: pod }))).toMatchObject({
    code: 422,
    reason: "Invalid",
    message: expect.stringMatching(/^Pod "A b" is invalid: \[metadata.name: .*, spec.containers: Required value\]$/),
  });
  expect(await failure(core.readNamespacedPodLog({ namespace, name: "a" }))).toMatchObject({
    code: 404,
    message: 'pods "a" not found',
  });
});

test("an informer follows the objects of its namespace", async () => {
  const core: Loose = config.makeApiClient(k8s.CoreV1Api);
  const list = () => core.listNamespacedService({ namespace });
  const informer: Loose = k8s.makeInformer(config, `/api/v1/namespaces/${namespace}/services`, list);
  const told: string[] = [];
  for (const verb of ["add", "update", "delete"] as const)
    informer.on(
      verb,
      ({ metadata: { name, labels } }: Loose) => void told.push(`${verb} ${name} ${labels?.note ?? ""}`.trim()),
    );
  await informer.start();
  const body = { metadata: { name: "s" }, spec: { ports: [{ port: 80 }] } };
  const made = await core.createNamespacedService({ namespace, body });
  await core.replaceNamespacedService({
    namespace,
    name: "s",
    body: { ...made, metadata: { ...made.metadata, labels: { note: "b" } } },
  });
  await core.deleteNamespacedService({ namespace, name: "s" });
  await expect.poll(() => told).toEqual(["add s", "update s b", "delete s b"]);
  await informer.stop();
});

test("a watch from a version that is gone gets an error as its first event", async () => {
  // A server has no events from before its start.
  world.stop("a");
  startServer();
  const events: unknown[] = [];
  await new Promise((done) =>
    new k8s.Watch(config).watch(
      "/api/v1/pods",
      { resourceVersion: "1" },
      (type, { code, reason }) => void events.push([type, code, reason]),
      done,
    ),
  );
  expect(events).toEqual([["ERROR", 410, "Expired"]]);
});

test("custom resources are found by their kind, once they are defined", async () => {
  const objects: Loose = k8s.KubernetesObjectApi.makeApiClient(config);
  const widget = {
    apiVersion: "example.com/v1",
    kind: "Widget",
    metadata: { name: "w", namespace },
    spec: { size: 1 },
  };
  await expect(objects.create(widget)).rejects.toThrow();
  const part = (name: string, type: string) => ({ type: "object", properties: { [name]: { type } } });
  const free = { type: "object", properties: { spec: part("size", "integer"), status: part("ready", "boolean") } };
  await objects.create({
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "widgets.example.com" },
    spec: {
      group: "example.com",
      scope: "Namespaced",
      names: { plural: "widgets", kind: "Widget" },
      versions: [
        { name: "v1", served: true, storage: true, subresources: { status: {} }, schema: { openAPIV3Schema: free } },
      ],
    },
  });
  expect((await objects.create(widget)).metadata.uid).toBeDefined();
  const custom: Loose = config.makeApiClient(k8s.CustomObjectsApi);
  const at = { group: "example.com", version: "v1", namespace, plural: "widgets" };
  const list = await custom.listNamespacedCustomObject(at);
  expect([list.kind, list.items[0].kind, list.items[0].spec]).toEqual(["WidgetList", "Widget", { size: 1 }]);
  const status = { ...list.items[0], status: { ready: true } };
  const told = await custom.replaceNamespacedCustomObjectStatus({ ...at, name: "w", body: status });
  expect(told.status).toEqual({ ready: true });
});
