import { describe, expect, test } from "vitest";
import { applicationOf } from "../application/index.ts";
import type { Statement } from "../application/types.ts";
import { causeOf } from "../deciding-fields.ts";
import type { Expectation } from "../expectations.ts";
import { type ServedWorkload, servedWorkloads } from "../fix/unit.ts";
import { INCIDENTS } from "../incidents.ts";
import { limitsInEffect, problemsIn } from "../problems.ts";
import { renderSteadyState } from "../render.ts";
import { checkAsJunit, checkAsMarkdown } from "../reports.ts";
import type { Baseline, CheckResult, Finding, IncidentResult, LoadedObject, ServiceFigures } from "../result.ts";
import { storedBaseline } from "../testdata/baseline.ts";
import { EMPTY_RESULT } from "../testdata/result.ts";
import { decideCheck } from "./gate.ts";
import { risksIn } from "./risks.ts";
import { checkAsSarif } from "./sarif.ts";
import { renderRisks, renderSummary, renderVerdict } from "./summary.ts";

const named = (kind: string, name = "web") => ({ kind, namespace: "shop", name });
const running = (kind: string, name?: string): LoadedObject => ({ ...named(kind, name), state: "running", reason: "" });

/** An experiment in which a share of the requests to the Service of a Deployment fails for some time. */
function losing(incident: string, seconds: number | null, share = 1, name = "web"): IncidentResult {
  const service: ServiceFigures = {
    namespace: "shop",
    name,
    outageSeconds: share === 1 ? (seconds ?? 900) : 0,
    failedShare: seconds === 0 ? 0 : share,
    failingSeconds: seconds ?? 900,
    recoveredAfterSeconds: seconds,
    causedBy: [named("Deployment", name)],
  };
  const pods =
    share === 1
      ? { wanted: 1, readyMin: 0, decidedBy: "spec.replicas: 1", decidingField: "spec.replicas" }
      : { wanted: 2, readyMin: 1, decidedBy: "" };
  const workload = {
    ...named("Deployment", name),
    ...pods,
    belowWantedSeconds: seconds ?? 900,
    recoveredAfterSeconds: seconds,
  };
  return {
    incident,
    target: "t",
    equalTargets: [],
    services: [service],
    workloads: [workload],
    blocked: [],
    timeline: [],
  };
}

const blocking = (incident: string, what: string, by: string): IncidentResult => ({
  ...losing(incident, 0),
  blocked: [{ operation: what.startsWith("drain") ? "drain" : "rollout", what, by, reason: "because" }],
});

const SILENT: Finding = { ...named("Service"), id: "no-pods-behind", severity: "warning", text: "answers nothing" };
const PORT: Finding = { ...named("Service"), id: "port", key: "80", severity: "warning", text: "has another port" };
const DATABASE: LoadedObject = {
  ...named("Cluster", "db"),
  state: "not simulated",
  reason: "no operator",
  hasPods: true,
};
const LOADED = [running("Deployment"), running("Service")];

type Facts = Partial<Pick<CheckResult, "loaded" | "findings" | "incidents" | "skipped">>;

const limit = (most: number): Expectation[] => [
  { service: "*", incident: "*", figure: "outageSeconds", most, from: "--max-outage" },
];

function assess(given: Facts, baseline: Baseline | null = null, limits: Expectation[] = [], line = 7): CheckResult {
  const measured = { ...EMPTY_RESULT, loaded: LOADED, ...given };
  const facts = { ...measured, problems: problemsIn(measured, limits, baseline) };
  const risks = risksIn(facts, { workloads: [], locate: () => ({ file: "k8s/my web.yaml", line }) });
  return {
    ...facts,
    ...decideCheck(facts, { ...limitsInEffect(facts.incidents, limits), unselected: [] }, baseline, []),
    risks,
  };
}

const sarifOf = (result: CheckResult) =>
  checkAsSarif(result, { version: "1", pathOf: (file) => file, fallbackPath: "k8s" });

const WRONG: readonly (readonly [string, Facts])[] = [
  ["has a blocked rollout", { incidents: [blocking("rollout", "rollout of web", "Deployment shop/web")] }],
  ["blocks the drain", { incidents: [blocking("node-drained", "drain of a", "PodDisruptionBudget shop/web")] }],
  ["answers nothing", { findings: [SILENT] }],
  ["has another port", { findings: [PORT] }],
  ["has pods and was not simulated", { loaded: [...LOADED, DATABASE] }],
];

describe.each(WRONG)("an object that %s", (text, facts) => {
  test("is in every format", () => {
    const result = assess(facts);
    for (const report of [renderSummary(result), checkAsMarkdown(result), checkAsJunit(result), sarifOf(result)])
      expect(report).toContain(text);
    expect(renderVerdict(result)).toMatch(/^NO FAILURE, but 1 (risk|observation)/);
  });

  test("fails a baseline that lacks it, and only that", () => {
    expect(assess(facts, assess({}))).toMatchObject({ verdict: "violated", risks: [{ severity: "failure" }] });
    expect(assess(facts, assess(facts))).toMatchObject({ verdict: "holds", risks: [{ severity: "warning" }] });
  });
});

describe("a baseline", () => {
  test.each([
    ["requests fail in a rollout for the first time", losing("rollout", 0), losing("rollout", 2, 0.5), "violated"],
    ["they fail a little longer", losing("rollout", 1, 0.5), losing("rollout", 2, 0.5), "holds"],
    ["some fail forever", losing("node-lost", 50, 0.5), losing("node-lost", null, 0.5), "violated"],
    ["a node is marked later", losing("node-lost", 345), losing("node-lost", 352), "holds"],
    [
      "a broken version never arrives",
      losing("rollout-broken", 0),
      blocking("rollout-broken", "rollout", "Deployment shop/new"),
      "holds",
    ],
    ["a Service has no figures any more", losing("rollout", 0), { ...losing("rollout", 0), services: [] }, "violated"],
  ])("%s", (_, before, after, verdict) => {
    expect(assess({ incidents: [after] }, assess({ incidents: [before] })).verdict).toBe(verdict);
  });

  /** An experiment with some downtime, after which a share of the requests fails for some time, or forever. */
  function mixed(outageSeconds: number, seconds: number | null, share = 0.5): IncidentResult {
    const result = losing("rollout", seconds === null ? null : outageSeconds + seconds, share);
    const figures = {
      outageSeconds,
      failedShareMax: outageSeconds > 0 ? 1 : share,
      failingSeconds: outageSeconds + (seconds ?? 900),
      lostSeconds: outageSeconds + (seconds ?? 900) * share,
      ...(seconds === null && { failedShareAtEnd: share }),
    };
    return { ...result, services: [{ ...result.services[0]!, ...figures }] };
  }

  test.each([
    ["partial failures last longer", mixed(5, 10), mixed(5, 300), 60, "violated"],
    ["they hit a larger share", mixed(5, 300, 0.1), mixed(5, 300, 0.9), 60, "violated"],
    ["they never end", mixed(5, 10), mixed(5, null), 60, "violated"],
    ["a tiny share newly fails forever", mixed(5, 10), mixed(5, null, 0.01), 60, "violated"],
    ["more requests fail forever", mixed(5, null, 0.25), mixed(5, null, 0.75), 60, "violated"],
    ["as many fail forever", mixed(5, null), mixed(50, null), 60, "holds"],
    ["only the downtime grows", mixed(0, 50, 0.25), mixed(55, 50, 0.25), 60, "holds"],
    ["new downtime ends gradually", mixed(0, 0), mixed(55, 1), 60, "holds"],
    ["downtime becomes a partial failure", mixed(55, 0), mixed(5, 50), 60, "holds"],
    ["any downtime is accepted", mixed(5, 0), losing("rollout", null), Number.POSITIVE_INFINITY, "holds"],
    ["an older result has as many partial failures", losing("rollout", 50, 0.25), mixed(55, 50, 0.25), 60, "holds"],
    ["an older result has fewer", losing("rollout", 5), mixed(5, 300), 60, "violated"],
  ])("with downtime within its limit: %s", (_, before, after, most, verdict) => {
    expect(assess({ incidents: [after] }, assess({ incidents: [before] }), limit(most)).verdict).toBe(verdict);
  });

  const lasting = (figures: Partial<ServiceFigures> = {}): IncidentResult => {
    const result = mixed(0, null, 0.25);
    return { ...result, services: [{ ...result.services[0]!, ...figures }] };
  };

  test.each([
    ["another target loses more", [lasting(), mixed(0, 300, 0.25)], "violated"],
    ["the same target loses more at first", [lasting({ lostSeconds: 300 }), mixed(0, 10)], "violated"],
    ["its run only lasts longer", [lasting({ failingSeconds: 3600, lostSeconds: 900 }), mixed(0, 10)], "holds"],
    ["those failures now end", [mixed(0, 300, 0.25), mixed(0, 10)], "holds"],
  ])("in which some requests fail forever: %s", (_, incidents, verdict) => {
    expect(assess({ incidents }, assess({ incidents: [lasting(), mixed(0, 10)] })).verdict).toBe(verdict);
  });

  test("lets no worker newly exceed the general limit", () => {
    const downFor = (downSeconds: number) => {
      const result = losing("node-lost", 0);
      const workloads = [{ ...result.workloads[0]!, downSeconds, hasNoService: true as const }];
      return { incidents: [{ ...result, workloads }] };
    };
    const verdictOf = (before: number, after: number) =>
      assess(downFor(after), assess(downFor(before)), limit(30)).verdict;
    expect([verdictOf(25, 34), verdictOf(5, 30), verdictOf(31, 40)]).toEqual(["violated", "holds", "holds"]);
  });

  test("without measured lost traffic is compared by the same estimate", () => {
    const verdictWith = (before: IncidentResult) =>
      assess({ incidents: [mixed(5, 50, 0.25)] }, assess({ incidents: [before] })).verdict;
    expect([verdictWith(losing("rollout", 50, 0.25)), verdictWith(mixed(0, 50, 0.25))]).toEqual(["violated", "holds"]);
  });

  test("of an earlier release is compared in the loss of the only master only if it has tried that", () => {
    const verdictAfter = (incident: string) => {
      const old = storedBaseline({ ...assess({ incidents: [losing(incident, 0)] }), format: 2 });
      return assess({ incidents: [losing("master-lost", null)] }, old).verdict;
    };
    expect([verdictAfter("rollout"), verdictAfter("master-lost")]).toEqual(["holds", "violated"]);
  });

  test("of this release exempts no incident from a limit", () => {
    const baseline = assess({ incidents: [losing("rollout", 0)] });
    expect(assess({ incidents: [losing("master-lost", null)] }, baseline, limit(30)).verdict).toBe("violated");
  });

  test("excuses no limit that it kept", () => {
    const after = { incidents: [losing("node-lost", 35)] };
    const verdictWith = (seconds: number) =>
      assess(after, assess({ incidents: [losing("node-lost", seconds)] }), limit(30)).verdict;
    expect([verdictWith(29), verdictWith(31)]).toEqual(["violated", "holds"]);
  });

  test("tells apart the findings of one object, and their severities", () => {
    const baseline = assess({ findings: [PORT] });
    for (const change of [{ key: "443" }, { severity: "failure" as const }])
      expect(assess({ findings: [{ ...PORT, ...change }] }, baseline).verdict).toBe("violated");
  });

  test("accepts that a second pod may share the node of the first", () => {
    const shared: Facts = {
      findings: [{ ...named("Deployment"), id: "may-share-a-node", severity: "warning", text: "may share a node" }],
    };
    const verdictAfter = (share: number) =>
      assess(shared, assess({ incidents: [losing("node-lost", 50, share)] })).verdict;
    expect([verdictAfter(1), verdictAfter(0.5)]).toEqual(["holds", "violated"]);
  });

  test("of an earlier release says what it cannot know", () => {
    const old = storedBaseline({ verdict: "holds", loaded: LOADED, findings: [], incidents: [] });
    expect(renderVerdict(assess({}, old))).toMatch(/^HOLDS.* Not checked: whether the API accepts the change/);
    expect(renderVerdict(assess({ findings: [PORT] }, old))).toMatch(
      /^UNDECIDED.* warnings about Service shop\/web are new/,
    );
    expect(assess({ findings: [SILENT] }, old).verdict).toBe("violated");
    expect(assess({ findings: [{ ...PORT, name: "added" }] }, old).verdict).toBe("violated");
  });
});

test("a silent Service exceeds any limit", () => {
  expect(assess({ findings: [SILENT] }, null, limit(3600)).verdict).toBe("violated");
  expect(assess({ findings: [SILENT] }, null, limit(Number.POSITIVE_INFINITY)).verdict).toBe("holds");
});

test("the last line names the dependencies that the figures leave out", () => {
  const guesses = [{ ...named("Deployment"), assumed: "", evidence: "", override: "", isWeak: true as const }];
  expect(renderVerdict({ ...assess({}), guesses })).toContain("the possible dependencies of Deployment shop/web");
});

test("the last line names what was not checked", () => {
  const skipped = [{ incident: "master-lost", reason: "one master", isAskedFor: true }];
  const facts = { loaded: [...LOADED, DATABASE], incidents: [losing("rollout", 0)], skipped };
  expect(renderVerdict(assess(facts, null, limit(0)))).toBe(
    "UNDECIDED, with 1 observation. An incident that --incidents or a limit names could not be run. Not checked: the pods of Cluster shop/db; master-lost (one master).\n",
  );
  expect(renderVerdict(assess({ ...facts, skipped: [{ ...skipped[0]!, isAskedFor: false }] }))).toContain(
    "downtime has no limit",
  );
  expect(assess({ skipped }).verdict).toBe("unknown");
});

test("one cause is one risk, and the worst comes first", () => {
  const budget: Finding = {
    ...named("PodDisruptionBudget"),
    id: "no-drain",
    severity: "warning",
    text: "lets nobody evict",
  };
  const drains = ["node-drained", "nodes-upgraded"].map((name) =>
    blocking(name, "drain of a", "PodDisruptionBudget shop/web"),
  );
  const incidents = [losing("pod-killed", 2), losing("node-lost", 351), losing("node-lost", 50, 0.5, "api"), ...drains];
  expect(assess({ findings: [budget], incidents }).risks).toMatchObject([
    { id: "blocked-drain", incidents: ["node-drained", "nodes-upgraded"] },
    { id: "downtime", seconds: 351, incidents: ["node-lost", "pod-killed"], field: "spec.replicas", line: 7 },
    { id: "unnoticed-node", severity: "note" },
  ]);
  expect(assess({ incidents }, null, limit(60)).risks[0]).toMatchObject({ id: "downtime", severity: "failure" });
});

test.each([
  ["None", "note"],
  ["", "warning"],
])("a Service with the address '%s' that keeps unready pods is one %s", (clusterIP, severity) => {
  const metadata = { namespace: "shop", name: "web" };
  const services = [{ metadata, spec: { clusterIP, ports: [{ port: 80 }], publishNotReadyAddresses: true } }];
  const workloads = [{ object: { kind: "Deployment", metadata }, services, subjects: [] } as unknown as ServedWorkload];
  const risksOf = (...incidents: IncidentResult[]) =>
    risksIn({ ...EMPTY_RESULT, incidents }, { workloads, locate: () => undefined });
  expect(risksOf(losing("node-lost", null, 0.5), losing("rollout", 40, 0.5))).toMatchObject([
    { id: "unready-endpoints", severity },
  ]);
  expect(risksOf(losing("node-lost", null))).toMatchObject([{ id: "downtime", severity: "warning" }]);
});

test("blocked drains leave one of the three first places to the longest outage", () => {
  const drains = [..."abc"].map((name) => blocking("node-drained", "drain of a", `PodDisruptionBudget shop/${name}`));
  const namesWith = (seconds: number) =>
    assess({ incidents: [...drains, losing("node-lost", seconds)] }).risks.map(({ name }) => name);
  expect(namesWith(351)).toEqual(["a", "b", "web", "c"]);
  expect(namesWith(40)).toEqual(["a", "b", "c", "web"]);
});

test("the worst cause is blamed, not the workload that was away longest", () => {
  const web = losing("node-lost", 300);
  const db = losing("node-lost", 20, 1, "db");
  const services = [{ ...web.services[0]!, causedBy: [named("Deployment", "db"), named("Deployment")] }];
  const incidents = [{ ...web, services, workloads: [...web.workloads, ...db.workloads] }];
  expect(assess({ incidents }).risks).toMatchObject([{ name: "db" }]);
});

test.for([
  [366, "for 357 s in node-lost; also in zone-lost"],
  [500, "for 500 s in zone-lost; also in node-lost"],
  [null, "forever in zone-lost; for 357 s in node-lost"],
] as const)("a headline names a lost zone only if it costs clearly more than a lost node: %s", ([seconds, text]) => {
  const incidents = [losing("node-lost", 357), losing("zone-lost", seconds)];
  expect(assess({ incidents }).risks[0]!.text).toContain(text);
});

test("a single pod does not hide what fails in each rollout", () => {
  const rollout = losing("rollout", 1);
  const workloads = [{ ...rollout.workloads[0]!, decidedBy: "lifecycle.preStop", decidingField: "lifecycle.preStop" }];
  expect(assess({ incidents: [losing("node-lost", 351), { ...rollout, workloads }] }).risks).toMatchObject([
    { cause: "spec.replicas: 1" },
    { cause: "lifecycle.preStop", key: "shutdown" },
  ]);
});

test("the summary of many risks fits a screen, and counts the rest", () => {
  const names = Array.from({ length: 60 }, (_, i) => `a-service-with-a-long-name-${i}`);
  const findings = names.map((name) => ({ ...PORT, name, text: `${name} `.repeat(40) }));
  const result = assess({ findings, incidents: names.map((name) => losing("node-lost", 351, 1, name)) });
  const summary = renderSummary(result);
  expect((summary + renderVerdict(result)).trimEnd().split("\n").length).toBeLessThanOrEqual(40);
  expect(summary).toMatch(/… and 5\d more: port /);
});

test("only results of one rule at one line set GitHub's own fingerprint", () => {
  const printsOf = (...findings: (typeof PORT)[]) =>
    JSON.parse(sarifOf(assess({ findings }, null, [], 7))).runs[0].results.map(
      (result: { partialFingerprints: Record<string, string> }) =>
        result.partialFingerprints["primaryLocationLineHash"],
    );
  expect(printsOf(PORT)).toEqual([undefined]);
  expect(new Set(printsOf(PORT, { ...PORT, key: "81" })).size).toBe(2);
});

test("an alert of SARIF keeps its fingerprint when its line and its figures change", () => {
  const [one, other] = [7, 20].map(
    (line) =>
      JSON.parse(sarifOf(assess({ findings: [PORT], incidents: [losing("node-lost", 340 + line)] }, null, [], line)))
        .runs[0],
  );
  const printsOf = (run: typeof one) =>
    run.results.map((result: typeof one) => result.partialFingerprints["seatrial/v1"]);
  expect(printsOf(other)).toEqual(printsOf(one));
  expect(new Set(printsOf(one)).size).toBe(2);
  expect(other.results[0]).toMatchObject({
    ruleId: other.tool.driver.rules[other.results[0].ruleIndex].id,
    locations: [{ physicalLocation: { artifactLocation: { uri: "k8s/my%20web.yaml" }, region: { startLine: 20 } } }],
  });
});

test("SARIF doubles braces, and leaves GitHub's own fingerprint to its upload", () => {
  const text = sarifOf(assess({ findings: [{ ...PORT, text: 'selects {"app":"wob"}' }] }, null, []));
  expect(JSON.parse(text).runs[0].results[0].message.text).toContain('selects {{"app":"wob"}}');
  expect(text).not.toContain("primaryLocationLineHash");
});

function riskOf(incidents: readonly IncidentResult[], facts: object, kind = "Deployment") {
  const workload = { object: { kind, metadata: named(kind) }, single: "", services: [], subjects: [], ...facts };
  return risksIn(
    {
      ...EMPTY_RESULT,
      loaded: LOADED,
      incidents: JSON.parse(JSON.stringify(incidents).replaceAll("Deployment", kind)),
    },
    { workloads: [workload as unknown as ServedWorkload], locate: () => undefined },
  )[0];
}

test("an autoscaled workload gets its second pod from the autoscaler", () => {
  expect(riskOf([losing("node-lost", 350)], { autoscaler: { metadata: { name: "web" } } })!.fix).toContain(
    "minReplicas: 2",
  );
});

test("the dropped requests of a DaemonSet are a risk only behind a load balancer", () => {
  const severityOf = (type: string) =>
    riskOf([losing("rollout", 2, 0.5)], { services: [{ metadata: { name: "web" }, spec: { type } }] }, "DaemonSet")!
      .severity;
  expect(["ClusterIP", "LoadBalancer"].map(severityOf)).toEqual(["note", "warning"]);
});

test.each([
  ["", true],
  ["it has an embedded database", false],
])("whether a rolling update is advised if the reason for one pod is %j: %s", (single, isAdvised) => {
  const rollout = losing("rollout", 10);
  const workloads = rollout.workloads.map((one) => ({
    ...one,
    decidedBy: "spec.strategy.type: Recreate",
    decidingField: "spec.strategy.type",
  }));
  const risk = riskOf([losing("node-lost", 350), { ...rollout, workloads }], { single });
  expect(risk!.cause).toContain("in rollout, spec.strategy.type: Recreate");
  expect(risk!.fix!.includes("RollingUpdate")).toBe(isAdvised);
});

test("--verbose counts only the simulated objects", () => {
  expect(renderSteadyState({ loaded: [...LOADED, DATABASE], findings: [] })).toContain(
    "2 of 2 objects are ready; 1 more",
  );
});

test("a workload that is only scraped comes after those with clients", () => {
  const services = [{ metadata: { name: "web" }, spec: { ports: [{ name: "metrics", port: 80 }] } }];
  const endless = losing("node-lost", null);
  expect(riskOf([endless], { services })).toMatchObject({
    severity: "warning",
    text: expect.stringContaining("metrics"),
  });
  expect(riskOf([endless, losing("node-lost", 350, 1, "api")], { services })!.name).toBe("api");
});

test("a selector that matches several Jobs is one risk, and a further Job is new", () => {
  const findings = ["a", "b"].map((key) => ({ ...PORT, id: "selects-other-pods", key, text: `selects ${key}` }));
  expect(assess({ findings }).risks).toMatchObject([{ severity: "warning", text: "selects a; it selects b" }]);
  expect(assess({ findings }, assess({ findings: findings.slice(0, 1) })).risks).toMatchObject([
    { severity: "failure" },
  ]);
});

describe("advice for single pods", () => {
  const summaryOf = (scalable: Readonly<Record<string, boolean>>) => {
    const workloads = Object.entries(scalable).map(([name, isScalable]) => {
      const object = { kind: "Deployment", metadata: named("Deployment", name) };
      return { object, single: "", services: [], subjects: [], isScalable } as unknown as ServedWorkload;
    });
    const incidents = Object.keys(scalable).map((name) => losing("node-lost", 350, 1, name));
    const helps = { outcome: "helps", effect: { incident: "node-lost", seconds: 0, failedShare: 0 } } as const;
    const risks = risksIn(
      { ...EMPTY_RESULT, incidents },
      { workloads, locate: () => undefined, simulate: (tests) => new Map(tests.map((one) => [one, helps])) },
    );
    return renderSummary({ ...assess({}), risks }).replace(/\s+/g, " ");
  };

  test("has a condition unless the manifests show that replicas are safe, and groups keep the two apart", () => {
    const [, conditional, safe] = summaryOf({ a: false, b: true, c: false, d: false, e: false }).split(" ! ");
    expect(conditional).toMatch(
      /fix: if the program can .* also, each on the same condition: c \(350 s\), d \(350 s\) and e \(350 s\)$/,
    );
    expect(safe).toMatch(/^Deployment shop\/b .* fix: run two replicas/);
  });

  test("is never extended to workloads that the paragraph does not name", () => {
    const summary = summaryOf(Object.fromEntries([..."abcdefghijk"].map((name) => [name, false])));
    expect(summary).toContain("h (350 s) and i (350 s) … and 2 more: downtime from replicas (350 s: j and k)");
  });
});

test("a backend that an incident spared is not blamed for an Ingress", () => {
  const web = losing("node-lost", 350);
  const api = losing("node-lost", 0, 1, "api");
  const causedBy = [named("Deployment", "api"), named("Deployment")];
  const services = [{ ...web.services[0]!, kind: "Ingress", causedBy }];
  const workloads = causedBy.map((metadata) => {
    const object = { kind: "Deployment", metadata };
    return { object, single: "", services: [], subjects: ["Ingress shop/web"] } as unknown as ServedWorkload;
  });
  const incidents = [{ ...web, services, workloads: [...web.workloads, ...api.workloads] }];
  expect(risksIn({ ...EMPTY_RESULT, incidents }, { workloads, locate: () => undefined })).toMatchObject([
    { name: "web", cause: "spec.replicas: 1" },
  ]);
});

test("a loss that no field decides still has a cause, and one of a workload that does not start is no further risk", () => {
  const incidents = [losing("node-lost", 300, 0.5)];
  expect(assess({ incidents }).risks).toMatchObject([
    { cause: "it lacks pods for 300 s; at worst, 1 of its 2 are ready" },
  ]);
  const loaded = [{ ...running("Deployment"), state: "not started" as const }];
  expect(assess({ loaded, incidents }).risks).toMatchObject([{ id: "not-started" }]);
});

test("the summary cuts long texts between words", () => {
  const findings = Array.from({ length: 30 }, (_, i) => ({
    ...PORT,
    id: `unbroken${i}`,
    text: "unbroken ".repeat(60),
  }));
  const cuts = renderSummary(assess({ findings })).match(/\S*…\S*/g)!;
  expect(cuts.length).toBeGreaterThan(2);
  expect(new Set(cuts)).toEqual(new Set(["…"]));
});

test("a failure says which of its shares is the peak, and which is the average", () => {
  const rollout = losing("rollout", 2, 0.03);
  const incidents = [{ ...rollout, services: [{ ...rollout.services[0]!, failedShareMax: 0.36 }] }];
  const limits: Expectation[] = [{ service: "*", incident: "*", figure: "failedShare", most: 0, from: "a file" }];
  expect(assess({ incidents }, null, limits).risks).toMatchObject([
    { text: expect.stringMatching(/^fails up to 36 % /), violations: [expect.stringContaining("on average, 3 % ")] },
  ]);
  expect(assess({ incidents: [rollout] }).risks[0]!.text).toMatch(/^fails 3 % /);
});

test("the summary lists the dependencies of a workload in one clause", () => {
  const guess = { ...named("Deployment"), assumed: "", evidence: "", override: "" };
  const guesses = [
    { ...guess, service: "shop/search", isWeak: true as const },
    { ...guess, service: "shop/db" },
    { ...guess, service: "auth/login" },
    { ...guess, assumed: "takes 5 s to start" },
  ];
  expect(renderSummary({ ...assess({}), guesses }).replace(/\s+/g, " ")).toContain(
    "web takes 5 s to start, needs db and auth/login, may need search.",
  );
});

test("measured downtime comes before the warnings of rules, of which one that stops all pods comes first", () => {
  const findings = ["port", "wrong-address", "pod-security"].map((id) => ({ ...PORT, id }));
  const result = assess({ findings, incidents: [losing("node-lost", null)] });
  expect(result.risks.map(({ id }) => id)).toEqual(["downtime", "pod-security", "wrong-address", "port"]);
  expect(renderVerdict(result)).toContain("Not checked: the effect of Pod Security");
});

test("of outages that differ by a few seconds, the one with more dependants comes first, and a guess comes last", () => {
  const db = losing("node-lost", 360, 1, "db");
  const incidents = [
    losing("node-lost", 367, 1, "minor"),
    { ...db, services: [...db.services, { ...db.services[0]!, name: "client" }] },
    losing("node-lost", 600, 1, "slow"),
    losing("rollout", 1, 0.5, "brief"),
  ];
  const { risks } = assess({ incidents, findings: [{ ...PORT, isGuessed: true }] });
  expect(risks!.map(({ name }) => name)).toEqual(["slow", "db", "minor", "brief", "web"]);
});

test("an identical note about several objects is printed once", () => {
  const findings = ["a", "b", "c"].map((name): Finding => ({ ...PORT, name, severity: "note" }));
  for (const report of [renderSummary, renderRisks].map((render) => render(assess({ findings })))) {
    expect(report.match(/has another port/g)).toHaveLength(1);
    expect(report).toContain("also: b and c");
  }
});

describe("the wording does not decide", () => {
  test.each([
    ["disk", "Recreate"],
    ["node", "maxSurge: 0"],
  ] as const)("the advice for a rollout that waits for a %s", (waitsFor, advice) => {
    const blocked = [
      { operation: "rollout", what: "update", by: "Deployment shop/web", reason: "", waitsFor } as const,
    ];
    expect(assess({ incidents: [{ ...losing("rollout", 0), blocked }] }).risks).toMatchObject([
      { id: "blocked-rollout", fix: expect.stringContaining(advice) },
    ]);
  });

  test("the field of a loss", () => {
    const lost = losing("node-lost", 350);
    const workloads = lost.workloads.map((one) => ({ ...one, decidedBy: "only one pod" }));
    expect(assess({ incidents: [{ ...lost, workloads }] }).risks).toMatchObject([{ field: "spec.replicas" }]);
  });

  test("which warning is new", () => {
    const findings = ["80", "8080"].map((key) => ({ ...PORT, key, text: `lacks port ${key}` }));
    expect(assess({ findings }, assess({ findings: findings.slice(0, 1) })).risks).toMatchObject([
      { key: "8080", severity: "failure", violations: ["not so in the baseline"] },
      { key: "80", severity: "warning" },
    ]);
  });
});

test("a failure names only the incidents that exceed a limit, and a longer accepted outage stays a risk", () => {
  const incidents = [losing("node-lost", 351), losing("node-drained", 20), losing("pod-killed", 2)];
  expect(assess({ incidents }, null, limit(60)).risks).toMatchObject([
    { severity: "failure", text: "takes Service shop/web down for 351 s in node-lost" },
  ]);
  expect(assess({ incidents }, null, [{ ...limit(10)[0]!, incident: "node-drained" }]).risks).toMatchObject([
    { severity: "failure", text: "takes Service shop/web down for 20 s in node-drained" },
    { severity: "warning", text: "takes Service shop/web down for 351 s in node-lost" },
  ]);
});

test("a failure does not hide a shorter outage of another Service", () => {
  const withApi = (one: IncidentResult) => ({
    ...one,
    services: [...one.services, { ...one.services[0]!, name: "api" }],
  });
  const lost = losing("node-lost", 351);
  const drained = withApi(losing("node-drained", 20));
  expect(assess({ incidents: [lost, drained] }, null, limit(60)).risks).toMatchObject([
    { severity: "failure", text: "takes Service shop/web down for 351 s in node-lost" },
    { severity: "warning", text: "takes Service shop/api down for 20 s in node-drained" },
  ]);
  const ofWeb = [{ ...limit(60)[0]!, service: "shop/web" }];
  expect(assess({ incidents: [withApi(lost), drained] }, null, ofWeb).risks).toHaveLength(1);
});

describe("what was not measured", () => {
  const object = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { namespace: "shop", name: "web" },
    spec: { template: { spec: { containers: [{ name: "web", image: "web:1" }] } } },
  };
  const stating = (key: Statement["key"]): Statement[] => [{ subject: "*", key, value: 0, from: "a file" }];
  const decidedBy = (decidingField: string, result: IncidentResult): IncidentResult => ({
    ...result,
    workloads: result.workloads.map((one) => ({ ...one, decidedBy: decidingField, decidingField, remedy: "try this" })),
  });

  test("stands apart from the ranked risks, or is marked", () => {
    const result = assess({ findings: [PORT], incidents: [decidedBy("tolerations", losing("node-lost", 351))] });
    for (const report of [renderSummary(result), renderRisks(result), checkAsMarkdown(result)]) {
      const [ranked, suggested, observed] = report.split(/Suggestions, not simulated:|Observations, to be confirmed:/);
      expect(ranked).toContain("351 s");
      expect(ranked).not.toMatch(/try this|another port/);
      expect(suggested).toContain("try this");
      expect(observed).toMatch(/another port.*unconfirmed: /s);
    }
    expect(checkAsJunit(result)).toContain("Unconfirmed: Service shop/web");
    expect(JSON.parse(sarifOf(result)).runs[0].results).toMatchObject([
      { message: { text: expect.stringContaining("suggestion (not simulated): try this") } },
      { level: "warning", properties: { tags: ["unconfirmed"] } },
    ]);
    expect(renderVerdict(result)).toMatch(/^NO FAILURE, but 1 risk and 1 observation\./);
  });

  test.each([5, 50])("decides no key by its size (%i s), and a failure has the key without a suffix", (seconds) => {
    const incidents = [losing("node-drained", 20), decidedBy("preStop", losing("rollout", seconds))];
    const keysWith = (...limited: string[]) => {
      const limits = limited.map((incident) => ({ ...limit(1)[0]!, incident }));
      return assess({ incidents }, null, limits).risks.map(
        ({ severity, unconfirmed, key = "" }) => `${severity}${unconfirmed ? "?" : ""}:${key}`,
      );
    };
    expect(keysWith()).toEqual(["warning:", "warning?:shutdown"]);
    expect(keysWith("node-drained")).toEqual(["failure:", "warning?:shutdown"]);
    expect(keysWith("rollout")).toEqual(["failure?:", "warning:accepted"]);
    expect(keysWith("node-drained", "rollout")).toEqual(["failure:"]);
  });

  test("includes a drain that an operator would block", () => {
    const doubtAbout = (kind: string) =>
      assess({ findings: [{ ...named(kind), id: "no-drain", severity: "warning", text: "lets nobody evict" }] })
        .risks[0]!.unconfirmed;
    expect(doubtAbout("Cluster")).toMatch(/not measured/);
    expect(doubtAbout("PodDisruptionBudget")).toBeUndefined();
  });

  test("includes a static failure that the baseline accepts", () => {
    const facts: Facts = { findings: [{ ...PORT, severity: "failure" }] };
    expect(assess(facts).risks[0]!.unconfirmed).toBeUndefined();
    expect(renderVerdict(assess(facts, assess(facts)))).toMatch(/^NO FAILURE, but 1 observation\./);
  });

  test("is not pushed off the screen", () => {
    const incidents = [..."abcdefgh"].map((name) =>
      decidedBy(`${name} `.repeat(120), losing("node-lost", 351, 1, name)),
    );
    expect(renderSummary(assess({ findings: [PORT], incidents }))).toContain("has another port");
  });

  test.each([
    ["preStop", "shutdown"],
    ["readinessProbe", "start"],
  ] as const)("includes a loss from %s until %s is stated, which still exceeds a limit", (field, key) => {
    const incidents = [decidedBy(field, losing("rollout", 5))];
    const riskWith = (statements: Statement[]) => riskOf(incidents, servedWorkloads([object], statements)[0]!)!;
    expect(riskWith([]).unconfirmed).toContain(`Deployment shop/web: { ${key}: `);
    expect(riskWith(stating(key)).unconfirmed).toBeUndefined();
    expect(assess({ incidents }, null, limit(1))).toMatchObject({
      verdict: "violated",
      risks: [{ severity: "failure" }],
    });
  });

  test("keeps its cause when the user confirms that the program stops at SIGTERM", () => {
    const { programs } = applicationOf([object], stating("shutdown"));
    const seen = { program: programs.get("Deployment shop/web"), hasFailedRequests: true };
    const rollout = INCIDENTS.find(({ name }) => name === "rollout")!;
    expect(causeOf(rollout, object, losing("rollout", 0).workloads[0]!, seen).decidingField).toMatch(/preStop$/);
  });
});
