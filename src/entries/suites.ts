/** `seatrial/suites`: the built-in suites, and the parts from which a `Suite` of your own is made. */

// Properties of Kubernetes.
export type { ClusterTypes } from "../../models/cluster/types.ts";
export type { ClusterContext, ClusterProperty } from "../../properties/cluster/cluster-property.ts";
export { type ClusterLedger, clusterLedgerOf } from "../../properties/cluster/ledger.ts";
// A suite with defaults.
export { type CustomSuite, defineSuite, type RequestOperation } from "../api/define-suite.ts";
export { COMMON_FAULTS, type FaultContext, faultArbitrary } from "../engine/generators/fault-arbitrary.ts";
export { type ShrinkResult, shrink } from "../engine/harness/shrinking/shrink.ts";
// Running and shrinking without the command line.
export { sampleArbitrary } from "../engine/harness/suite/fast-check.ts";
export { phasesSchema } from "../engine/harness/suite/scenario.ts";
// Narration of runs.
export { type NarratedLine, type Narrator, WEIGHT } from "../engine/narration/narrator.ts";
// Faults.
export { FAULT_KINDS, type Fault, FaultSchema } from "../engine/simulator/fault-kinds.ts";
export type { TraceEntry } from "../engine/simulator/trace.ts";
// The built-in suites.
export { controlPlaneSuite } from "../kubernetes/suites/control-plane/suite.ts";
export { networkSuite } from "../kubernetes/suites/network/suite.ts";
export { schedulerSuite } from "../kubernetes/suites/scheduler/suite.ts";
export { raftSuite } from "../raft-suites/raft/suite.ts";
export { storeSuite } from "../raft-suites/store/suite.ts";
