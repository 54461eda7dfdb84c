import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import type { ObjectName } from "../../cluster/driver/names.ts";
import type { Manifests } from "../../cluster/manifests/index.ts";
import type { Finding } from "../result.ts";

/** Manifests as `check` applies them. They are plain data, because worker threads get a copy. */
export interface CheckManifests extends Manifests {
  readonly leftOut?: readonly LeftOut[];
  readonly placements?: readonly Placement[];
  /** Whether the objects come from a running cluster. */
  readonly isDump?: boolean;
  readonly isFromHelm?: boolean;
  /** What reading them took for granted, or found. */
  readonly notes?: readonly Finding[];
}

/** An object that is not applied. */
export interface LeftOut {
  readonly object: KubeObject;
  readonly reason: string;
  /** Whether it has pods in a real cluster. */
  readonly hasPods: boolean;
}

/** Where a dump has the pods of a workload. */
export interface Placement {
  readonly workload: ObjectName;
  /** One for each pod. */
  readonly nodes: readonly string[];
  /** The hash of its pod template. Another template gives new pods, which the scheduler places. */
  readonly templateHash: string;
}
