import { expect, test } from "vitest";
import { emptyOrderedMap, mapSet } from "../../models/kernel/index.ts";
import { ClusterHarness, type Loose, objectOf } from "../cluster/testing.ts";
import { commandOf, logOf } from "../raft/testing.ts";
import { COMMANDS } from "../store/commands.ts";
import { acknowledgedChangesSurvive } from "./acknowledged-changes-survive.ts";

const request = { kind: "txn", compare: [], success: [], failure: [] } as const;
const log = logOf(commandOf(2, COMMANDS.write({ id: "txn-1", op: request } as Loose)));

function member(run: ClusterHarness, id: string, raft: Loose): ClusterHarness {
  return run.step(id, { raft: { application: run.content, snapshot: null, lastApplied: 0, ...raft } });
}

/** The leader of term 2 has applied a patch of a Deployment. */
function applied() {
  const run = new ClusterHarness(acknowledgedChangesSurvive);
  const call = run.call("kubectl", { verb: "patch", resource: "deployments", namespace: "default", name: "web" });
  run.step("api-1", { calls: mapSet(emptyOrderedMap(), "txn-1", { kind: "flight", owner: call }) });
  run.send("api-1", "m1", { kind: "call", id: "txn-1", request });
  member(run, "m1", { role: "leader", currentTerm: 2, log, lastApplied: 1 });
  return { run, acknowledge: () => run.done(call, objectOf("Deployment", "web")) };
}

test("a later leader must have an acknowledged change", () => {
  expect(member(applied().acknowledge(), "m2", { role: "leader", currentTerm: 3, log }).violated).toBeNull();
  expect(member(applied().acknowledge(), "m2", { role: "leader", currentTerm: 3, log: logOf(1) }).violated).toBe(
    "the patch of Deployment default/web that api-1 acknowledged to kubectl is lost: m2 leads term 3 of the store without entry 1 of term 2",
  );
});

test("a leader of an earlier term may lack it, and nothing is promised before the answer", () => {
  expect(member(applied().acknowledge(), "m2", { role: "leader", currentTerm: 1, log: logOf() }).violated).toBeNull();
  expect(member(applied().run, "m2", { role: "leader", currentTerm: 3, log: logOf() }).violated).toBeNull();
});
