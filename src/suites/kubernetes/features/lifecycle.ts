import { fc } from "../../../harness/fast-check.ts";
import { controllerSettings, type FeatureTable } from "./feature.ts";

/** Features of garbage collection, namespaces, the life of nodes, and volumes. */
export const LIFECYCLE_FEATURES: FeatureTable = {
  /** Volumes are disks, which a node has to attach before its pods can start. */
  disks: {
    kinds: ["StatefulSet"],
    weight: 2,
    forWorkload: ({ claims }) => {
      if (claims === "none") return null;
      const settings = { unmountUs: 40_000_000, attachUs: 500_000, detachUs: 500_000 };
      return fc.constant({ csi: true, system: controllerSettings({ "persistentvolume-attach-detach": settings }) });
    },
  },
};
