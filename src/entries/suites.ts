/** `seatrial/suites`: the built-in suites, and the parts from which a `Suite` of your own is made. */

// Properties of Kubernetes.
export type { ClusterTypes } from "../../models/cluster/types.ts";
export type { ClusterContext, ClusterProperty } from "../../properties/cluster/cluster-property.ts";
export { type ClusterLedger, clusterLedgerOf } from "../../properties/cluster/ledger.ts";
// Running and shrinking without the command line.
export { sampleArbitrary } from "../harness/fast-check.ts";
export { phasesSchema } from "../harness/scenario.ts";
export { type ShrinkResult, shrink } from "../harness/shrink.ts";
// Narration of runs.
export { type NarratedLine, type Narrator, WEIGHT } from "../narration/narrator.ts";
// Faults.
export { FAULT_KINDS, type Fault, FaultSchema } from "../simulator/fault-kinds.ts";
export type { TraceEntry } from "../simulator/trace.ts";
// The built-in suites.
export { controlPlaneSuite } from "../suites/control-plane/suite.ts";
export { networkSuite } from "../suites/network/suite.ts";
export { raftSuite } from "../suites/raft/suite.ts";
export { schedulerSuite } from "../suites/scheduler/suite.ts";
export { COMMON_FAULTS, type FaultContext, faultArbitrary } from "../suites/shared/fault-arbitrary.ts";
export { storeSuite } from "../suites/store/suite.ts";
