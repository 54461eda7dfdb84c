/**
 * The package `seatrial`: machines, what must hold of them, and suites that put them through trouble.
 *
 * `seatrial/cluster` has the simulated Kubernetes cluster. Every other module can be imported by its path in the sources,
 * such as `seatrial/src/checkers/linearizability.ts`.
 */

export * as Schema from "effect/Schema";

// A machine, and the test that it keeps the contract.
export { ModelBug } from "../models/kernel/assert.ts";
export { type ContractBreach, type ContractCase, contractBreach } from "../models/kernel/contract.ts";
export {
  type BootReading,
  type ClockReading,
  type DiskFormat,
  type Effect,
  type Input,
  type Machine,
  type MachineTypes,
  type Micros,
  NO_EFFECTS,
  type ProcessId,
  type RequestId,
  type Step,
} from "../models/kernel/machine.ts";
export { type Draft, Turn, withDraft } from "../models/kernel/turn.ts";
// Names of earlier releases.
export type {
  ConditionResult as Answer,
  RunningProcess as Running,
  Service as Neighbour,
  Services as Neighbours,
} from "./api/index.ts";
// A simulation: a machine, a program or a cluster, and what must hold.
export {
  always,
  type Cluster,
  type ClusterSimulation,
  type ClusterView,
  type Condition,
  type ConditionResult,
  eventually,
  type ProgramSimulation,
  type RunningProcess,
  type Service,
  type Services,
  type Simulation,
  type SimulationSuite,
  simulate,
  sometimes,
} from "./api/index.ts";
// What must hold, with a monitor of its own.
export type { Evidence, Monitor, MonitorContext, Property } from "./checkers/property.ts";
// A suite: scenarios, how they are generated, and how they are run.
export { type Arbitrary, fc } from "./harness/fast-check.ts";
export {
  type RunOptions,
  type RunResult,
  requestId,
  runScenario,
  type Verdict,
  type Violation,
} from "./harness/run.ts";
export { type Operation, type Scenario, scenarioFields } from "./harness/scenario.ts";
export {
  integer,
  integer as whole,
  Milliseconds,
  numberIn,
  numberIn as within,
  type Validated,
  type Validated as Checked,
  type ValidationError,
  type ValidationError as Flaw,
  validate,
  validate as check,
  withDefault,
  withDefault as defaulting,
} from "./harness/schema.ts";
export type { AnySuite, Profile, Settle, Suite, SuiteOf } from "./harness/suite.ts";
// What programs need beside them.
export { type PostgresOptions, postgres } from "./sandbox/postgres/index.ts";
export { type RedisOptions, redis } from "./sandbox/redis/index.ts";
// The simulated world.
export { hashText } from "./simulator/hash.ts";
export type { Observer, ProcessSpec, ProcessView, System } from "./simulator/system.ts";
export { World } from "./simulator/world.ts";
