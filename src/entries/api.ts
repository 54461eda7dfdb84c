export {
  always,
  type Condition,
  type ConditionResult,
  eventually,
  type RunningProcess,
  type Services,
  sometimes,
} from "../api/properties.ts";
export type { Simulation, SimulationSuite } from "../api/simulate.ts";
export type { ClusterSetup, ClusterSimulation, OperatorSuite } from "../kubernetes/operators/cluster/suite.ts";
export type { OperatorTypes as Cluster } from "../kubernetes/operators/cluster/system.ts";
export type { ClusterView } from "../kubernetes/operators/cluster/view.ts";
export type { ProgramSimulation } from "../programs/program.ts";
export type { Service } from "../programs/sandbox/service.ts";
export { simulate } from "./simulate.ts";
