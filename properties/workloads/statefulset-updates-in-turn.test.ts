import { expect, test } from "vitest";
import { microTimeOf, timeOf } from "../../models/machinery/time.ts";
import { ClusterDrill, objectOf, podOf } from "../cluster/testing.ts";
import { statefulSetUpdatesInTurn } from "./statefulset-updates-in-turn.ts";
import { ManagerStory } from "./testing.ts";

const SECOND = 1_000_000;
const db = objectOf("StatefulSet", "db", { spec: { replicas: 2, minReadySeconds: 30 } });

/** The verdict when db-0 is deleted this many seconds after db-1 has become ready. */
function updated(seconds: number, fault?: string, slot = 0): string | null {
  const run = new ClusterDrill(statefulSetUpdatesInTurn).after(100);
  const lease = { metadata: { namespace: "kube-system" }, spec: { renewTime: microTimeOf(run.now) } };
  run.put(objectOf("Lease", "kube-controller-manager", lease));
  if (fault !== undefined) run.fault(fault);
  const ready = (second: number) => ({
    conditions: [{ type: "Ready", status: "True", lastTransitionTime: timeOf(second * SECOND) }],
  });
  const story = new ManagerStory(run);
  run.step("controller-manager-1", { slots: [{ name: "statefulset" }, { name: "taint-eviction" }] });
  return story
    .sees("statefulsets", db)
    .sees("pods", podOf("db-0", { owner: db, status: { phase: "Running", ...ready(10) } }))
    .sees("pods", podOf("db-1", { owner: db, status: { phase: "Running", ...ready(100 - seconds) } }))
    .sends({ verb: "delete", resource: "pods", namespace: "default", name: "db-0", options: {} }, slot).violated;
}

test("violated when the pod above is ready, but not available yet", () => {
  expect(updated(31)).toBeNull();
  expect(updated(5)).toBe("controller-manager-1 updates pod db-0 before db-1 has been ready for 30 s");
  expect(updated(5, "clockJump")).toBeNull();
  expect(updated(5, undefined, 1)).toBeNull();
});
