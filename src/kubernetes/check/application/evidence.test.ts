import { describe, expect, test } from "vitest";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { applicationOf } from "./index.ts";

function app(name: string, container: object = {}, pod: object = {}) {
  const metadata = { name, namespace: "shop" };
  const labels = { app: name };
  const spec = { containers: [{ name, image: `${name}:1`, ...container }], ...pod };
  return [
    { apiVersion: "apps/v1", kind: "Deployment", metadata, spec: { template: { metadata: { labels }, spec } } },
    { apiVersion: "v1", kind: "Service", metadata, spec: { selector: labels, ports: [{ port: 7233 }] } },
  ];
}

function programOf(container: object, pod: object = {}, others: readonly object[] = []) {
  const all = [...app("web", container, pod), ...app("temporal"), ...app("postgres"), ...others];
  return applicationOf(all as readonly KubeObject[]).programs.get("Deployment shop/web")!;
}

describe("an init container", () => {
  const needsWith = (script: string, container: object = {}) => {
    const env = [{ name: "HOST", value: "temporal" }];
    const initContainers = [{ name: "wait", image: "busybox", env, command: ["sh", "-c", script] }];
    return programOf(container, { initContainers }).needs;
  };

  test.each([
    "until nc -z temporal.shop.svc.cluster.local 7233; do sleep 1; done",
    'while ! wget -qO- "http://$HOST:7233/postgres"; do echo waiting for postgres; done',
    "until pg_isready -U postgres -h $(HOST); do sleep 1; done",
    "until nslookup temporal.$(cat /namespace).svc; do sleep 1; done",
    "/scripts/wait-for-it.sh temporal:7233",
    "until (echo > /dev/tcp/temporal/7233); do sleep 1; done",
  ])("waits for a Service with %s", (script) => {
    expect(needsWith(script)).toMatchObject([
      { value: ["shop/temporal"], isAwaited: true, field: "spec.template.spec.initContainers[0]" },
    ]);
  });

  test.each(["echo curl temporal", "curl temporal:7233 || true", "chown postgres /data"])(
    "does not wait with %s",
    (script) => expect(needsWith(script)).toEqual([]),
  );

  test("makes a dependency strong if the program has the address too, or if it is a store", () => {
    const container = { env: [{ name: "TEMPORAL_ADDRESS", value: "temporal:7233" }] };
    const needs = [needsWith("true", container), needsWith("nc -z temporal 1", container), needsWith("nc postgres 1")];
    expect(needs.map(([need]) => need!.isWeak)).toEqual([true, undefined, undefined]);
  });
});

test("only the manifests' own evidence shows that replicas are safe", () => {
  const autoscaler = (maxReplicas: number) => ({
    apiVersion: "autoscaling/v2",
    kind: "HorizontalPodAutoscaler",
    metadata: { name: "web", namespace: "shop" },
    spec: { scaleTargetRef: { kind: "Deployment", name: "web" }, maxReplicas },
  });
  const safe = [
    programOf({ image: "nginx:1" }),
    programOf({ args: ["--leader-elect"] }),
    programOf({}, {}, [autoscaler(3)]),
  ];
  const unknown = [programOf({}), programOf({ image: "nginx-proxy-manager" }), programOf({}, {}, [autoscaler(1)])];
  expect(safe.map(({ scalable }) => scalable?.evidence)).toEqual([
    "image nginx",
    "flag --leader-elect",
    "autoscaler web",
  ]);
  expect(unknown.map(({ scalable }) => scalable)).toEqual([null, null, null]);
});

test.each([
  [{ image: "shop-nginx:1" }, "/conf", true],
  [{ command: ["/usr/sbin/nginx"] }, "/conf", true],
  [{}, "/etc/nginx/conf.d", true],
  [{}, "/conf", false],
])("whether %j with a proxy_pass in %s needs the Service for which it waits: %s", (container, mountPath, isNeeded) => {
  const data = { "site.conf": "location / { proxy_pass http://temporal:7233; }" };
  const config = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "site", namespace: "shop" }, data };
  const pod = {
    initContainers: [{ name: "wait", image: "busybox", command: ["nc", "temporal", "7233"] }],
    volumes: [{ name: "site", configMap: { name: "site" } }],
  };
  const { needs } = programOf({ ...container, volumeMounts: [{ name: "site", mountPath }] }, pod, [config]);
  expect(needs.map(({ value, isWeak }) => [value, !isWeak])).toEqual([[["shop/temporal"], isNeeded]]);
});

test.each([
  ["registry:5000/shop/app:2", true],
  ["registry:5000/shop/app@sha256:00", true],
  ["registry:5000/mail/app:1", false],
])("whether an envFrom that is shared with %s is strong evidence: %s", (image, isStrong) => {
  const data = { DATABASE_URL: "postgres://postgres:7233/shop" };
  const config = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "env", namespace: "shop" }, data };
  const envFrom = [{ configMapRef: { name: "env" } }];
  const others = [config, ...app("worker", { image, envFrom })];
  const { needs } = programOf({ image: "registry:5000/shop/app:1", envFrom }, {}, others);
  expect(needs.map(({ isWeak }) => !isWeak)).toEqual([isStrong]);
});

test.each([
  ["mounted", "ring.json", '[{"endpoints":["temporal-0.temporal.shop:7233"]}]', "temporal"],
  ["mounted", "app.yaml", "hosts:\n  - temporal", "temporal"],
  ["web", "application.properties", "spring.datasource.host: postgres", "postgres"],
  ["web", "db.host", "postgres", "postgres"],
  ["other", "db.host", "postgres", undefined],
])("ConfigMap %s with %s gives at most a possible dependency, which affects no limit", (name, key, text, host) => {
  const config = { apiVersion: "v1", kind: "ConfigMap", metadata: { name, namespace: "shop" }, data: { [key]: text } };
  const pod = { volumes: [{ name: "files", configMap: { name: "mounted" } }] };
  const { needs } = programOf({ volumeMounts: [{ name: "files", mountPath: "/conf" }] }, pod, [config]);
  expect(needs.map(({ value, isWeak, isLikely }) => [value, isWeak, isLikely])).toEqual(
    host === undefined ? [] : [[[`shop/${host}`], true, undefined]],
  );
});
