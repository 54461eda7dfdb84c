import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { displayName } from "../../cluster/driver/names.ts";
import { podsOf } from "../../cluster/driver/workloads.ts";
import { parseIncidentNames } from "../incidents.ts";
import { applyManifests, planExperiments } from "../index.ts";
import { checkInputOf } from "./load.ts";

function installed(text: string, namespace?: string) {
  const input = checkInputOf([{ path: "all.yaml", text }], namespace);
  return { input, steady: applyManifests(input.manifests, input.nodes) };
}

describe("what charts hold", () => {
  const text = readFileSync(new URL("./testdata/chart.yaml", import.meta.url), "utf8");
  const { input, steady } = installed(text);
  const { loaded, findings } = input.withOwnKinds({ loaded: steady.loaded, findings: steady.findings });

  test("runs, and warns only of the hook that has the labels of a Service", () => {
    expect(loaded.filter(({ state }) => state === "refused" || state === "not started")).toEqual([]);
    expect(findings.filter(({ severity }) => severity !== "note")).toMatchObject([
      { id: "selects-other-pods", key: "Job default/migrate-hook" },
    ]);
    const counts = ["web", "api"].map(
      (name) => podsOf(steady.trial, { kind: "Deployment", namespace: "default", name }).length,
    );
    expect(counts).toEqual([2, 1]);
    expect(steady.trial.objects("jobs")).toEqual([]);
  });

  test("names what is left out, and what is taken for granted", () => {
    const idle = loaded.filter(({ state, kind }) => state === "not simulated" && ["Pod", "Deployment"].includes(kind));
    expect(idle.map(displayName)).toEqual(["Pod default/web-test", "Deployment default/api"]);
    expect(loaded.filter(({ hasPods }) => hasPods).map(displayName)).toEqual([
      "Cluster data/orders",
      "Service data/hello",
    ]);
    expect(findings.map((one) => `${one.id} ${displayName(one)}`)).toEqual(
      expect.arrayContaining([
        "taken-to-exist PersistentVolumeClaim default/uploads",
        "taken-to-exist PriorityClass important",
        "taken-to-exist Secret default/filled-later",
        "nodes-taken-to-exist DaemonSet kube-system/agent",
        "field-not-simulated Rollout default/api",
        "not-measured Service default/db-primary",
      ]),
    );
  });

  test("a Rollout and its route have figures, and lines of their own", () => {
    const experiments = planExperiments(steady, input.manifests, parseIncidentNames(["rollout"]));
    const result = input.withOwnKinds(experiments.find(({ target }) => target.endsWith("/api"))!.tryOut());
    expect(result.target).toBe("Rollout default/api");
    const down = result.services.filter(({ outageSeconds }) => outageSeconds > 0);
    expect(down.map(({ kind, name }) => [kind, name])).toEqual([
      [undefined, "api"],
      ["GRPCRoute", "api"],
    ]);
    expect(result.services).toContainEqual(expect.objectContaining({ kind: "HTTPRoute", namespace: "edge" }));
    const lineAt = (field: string) =>
      text.split("\n")[input.locate({ kind: "Deployment", namespace: "default", name: "api" }, field)!.line - 1];
    expect(lineAt("spec.strategy.rollingUpdate.maxUnavailable")).toContain("canary");
    expect(lineAt("spec.template.spec.containers[0]")).toContain("image: api");
  });
});

describe("a dump", () => {
  const spec = { containers: [{ name: "main", image: "main:1" }] };
  const owned = (kind: string, name: string, apiVersion = "apps/v1") => ({
    ownerReferences: [{ apiVersion, kind, name, uid: "1", controller: true }],
  });
  const workload = (kind: string, name: string, replicas: number, metadata = {}) => ({
    apiVersion: "apps/v1",
    kind,
    metadata: { name, uid: "1", ...metadata },
    spec: {
      replicas,
      selector: { matchLabels: { app: name } },
      template: { metadata: { labels: { app: name } }, spec },
    },
  });
  const pod = (name: string, nodeName: string, metadata: object, phase = "Running") => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, ...metadata },
    spec: { ...spec, nodeName },
    status: { phase },
  });
  const ofWeb = { ...owned("ReplicaSet", "web-5c7d"), labels: { "pod-template-hash": "5c7d" } };
  const items = [
    workload("Deployment", "web", 3),
    ...["a", "b", "c"].map((name) => pod(`web-5c7d-${name}`, "n1", ofWeb)),
    { apiVersion: "monitoring.coreos.com/v1", kind: "Prometheus", metadata: { name: "main" } },
    workload("StatefulSet", "main", 3, owned("Prometheus", "main", "monitoring.coreos.com/v1")),
    ...["n2", "n2", "n1"].map((node, i) => pod(`main-${i}`, node, owned("StatefulSet", "main"))),
    pod("db-1", "n1", owned("Cluster", "db", "postgresql.cnpg.io/v1")),
    pod("debug", "n1", {}, "Failed"),
  ];

  test("keeps its pods on their nodes, and leaves out those that have finished or lack their controller", () => {
    const { steady } = installed(JSON.stringify({ apiVersion: "v1", kind: "List", items }), "shop");
    const nodes = steady.placed.map((name) =>
      podsOf(steady.trial, name)
        .map(({ spec }) => spec.nodeName)
        .sort(),
    );
    expect(nodes).toEqual([
      ["n1", "n1", "n1"],
      ["n1", "n2", "n2"],
    ]);
    expect(steady.loaded.map((one) => [displayName(one), one.state, one.hasPods])).toEqual([
      ["Deployment shop/web", "running", undefined],
      ["StatefulSet shop/main", "running", undefined],
      ["Prometheus shop/main", "not simulated", true],
      ["Pod shop/db-1", "not simulated", true],
      ["Pod shop/debug", "not simulated", undefined],
    ]);
  });
});
