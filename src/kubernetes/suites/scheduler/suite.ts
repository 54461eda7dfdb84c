import { schedulingProperties } from "../../../../properties/scheduling.ts";
import { standardProfiles } from "../../../engine/generators/profiles.ts";
import { withComponentRuns } from "../components/index.ts";
import { subjectOfComponent } from "../components/subjects.ts";
import { CLUSTER_SUITE_BASE, type ClusterSuite } from "../shared/suite-base.ts";
import { COMPONENTS, SchedulerScenarioSchema, schedulerScenario } from "./arbitrary.ts";

/** The number of component runs after each run of a whole cluster. Together they take about half as long as it does. */
const COMPONENT_RUNS = 100;

/** Tests the scheduler with small nodes and demanding workloads: its invariants, and that no pod waits needlessly. */
export const schedulerSuite: ClusterSuite = withComponentRuns(
  {
    name: "scheduler",
    basedOn: "scheduler",
    summary: "Scheduling: tight nodes, affinities, spread, priorities, claims, and a scheduler that crashes and lags",
    schema: SchedulerScenarioSchema,
    profiles: standardProfiles(
      { start: 2, smoke: 10, quick: 100, ci: 300, long: 5000 },
      {
        small: { chaosMsMax: 30_000, operationsMax: 4, faultsMax: 3, episodesMax: 2 },
        ci: { chaosMsMax: 50_000, operationsMax: 10, faultsMax: 6, episodesMax: 4 },
        long: { chaosMsMax: 180_000, operationsMax: 50, faultsMax: 25, episodesMax: 15 },
      },
    ),
    properties: schedulingProperties,
    ...CLUSTER_SUITE_BASE,
    subject: subjectOfComponent("scheduler"),
    arbitrary: schedulerScenario,
  },
  COMPONENTS,
  COMPONENT_RUNS,
);
