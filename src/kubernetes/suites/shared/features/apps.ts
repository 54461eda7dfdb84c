import { operatedDatabase } from "../episodes/operator.ts";
import { AUTOSCALER_FEATURES } from "./apps/autoscalers.ts";
import { DAEMONSET_FEATURES } from "./apps/daemonsets.ts";
import { DEPLOYMENT_FEATURES } from "./apps/deployments.ts";
import { OWNER_FEATURES } from "./apps/owners.ts";
import { STATEFULSET_FEATURES } from "./apps/statefulsets.ts";
import { controllerSettings, type FeatureTable } from "./feature.ts";

/** Features of Deployments, ReplicaSets, StatefulSets, DaemonSets, their autoscalers, and an operator. */
export const APPS_FEATURES: FeatureTable = {
  ...OWNER_FEATURES,
  ...DEPLOYMENT_FEATURES,
  ...STATEFULSET_FEATURES,
  ...DAEMONSET_FEATURES,
  ...AUTOSCALER_FEATURES,
  database: {
    weight: 0.6,
    forCluster: (context) =>
      operatedDatabase(context).map((episode) => ({
        ...episode,
        system: controllerSettings({ "database-operator": {} }),
      })),
  },
};
