import { spawnSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { sentenceOf } from "../../../../engine/checkers/remarks.ts";
import { installOperator } from "./index.ts";

const CONFIG = new URL("../../../../../examples/go/operator/config", import.meta.url);
const canRender = ["kustomize", "kubectl"].some((tool) => spawnSync(tool, ["--help"]).status === 0);

describe.runIf(canRender)("a kubebuilder config folder", () => {
  const install = (options = {}, ...objects: object[]) =>
    installOperator("vaults", { objects, manifests: [CONFIG] }, options, "go");

  test("gives the account, the arguments, a certificate and the samples", () => {
    const monitor = { apiVersion: "monitoring.coreos.com/v1", kind: "ServiceMonitor", metadata: { name: "a" } };
    const vault = { apiVersion: "example.com/v1", kind: "Vault", metadata: { name: "a" }, storageClass: "fast" };
    const { account, objects = [], samples, settingsOf, remarks } = install({}, monitor, vault);
    const { args, files, authority } = settingsOf!("operator-1");
    expect(account).toEqual({ namespace: "vaults-system", name: "vaults-controller-manager" });
    expect(args).toEqual(["--leader-elect", "--health-probe-bind-address=:8081"]);
    expect(samples).toMatchObject([{ kind: "Vault", metadata: { name: "sample" } }]);
    const namesOf = (pattern: RegExp) =>
      objects.flatMap(({ kind, metadata }) => (pattern.test(kind) ? metadata.name : []));
    expect(namesOf(/Deployment|Certificate|Issuer|Monitor/)).toEqual([]);
    expect(namesOf(/Secret|StorageClass/)).toEqual(["webhook-server-cert", "standard", "fast"]);
    expect(remarks.map(sentenceOf)).toEqual(["the cluster has no Prometheus operator, and so no ServiceMonitor"]);
    const certificate = new X509Certificate(files["/tmp/k8s-webhook-server/serving-certs/tls.crt"]!);
    expect(certificate.verify(new X509Certificate(authority).publicKey)).toBe(true);
    expect(certificate.checkHost("vaults-webhook-service.vaults-system.svc")).toBeDefined();
    expect(JSON.stringify(objects)).toContain(`"caBundle":"${btoa(authority)}"`);
    expect(JSON.stringify(objects)).not.toContain("PRIVATE KEY");
  });

  test("has its samples even if their kustomization is broken", () => {
    const config = mkdtempSync(join(tmpdir(), "seatrial-config-"));
    onTestFinished(() => rmSync(config, { recursive: true }));
    cpSync(CONFIG, config, { recursive: true });
    writeFileSync(join(config, "samples/kustomization.yaml"), "resources: [missing.yaml]");
    writeFileSync(join(config, "samples/wrong.yaml"), "kind: [");
    expect(installOperator("vaults", { objects: [], manifests: [config] }, {}, "go")).toMatchObject({
      samples: [{ kind: "Vault" }],
      remarks: [{ kind: "operator/samples-by-file" }],
      unusableSamples: [expect.stringMatching("with a mistake: .*wrong.yaml")],
    });
  });

  test("the option deployment names a Deployment, or none", () => {
    expect(() => install({ deployment: "manager" })).toThrow(
      "deployment: the manifests have no Deployment manager; they have vaults-system/vaults-controller-manager",
    );
    expect(install({ deployment: false })).toMatchObject({ account: null, podOf: null });
  });
});

test("a later file replaces an object, unless the code has it, and the operator's own budget is left out", () => {
  const labels = { "control-plane": "manager" };
  const deployment = (...args: string[]) => ({
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "manager" },
    spec: {
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [{ name: "manager", image: "manager", args }] } },
    },
  });
  const settings = (from: string) => ({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "a", namespace: "undeclared" },
    data: { from },
  });
  const spec = { minAvailable: 1, selector: { matchLabels: labels } };
  const budget = { apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata: { name: "a" }, spec };
  const folder = mkdtempSync(join(tmpdir(), "seatrial-config-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [i, object] of [deployment(), deployment("--extensions"), settings("file"), budget].entries())
    writeFileSync(join(folder, `${i}.json`), JSON.stringify(object));
  const cluster = { objects: [settings("code")], manifests: [folder] };
  const { settingsOf, objects = [] } = installOperator("lamps", cluster, {}, "go");
  expect(settingsOf!("operator-1").args).toEqual(["--extensions"]);
  expect(objects.filter(({ kind }) => !/StorageClass|Namespace/.test(kind))).toMatchObject([
    { data: { from: "code" } },
  ]);
});

test("a plain Node operator keeps duplicate objects, for the cluster to apply in order", () => {
  const objects = ["first", "last"].map((from) => ({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "a" },
    data: { from },
  }));
  expect(installOperator("lamps", { objects, manifests: [] }, {}, "node").objects).toMatchObject(objects);
});

test("an operator can mount the root certificate of the cluster", () => {
  const labels = { "control-plane": "manager" };
  const containers = [{ name: "manager", image: "manager", volumeMounts: [{ name: "root", mountPath: "/root" }] }];
  const spec = { containers, volumes: [{ name: "root", configMap: { name: "kube-root-ca.crt" } }] };
  const deployment = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "manager" },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
  const { settingsOf, remarks } = installOperator("lamps", { objects: [deployment], manifests: [] }, {}, "go");
  expect(settingsOf!("operator-1").files["/root/ca.crt"]).toContain("BEGIN CERTIFICATE");
  expect(remarks).toEqual([]);
});

test.runIf(spawnSync("helm", ["--help"]).status === 0)("fixes or names the random fields of a chart", () => {
  const chart = mkdtempSync(join(tmpdir(), "seatrial-chart-"));
  onTestFinished(() => rmSync(chart, { recursive: true }));
  mkdirSync(join(chart, "templates"));
  writeFileSync(join(chart, "Chart.yaml"), "{ apiVersion: v2, name: shop, version: 1.0.0 }");
  writeFileSync(
    join(chart, "templates/keys.yaml"),
    `apiVersion: v1
kind: ConfigMap
metadata:
  name: keys
  annotations:
    checksum/random: {{ randAlpha 16 | sha256sum }}
    checksum/constant: {{ sha256sum "" | quote }}
data:
  token: {{ .Values.token | default (randAlpha 16) }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: { name: shop }
webhooks:
  - name: shop.example.com
    admissionReviewVersions: [v1]
    sideEffects: None
    clientConfig: { service: { namespace: default, name: shop }, caBundle: {{ randAlpha 16 }} }`,
  );
  const install = (...set: string[]) =>
    installOperator("shop", { objects: [], manifests: [chart], helm: { set } }, {}, "go");
  expect(install().describeVaryingInput()).toMatch(
    /a new value to data.token of ConfigMap default\/keys\. .*cluster.helm.set/,
  );
  const fixed = install("token=fixed");
  expect(fixed.describeVaryingInput()).toBeNull();
  expect(JSON.stringify(fixed.objects)).toContain('"checksum/constant":"e3b0c442');
});
