import { expect, test } from "vitest";
import { emptyOrderedMap, mapSet } from "../../../models/kernel/index.ts";
import { ELECTION_DEFAULTS } from "../../../models/machinery/client/election.ts";
import { ClusterHarness, type Loose } from "../../cluster/testing.ts";
import { leasesAreRespected } from "./leases-are-respected.ts";

const ID = "scheduler-1";
const leaseOf = (holderIdentity: string, leaseTransitions: number) => ({
  metadata: { resourceVersion: "5" },
  spec: { holderIdentity, leaseDurationSeconds: 15, leaseTransitions },
});
const HELD = leaseOf("other", 0);
const TAKEN = leaseOf("me", 1);

/** A step at a second: the answer to the last request, the next request, and whether the candidate then leads. */
type Step = readonly [second: number, told: Loose, asks: "get" | "update" | null, leading?: boolean];

function violationOf(...steps: readonly Step[]): string | null {
  const state = { api: { calls: emptyOrderedMap() }, election: { identity: "me", leading: false } };
  const harness = new ClusterHarness(leasesAreRespected, [ID], { [ID]: state });
  const process = harness.process(ID);
  process.config = { ...process.config, election: { ...ELECTION_DEFAULTS, namespace: "kube-system" } } as Loose;
  for (const [at, [second, told, verb, leading = false]] of steps.entries()) {
    const request = { verb, resource: "leases", namespace: "kube-system", object: TAKEN };
    const calls = verb === null ? emptyOrderedMap() : mapSet(emptyOrderedMap(), `${at}`, { request });
    const message = { kind: "apiAnswer", id: `${at - 1}`, response: { kind: "object", object: told } };
    const input = { now: second * 1_000_000, ...(told === null ? { kind: "timer" } : { kind: "receive", message }) };
    harness.step(ID, { api: { calls }, election: { identity: "me", leading } }, input as Loose);
  }
  return harness.violated;
}

const SEEN: readonly Step[] = [
  [0, null, "get"],
  [0, HELD, "get"],
];
const ELECTED: readonly Step[] = [...SEEN, [15, HELD, "update"], [15, TAKEN, null, true]];

test("a lease is taken exactly if it was seen unchanged for its duration", () => {
  expect(violationOf(...ELECTED)).toBeNull();
  expect(violationOf(...SEEN, [14, HELD, "update"])).toMatch(/takes the lease of other, .* for 14000 ms/);
  expect(violationOf(...SEEN, [15, HELD, null])).toMatch(/does not take the lease/);
});

test("a leader gives up exactly when its deadline has passed", () => {
  expect(violationOf(...ELECTED, [27, null, null, false])).toBeNull();
  expect(violationOf(...ELECTED, [20, null, null, false])).toMatch(/gives up the lead 5000 ms after/);
  expect(violationOf(...ELECTED, [27, null, "update", true])).toMatch(/still leads 12000 ms after/);
});
