import * as Schema from "effect/Schema";
import { controlPlaneProperties } from "../../../../properties/control-plane.ts";
import { standardProfiles } from "../../../engine/generators/profiles.ts";
import { clusterFields } from "../../cluster/scenario/scenario.ts";
import { lostProcessExemption } from "../../cluster/system/exemptions.ts";
import { APISERVER } from "../components/apiserver.ts";
import { CRON_JOB, DISRUPTION, TTL_AFTER_FINISHED } from "../components/batch.ts";
import { AUTOSCALER, QUOTA, REPLICASET } from "../components/controllers.ts";
import { DEPLOYMENT } from "../components/deployments.ts";
import { ENDPOINT_SLICE } from "../components/endpoints.ts";
import { componentField, scenariosOfComponents, withComponentRuns } from "../components/index.ts";
import { JOB } from "../components/jobs.ts";
import { KUBELET_COMPONENT } from "../components/kubelet/index.ts";
import { NODE_LIFECYCLE, POD_GC, TAINT_EVICTION } from "../components/nodes.ts";
import { GARBAGE_COLLECTOR } from "../components/owners.ts";
import { DAEMONSET, STATEFULSET } from "../components/sets.ts";
import { ATTACH_DETACH, VOLUME_BINDER } from "../components/volumes.ts";
import { clusterScenario } from "../shared/scenario.ts";
import { CLUSTER_SUITE_BASE, type ClusterSuite } from "../shared/suite-base.ts";
import { withSmallWorlds } from "../small-worlds/index.ts";
import { generatedCluster } from "./arbitrary.ts";

const COMPONENTS = {
  apiserver: APISERVER,
  replicaset: REPLICASET,
  deployment: DEPLOYMENT,
  statefulset: STATEFULSET,
  daemonset: DAEMONSET,
  job: JOB,
  cronjob: CRON_JOB,
  "ttl-after-finished": TTL_AFTER_FINISHED,
  disruption: DISRUPTION,
  "horizontal-pod-autoscaler": AUTOSCALER,
  resourcequota: QUOTA,
  endpointslice: ENDPOINT_SLICE,
  "garbage-collector": GARBAGE_COLLECTOR,
  "node-lifecycle": NODE_LIFECYCLE,
  "taint-eviction": TAINT_EVICTION,
  "pod-garbage-collector": POD_GC,
  "persistentvolume-binder": VOLUME_BINDER,
  "persistentvolume-attach-detach": ATTACH_DETACH,
  kubelet: KUBELET_COMPONENT,
};

/** The number of component runs after each run of a whole cluster. Together they take about half as long as it does. */
const COMPONENT_RUNS = 120;

/** Generates the scenarios of the runs of some components. */
export function componentRunsOf(names: readonly string[]): ReturnType<typeof scenariosOfComponents> {
  return scenariosOfComponents(Object.fromEntries(Object.entries(COMPONENTS).filter(([name]) => names.includes(name))));
}

export const ControlPlaneScenarioSchema = Schema.Struct({
  ...clusterFields,
  ...componentField(COMPONENTS),
  suite: Schema.Literal("control-plane"),
});

/**
 * The suite that simulates a Kubernetes cluster and a user with kubectl. It checks the cluster's invariants, and that
 * the cluster converges to the desired state.
 */
export const controlPlaneSuite: ClusterSuite = withSmallWorlds(
  withComponentRuns(
    {
      name: "control-plane",
      basedOn: "control-plane",
      summary: "Kubernetes: API servers on the store, controllers, a scheduler, kubelets and runtimes that converge",
      schema: ControlPlaneScenarioSchema,
      profiles: standardProfiles(
        { start: 2, smoke: 10, quick: 100, ci: 300, long: 5000 },
        {
          small: { chaosMsMax: 50_000, operationsMax: 14, faultsMax: 4, episodesMax: 5 },
          ci: { chaosMsMax: 80_000, operationsMax: 32, faultsMax: 8, episodesMax: 8 },
          long: { chaosMsMax: 180_000, operationsMax: 60, faultsMax: 30, episodesMax: 15 },
        },
      ),
      properties: controlPlaneProperties,
      ...CLUSTER_SUITE_BASE,
      arbitrary: (profile, given, origin) =>
        given === undefined ? generatedCluster(profile, origin) : clusterScenario(profile, given),
      excuse: (world) => lostProcessExemption(world.processes),
    },
    COMPONENTS,
    COMPONENT_RUNS,
  ),
);
