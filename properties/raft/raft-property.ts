import type { RaftState, RaftTypes } from "../../models/raft/types.ts";
import type { MonitorContext, Property } from "../../src/engine/checkers/property.ts";
import type { ProcessView } from "../../src/engine/simulator/system.ts";

/** A property of a Raft cluster with any application. */
export type RaftProperty = Property<RaftTypes<unknown>>;

/** The context of the property's monitor. */
export type RaftContext = MonitorContext<RaftTypes<unknown>>;

/** A member as a property sees it. */
export type Member = ProcessView<RaftTypes<unknown>>;

export type MemberState = RaftState<unknown>;
