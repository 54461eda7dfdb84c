import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { structOfKind } from "../../../../models/machinery/types/index.ts";
import { displayName, displayNameOf, objectNameOf } from "../../cluster/driver/names.ts";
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

/** The note about a field that the simulation leaves out. */
export function ignoredField(object: KubeObject, field: string, why: string, key?: string): Finding {
  const text = `${field} is not simulated: ${why}`;
  return finding(object, "field-not-simulated", "note", { field, ...(key !== undefined && { key }), text });
}

/** Returns the namespace for which the object with this display name seems to be meant, if it is misplaced. */
export function intendedNamespaceOf(name: string, { misplaced = [] }: Context): string | undefined {
  return misplaced.find(({ object }) => displayNameOf(object) === name)?.intended.metadata.namespace;
}

/** Runs a rule, and marks the findings that it would not have if the misplaced objects had their namespaces. */
export function markingConsequences(rule: Rule, context: Context): readonly Finding[] {
  const { objects, misplaced = [] } = context;
  const found = rule(context);
  if (found.length === 0 || misplaced.length === 0) return found;
  const others = objects.filter((one) => intendedNamespaceOf(displayNameOf(one), context) === undefined);
  const corrected = rule({ ...context, objects: [...others, ...misplaced.map(({ intended }) => intended)] });
  const identityOf = ({ id, kind, name, key }: Finding) => JSON.stringify([id, kind, name, key]);
  const lasting = new Set(corrected.map(identityOf));
  return found.map((one) =>
    lasting.has(identityOf(one))
      ? one
      : { ...one, missingNamespace: intendedNamespaceOf(displayName(one), context) ?? one.namespace },
  );
}
