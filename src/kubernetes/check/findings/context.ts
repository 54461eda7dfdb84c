import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { structOfKind } from "../../../../models/machinery/types/index.ts";
import { objectNameOf } from "../../cluster/driver/names.ts";
import type { Application } from "../application/index.ts";
import { fieldOfContainer, runningContainersOf } from "../application/selection.ts";
import type { Finding, Severity } from "../result.ts";

/** The input of the rules that produce findings. */
export interface Context {
  /** All valid objects, simulated or not. */
  readonly objects: readonly KubeObject[];
  /** The simulated objects that have pods. */
  readonly workloads: readonly KubeObject[];
  /**
   * The objects that would have pods in a real cluster but have none in the simulation, such as the custom resources of
   * operators, and workloads that the API server rejected.
   */
  readonly unseen: readonly KubeObject[];
  /** The Helm or Argo CD hook objects that do not run during an installation, such as upgrade hooks. */
  readonly laterHooks?: readonly KubeObject[];
  readonly misplaced?: readonly Misplaced[];
  /** The model of the programs. If omitted, nothing is known about them. */
  readonly application?: Application | undefined;
  /** Whether the user supplied the cluster's nodes. */
  readonly hasGivenNodes?: boolean;
  readonly isDump: boolean;
}

/** An object without a namespace that selects nothing where it is installed, but would do so in one other namespace. */
export interface Misplaced {
  readonly object: KubeObject;
  /** The object as it would be in that other namespace. */
  readonly intended: KubeObject;
  /** The workloads that it would select there. */
  readonly selected: readonly KubeObject[];
}

export type Rule = (context: Context) => readonly Finding[];

/**
 * Returns the objects of a built-in kind. Custom resources with the same kind name, such as Knative's Service, are
 * excluded.
 */
export function ofKind<O extends KubeObject>({ objects }: Context, kind: string): readonly O[] {
  return objects.filter((object) => object.kind === kind && isBuiltIn(object)) as O[];
}

export function isBuiltIn({ apiVersion, kind }: KubeObject): boolean {
  return structOfKind(apiVersion, kind) !== undefined;
}

/** Returns the long-running containers of the workloads, including sidecars, each with its field path. */
export function containersIn(workloads: readonly KubeObject[]) {
  return workloads.flatMap((workload) =>
    runningContainersOf(workload).map((container) => ({
      workload,
      container,
      field: fieldOfContainer(workload, container),
    })),
  );
}

export function finding(
  object: KubeObject,
  id: string,
  severity: Severity,
  details: Pick<Finding, "text" | "field" | "key" | "fix" | "isUnused" | "isGuessed" | "missingNamespace">,
): Finding {
  return { ...objectNameOf(object), id, severity, ...details };
}
