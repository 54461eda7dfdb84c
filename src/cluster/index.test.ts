import { expect, test } from "vitest";
import type { Node, Pod } from "../../models/machinery/kinds/index.ts";
import { isPodReady } from "../../models/machinery/pods.ts";
import { startCluster } from "./index.ts";

/** Whether a node is ready. */
const isReady = ({ status }: Node) => status?.conditions?.find(({ type }) => type === "Ready")?.status;

const WEB = {
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "web" },
  spec: {
    replicas: 2,
    selector: { matchLabels: { app: "web" } },
    template: { metadata: { labels: { app: "web" } }, spec: { containers: [{ name: "main", image: "app:v1" }] } },
  },
};

test("a cluster is started, scaled and broken in a few lines", () => {
  const cluster = startCluster({ masters: 1, nodes: 2, objects: [WEB] });
  const ready = () => cluster.objects<Pod>("pods").filter(isPodReady).length;
  expect(cluster.runUntil(() => ready() === 2, 60_000)).toBe(true);

  cluster.kubectl({ kind: "scale", resource: "deployments", name: "web", replicas: 5 });
  expect(cluster.runUntil(() => ready() === 5, 60_000)).toBe(true);

  cluster.world.kill("controller-manager-1");
  cluster.kubectl({ kind: "scale", resource: "deployments", name: "web", replicas: 6 });
  expect(cluster.runUntil(() => ready() === 6, 5000)).toBe(false);
  cluster.world.boot("controller-manager-1");
  expect(cluster.runUntil(() => ready() === 6, 60_000)).toBe(true);
});

test("programs of init containers and jobs end, even if their image also runs elsewhere", () => {
  const { spec } = WEB.spec.template;
  const initContainers = [{ name: "prepare", image: "app:v1" }];
  const template = { ...WEB.spec.template, spec: { ...spec, initContainers } };
  const job = {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name: "fill" },
    spec: { template: { spec: { ...spec, restartPolicy: "Never" } } },
  };
  const cluster = startCluster({ nodes: 1, objects: [{ ...WEB, spec: { ...WEB.spec, template } }, job] });
  const phases = () => cluster.objects<Pod>("pods").map(({ status }) => status?.phase);
  expect(cluster.runUntil(() => phases().toSorted().join() === "Running,Running,Succeeded", 60_000)).toBe(true);
});

test("the same calls give the same run", () => {
  const hash = () => {
    const cluster = startCluster({ nodes: 1, objects: [WEB] });
    cluster.run(20_000);
    return cluster.world.hash.digest();
  };
  expect(hash()).toBe(hash());
});

test("a command that does not fit is refused", () => {
  const cluster = startCluster({ nodes: 1 });
  expect(() => cluster.kubectl({ kind: "scale", resource: "deployments", name: "web", replicas: -1 })).toThrow(
    "replicas",
  );
  expect(() => cluster.kubectl({ kind: "scale", resource: "deployment", name: "web", replicas: 1 })).toThrow(
    "did you mean deployments?",
  );
});

test("an object that says too little is refused", () => {
  const { apiVersion: _, ...unversioned } = WEB;
  expect(() => startCluster({ objects: [WEB, unversioned] })).toThrow("system.objects[1].apiVersion: Expected text");
});

test("a copy goes on as the cluster would, and what happens to one does not touch the other", () => {
  const cluster = startCluster({ nodes: 2, objects: [WEB] });
  cluster.run(20_000);
  const [same, broken] = [cluster.copy(), cluster.copy()];
  broken.world.losePower(broken.world.resolveAll("node-1")[0]!.id, false);
  for (const one of [cluster, same, broken]) one.run(60_000);
  expect(same.world.hash.digest()).toBe(cluster.world.hash.digest());
  const nodes = (one: typeof cluster) => one.objects<Node>("nodes").map(isReady);
  expect([nodes(cluster), nodes(broken)]).toEqual([
    ["True", "True"],
    ["Unknown", "True"],
  ]);
});
