export type { Neighbour } from "../sandbox/service.ts";
export type { ClusterSimulation, GivenCluster, OperatedSuite } from "./cluster/suite.ts";
export type { OperatedTypes as Cluster } from "./cluster/system.ts";
export type { ClusterView } from "./cluster/view.ts";
export type { ProgramSimulation } from "./program.ts";
export {
  type Answer,
  always,
  type Condition,
  eventually,
  type Neighbours,
  type Running,
  sometimes,
} from "./properties.ts";
export { type Simulation, type SimulationSuite, simulate } from "./simulate.ts";
