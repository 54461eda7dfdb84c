import { expect, test } from "vitest";
import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import { formatDiagnostics } from "../cluster/manifests/index.ts";
import { renderFix } from "./fix/report.ts";
import { renderIncidents, renderSteadyState } from "./render.ts";
import { risksIn } from "./report/risks.ts";
import { checkAsSarif } from "./report/sarif.ts";
import { renderRisks, renderSummary, renderVerdict } from "./report/summary.ts";
import { checkAsJunit, checkAsMarkdown } from "./reports.ts";
import type { CheckResult, IncidentResult } from "./result.ts";
import { EMPTY_RESULT } from "./testdata/result.ts";

/** Every text that can come from a manifest has both forms of a terminal's escape. */
const text = "a\u001b[31m\u009b";
const named = { kind: text, namespace: text, name: text };
const incident: IncidentResult = {
  incident: "node-lost",
  target: text,
  equalTargets: [text],
  services: [{ namespace: text, name: text, outageSeconds: 5, failedShare: 1, recoveredAfterSeconds: 5 }],
  workloads: [{ ...named, wanted: 1, readyMin: 0, belowWantedSeconds: 5, recoveredAfterSeconds: 5, decidedBy: text }],
  blocked: [{ operation: "drain", what: text, by: text, reason: text }],
  timeline: [0, 1].map((atSeconds) => ({ atSeconds, what: text })),
};
const problems = [{ subject: text, incident: "node-lost", text }];
const fix = {
  patches: [{ apiVersion: "v1", kind: "Pod", metadata: { name: text } } as KubeObject],
  resources: [],
  workloads: [
    {
      ...named,
      changes: [text],
      cautions: [text],
      unblocked: [text],
      left: [text],
      incidentsLeft: [text],
      leftOut: text,
    },
  ],
  incidents: [incident],
  isSmallest: true,
};
const facts: CheckResult = {
  ...EMPTY_RESULT,
  verdict: "violated",
  loaded: [{ ...named, state: "refused", reason: text }],
  findings: ["taken-to-exist", "other"].map((id) => ({ ...named, id, severity: "warning", text })),
  incidents: [incident],
  problems,
  fix,
};
const guesses = [{ ...named, assumed: text, evidence: text, override: text }];
const risks = risksIn(facts, { workloads: [], locate: () => ({ file: text, line: 1 }) });
const result = { ...facts, guesses, risks, skipped: [{ incident: text, reason: text, isAskedFor: true }] };

test.each([
  ["the summary", () => renderSummary(result)],
  ["all risks", () => renderRisks(result)],
  ["the verdict", () => renderVerdict(result)],
  ["SARIF", () => checkAsSarif(result, { version: "1", pathOf: (file) => file, fallbackPath: text })],
  ["the calm cluster", () => renderSteadyState(result)],
  ["the incidents", () => renderIncidents(result)],
  ["the fix", () => renderFix(fix, [incident], undefined)],
  ["Markdown", () => checkAsMarkdown(result)],
  ["JUnit", () => checkAsJunit(result)],
  ["a warning", () => formatDiagnostics([{ file: text, line: 1, column: 1, field: "", message: text }]).join("")],
])("no control character gets into the report: %s", (_, render) => {
  const report = render();
  expect(report).toContain("\\u001b");
  expect(report.replaceAll("\n", "")).not.toMatch(/\p{Cc}/u);
});
