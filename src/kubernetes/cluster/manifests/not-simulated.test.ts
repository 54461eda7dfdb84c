import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";
import { structNamed } from "../../../../models/machinery/types/index.ts";
import { readManifests } from "./index.ts";
import { IGNORED_FIELDS } from "./not-simulated.ts";

/** Fields that no model reads, and that need no warning, because they change nothing that a run could show. */
const HARMLESS: Readonly<Record<string, readonly string[]>> = {
  PodSpec: [
    "dnsPolicy",
    "serviceAccountName",
    "serviceAccount",
    "automountServiceAccountToken",
    "hostPID",
    "hostIPC",
    "shareProcessNamespace",
    "securityContext",
    "dnsConfig",
    "enableServiceLinks",
    "setHostnameAsFQDN",
    "hostUsers",
    "hostnameOverride",
  ],
  Lifecycle: [],
  JobSpec: ["manualSelector"],
  CronJobSpec: [],
  PersistentVolumeClaimSpec: [],
  // Structs without fields that need a warning.
  DeploymentSpec: [],
  StatefulSetSpec: [],
  DaemonSetSpec: [],
  ReplicaSetSpec: [],
  ServiceSpec: ["clusterIPs", "loadBalancerIP", "healthCheckNodePort", "ipFamilies", "ipFamilyPolicy"],
  PodDisruptionBudgetSpec: ["unhealthyPodEvictionPolicy"],
};

/** The groups of the structs that are not in the core group. */
const GROUPS: Readonly<Record<string, string>> = {
  JobSpec: "batch",
  CronJobSpec: "batch",
  DeploymentSpec: "apps",
  StatefulSetSpec: "apps",
  DaemonSetSpec: "apps",
  ReplicaSetSpec: "apps",
  PodDisruptionBudgetSpec: "policy",
};

const PARTS = ["controllers", "kubelet", "runtime", "scheduler", "proxy", "network", "machinery"];

/** The source of all models that act on objects, without comments and without the types of the API. */
function textOfModels(): string {
  const below = (folder: string): string[] =>
    readdirSync(folder).flatMap((name) => {
      const path = join(folder, name);
      if (statSync(path).isDirectory()) return ["testing", "kinds", "types"].includes(name) ? [] : below(path);
      return path.endsWith(".ts") && !path.endsWith(".test.ts") ? [readFileSync(path, "utf8")] : [];
    });
  const root = fileURLToPath(new URL("../../../../models/", import.meta.url));
  return PARTS.flatMap((part) => below(join(root, part)))
    .join("\n")
    .replace(/\/\*[\s\S]*?\*\/|\/\/.*/g, "");
}

const words = new Set(textOfModels().match(/\w+/g));
// A quota can count claims by their class of attributes, but no volume gets those.
words.delete("volumeAttributesClassName");
// Patches know the keys of these lists, and nothing else reads them.
words.delete("resourceClaims");
words.delete("ephemeralContainers");

test.each(Object.keys(HARMLESS))("each field of %s that no model reads has a warning or is harmless", (struct) => {
  const unread = [...structNamed(`${GROUPS[struct] ?? "core"}.v1.${struct}`).fields.keys()].filter(
    (field) => !words.has(field),
  );
  const told = Object.keys(IGNORED_FIELDS[struct] ?? {});
  // If this fails, the API or a model has a new field: add it to one of the two tables, or remove it from them.
  expect(unread.sort()).toEqual([...told, ...HARMLESS[struct]!].sort());
});

test("checks all structs with ignored fields", () => {
  expect(Object.keys(HARMLESS)).toEqual(expect.arrayContaining(Object.keys(IGNORED_FIELDS)));
});

describe("warnings", () => {
  const warningsOf = (text: string) =>
    readManifests([{ path: "a.yaml", text }]).warnings.map(({ line, message }) => `${line}: ${message}`);
  const role = (name: string) =>
    `apiVersion: rbac.authorization.k8s.io/v1\nkind: Role\nmetadata: { name: ${name} }\n---\n`;

  test("name all objects of a kind in one line, that of the first", () => {
    expect(warningsOf(["a", "b", "c", "d", "e"].map(role).join(""))).toEqual([
      "1: Role default/a, default/b, default/c and 2 more: not simulated, everybody may do everything",
    ]);
  });

  test("have the line of the ignored field", () => {
    const text = `apiVersion: batch/v1
kind: Job
metadata: { name: sum }
spec:
  completions: 2
  template:
    spec:
      runtimeClassName: small
      restartPolicy: Never
      containers:
        - name: a
          image: a:1
        - name: b
          image: b:1
          lifecycle:
            stopSignal: SIGINT
`;
    expect(warningsOf(text)).toEqual([
      "8: Job default/sum: spec.template.spec.runtimeClassName is not simulated, its overhead and its node selector are ignored",
      "16: Job default/sum: spec.template.spec.containers[1].lifecycle.stopSignal is not simulated, containers get SIGTERM",
    ]);
  });

  test("are given for custom resources without a controller, but not for passive kinds", () => {
    const kept = "apiVersion: v1\nkind: ServiceAccount\nmetadata: { name: a }\n";
    expect(warningsOf(kept)).toEqual([]);
    expect(warningsOf("apiVersion: example.com/v1\nkind: Widget\nmetadata: { name: a }\n")).toEqual([
      "1: Widget default/a: not simulated, no controller acts on it",
    ]);
  });
});
