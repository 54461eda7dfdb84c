/** Small applications for `check`, and edits that say the same in another way or make an application worse. */
import { readdirSync, readFileSync } from "node:fs";
import { nodesIn } from "./check.ts";

// biome-ignore lint/suspicious/noExplicitAny: the edits change manifests at any depth, also into unusual shapes.
type Manifest = Record<string, any>;

/** The names in an application. A consistent renaming chooses others. */
export interface Names {
  readonly namespace: string;
  readonly web: string;
  readonly db: string;
  readonly port: string;
  readonly container: string;
}

export const PLAIN_NAMES: Names = { namespace: "default", web: "web", db: "db", port: "main", container: "main" };

const GUESSES = new URL("../src/kubernetes/check/application/guesses/", import.meta.url);

/** The words in the regular expressions from which `check` guesses. Each is valid as the name of a port. */
export const PATTERN_WORDS: readonly string[] = [
  ...new Set(
    readdirSync(GUESSES)
      .filter((file) => !file.includes(".test."))
      .flatMap((file) => readFileSync(new URL(file, GUESSES), "utf8").match(/(?<==\s+)\/.+\/\w*;$/gm) ?? [])
      .flatMap((pattern) => pattern.match(/(?<![\\\w])[a-z]{3,15}\b/g) ?? []),
  ),
].sort();

const sleeping = (seconds: number) => ({ preStop: { sleep: { seconds } } });

/** An application under construction, with the parts that edits change. */
export class Draft {
  readonly names: Names;
  readonly objects: Manifest[] = nodesIn("ab");
  /** The lines of `seatrial.expect`. */
  readonly lines: string[] = [];
  readonly web: Manifest;
  readonly service: Manifest;
  readonly pod: Manifest;
  readonly main: Manifest;
  incident = "rollout";
  db?: Manifest;
  ingress?: Manifest;
  /** The variable that names the database. */
  host?: Manifest | undefined;

  constructor(names: Names) {
    this.names = names;
    [this.web, this.service] = this.addWorkload(names.web, 2);
    this.pod = this.web["spec"].template.spec;
    this.main = this.pod["containers"][0];
  }

  add(apiVersion: string, kind: string, name: string, fields: Manifest): Manifest {
    const object = { apiVersion, kind, metadata: { name, namespace: this.names.namespace }, ...fields };
    this.objects.push(object);
    return object;
  }

  addWorkload(name: string, replicas: number, port = 8080): readonly [Manifest, Manifest] {
    const container = {
      name: this.names.container,
      image: "app:1",
      ports: [{ name: this.names.port, containerPort: port }],
      readinessProbe: { tcpSocket: { port } },
      lifecycle: sleeping(5),
    };
    const template = { metadata: { labels: { app: name } }, spec: { containers: [container] } };
    const ports = [{ name: this.names.port, port, targetPort: port }];
    return [
      this.add("apps/v1", "Deployment", name, {
        spec: { replicas, selector: { matchLabels: { app: name } }, template },
      }),
      this.add("v1", "Service", name, { spec: { selector: { app: name }, ports } }),
    ];
  }

  addDatabase(port = 5432): void {
    [this.db] = this.addWorkload(this.names.db, 1, port);
    this.db["kind"] = "StatefulSet";
  }

  addAlias(name: string, target: string): void {
    const externalName = `${target}.${this.names.namespace}.svc.cluster.local`;
    this.add("v1", "Service", name, { spec: { type: "ExternalName", externalName } });
  }

  nameDatabase(variable: string): void {
    this.host = { name: variable, value: this.names.db };
    this.main["env"] = [this.host];
  }

  /** Sets a limit for the Service of the web server, or for all Services. */
  limit(incident: string, figures: string, isForAll = false): void {
    this.incident = incident;
    this.lines.push(`${isForAll ? '"*"' : `${this.names.namespace}/${this.names.web}`}: { ${figures} }`);
  }

  state(facts: string): void {
    this.lines.push(`${this.web["kind"]} ${this.names.namespace}/${this.names.web}: { ${facts} }`);
  }
}

/** Changes an application. An edit that does not apply changes nothing. */
export type Edit = (draft: Draft) => unknown;

const pathTo = (name: string) => ({
  path: `/${name}`,
  pathType: "Prefix",
  backend: { service: { name, port: { number: 8080 } } },
});
const pathsOf = ({ ingress }: Draft): Manifest[] => ingress?.["spec"].rules[0].http.paths ?? [];

export const sound: Edit = (draft) => draft.limit("rollout", "outage: 0s, failed: 0%", true);

/** Applications that exceed their limits. */
export const BROKEN = {
  lone(draft) {
    draft.web["spec"].replicas = 1;
    delete draft.main["lifecycle"];
    draft.limit("node-drained", "outage: 0s", true);
  },
  abrupt(draft) {
    delete draft.main["lifecycle"];
    draft.limit("rollout", "failed: 0%", true);
  },
  slow(draft) {
    delete draft.main["readinessProbe"];
    draft.limit("rollout", "outage: 5s");
    draft.state("start: 40s");
  },
  guessedNeed(draft) {
    draft.addDatabase();
    draft.nameDatabase("DB_HOST");
    draft.limit("pod-killed", "outage: 0s");
  },
  guessedBackend(draft) {
    draft.addDatabase(9000);
    draft.nameDatabase("API_HOST");
    draft.limit("pod-killed", "outage: 0s");
  },
  statedNeed(draft) {
    draft.addDatabase();
    draft.limit("pod-killed", "outage: 0s");
    draft.state(`needs: ["${draft.names.db}"]`);
  },
  guessedQuorum(draft) {
    draft.web["kind"] = "StatefulSet";
    draft.main["image"] = "etcd:3";
    draft.limit("pod-killed", "outage: 0s");
  },
  statedQuorum(draft) {
    draft.web["kind"] = "StatefulSet";
    draft.limit("pod-killed", "outage: 0s");
    draft.state("quorum: true");
  },
  secondPort(draft) {
    draft.pod["containers"].push({ name: "second", image: "second:1", ports: [{ containerPort: 81 }] });
    draft.service["spec"].ports.push({ name: "second-port", port: 81 });
    draft.limit("pod-killed", "failed: 0%");
  },
  balancer(draft) {
    const spec = { ingressClassName: "alb", rules: [{ http: { paths: [pathTo(draft.names.web)] } }] };
    draft.ingress = draft.add("networking.k8s.io/v1", "Ingress", "door", { spec });
    draft.limit("rollout", "failed: 0%", true);
  },
} satisfies Record<string, Edit>;

/** Gives a program without a hook one that does not sleep, although its text has a `sleep`. */
const idleHook =
  (script: string): Edit =>
  ({ main }) => {
    main["lifecycle"] ??= { preStop: { exec: { command: ["sh", "-c", script] } } };
  };

/** Respells the address of the database, unless another edit has done so. */
const ofHost =
  (change: (host: Manifest, draft: Draft) => unknown): Edit =>
  (draft) => {
    if (draft.host !== undefined) change(draft.host, draft);
    draft.host = undefined;
  };

const hostFrom = (kind: string, field: string, reference: string) =>
  ofHost((host, draft) => {
    draft.add("v1", kind, "settings", { [field]: { host: host["value"] } });
    Object.assign(host, { value: undefined, valueFrom: { [reference]: { name: "settings", key: "host" } } });
  });

const logger = (name: string) => ({ name, image: "logger:1", lifecycle: sleeping(20) });
const portOf = ({ service }: Draft) => service["spec"].ports[0];

/** Edits that change nothing about what happens to the requests. */
export const EQUIVALENT = {
  reverse: ({ objects }) => objects.reverse(),
  unrelatedWorkload: (draft) => {
    draft.addWorkload("unrelated", 2)[0]["spec"].template.spec.containers[0].lifecycle = sleeping(15);
  },
  namedTarget: (draft) => draft.main["ports"] && Object.assign(portOf(draft), { targetPort: draft.names.port }),
  undeclaredPort: (draft) => typeof portOf(draft).targetPort === "number" && delete draft.main["ports"],
  execProbe: ({ main }) =>
    main["readinessProbe"] && Object.assign(main, { readinessProbe: { exec: { command: ["ok"] } } }),
  sidecarLast: ({ pod }) => pod["containers"].push(logger("last-logger")),
  sidecarFirst: ({ pod }) => pod["containers"].unshift(logger("first-logger")),
  secondPortTelemetry: ({ service }) => Object.assign(service["spec"].ports[1] ?? {}, { name: "telemetry-2" }),
  autoscaler(draft) {
    const { kind, spec } = draft.web;
    if (!spec.replicas) return;
    const scaleTargetRef = { apiVersion: "apps/v1", kind, name: draft.names.web };
    const bounds = { minReplicas: spec.replicas, maxReplicas: spec.replicas };
    draft.add("autoscaling/v2", "HorizontalPodAutoscaler", "scaler", { spec: { ...bounds, scaleTargetRef } });
    for (const container of draft.pod["containers"]) container.resources = { requests: { cpu: "100m" } };
    delete spec.replicas;
  },
  hostInFull: ofHost((host, { names }) =>
    Object.assign(host, { value: `${names.db}.${names.namespace}.svc.cluster.local` }),
  ),
  hostInUrl: ofHost((host, { names }) =>
    Object.assign(host, { name: "DATABASE_URL", value: `postgres://app:pw@${names.db}/app` }),
  ),
  hostInConfigMap: hostFrom("ConfigMap", "data", "configMapKeyRef"),
  hostInSecret: hostFrom("Secret", "stringData", "secretKeyRef"),
  hostInArgument: ofHost((_, { main, names }) =>
    Object.assign(main, { env: undefined, args: ["--db-host", names.db] }),
  ),
  hostInOddVariable: ofHost((host, { names }) => Object.assign(host, { name: names.port.toUpperCase() })),
  hostByAlias: ofHost((host, draft) => {
    draft.addAlias("other-name", draft.names.db);
    host["value"] = "other-name";
  }),
  backendByAlias(draft) {
    draft.addAlias("front-name", draft.names.web);
    for (const { backend } of pathsOf(draft))
      if (backend.service.name === draft.names.web) backend.service.name = "front-name";
  },
  className: ({ ingress }) => Object.assign(ingress?.["spec"] ?? {}, { ingressClassName: "internet" }),
  sleepInBranch: idleHook("if false; then sleep 10; fi"),
  sleepAfterOr: idleHook("true || sleep 10"),
  sleepInComment: idleHook("# sleep 10\ntrue"),
  sleepInLoop: idleHook("while false; do sleep 10; done"),
  sleepInBackground: idleHook("sleep 10 >/dev/null 2>&1 &"),
} satisfies Record<string, Edit>;

/** Edits after which no more requests get an answer than before. */
export const WORSE = {
  noPods: ({ web }) => Object.assign(web["spec"], { replicas: 0 }),
  noDatabase: ({ db }) => Object.assign(db?.["spec"] ?? {}, { replicas: 0 }),
  lostDatabase: ({ db, objects }) => db && objects.splice(objects.indexOf(db), 1),
  wrongDatabasePort: ofHost((host) => Object.assign(host, { value: `${host["value"]}:1` })),
  blockingBudget: (draft) =>
    draft.add("policy/v1", "PodDisruptionBudget", "budget", {
      spec: { maxUnavailable: 0, selector: draft.web["spec"].selector },
    }),
  fullQuota: (draft) =>
    draft.incident === "rollout" && draft.add("v1", "ResourceQuota", "quota", { spec: { hard: { pods: "2" } } }),
  noGrace: ({ pod, main }) => delete main["lifecycle"] && Object.assign(pod, { terminationGracePeriodSeconds: 0 }),
  recreate: ({ web }) => web["kind"] === "Deployment" && Object.assign(web["spec"], { strategy: { type: "Recreate" } }),
  noProbe: ({ main }) => delete main["readinessProbe"],
  wrongSelector: ({ service }) => Object.assign(service["spec"], { selector: { tier: "none" } }),
  wrongTarget: (draft) => Object.assign(portOf(draft), { targetPort: 9 }),
  unreadyEndpoints: ({ service }) => Object.assign(service["spec"], { publishNotReadyAddresses: true }),
  operatedBackend(draft) {
    draft.add("monitoring.coreos.com/v1", "Prometheus", "graphs", { spec: { replicas: 2 } });
    draft.add("v1", "Service", "graphs", { spec: { selector: { prometheus: "graphs" }, ports: [{ port: 8080 }] } });
    pathsOf(draft).push(pathTo("graphs"));
  },
  missingBackend: (draft) => pathsOf(draft).splice(0, 1, pathTo("gone")),
} satisfies Record<string, Edit>;

export function draftOf(edits: readonly Edit[], names: Partial<Names> = {}): Draft {
  const draft = new Draft({ ...PLAIN_NAMES, ...names });
  for (const edit of edits) edit(draft);
  return draft;
}
