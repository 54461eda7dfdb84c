import type { FeatureTable } from "./feature.ts";
import { perturbed } from "./lifecycle/actions.ts";
import { NAMESPACE_FEATURES } from "./lifecycle/namespaces.ts";
import { NODE_FEATURES } from "./lifecycle/nodes.ts";
import { OWNER_FEATURES } from "./lifecycle/owners.ts";
import { STORAGE_FEATURES } from "./lifecycle/storage.ts";
import { TAINT_FEATURES } from "./lifecycle/taints.ts";

const COLLECTING = {
  writes: ["delete configmaps", "patch configmaps"],
  watches: ["configmaps", "configmaps", "secrets"],
};
const EMPTYING = {
  writes: [
    "deletecollection pods",
    "deletecollection configmaps",
    "update namespaces/status",
    "update namespaces/finalize",
  ],
  watches: ["namespaces"],
};
const MONITORING = {
  writes: ["update nodes/status", "patch nodes", "update pods/status", "patch pods/status", "delete pods"],
  watches: ["nodes", "nodes", "leases", "pods"],
};
const EVICTING = { writes: ["patch pods/status", "delete pods"], watches: ["nodes", "pods"] };
const STORAGE = ["persistentvolumes", "persistentvolumeclaims"];
const BINDING = {
  writes: [...STORAGE.flatMap((name) => [`update ${name}`, `update ${name}/status`]), "create persistentvolumes"],
  watches: [...STORAGE, ...STORAGE, "pods", "volumeattachments.storage.k8s.io"],
};

/** Features of garbage collection, namespaces, the life of nodes, and volumes. */
export const LIFECYCLE_FEATURES: FeatureTable = {
  ...perturbed(COLLECTING, OWNER_FEATURES),
  ...perturbed(EMPTYING, NAMESPACE_FEATURES),
  ...perturbed(MONITORING, NODE_FEATURES),
  ...perturbed(EVICTING, TAINT_FEATURES),
  ...perturbed(BINDING, STORAGE_FEATURES),
};
