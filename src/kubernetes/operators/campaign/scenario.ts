import type { ClusterOperation } from "../../cluster/scenario/operations.ts";
import { isApiFault } from "../cluster/api-faults.ts";
import type { OperatorOperation, OperatorScenario } from "../cluster/suite.ts";
import { isWriteFault, type WriteFault } from "./faults.ts";

export type Operation = OperatorOperation | WriteFault;

/** A scenario of an operator with built-in properties. */
export type Scenario = Omit<OperatorScenario, "workload"> & { readonly workload: readonly Operation[] };

/** Whether an operation is a command of the user, and no fault. */
export function isStep(operation: Operation): operation is ClusterOperation {
  return operation.kind !== "request" && !isApiFault(operation) && !isWriteFault(operation);
}

/** A fault that begins this shortly before a command finds the operator at rest. */
export const LEAD_MS = 1000;

/** The commands whose work a fault may have disturbed, and the next command then overtaken. */
export function overtakenSteps({ faults, workload }: Scenario): readonly ClusterOperation[] {
  const steps = workload.filter(isStep);
  const fromMs = Math.min(...[...faults, ...workload.filter((one) => !isStep(one))].map(({ atMs }) => atMs));
  return steps.filter((_, i) => fromMs < (steps[i + 1]?.atMs ?? 0) - LEAD_MS);
}
