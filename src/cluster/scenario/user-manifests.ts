import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import type { InputFile, ManifestReader, ParsedInput } from "../../harness/suite.ts";
import { formatDiagnostics, prerequisitesOf, readManifests, topologyNeeded } from "../manifests/index.ts";
import type { ManifestSpec } from "./schema.ts";
import { isRecord, withoutSecrets } from "./secrets.ts";
import { planOfManifest, WORKLOAD_KINDS, type WorkloadKind, type WorkloadPlan } from "./workload-plan.ts";

/** Reads the user's manifests for a suite: checks them as the API server would, and removes the values of Secrets. */
export const manifestReader: ManifestReader = {
  read(files: readonly InputFile[]): ParsedInput {
    const { objects: read, warnings, flaws, nothingRuns } = readManifests(files);
    const objects = read.map(({ object }) => object);
    const prerequisites = prerequisitesOf(objects);
    return {
      objects: [...prerequisites, ...objects].map(withoutSecrets),
      warnings: [...formatDiagnostics(warnings), ...prerequisites.map(assumedToExist)],
      flaws: formatDiagnostics(flaws),
      nothingRuns,
    };
  },
  inline(scenario, read) {
    if (!isRecord(scenario)) return scenario;
    const { system, workload } = scenario;
    const inlined = { ...scenario };
    if (isRecord(system)) inlined["system"] = withObjects(system, (names) => read(names, ["system", "manifests"]));
    if (Array.isArray(workload))
      inlined["workload"] = workload.map((operation: unknown, i) =>
        isRecord(operation) ? withObjects(operation, (names) => read(names, ["workload", i, "manifests"])) : operation,
      );
    return inlined;
  },
};

function assumedToExist({ kind, metadata }: KubeObject): string {
  return `${kind} ${metadata.name} is not among the manifests: it is assumed to exist`;
}

type Fields = Readonly<Record<string, unknown>>;

/** Replaces the field `manifests` by the objects of those files, which follow those in `objects`. */
function withObjects(holder: Fields, read: (names: readonly string[]) => readonly unknown[]): Fields {
  const { manifests: names, objects = [], ...rest } = holder;
  if (!Array.isArray(names) || names.length === 0 || !names.every((name) => typeof name === "string")) return holder;
  if (!Array.isArray(objects)) return holder;
  return { ...rest, objects: [...objects, ...read(names)] };
}

/** The user's own objects, with the plans that generated scenarios need for them. */
export interface UserObjects {
  readonly objects: readonly ManifestSpec[];
  readonly plans: readonly WorkloadPlan[];
  /** How many nodes and zones a cluster needs for them, also during a rollout and without a lost node. */
  readonly nodesMin: number;
  readonly zonesMin: number;
}

/** One place for the additional pod of a rollout, and one for a place that is lost. */
const SPARE = 2;

/** @param given the objects that {@link manifestReader} has read */
export function planUserObjects(given: readonly unknown[]): UserObjects {
  const manifests = given as readonly ManifestSpec[];
  const { nodes, zones } = topologyNeeded(given as readonly KubeObject[]);
  return {
    objects: inInstallOrder(manifests),
    plans: manifests.filter(({ kind }) => WORKLOAD_KINDS.includes(kind as WorkloadKind)).map(planOfManifest),
    nodesMin: nodes === 1 ? 1 : nodes + SPARE,
    zonesMin: zones === 1 ? 1 : zones + SPARE,
  };
}

/** Sorts objects so that those that others refer to come first, such as namespaces and classes. */
export function inInstallOrder(objects: readonly ManifestSpec[]): readonly ManifestSpec[] {
  const rank = ({ kind }: ManifestSpec) => {
    const at = INSTALL_ORDER.indexOf(String(kind));
    return at < 0 ? INSTALL_ORDER.length : at;
  };
  return objects.toSorted((a, b) => rank(a) - rank(b));
}

const INSTALL_ORDER = [
  "Namespace",
  "CustomResourceDefinition",
  "PriorityClass",
  "RuntimeClass",
  "IngressClass",
  "StorageClass",
  "PersistentVolume",
  "ServiceAccount",
  "ClusterRole",
  "Role",
  "ClusterRoleBinding",
  "RoleBinding",
  "ConfigMap",
  "Secret",
  "PersistentVolumeClaim",
  "Service",
  "PodDisruptionBudget",
];
