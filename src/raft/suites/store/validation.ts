import { expectedAt } from "../../../engine/harness/schema.ts";
import { NameValidator, type ScenarioError } from "../../etcd/name-checks.ts";
import { raftConfigError } from "../../etcd/raft-config.ts";
import { ROLE_NAMES } from "../../etcd/raft-members.ts";
import { clientIdsOf, memberIdsOf, type StoreOperation, type StoreScenario, type StoreSystemSpec } from "./scenario.ts";
import { CLIENT_ROLE_NAMES } from "./system.ts";

/**
 * Why a scenario that fits the schema is impossible: it names a missing process, or its durations contradict each
 * other.
 */
export function findScenarioError({ system, workload, faults, phases }: StoreScenario): ScenarioError | null {
  const processes = [...memberIdsOf(system), ...clientIdsOf(system)];
  const members = new NameValidator([...memberIdsOf(system), ...ROLE_NAMES]);
  const clients = new NameValidator([...clientIdsOf(system), ...CLIENT_ROLE_NAMES]);
  const all = new NameValidator([...processes, ...ROLE_NAMES, ...CLIENT_ROLE_NAMES]);
  const inConfig = raftConfigError(system.config) ?? clientConfigError(system);
  if (inConfig !== null) return inConfig;
  for (const [index, operation] of workload.entries()) {
    const found = operationError(operation, index, system, members, clients);
    if (found !== null) return found;
    const at = all.unknown(["workload", index, "on", "process"], operation.on?.process);
    if (at !== null) return at;
  }
  return (
    all.unknownInFaults(faults) ??
    new NameValidator(processes).unknownInList(["phases", "stayDown"], phases.stayDown) ??
    new NameValidator(memberIdsOf(system)).unknownInList(["phases", "stayApart"], phases.stayApart)
  );
}

/** Returns the first part of a scenario that only real members can carry out, or null. */
export function findRealPart({ system }: StoreScenario): ScenarioError | null {
  const message = "only real members have this, so it needs --real";
  return system.watchLimits === undefined ? null : { path: ["system", "watchLimits"], message };
}

function clientConfigError({ client }: StoreSystemSpec): ScenarioError | null {
  if (client.backoffMaxMs < client.backoffMs)
    return expectedAt(["system", "client", "backoffMaxMs"], "at least backoffMs");
  return null;
}

function operationError(
  operation: StoreOperation,
  index: number,
  { client: { sessions } }: StoreSystemSpec,
  members: NameValidator,
  clients: NameValidator,
): ScenarioError | null {
  const path = ["workload", index];
  const waits = operation.on !== undefined;
  if ("to" in operation) {
    const found = members.unknown([...path, "to"], operation.to, waits);
    if (found !== null) return found;
  }
  if (operation.kind === "moveLeader") return members.unknown([...path, "target"], operation.target, waits);
  if (operation.kind === "defragment") return null;
  const unknownClient = clients.unknown([...path, "client"], operation.client, waits);
  if (unknownClient !== null) return unknownClient;
  if (operation.session >= sessions)
    return expectedAt([...path, "session"], `less than system.client.sessions, ${sessions}`);
  if (operation.kind !== "txn") return null;
  for (const [i, { target, operand }] of operation.compare.entries())
    if ((typeof operand === "string") !== (target === "value"))
      return expectedAt(
        [...path, "compare", i, "operand"],
        `${target === "value" ? "text" : "a number"} to compare ${target} with`,
      );
  return null;
}
