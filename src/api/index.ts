export type { Service } from "../sandbox/service.ts";
export type { ClusterSetup, ClusterSimulation, OperatorSuite } from "./cluster/suite.ts";
export type { OperatorTypes as Cluster } from "./cluster/system.ts";
export type { ClusterView } from "./cluster/view.ts";
export type { ProgramSimulation } from "./program.ts";
export {
  always,
  type Condition,
  type ConditionResult,
  eventually,
  type RunningProcess,
  type Services,
  sometimes,
} from "./properties.ts";
export { type Simulation, type SimulationSuite, simulate } from "./simulate.ts";
