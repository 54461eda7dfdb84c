import type { ApiRules } from "../../../../models/apiserver/index.ts";
import { isObject } from "../../../../models/kernel/index.ts";
import { LAST_APPLIED } from "../../../../models/kubectl/index.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { KNOWN_RESOURCES } from "../../../../models/machinery/resources.ts";
import { type ObligationCounts, unmetCounts } from "../../../engine/checkers/obligations.ts";
import { changeAt, type Fields } from "../../../engine/formats/stored-format.ts";
import type { InputFile, ManifestReader, ParsedInput } from "../../../engine/harness/suite/input-hooks.ts";
import { isOrdinary } from "../../../engine/narration/credentials.ts";
import { Redactor } from "../../../engine/narration/redactor.ts";
import { readManifestPath } from "../manifests/files.ts";
import {
  asDecoded,
  formatDiagnostics,
  ignoredFieldsIn,
  JSON_CHARACTERS_MAX,
  prerequisitesOf,
  readManifests,
  refusalOf,
  topologyNeeded,
} from "../manifests/index.ts";
import { secretValuesIn } from "./scenario-secrets.ts";
import type { ManifestSpec } from "./schema.ts";
import { withoutSecrets } from "./secrets.ts";
import { KUBELET_FOR_MANIFESTS } from "./settings.ts";
import { planOfManifest, WORKLOAD_KINDS, type WorkloadKind, type WorkloadPlan } from "./workload-plan.ts";

/**
 * Reads the user's manifests for a suite: validates them as the API server would, and removes the values of Secrets.
 *
 * @param ignoredIn finds the kinds and fields that have no effect in the suite's clusters
 * @param rules the validation rules of those clusters' API servers
 */
export function readUserManifests(
  files: readonly InputFile[],
  ignoredIn = ignoredFieldsIn,
  rules?: ApiRules["strategyFor"],
): ParsedInput & { readonly secrets: ReadonlyMap<string, string> } {
  const { objects: read, warnings, flaws: errors, nothingRuns } = readManifests(files, ignoredIn, rules);
  const objects = read.map(({ object }) => asDecoded(object));
  const prerequisites = prerequisitesOf(objects);
  // Other objects may repeat a value, as the URL of a database does.
  const secrets = new Map([...secretValuesIn({ objects })].filter(([bytes]) => !isOrdinary(bytes)));
  return {
    secrets,
    objects: [...prerequisites, ...objects].map(withoutSecrets),
    warnings: [...formatDiagnostics(warnings), ...prerequisites.map(assumedToExist)],
    flaws: formatDiagnostics(errors),
    nothingRuns,
  };
}

export const manifestReader: ManifestReader = {
  load: (path) => readManifestPath(path, JSON_CHARACTERS_MAX * 2),
  read(files) {
    const { objects, secrets, ...rest } = readUserManifests(files);
    const redactor = new Redactor();
    for (const bytes of secrets.keys()) redactor.add(bytes);
    return { ...rest, objects: withoutCopies(objects, redactor) };
  },
  inline(scenario, read) {
    const inlined = inlineManifests(scenario, read);
    if (!isObject(scenario) || ![scenario["system"], scenario["workload"]].flat().some(namesManifests)) return inlined;
    const withDefaults = (kubelet: Fields) => ({ ...KUBELET_FOR_MANIFESTS, ...kubelet });
    return changeAt(inlined as Fields, ["system", "config", "kubelet"], withDefaults);
  },
};

/** Hides secret values in variables, arguments and ConfigMaps, where only real containers would read them. */
export function withoutCopies(objects: readonly unknown[], redactor: Redactor): readonly unknown[] {
  if (redactor.isEmpty) return objects;
  const hide = <T>(part: T) => redactor.data(part);
  return JSON.parse(JSON.stringify(objects), (key, value) => {
    if (key === "env" && Array.isArray(value)) return value.map((one) => ({ ...one, ...hide({ value: one?.value }) }));
    if (value?.kind === "ConfigMap" && "data" in value) return { ...value, data: hide(value.data) };
    return key === "args" || key === "command" || key === LAST_APPLIED ? hide(value) : value;
  });
}

/** Replaces the names of manifests in a scenario by their objects. */
export const inlineManifests: ManifestReader["inline"] = (scenario, read) => {
  if (!isObject(scenario)) return scenario;
  const { system, workload } = scenario;
  const inlined = { ...scenario };
  if (isObject(system)) inlined["system"] = withObjects(system, (names) => read(names, ["system", "manifests"]));
  if (Array.isArray(workload))
    inlined["workload"] = workload.map((operation: unknown, i) =>
      isObject(operation) ? withObjects(operation, (names) => read(names, ["workload", i, "manifests"])) : operation,
    );
  return inlined;
};

function namesManifests(holder: unknown): boolean {
  return isObject(holder) && Array.isArray(holder["manifests"]) && holder["manifests"].length > 0;
}

/**
 * Declares an unmet obligation for each initial object of a scenario that the API rejects, if no controller reads its
 * kind. The run goes on without such an object.
 */
export function countRefusals(objects: readonly ManifestSpec[], rules?: ApiRules["strategyFor"]): ObligationCounts {
  const refusals = (objects as unknown as readonly KubeObject[]).flatMap((object) =>
    KNOWN_RESOURCES.some(({ kind }) => kind === object.kind) ? [] : (refusalOf(object, rules) ?? []),
  );
  return unmetCounts("manifests/valid", refusals);
}

function assumedToExist({ kind, metadata }: KubeObject): string {
  return `${kind} ${metadata.name} is not among the manifests: it is assumed to exist`;
}

/**
 * Reads the files that `holder.manifests` names, and returns a copy of `holder` in which their objects are appended to
 * `objects` and the field `manifests` is removed.
 */
function withObjects(holder: Fields, read: (names: readonly string[]) => readonly unknown[]): Fields {
  const { manifests: names, objects = [], ...rest } = holder;
  if (!Array.isArray(names) || names.length === 0 || !names.every((name) => typeof name === "string")) return holder;
  if (!Array.isArray(objects)) return holder;
  return { ...rest, objects: [...objects, ...read(names)] };
}

/**
 * The objects from the user's manifests, with what the scenario generator derives from them: a description (plan) of
 * each workload, and the minimum cluster size.
 */
export interface UserObjects {
  readonly objects: readonly ManifestSpec[];
  readonly plans: readonly WorkloadPlan[];
  /**
   * The minimum numbers of nodes and zones that the objects need, with room for a rollout and for the loss of a node.
   */
  readonly nodesMin: number;
  readonly zonesMin: number;
}

/**
 * The number of spare nodes or zones: one for the additional pod of a rollout, and one to replace a lost node or zone.
 */
const SPARE = 2;

/**
 * Sorts the user's objects into installation order, and derives the workload plans and the minimum cluster size from
 * them.
 *
 * @param given the objects that {@link manifestReader} has read
 */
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
export function inInstallOrder<O extends { readonly kind?: unknown }>(objects: readonly O[]): readonly O[] {
  const rank = ({ kind }: O) => {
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
