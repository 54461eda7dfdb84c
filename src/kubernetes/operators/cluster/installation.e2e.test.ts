import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { runScenario } from "../../../engine/harness/run/run.ts";
import { decode } from "../../../engine/harness/suite/schema.ts";
import { always, type Cluster, type ClusterSimulation, eventually } from "../../../entries/api.ts";
import { clusterParts } from "./suite.ts";

const directory = mkdtempSync(join(tmpdir(), "seatrial-installation-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const named = (apiVersion: string, kind: string, name: string, rest: object, namespace = "ops") => ({
  apiVersion,
  kind,
  metadata: { name, namespace },
  ...rest,
});
const labels = { "control-plane": "manager" };
const service = { namespace: "ops", name: "hooks" };
const versions = Object.entries({ v1: "size", v2: "count" }).map(([name, field]) => ({
  name,
  served: true,
  storage: name === "v1",
  schema: { openAPIV3Schema: { type: "object", properties: { [field]: { type: "integer" }, by: { type: "string" } } } },
}));
const manager = {
  name: "manager",
  image: "operator",
  command: ["node", "main.js"],
  args: ["--in=$(OWN)"],
  ports: [{ name: "hooks", containerPort: 9443 }],
  env: [{ name: "OWN", valueFrom: { fieldRef: { fieldPath: "metadata.namespace" } } }],
  volumeMounts: [
    { name: "settings", mountPath: "/etc/operator.txt", subPath: "text" },
    { name: "keys", mountPath: "/keys" },
  ],
};
const volumes = [
  { name: "settings", configMap: { name: "settings" } },
  { name: "keys", secret: { secretName: "issued" } },
];
const RBAC = "rbac.authorization.k8s.io";
const OBJECTS = [
  named("apiextensions.k8s.io/v1", "CustomResourceDefinition", "geese.example.com", {
    spec: {
      group: "example.com",
      scope: "Namespaced",
      names: { plural: "geese", kind: "Goose" },
      versions,
      conversion: { strategy: "Webhook", webhook: { clientConfig: { service }, conversionReviewVersions: ["v1"] } },
    },
  }),
  named("v1", "ServiceAccount", "manager", {}),
  named(`${RBAC}/v1`, "RoleBinding", "manager", {
    roleRef: { apiGroup: RBAC, kind: "ClusterRole", name: "cluster-admin" },
    subjects: [{ kind: "ServiceAccount", name: "manager", namespace: "ops" }],
  }),
  named("v1", "ConfigMap", "settings", { data: { text: "hello" } }),
  named("v1", "Service", "hooks", { spec: { selector: labels, ports: [{ port: 443, targetPort: "hooks" }] } }),
  named("cert-manager.io/v1", "Certificate", "serving", { spec: { secretName: "issued" } }),
  named("apps/v1", "Deployment", "manager", {
    spec: {
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { serviceAccountName: "manager", containers: [manager], volumes } },
    },
  }),
  named("v1", "Service", "db", { spec: { selector: { app: "db" }, ports: [{ port: 80, targetPort: 8080 }] } }),
  {
    ...named("v1", "Pod", "db", { spec: { containers: [{ name: "db", image: "db" }] } }),
    metadata: { name: "db", namespace: "ops", labels: { app: "db" } },
  },
  named("admissionregistration.k8s.io/v1", "MutatingWebhookConfiguration", "geese", {
    webhooks: [
      {
        name: "geese.example.com",
        admissionReviewVersions: ["v1"],
        sideEffects: "None",
        clientConfig: { service: { ...service, path: "/mutate" } },
        rules: [{ apiGroups: ["example.com"], apiVersions: ["*"], resources: ["geese"], operations: ["CREATE"] }],
      },
    ],
  }),
];

const PROGRAM = `
  import { readFileSync } from "node:fs";
  import { createServer } from "node:http";
  import { connect } from "node:net";
  import { json, text } from "node:stream/consumers";
  const read = (path) => readFileSync(path, "utf8");
  createServer(async (request, response) => {
    const { request: { uid, desiredAPIVersion: apiVersion, objects }, ...review } = await json(request);
    const convertedObjects = objects?.map(({ size, count, ...rest }) => ({ ...rest, apiVersion, size: count, count: size }));
    const patch = btoa(JSON.stringify([{ op: "add", path: "/by", value: "webhook" }]));
    const answer = objects ? { result: { status: "Success" }, convertedObjects } : { allowed: true, patchType: "JSONPatch", patch };
    response.end(JSON.stringify({ ...review, response: { uid, ...answer } }));
  }).listen(9443);
  export const seen = { args: process.argv.slice(2), file: read("/etc/operator.txt"), key: read("/keys/tls.key").slice(0, 10) };
  await new Promise((resolve) => setTimeout(resolve, 5000));
  const authorization = "Bearer " + read("/var/run/secrets/kubernetes.io/serviceaccount/token");
  const pods = "kubernetes.default.svc/api/v1/namespaces/ops/pods/";
  const pod = async (name) => (await fetch("https://" + pods + name, { headers: { authorization } })).json();
  seen.ageSeconds = Math.round((Date.now() - Date.parse((await pod(process.env.HOSTNAME)).metadata.creationTimestamp)) / 1000);
  seen.exec = "";
  const socket = new WebSocket("wss://" + pods + "db/exec?command=echo&command=hi&stdout=true", {
    protocols: ["v4.channel.k8s.io"], headers: { authorization },
  });
  socket.binaryType = "arraybuffer";
  socket.onmessage = ({ data }) => (seen.exec += Buffer.from(data).toString().slice(1));
  seen.http = await fetch("http://db.ops.svc.cluster.local/role").then((answer) => answer.json(), () => "refused");
  seen.tcp = await text(connect(2181, (await pod("db")).status.podIP).end("ruok")).catch(() => "refused");`;

function run(options: Partial<ClusterSimulation>) {
  const program = join(directory, "operator.mjs");
  writeFileSync(program, PROGRAM);
  const { suite } = clusterParts("installed", {
    cluster: { objects: OBJECTS },
    program,
    deployment: "manager",
    ...options,
  });
  const goose = named("example.com/v2", "Goose", "a", { count: 3 });
  const scenario = {
    suite: "installed",
    system: { nodes: 1 },
    usesManifests: true,
    workload: [{ kind: "apply", objects: [goose] }],
    phases: { chaosMs: 10_000, settleMs: 15_000 },
  };
  return runScenario(suite, decode(suite.schema, scenario, "the scenario"));
}

describe("a program in place of its Deployment", () => {
  test("gets its settings, serves its webhooks, and reaches containers", () => {
    let found: unknown;
    const result = run({
      exec: ({ command, pod }) => `${command[1]} from ${pod.metadata.name}`,
      ports: {
        8080: ({ path, cluster }) => ({ body: { path, geese: cluster.list("geese.example.com").length } }),
        2181: { tcp: ({ data, write }) => write(String(data) === "ruok" ? "imok" : "") },
      },
      properties: [
        eventually("is seen", (cluster) => {
          const goose = cluster.get("geese.example.com", "a", "ops");
          const deployments = cluster.list("deployments");
          found = { ...cluster.programs[0]?.state.exports?.seen, goose, deployments };
          return true;
        }),
      ],
    });
    expect(found).toEqual({
      args: ["--in=ops"],
      file: "hello",
      key: "-----BEGIN",
      deployments: [],
      ageSeconds: expect.toBeOneOf([6, 7, 8, 9]),
      goose: expect.objectContaining({ apiVersion: "example.com/v1", size: 3, by: "webhook" }),
      exec: 'hi from db{"metadata":{},"status":"Success"}',
      http: { path: "/role", geese: 1 },
      tcp: "imok",
    });
    expect(result).toMatchObject({ verdict: { kind: "holds" } });
    expect(result.remarks).toBeUndefined();
  });

  const http = ({ programs }: Cluster["view"]) => programs[0]?.state.exports?.seen?.http;
  test.each([
    ["unknown", always<Cluster>("is not refused", (cluster) => http(cluster) !== "refused")],
    ["unknown", eventually<Cluster>("gets an answer", (cluster) => typeof http(cluster) === "object")],
    ["holds", eventually<Cluster>("is refused", (cluster) => http(cluster) === "refused")],
  ])("a call without an answer is named, and is no violation: %s", (kind, property) => {
    const { verdict, remarks } = run({ ports: { 2181: null }, properties: [property] });
    expect(verdict.kind).toBe(kind);
    expect(remarks?.toSorted()).toEqual([
      "a connection to port 8080 of a pod has no answer: give one in the option ports",
      'the command "echo hi" in a pod has no answer: give one in the option exec',
    ]);
  });
});
