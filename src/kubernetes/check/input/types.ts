import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import type { ObjectName } from "../../cluster/driver/names.ts";
import type { Manifests } from "../../cluster/manifests/index.ts";
import type { Statement } from "../application/index.ts";
import type { Misplaced } from "../findings/context.ts";
import type { Finding } from "../result.ts";

/** Manifests as `check` applies them. They are plain data, because worker threads get a copy. */
export interface CheckManifests extends Manifests {
  /** The facts that their authors state about the programs. */
  readonly statements?: readonly Statement[];
  readonly leftOut?: readonly LeftOut[];
  readonly placements?: readonly Placement[];
  readonly misplaced?: readonly Misplaced[];
  /** Whether the objects come from a running cluster. */
  readonly isDump?: boolean;
  readonly isFromHelm?: boolean;
  /** The findings from reading the manifests, including the assumptions that were made. */
  readonly notes?: readonly Finding[];
}

/** An object from the user's manifests that `check` does not apply to the simulated cluster, with the reason. */
export interface LeftOut {
  readonly object: KubeObject;
  readonly reason: string;
  /** Whether the object would have pods in a real cluster. */
  readonly hasPods: boolean;
}

/** The nodes on which a workload's pods run in a cluster dump. */
export interface Placement {
  readonly workload: ObjectName;
  /** The node of each of the workload's pods. */
  readonly nodes: readonly string[];
  /**
   * The hash of the workload's pod template in the dump. A different template creates new pods, which the scheduler
   * places freely.
   */
  readonly templateHash: string;
}

export function objectsIn({ objects }: Pick<Manifests, "objects">): readonly KubeObject[] {
  return objects.map(({ object }) => object);
}
