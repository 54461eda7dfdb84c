import type { ValidationError } from "../../engine/harness/suite/schema.ts";
import { NameValidator } from "../members/name-checks.ts";
import { raftConfigError } from "../members/raft-config.ts";
import { ROLE_NAMES } from "../members/raft-members.ts";
import { memberIdsOf, type RaftScenario } from "./scenario.ts";

/**
 * Why a scenario that fits the schema is impossible: it names a missing member, or its timeouts contradict each other.
 */
export function findScenarioError({ system, workload, faults, phases }: RaftScenario): ValidationError | null {
  const members = new NameValidator(memberIdsOf(system));
  const names = new NameValidator([...memberIdsOf(system), ...ROLE_NAMES]);
  const inConfig = raftConfigError(system.config);
  if (inConfig !== null) return inConfig;
  for (const [i, operation] of workload.entries()) {
    const path = ["workload", i];
    const waits = operation.on !== undefined;
    const target = operation.kind === "transferLeadership" ? operation.target : undefined;
    const found =
      names.unknown([...path, "to"], operation.to, waits) ??
      names.unknown([...path, "target"], target, waits) ??
      names.unknownInPoint(path, operation.on);
    if (found !== null) return found;
    if (operation.kind !== "changeMembership") continue;
    for (const [j, { member }] of operation.changes.entries()) {
      const unknownMember = members.unknown([...path, "changes", j, "member"], member);
      if (unknownMember !== null) return unknownMember;
    }
  }
  return (
    names.unknownInFaults(faults) ??
    members.unknownInList(["phases", "stayDown"], phases.stayDown) ??
    members.unknownInList(["phases", "stayApart"], phases.stayApart)
  );
}
