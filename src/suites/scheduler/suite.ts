import { schedulingProperties } from "../../../properties/scheduler/index.ts";
import { lostProcessExemption } from "../../cluster/system/exemptions.ts";
import { CLUSTER_SUITE_BASE, type ClusterSuite } from "../kubernetes/suite-parts.ts";
import { standardProfiles } from "../shared/profiles.ts";
import { SchedulerScenarioSchema, schedulerScenario } from "./arbitrary.ts";

/** A cluster whose small nodes and demanding workloads test the scheduler: its promises, and that no pod waits without need. */
export const schedulerSuite: ClusterSuite = {
  name: "scheduler",
  summary: "Scheduling: tight nodes, affinities, spread, priorities, claims, and a scheduler that crashes and lags",
  schema: SchedulerScenarioSchema,
  profiles: standardProfiles(
    { start: 5, smoke: 30, quick: 300, ci: 1000, long: 20_000 },
    {
      small: { chaosMsMax: 30_000, operationsMax: 8, faultsMax: 3, episodesMax: 4 },
      ci: { chaosMsMax: 50_000, operationsMax: 16, faultsMax: 6, episodesMax: 5 },
      long: { chaosMsMax: 180_000, operationsMax: 50, faultsMax: 25, episodesMax: 15 },
    },
  ),
  properties: schedulingProperties,
  ...CLUSTER_SUITE_BASE,
  arbitrary: schedulerScenario,
  // Pods that fit nowhere are what this suite is about, so a lack of room is no excuse here.
  excuse: (world) => lostProcessExemption(world.processes),
};
