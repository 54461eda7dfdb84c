/** Tests that a limit holds only if it was measured, and never because of a guess. */

import { describe, expect, test } from "vitest";
import { app, check } from "../../../test/check.ts";
import { BROKEN, type Draft, draftOf, type Edit, EQUIVALENT, sound, WORSE } from "../../../test/check-relations.ts";
import { problemsIn } from "./problems.ts";
import { renderUnmet, renderVerdict } from "./report/summary.ts";
import { checkAsJunit, checkAsMarkdown } from "./reports.ts";

const checkDraft = ({ objects, incident, lines }: Draft) =>
  check(objects, { incidents: [incident] }, { "seatrial.expect": lines.join("\n") });
const outageIn =
  (incident: string): Edit =>
  (draft) =>
    draft.limit(incident, "outage: 0s");

test.each<[string, Draft]>([
  ["a backend without pods", draftOf([BROKEN.balancer, WORSE.operatedBackend])],
  ["a backend with another name", draftOf([BROKEN.balancer, EQUIVALENT.backendByAlias])],
  ["the deletion of two pods", draftOf([outageIn("pod-killed+pod-killed"), ({ main }) => delete main["lifecycle"]])],
  ["a port for telemetry and a stated need", draftOf([BROKEN.statedNeed], { port: "telemetry" })],
  ["a sidecar and a stated start", draftOf([BROKEN.slow, EQUIVALENT.sidecarFirst])],
  ["a sidecar and an undeclared port", draftOf([BROKEN.abrupt, EQUIVALENT.sidecarFirst, EQUIVALENT.undeclaredPort])],
  ["a release named webmail", draftOf([BROKEN.guessedNeed], { web: "webmail", db: "webmail-db" })],
  ["a database with another name", draftOf([BROKEN.guessedNeed, EQUIVALENT.hostByAlias])],
  ["a guessed quorum and an autoscaler", draftOf([BROKEN.guessedQuorum, EQUIVALENT.autoscaler])],
  ["a stated quorum and an autoscaler", draftOf([BROKEN.statedQuorum, EQUIVALENT.autoscaler])],
])("a limit is exceeded with %s", async (_, draft) => {
  const { result } = await checkDraft(draft);
  expect(result.problems).toMatchObject([{ incident: draft.incident, text: expect.stringContaining("more than") }]);
});

const partitioned: Edit = ({ web }) => {
  web["kind"] = "StatefulSet";
  web["spec"].updateStrategy = { rollingUpdate: { partition: 2 } };
};

test.each<[string, Draft]>([
  ["the rollout of Deployment default/web is blocked", draftOf([BROKEN.abrupt, WORSE.fullQuota])],
  ["is blocked: the budget needs 1 healthy pod", draftOf([BROKEN.lone, WORSE.blockingBudget])],
  ["no pod of StatefulSet default/web was replaced", draftOf([BROKEN.abrupt, partitioned])],
  [
    "may need Service default/db (env DB_HOST), which no simulated pod",
    draftOf([BROKEN.guessedNeed, WORSE.noDatabase]),
  ],
  ["may need Service default/db", draftOf([BROKEN.guessedNeed, WORSE.lostDatabase])],
  ["its backend gone:8080 answers nothing", draftOf([BROKEN.balancer, WORSE.missingBackend])],
])("a limit is undecided if the report says: %s", async (reason, draft) => {
  const { result } = await checkDraft(draft);
  expect([result.verdict, result.gate.undecided]).toEqual(["unknown", expect.stringContaining(reason)]);
});

describe("a limit that holds only by an assumption is undecided until the printed line is appended", () => {
  const withoutProbe: Edit = (draft) => {
    WORSE.noProbe(draft);
    draft.limit("rollout", "outage: 0s");
  };
  const withDelay: Edit = ({ main }) => Object.assign(main, { args: ["--shutdown-delay=5s"] });
  const hidden = [EQUIVALENT.sidecarFirst, EQUIVALENT.undeclaredPort, EQUIVALENT.execProbe];
  const withAbruptSidecar: Edit = ({ pod }) => pod["containers"].push({ name: "side", image: "side:1" });
  const withPolicy: Edit = (draft) => {
    draft.addWorkload("db", 2, 5432);
    draft.nameDatabase("DB_HOST");
    const spec = {
      podSelector: { matchLabels: { app: "db" } },
      policyTypes: ["Ingress"],
      ingress: [{ ports: [{ port: 1 }] }],
    };
    draft.add("networking.k8s.io/v1", "NetworkPolicy", "wall", { spec });
  };
  const withUrlWithoutPort: Edit = (draft) => {
    draft.addWorkload("api", 2);
    draft.main["args"] = ["--api=http://api"];
    draft.lines.splice(0, draft.lines.length, "default/web: { outage: 1m }");
  };
  const withMisprobedSidecar: Edit = ({ web, pod }) => {
    web["spec"].template.metadata.annotations = { "linkerd.io/inject": "enabled" };
    const readinessProbe = { tcpSocket: { port: 9090 } };
    pod["containers"].push({ name: "side", image: "side:1", ports: [{ containerPort: 7777 }], readinessProbe });
  };
  const withEarlyKill: Edit = ({ main }) => {
    const livenessProbe = { tcpSocket: { port: 8080 }, periodSeconds: 2, failureThreshold: 2 };
    Object.assign(main, { command: ["sh", "-c", "sleep 5; serve"], livenessProbe });
  };
  const withStrayPods: Edit = (draft) => {
    const { template } = draft.addWorkload("other", 2, 9222)[0]["spec"];
    for (const part of [template.metadata.labels, draft.web["spec"].template.metadata.labels]) part.tier = "all";
    draft.objects.find(({ kind, metadata }) => kind === "Service" && metadata.name === "web")!["spec"].selector = {
      tier: "all",
    };
    draft.lines.splice(0, draft.lines.length, "default/web: { outage: 1m }");
  };
  const withReplicaSet: Edit = (draft) => Object.assign(draft.addWorkload("agent", 1)[0], { kind: "ReplicaSet" });
  const acceptingOperator: Edit = ({ lines }) => lines.push("Prometheus graphs: { harmless: [pods-not-simulated] }");
  const withTracing: Edit = (draft) => {
    const env = [{ name: "TRACING_HOST", value: "db" }];
    draft.addDatabase(4317);
    draft.addWorkload("api", 2)[0]["spec"].template.spec.containers[0].env = env;
    draft.main["env"] = [...env, { name: "API_HOST", value: "api" }];
    draft.limit("pod-killed", "outage: 0s");
    draft.state("start: 0s");
    draft.lines.push("Deployment api: { quorum: false }");
  };

  test.each<[string, Draft]>([
    ["Deployment default/web: { preStop: 10s }", draftOf([BROKEN.abrupt, EQUIVALENT.sleepInBranch])],
    ["Deployment default/web: { shutdown: 5s }", draftOf([BROKEN.abrupt, withDelay])],
    ["Deployment default/web: { start: 0s }", draftOf([withoutProbe])],
    ["Deployment default/web: { container: main }", draftOf([sound, ...hidden, withAbruptSidecar])],
    // The second guess, about the shutdown, decides nothing. The file already has a line for the Deployment.
    [
      "Deployment default/web: { needs: [] }",
      draftOf([BROKEN.guessedBackend, withDelay, (draft) => draft.state("start: 0s")], { db: "mail" }),
    ],
    [
      "default/web: { ports: [8080] }",
      draftOf([BROKEN.secondPort, EQUIVALENT.secondPortTelemetry, (draft) => draft.state("quorum: false")]),
    ],
    ["default/db: { optional: true }", draftOf([withTracing])],
    ["default/web: { harmless: [undeclared-port] }", draftOf([sound, WORSE.wrongTarget])],
    ["Deployment default/web: { harmless: [undeclared-port] }", draftOf([sound, withMisprobedSidecar])],
    ["Deployment default/web: { harmless: [probe-kills-start] }", draftOf([sound, withEarlyKill])],
    ["Deployment default/web: { harmless: [wrong-address] }", draftOf([sound, withUrlWithoutPort])],
    ["default/web: { harmless: [selects-other-pods] }", draftOf([sound, withStrayPods])],
    ["NetworkPolicy default/wall: { harmless: [policy-blocks-service] }", draftOf([sound, withPolicy])],
    ["Ingress default/door: { endpointDelay: 2s }", draftOf([BROKEN.balancer, EQUIVALENT.className])],
    ["default/agent: { outage: any, failed: any }", draftOf([sound, withReplicaSet])],
    ["default/graphs: { optional: true }", draftOf([sound, WORSE.operatedBackend, acceptingOperator])],
  ])("%s", async (line, draft) => {
    const { result } = await checkDraft(draft);
    expect(result.gate.unmet).toMatchObject([{ statement: line }]);
    for (const report of [checkAsJunit, checkAsMarkdown]) expect(report(result)).toContain(line);
    draft.lines.push(...renderUnmet(result).trim().split("\n").slice(1));
    expect((await checkDraft(draft)).result.verdict).toBe("holds");
  });
});

test("a missing readiness probe is the cause if a rollout outruns a quorum", async () => {
  const resultWith = async (container: object) => {
    const store = app("store", { kind: "StatefulSet", spec: { replicas: 3 }, container });
    const files = { "seatrial.expect": "StatefulSet store: { quorum: true }" };
    return (await check(store, { incidents: ["rollout"] }, files)).result;
  };
  const without = await resultWith({});
  const probed = await resultWith({ readinessProbe: { tcpSocket: { port: 80 } } });
  expect(without.risks).toMatchObject([{ seconds: 2, cause: expect.stringContaining("readinessProbe") }]);
  expect(probed.incidents[0]!.services).toMatchObject([{ outageSeconds: 0 }]);
});

test("a share that is rounded to zero exceeds a limit of zero", () => {
  const figures = { namespace: "default", name: "web", outageSeconds: 0, failedShare: 0, recoveredAfterSeconds: 900 };
  const run = { incident: "rollout", target: "", equalTargets: [], workloads: [], blocked: [], timeline: [] };
  const facts = { loaded: [], findings: [], incidents: [{ ...run, services: [{ ...figures, failingSeconds: 0.2 }] }] };
  const limit = { service: "*", incident: "*", figure: "failedShare", most: 0, from: "" } as const;
  expect(problemsIn(facts, [limit], null)).toMatchObject([{ text: expect.stringContaining("less than 0.1 %") }]);
});

test.each([
  ["Deployment web: { container: mian }", /expect:1:\d+: .*container: expected one of main, not "mian"/],
  ["web: { ports: [80] }", /expect:1:\d+: .*ports: expected one of main, 8080, not 80/],
  ["web: { optional: yes }", /expect:1:\d+: .*optional: expected true or false/],
  ["web: { harmless: [downtime] }", /expect:1:\d+: .*harmless: expected a list of the ids of rules/],
  ["*: { optional: true }", /expect:1:\d+: .*expected under the name of a Service/],
  ["web: { outage: 1m }\ndefault/web: { outage: 0s }", /expect:2: contradicts .*expect:1:/],
  ["Deployment web: { start: 1s }\nDeployment web: { start: 40s }", /expect:2: contradicts .*expect:1:/],
])("%j is refused", async (line, message) => {
  await expect(checkDraft(draftOf([({ lines }) => lines.push(line)]))).rejects.toThrow(message);
});

test("the limits that --incidents leaves out are named, and a pass needs another one", async () => {
  const { objects } = draftOf([]);
  const checkWith = async (limits: string) =>
    (await check(objects, { incidents: ["pod-killed"] }, { "seatrial.expect": `default/web: { ${limits} }` })).result;
  const none = await checkWith("node-lost: { outage: 0s }");
  expect([none.verdict, none.gate.undecided]).toEqual(["unknown", expect.stringContaining("leaves out node-lost")]);
  const some = await checkWith("node-lost: { outage: 0s }, pod-killed: { outage: 10m }");
  expect([some.verdict, renderVerdict(some)]).toEqual(["holds", expect.stringContaining("the limits in node-lost")]);
});
