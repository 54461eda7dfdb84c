import { inTimeOrder, weighted } from "../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../engine/harness/suite/fast-check.ts";
import type { Fault } from "../engine/simulator/faults.ts";
import type { MembershipOperation, StoreScenario } from "../raft-suites/store/scenario.ts";

type Step = readonly [action: "voter" | "learner" | "promote" | "remove", member: string];

/** etcd refuses to promote a learner that is behind, so the operator tries twice. */
const PROMOTION: readonly Step[] = [
  ["learner", "s1"],
  ["promote", "s1"],
  ["promote", "s1"],
];

function plans(members: number, removed: string): readonly (readonly Step[])[] {
  const removal: Step = ["remove", removed];
  const anySize: (readonly Step[])[] = [
    [["voter", "s1"]],
    [["learner", "s1"]],
    [
      ["learner", "s1"],
      ["remove", "s1"],
    ],
  ];
  if (members < 3) return [...anySize, PROMOTION, [...PROMOTION, ["voter", "s2"], removal]];
  return [...anySize, [removal], [...PROMOTION, removal], [removal, ...PROMOTION], [["voter", "s1"], removal]];
}

/** Adds changes of the membership, and sometimes stops a member while it applies one or joins. */
export function withMembershipChanges(scenario: StoreScenario): Arbitrary<StoreScenario> {
  const { system, phases } = scenario;
  const steps = fc
    .constantFrom("leader", "leader", "follower", "m1")
    .chain((removed) => fc.constantFrom(...plans(system.members, removed)));
  const drawn = fc.record({
    steps,
    startMs: fc.nat(Math.floor(phases.chaosMs / 2)),
    gapMs: weighted([1, 20], [2, 400], [3, 1200]),
    to: weighted([3, "leader"], [1, "m1"]),
    stop: fc.record({
      at: fc.constantFrom(null, "change", "join"),
      nth: fc.integer({ min: 1, max: 8 }),
      downMs: fc.constantFrom(50, 1000),
      losesPower: fc.boolean(),
    }),
  });
  return drawn.map(({ steps, startMs, gapMs, to, stop: { at, nth, downMs, losesPower } }) => {
    const stepMs = Math.min(gapMs, Math.floor((phases.chaosMs - startMs) / steps.length));
    const changes = steps.map(([action, member], i): MembershipOperation => {
      const common = { atMs: startMs + i * stepMs, to, member };
      if (action === "promote" || action === "remove") return { kind: `${action}Member`, ...common };
      return { kind: "addMember", ...common, learner: action === "learner" };
    });
    const spares = changes.filter(({ kind }) => kind === "addMember").length;
    const on: Fault["on"] =
      at === "join" && spares > 0
        ? { effect: "persist", detail: "file sync", process: "s1", nth: 4 * nth, edge: "before" }
        : { effect: "note", detail: "configuration/switched", nth, edge: "after" };
    const stop = { atMs: startMs, on, target: "self", downMs };
    const fault: Fault = losesPower ? { kind: "crash", ...stop, torn: false } : { kind: "kill", ...stop };
    return {
      ...scenario,
      system: { ...system, ...(spares > 0 && { spares }) },
      workload: inTimeOrder([...scenario.workload, ...changes], phases.chaosMs),
      faults: at === null ? scenario.faults : inTimeOrder([...scenario.faults, fault], phases.chaosMs),
    };
  });
}
