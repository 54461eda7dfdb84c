import { expect, test } from "vitest";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { causeOf } from "../deciding-fields.ts";
import type { Incident } from "../incidents.ts";
import { applicationOf, type Program, type Statement } from "./index.ts";
import { RequestPaths } from "./request-paths.ts";

function workload(name: string, container: object, spec: object = {}, pod: object = {}, kind = "Deployment") {
  const containers = [{ name: "main", image: `example.com/${name}-app:1`, ...container }];
  const template = { metadata: { labels: { app: name } }, spec: { containers, ...pod } };
  return { apiVersion: "apps/v1", kind, metadata: { name, namespace: "shop" }, spec: { template, ...spec } };
}

function service(name: string, port: number, selector: object = { app: name }) {
  const spec = { selector, ports: [{ port }] };
  return { apiVersion: "v1", kind: "Service", metadata: { name, namespace: "shop" }, spec };
}

function file(kind: string, data: object) {
  return { apiVersion: "v1", kind, metadata: { name: "config", namespace: "shop" }, data };
}

const MOUNTED = [
  { volumeMounts: [{ name: "c" }] },
  {},
  { volumes: [{ name: "c", configMap: { name: "config" } }] },
] as const;

/** The program of the first object. */
function programIn(objects: readonly object[], statements: readonly Statement[] = []): Program {
  return [...applicationOf(objects as readonly KubeObject[], statements).programs.values()][0]!;
}

const env = (name: string, value: string) => ({ env: [{ name, value }] });

test.each([
  [{}, undefined],
  [{ image: "quay.io/keycloak/keycloak:26" }, 30],
  [{ livenessProbe: { initialDelaySeconds: 120 } }, 60],
  [{ livenessProbe: { initialDelaySeconds: 120 }, readinessProbe: {} }, undefined],
  [{ image: "jenkins/jenkins", livenessProbe: {} }, 16],
  [{ command: ["/usr/bin/java", "-jar", "web.jar"] }, 10],
  [{ readinessProbe: { httpGet: { path: "/actuator/health" } } }, 20],
  [{ command: ["sh", "-c", "sleep 40 && exec web"] }, 40],
  [{ command: ["sh", "-c", "web & sleep 40; wait"] }, undefined],
])("the start time of %j is %s", (container, seconds) => {
  expect(programIn([workload("web", container)]).start?.value.seconds).toBe(seconds);
});

test("a delay after SIGTERM comes from flags and files", () => {
  expect(programIn([workload("web", { args: ["--shutdown-delay-duration", "15s"] })]).shutdown).toMatchObject([
    { value: { seconds: 15 }, evidence: "flag --shutdown-delay-duration" },
  ]);
  const corefile = file("ConfigMap", { Corefile: "health {\n  lameduck 5s\n}" });
  expect(programIn([workload("dns", ...MOUNTED), corefile]).shutdown[0]?.value.seconds).toBe(5);
});

test.each([
  ["sleep $WAIT", 20],
  ["/scripts/stop.sh", 7],
  ["/bin/drain", 0],
  ["sleep 5", undefined],
  ["while busy; do sleep 5; done", 0],
  ["while busy && sleep 5; do :; done", 0],
  ["until idle; do echo not done; for i in $ALL; do sleep 1; done; sleep 5; done; sleep 2", 2],
  ["sleep 3; while true; do idle && break; sleep 5; done", 3],
  ["echo nothing to do; sleep 5; echo done", 5],
  ["sleep 5 && nginx -s quit", undefined],
  ["# sleep 5\ntrue", 0],
])("the hook %s takes %s s", (script, seconds) => {
  const container = {
    ...MOUNTED[0],
    ...env("WAIT", "20"),
    lifecycle: { preStop: { exec: { command: ["sh", "-c", script] } } },
  };
  const scripts = file("ConfigMap", { "stop.sh": "while busy; do sleep 1; done\nsleep 7" });
  expect(programIn([workload("web", container, {}, MOUNTED[2]), scripts]).preStop[0]?.value.seconds).toBe(seconds);
});

test.each([
  [{ image: "registry.k8s.io/etcd:3.6" }, 5, 3],
  [{ image: "etcd" }, 1, undefined],
  [{ image: "etcd-exporter" }, 3, undefined],
  [{ image: "redis:7", ports: [{ containerPort: 26_379 }] }, 3, 2],
  [{ image: "redis:7" }, 3, undefined],
  [{ image: "kafka", ...env("KAFKA_PROCESS_ROLES", "broker,controller") }, 4, 3],
  [{ image: "kafka", ...env("KAFKA_PROCESS_ROLES", "broker") }, 3, undefined],
  [{ args: ["--bootstrap-expect=3"] }, 3, 2],
])("%j with %i pods needs a majority of %s", (container, replicas, majority) => {
  expect(programIn([workload("store", container, { replicas })]).quorum?.value.majority).toBe(majority);
});

test("an arbiter votes", () => {
  const mongo = workload("mongo", { image: "mongo", args: ["--replSet=rs"] }, { replicas: 2 });
  expect(programIn([mongo, workload("mongo-arbiter", {})]).quorum?.value).toMatchObject({ members: 3, majority: 2 });
});

test("a program with data of its own is a single instance", () => {
  const folder = (path: string) =>
    workload("wiki", { volumeMounts: [{ name: "v" }] }, {}, { volumes: [{ name: "v", hostPath: { path } }] });
  expect(programIn([folder("/srv/wiki")]).single?.evidence).toBe("hostPath");
  expect(programIn([folder("/var/run/docker.sock")]).single).toBeNull();
  expect(programIn([workload("web", env("DB", "sqlite:///data/db"))]).single?.evidence).toBe("env DB");
  expect(programIn([workload("web", { image: "postgres:17" })]).single?.evidence).toBe("image postgres");
  expect(programIn([workload("web", env("DISABLE_LEADER_ELECTION", "false"))]).single).toBeNull();
  expect(programIn([workload("web", {})]).single).toBeNull();
});

const PEERS = [workload("db", {}), service("db", 5432), workload("jaeger", {}), service("jaeger", 80)];

test.each([
  [env("DATABASE_URL", "postgres://me:secret@db/shop"), true],
  [env("X", "db:5432"), true],
  [{ args: ["--store=dnssrv+_grpc._tcp.db.shop.svc"] }, true],
  [env("X", "_grpc._tcp.db.example.com"), false],
  [env("X", "db-0.db.shop.svc.cluster.local"), true],
  [{ args: ["--db-host", "db"] }, true],
  [
    {
      env: [
        { name: "A", value: "d" },
        { name: "PGHOST", value: "$(A)b" },
      ],
    },
    true,
  ],
  [env("PORTAL_URL", "http://db"), false],
  [env("DB_NAME", "db"), false],
  [env("X", "db:80"), false],
  [env("URL", "https://db.example.com"), false],
  [env("URL", "http://db.other"), false],
  [env("URL", "http://jaeger:80"), false],
  [env("URL", "http://web:80"), false],
])("whether %j needs the database: %s", (container, isNeeded) => {
  const { needs } = programIn([workload("web", container), service("web", 80), ...PEERS]);
  expect(needs.map(({ value }) => value)).toEqual(isNeeded ? [["shop/db"]] : []);
});

test.each([
  ["a monitoring program", env("URL", "http://dash:3000"), []],
  ["a proxy of a monitoring program", { image: "nginx", ...env("URL", "http://dash:3000") }, ["strong"]],
  ["a scrape target", { image: "prom/prometheus", ...MOUNTED[0] }, []],
  ["a database in a file", MOUNTED[0], ["strong"]],
  ["the database of a monitoring program", { image: "grafana/grafana", ...MOUNTED[0] }, ["strong"]],
  ["a store by its URL", env("URI", "mongodb://me:secret@search/a"), ["strong"]],
  ["a backend", env("API_URL", "http://search"), ["strong"]],
  ["another program", { args: ["--search-url=http://search", "--search-enabled=true"] }, ["weak"]],
  ["a feature that is not enabled", { args: ["--search-url=http://search", "--search-enabled=false"] }, []],
  ["a feature that is disabled", { args: ["--search-url=http://search"], ...env("DISABLE_SEARCH", "1") }, []],
])("the need for %s", (_, container, expected) => {
  const others = [
    workload("dash", { image: "grafana/grafana:12" }),
    service("dash", 3000),
    workload("search", {}, {}, { containers: [{ image: "search" }, { image: "filebeat" }] }),
    service("search", 80),
    file("ConfigMap", { "a.yaml": "target: db:5432" }),
  ];
  const { needs } = programIn([workload("web", container, {}, MOUNTED[2]), ...others, ...PEERS]);
  expect(needs.map(({ isWeak }) => (isWeak ? "weak" : "strong"))).toEqual(expected);
});

test("files and Secrets name dependencies, and no value is quoted", () => {
  const secret = file("Secret", { DSN: btoa("postgres://me:hunter2@db:5432") });
  const { needs } = programIn([workload("web", { envFrom: [{ secretRef: { name: "config" } }] }), secret, ...PEERS]);
  expect(needs).toEqual([
    { value: ["shop/db"], evidence: "env DSN", field: "spec.template.spec.containers[0].envFrom[0]" },
  ]);
  const needsWith = (text: string) =>
    programIn([workload("web", ...MOUNTED), file("ConfigMap", { "app.yaml": text }), ...PEERS]).needs;
  expect(needsWith("database:\n  host: db\n")).toHaveLength(1);
  expect(needsWith("# host: db\nname: db\n")).toEqual([]);
});

test("whoever looks up names needs the DNS among the manifests", () => {
  const others = [...PEERS, workload("coredns", {}), service("kube-dns", 53, { app: "coredns" })];
  const needsWith = (pod: object) => programIn([workload("web", env("X", "db:5432"), {}, pod), ...others]).needs;
  expect(needsWith({}).map(({ value }) => value)).toEqual([["shop/db"], ["shop/kube-dns"]]);
  expect(needsWith({ dnsPolicy: "Default" })).toHaveLength(1);
});

test("a statement replaces a guess, and one for the workload replaces one for all", () => {
  const about = (subject: string, key: Statement["key"], value: Statement["value"]) => ({
    subject,
    key,
    value,
    from: "f:1",
  });
  const program = programIn(
    [workload("web", { image: "zookeeper", ...env("X", "db:5432") }, { replicas: 3 }), ...PEERS],
    [
      about("*", "start", 3),
      about("Deployment shop/web", "start", 45),
      about("*", "needs", []),
      about("*", "quorum", false),
    ],
  );
  expect(program).toMatchObject({ start: { value: { seconds: 45 }, isStated: true }, needs: [], quorum: null });
});

test("a stated start goes to the container behind the Service, or else to a slow one that survives it", () => {
  const start = { subject: "*", key: "start", value: 60, from: "f:1" } as const;
  const containerWith = (proxy: object) => {
    const containers = [
      { name: "app", image: "tomcat" },
      { name: "proxy", image: "nginx", ports: [{ containerPort: 80 }], ...proxy },
    ];
    return programIn([workload("web", {}, {}, { containers }), service("web", 80)], [start]).start?.value.container;
  };
  expect([containerWith({}), containerWith({ livenessProbe: {} })]).toEqual(["proxy", "app"]);
});

test("a program that is down together with its database has both as causes", () => {
  const objects = [workload("web", env("X", "db:5432")), service("web", 80), ...PEERS];
  const application = applicationOf(objects);
  const paths = new RequestPaths(
    [...application.providers.values()].map((one) => one.service),
    application,
  );
  expect(paths.outcomes([0, 0, 1], [])[0]!.causes).toEqual([objects[0], PEERS[0]]);
});

test("a quorum that a rollout outruns lacks a probe", () => {
  const program = programIn([workload("store", { image: "zookeeper" }, { replicas: 3 }, {}, "StatefulSet")]);
  const figures = {
    kind: "StatefulSet",
    namespace: "shop",
    name: "store",
    wanted: 3,
    readyMin: 0,
    belowWantedSeconds: 20,
    recoveredAfterSeconds: 20,
  };
  const { decidedBy } = causeOf({ name: "rollout" } as Incident, program.object, figures, {
    program,
    hasFailedRequests: true,
  });
  expect(decidedBy).toContain("readinessProbe");
});

test.each([
  [env("LEADER_ELECTION_ENABLED", "false"), true],
  [{ args: ["--disable-leader-election"] }, true],
  [{ args: ["--leader-elect=false"] }, true],
  [env("LEADER_ELECTION_ENABLED", "true"), false],
  [env("LEADER_ELECTION_DISABLED", "false"), false],
])("whether %j turns leader election off: %s", (container, isOff) => {
  const { single } = programIn([workload("web", container)]);
  expect(single?.value.includes("leader election is off") ?? false).toBe(isOff);
});

test.each([
  ["another program", workload("api", {}), true],
  ["a worker with the same image", workload("worker", { image: "example.com/web-app:1" }), undefined],
  ["the database", workload("store", { image: "postgres" }), undefined],
  ["a Job", workload("migrate", {}, {}, {}, "Job"), undefined],
])("whether a database is a weak guess if %s shares the envFrom: %s", (_, other, isWeak) => {
  const container = { envFrom: [{ configMapRef: { name: "config" } }] };
  Object.assign(other.spec.template.spec.containers[0]!, container);
  const objects = [workload("web", container), other, file("ConfigMap", { DB_HOST: "db" }), ...PEERS];
  expect(programIn(objects).needs.map((need) => need.isWeak)).toEqual([isWeak]);
});

test.each([
  [env("BUS_URL", "amqp://bus:5672"), true],
  [env("CELERY_BROKER_URL", "redis://db"), true],
  [{ image: "haproxy", ...env("TARGET", "bus:5672") }, undefined],
])("whether the message broker of %j is a weak guess: %s", (container, isWeak) => {
  const { needs } = programIn([workload("web", container), workload("bus", {}), service("bus", 5672), ...PEERS]);
  expect(needs.map((need) => need.isWeak)).toEqual([isWeak]);
});
