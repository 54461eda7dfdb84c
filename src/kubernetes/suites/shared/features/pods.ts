import type { FeatureTable } from "./feature.ts";
import { CONTAINER_FEATURES } from "./pods/containers.ts";
import { DEPENDENCY_FEATURES } from "./pods/dependencies.ts";
import { NODE_FEATURES } from "./pods/nodes.ts";
import { SPEC_FEATURES } from "./pods/spec.ts";

/** The pod features that the kubelet implements, and the features of kubelets and runtimes themselves. */
export const POD_FEATURES: FeatureTable = {
  ...CONTAINER_FEATURES,
  ...SPEC_FEATURES,
  ...NODE_FEATURES,
  ...DEPENDENCY_FEATURES,
};
