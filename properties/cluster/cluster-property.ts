import type { ClusterTypes } from "../../models/cluster/types.ts";
import type { Input } from "../../models/kernel/index.ts";
import type { MemberTypes } from "../../models/store/types.ts";
import type { MonitorContext, Property } from "../../src/engine/checkers/property.ts";
import type { ProcessView } from "../../src/engine/simulator/system.ts";
import type { ComponentName, Components } from "./components.ts";

/** A property of a cluster: its store, API servers, controllers and nodes. */
export type ClusterProperty = Property<ClusterTypes> & {
  /**
   * The components that the property can judge while they run alone, or `cluster` if it needs a whole cluster. Runs of a
   * whole cluster check every property. A built-in property does not load without this field. If one of yours lacks it,
   * component runs skip it, and a campaign that makes only such runs is undecided.
   */
  readonly components?: Components;
  /**
   * @internal If the property needs a whole cluster: the controllers at whose decisions its stories may begin. By
   * default, a property in `workloads` or `scheduler` judges all of them and the scheduler, and any other none.
   */
  readonly judges?: readonly ComponentName[];
};

/** The context that the monitor of a cluster property receives. */
export type ClusterContext = MonitorContext<ClusterTypes>;

/** A process as a property sees it. */
export type ClusterProcess = ProcessView<ClusterTypes>;
export type ClusterState = ClusterTypes["state"];
export type ClusterMessage = ClusterTypes["message"];
export type ClusterInput = Input<ClusterTypes>;
export type Member = ProcessView<MemberTypes>;

/** Whether a process is a member of the store. */
export function isMember(process: ClusterProcess): process is Member & ClusterProcess {
  return process.config.kind === "member";
}
