import { mkdirSync, writeFileSync } from "node:fs";
import { afterAll, describe, expect, test } from "vitest";
import { inProcess, Reports } from "../../../test/cli.ts";
import { longTest } from "../../../test/long-cases.ts";
import { loadStatements } from "./expectations-file.ts";
import type { CheckResult } from "./result.ts";

const reports = new Reports();
afterAll(() => reports.remove());

const MANIFESTS = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: main, image: "web:1"}]}}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: shop}
spec: {selector: {app: web}, ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: idle}
spec: {selector: {app: none}, ports: [{port: 80}]}
`;

/** Checks a folder with the manifests and these expectations. */
async function checked(expectations: string, ...args: string[]) {
  mkdirSync(reports.at("k8s"), { recursive: true });
  writeFileSync(reports.at("k8s/all.yaml"), MANIFESTS);
  writeFileSync(reports.at("k8s/seatrial.expect"), expectations);
  const options = ["--incidents", "none", "--json", reports.at("out.json"), ...args];
  return inProcess(["check", reports.at("k8s"), ...options], reports.path);
}

describe("statements beside the manifests", () => {
  const objects = [
    { kind: "Deployment", namespace: "shop", name: "web" },
    { kind: "Service", namespace: "shop", name: "db" },
  ];
  const loaded = (text: string) => {
    writeFileSync(reports.at("stated"), text);
    return loadStatements([], [], reports.at("stated"), objects).map(({ subject, key, value }) => [
      subject,
      key,
      value,
    ]);
  };

  test("stand beside limits", () => {
    expect(loaded("Deployment shop/web: { start: 1m, needs: [db] }\n*: { outage: 1s, endpointDelay: 5s }")).toEqual([
      ["Deployment shop/web", "start", 60],
      ["Deployment shop/web", "needs", ["shop/db"]],
      ["*", "endpointDelay", 5],
    ]);
  });

  test("may name unknown objects only if the folder has other manifests", () => {
    mkdirSync(reports.at("one"));
    writeFileSync(reports.at("one/seatrial.expect"), "Deployment web: { start: 1m }");
    const files = [reports.at("one/app.yaml")];
    writeFileSync(files[0]!, "");
    expect(() => loadStatements(files, files, undefined, objects)).toThrow("there is no Deployment default/web");
    writeFileSync(reports.at("one/other.yaml"), "");
    expect(loadStatements(files, files, undefined, objects)).toHaveLength(1);
  });

  test.each([
    ["Deployment shop/wep: { start: 1s }", /:1.*there is no Deployment shop\/wep/],
    ["Deployment shop/web: { strat: 1s }", /unknown name.*start/],
    ["Deployment shop/web: { start: soon }", /expected a duration/],
    ["Deployment shop/web: { needs: [cache] }", /there is no Service shop\/cache/],
    ["shop/db: { quorum: true }", /expected under the name of a workload/],
  ])("refuse %s", (text, message) => {
    expect(() => loaded(text)).toThrow(message);
  });
});

describe("expectations beside the manifests", () => {
  longTest("decide the verdict: the nearest one counts, and what was not measured fails", async () => {
    const text = `
shop/web:
  pod-killed: { outage: any, recovered: 0.1s }
idle: { outage: 1h }
*:
  outage: 0s
`;
    const { status, stdout } = await checked(text, "--incidents", "pod-killed");
    const { problems, verdict } = reports.json<CheckResult>("out.json");
    expect(problems.map(({ incident, subject }) => `${incident} ${subject}`)).toEqual([
      " Service default/idle",
      "pod-killed Service shop/web",
    ]);
    expect(problems[1]!.text).toMatch(/^requests fail until .* s after the incident, more than 0.1 s \(.*expect:3\)$/);
    expect(stdout).toContain("Not as expected:");
    expect([status, verdict]).toEqual([1, "violated"]);
  });

  test.each([
    ["shop/wbe: { outage: 1s }", ":1:1: shop/wbe: there is no Service shop/wbe (did you mean shop/web?)"],
    ["shop/web:\n  outage: soon", ':2:11: shop/web.outage: expected a duration such as 30s or any, not "soon"'],
    ["shop/web: { failed: 120% }", ':1:21: shop/web.failed: expected a share such as 10% or any, not "120%"'],
    ["*:\n  node-lots: { outage: 1s }", "node-lots: unknown name (did you mean node-lost?)"],
    ["- a", "expected services with what is expected of each"],
  ])("%j has a mistake", async (text, message) => {
    const { status, stderr } = await checked(text);
    expect([status, stderr]).toEqual([2, expect.stringContaining(message)]);
  });
});
