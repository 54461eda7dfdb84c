import { describe, expect, test } from "vitest";
import { sampleArbitrary } from "../../../engine/harness/suite/fast-check.ts";
import { validate } from "../../../engine/harness/suite/schema.ts";
import { formatDiagnostics, readManifests } from "../../cluster/manifests/index.ts";
import { objectsStoredBy } from "../../cluster/scenario/operations.ts";
import { PRIORITIES } from "../shared/features/scheduling/resources.ts";
import { SchedulerScenarioSchema, schedulerScenario } from "./arbitrary.ts";
import { SCHEDULING_EPISODE_KINDS } from "./episodes.ts";
import { schedulerSuite } from "./suite.ts";
import { POD_CONSTRAINTS, pod } from "./workloads.ts";

const profile = schedulerSuite.profiles["quick"]!;
const scenarios = Array.from({ length: 150 }, (_, index) => sampleArbitrary(schedulerScenario(profile), 1, index));

function share(predicate: (scenario: (typeof scenarios)[number]) => boolean): number {
  return scenarios.filter(predicate).length / scenarios.length;
}

describe("a generated scenario", () => {
  test("fits its schema, has no errors, and survives a JSON round trip", () => {
    for (const scenario of scenarios) {
      expect(validate(SchedulerScenarioSchema, JSON.parse(JSON.stringify(scenario)))).toEqual({
        kind: "fits",
        value: scenario,
      });
      expect(schedulerSuite.contradiction(scenario)).toBeNull();
    }
  });

  test("has valid manifests, and those with pods give no warnings", () => {
    for (const { system, workload } of scenarios.slice(0, 50)) {
      const applied = workload.flatMap(objectsStoredBy);
      for (const object of [...system.objects, ...applied]) {
        const text = JSON.stringify(object);
        const { flaws: errors, warnings } = readManifests([{ path: "generated", text }]);
        expect(formatDiagnostics([...errors, ...(text.includes('"containers"') ? warnings : [])])).toEqual([]);
      }
    }
  });

  test("covers all kinds of nodes, constraints, priorities and claims", () => {
    const text = scenarios.map(({ system, workload }) =>
      JSON.stringify([system.objects, system.nodeOverrides, workload]),
    );
    for (const part of [
      "example.com/gpu",
      "example.com/dedicated",
      "hostPort",
      "schedulingGates",
      "WaitForFirstConsumer",
      "podAntiAffinity",
      "podAffinity",
      "preferredDuringScheduling",
      "nodeSelector",
      "DoNotSchedule",
      "ScheduleAnyway",
      "PodDisruptionBudget",
      "initContainers",
      "overhead",
      "ephemeral-storage",
      "matchFields",
      "Gt",
      "Lt",
      "DoesNotExist",
      "namespaceSelector",
      "second-namespace",
      "kubernetes.io/metadata.name",
      "CSINode",
      "matchLabelKeys",
      "mismatchLabelKeys",
      "minDomains",
      "nodeAffinityPolicy",
      "nodeTaintsPolicy",
      "hostIP",
      "UDP",
      "gcePersistentDisk",
      "ebs.csi.aws.com",
      "allocatedResources",
      "schedulerName",
      "nodeName",
      ...Object.keys(PRIORITIES),
    ])
      expect(text.filter((one) => one.includes(part)).length, part).toBeGreaterThan(5);
    expect(share(({ system }) => system.masters > 1)).toBeGreaterThan(0.1);
    expect(SCHEDULING_EPISODE_KINDS.length).toBeGreaterThanOrEqual(10);
  });
});

test("every constraint changes the pod", () => {
  const plan = { app: "a", friend: "b", cpu: "1", memory: "1Gi", image: "a:1", priority: null, graceSeconds: 1 };
  const made = POD_CONSTRAINTS.map((wish) => JSON.stringify(pod("p", { ...plan, wishes: [wish] })));
  expect(new Set([...made, JSON.stringify(pod("p", { ...plan, wishes: [] }))]).size).toBe(POD_CONSTRAINTS.length + 1);
});
