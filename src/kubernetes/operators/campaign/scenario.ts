import type { ClusterOperation } from "../../cluster/scenario/operations.ts";
import { isApiFault } from "../cluster/api-faults.ts";
import type { OperatorOperation, OperatorScenario } from "../cluster/suite.ts";
import { isWriteFault, type StatedWriteFault } from "./faults.ts";

export type Operation = OperatorOperation | StatedWriteFault;

/** A scenario of an operator with built-in properties. */
export type Scenario = Omit<OperatorScenario, "workload"> & { readonly workload: readonly Operation[] };

/** Whether an operation is a user's command, rather than a fault or a client request. */
export function isStep(operation: Operation): operation is ClusterOperation {
  return operation.kind !== "request" && !isApiFault(operation) && !isWriteFault(operation);
}

/**
 * The margin before each user command in which the operator is assumed to be idle. A fault that begins within this
 * margin cannot have kept the operator from finishing the previous command.
 */
export const LEAD_MS = 1000;

/** Returns the commands that a fault may have kept the operator from finishing before the next command arrived. */
export function overtakenSteps({ faults, workload }: Scenario): readonly ClusterOperation[] {
  const steps = workload.filter(isStep);
  const fromMs = Math.min(...[...faults, ...workload.filter((one) => !isStep(one))].map(({ atMs }) => atMs));
  return steps.filter((_, i) => fromMs < (steps[i + 1]?.atMs ?? 0) - LEAD_MS);
}
