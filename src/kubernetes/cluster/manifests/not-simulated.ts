import { NOT_CONVERTED } from "../../../../models/apiserver/kinds/custom/client-config.ts";
import type { Definition } from "../../../../models/apiserver/kinds/custom/schema.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { KNOWN_RESOURCES } from "../../../../models/machinery/resources.ts";
import { structOfKind } from "../../../../models/machinery/types/index.ts";
import { POD_SECURITY_ENFORCE_LABEL } from "../../../../models/machinery/well-known.ts";
import { POD_SPEC_PATHS } from "./pod-specs.ts";

/**
 * Kinds and fields that the API accepts, but that no model uses. A run warns about them, because its verdict says
 * nothing about them. `not-simulated.test.ts` compares the fields with those that the models read.
 */

/** Kinds that no model uses, each with the consequence that its warning states. */
const KINDS: Readonly<Record<string, string>> = {
  HorizontalPodAutoscaler: "replicas stay as they are, unless it is written as autoscaling/v2",
  Ingress: "no requests come in through it",
  NetworkPolicy: "all pods reach each other",
  CustomResourceDefinition: "rules in CEL are not checked, and no webhook converts its versions",
  Role: "everybody may do everything",
  ClusterRole: "everybody may do everything",
  RoleBinding: "everybody may do everything",
  ClusterRoleBinding: "everybody may do everything",
  ReplicationController: "it starts no pods",
  Endpoints: "services do not use it",
  FlowSchema: "requests are not queued by priority",
  PriorityLevelConfiguration: "requests are not queued by priority",
  ResourceClaim: "no device is allocated",
  ResourceClaimTemplate: "no claim is made from it",
  ServiceCIDR: "services get no addresses from it",
  ValidatingWebhookConfiguration: "it refuses nothing",
  MutatingWebhookConfiguration: "it changes nothing",
  ValidatingAdmissionPolicy: "it refuses nothing",
  ValidatingAdmissionPolicyBinding: "it refuses nothing",
  MutatingAdmissionPolicy: "it changes nothing",
  MutatingAdmissionPolicyBinding: "it changes nothing",
};

/** Kinds that need no warning, because they would not affect pods or their clients in a real cluster either. */
const PASSIVE: readonly string[] = ["ServiceAccount", "PodTemplate", "IngressClass", "CSIDriver", "CSINode"];

/** Custom resources that one of the modelled controllers acts on. */
const OPERATED: readonly string[] = ["example.com/v1 Database"];

export const NO_CONTROLLER = "no controller acts on it";

/** For each struct of the API, the fields that no model reads, and the consequence. */
export const IGNORED_FIELDS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  PodSpec: {
    runtimeClassName: "its overhead and its node selector are ignored",
    resourceClaims: "pods start without their claims and devices",
    ephemeralContainers: "they never start",
    schedulingGroup: "each pod is scheduled on its own",
  },
  Lifecycle: { stopSignal: "containers get SIGTERM" },
  CronJobSpec: { timeZone: "the schedule is read as UTC" },
  PersistentVolumeClaimSpec: {
    dataSource: "the volume starts empty",
    dataSourceRef: "the volume starts empty",
    volumeAttributesClassName: "the volume has no such attributes",
  },
};

type Path = readonly string[];

/**
 * For each kind, the paths at which it contains API structs that have fields the simulation ignores (see
 * {@link IGNORED_FIELDS}). Pod specs and their lifecycle hooks are located separately. `*` stands for each item of a
 * list.
 */
const PLACES: Readonly<Record<string, Readonly<Record<string, Path>>>> = {
  CronJob: { CronJobSpec: ["spec"] },
  PersistentVolumeClaim: { PersistentVolumeClaimSpec: ["spec"] },
  StatefulSet: { PersistentVolumeClaimSpec: ["spec", "volumeClaimTemplates", "*", "spec"] },
};

/** A kind or field that is accepted but has no effect. */
export interface IgnoredField {
  /** The name of the ignored kind or field. Objects with the same value here share one warning. */
  readonly what: string;
  readonly why: string;
  /**
   * The path of the ignored field, such as `spec.containers[0].lifecycle.stopSignal`. Empty if the whole object is
   * ignored.
   */
  readonly field: string;
}

export function ignoredFieldsIn(object: KubeObject): readonly IgnoredField[] {
  const { kind } = object;
  const why = whyKindIsIgnored(object);
  if (why !== null) return [{ what: kind, why, field: "" }];
  const found = [...structsIn(object)].flatMap(([struct, path]) => ignoredFields(object, struct, path));
  return kind === "Namespace" ? [...found, ...podSecurityOf(object)] : found;
}

/** Kinds and fields that do take effect when external clients use the API, as with `serve` and operators. */
const SIMULATED_FOR_CLIENTS: readonly string[] = [
  "CustomResourceDefinition",
  "APIService",
  "CertificateSigningRequest",
  "ReplicationController",
  "Endpoints",
  "RuntimeClass",
  "runtimeClassName",
  "Role",
  "ClusterRole",
  "RoleBinding",
  "ClusterRoleBinding",
  POD_SECURITY_ENFORCE_LABEL,
  "ValidatingWebhookConfiguration",
  "ValidatingAdmissionPolicy",
  "ValidatingAdmissionPolicyBinding",
  "MutatingWebhookConfiguration",
  "MutatingAdmissionPolicy",
  "MutatingAdmissionPolicyBinding",
];

/**
 * Returns an object's kind or fields that have no effect in a simulated cluster with external API clients, as with
 * `serve` and operators. This is {@link ignoredFieldsIn} without those that do take effect for such clients.
 */
function ignoredFieldsForClients(object: KubeObject): readonly IgnoredField[] {
  return ignoredFieldsIn(object).filter(({ what }) => !SIMULATED_FOR_CLIENTS.includes(what.split(" ").at(-1)!));
}

/**
 * Returns the parts of a manifest that have no effect in a simulated cluster with external API clients: ignored kinds
 * and fields, and webhooks that are never called. Custom resources are not reported, because the clients' own
 * controllers handle them.
 */
export function ignoredInClientManifests(object: KubeObject): readonly IgnoredField[] {
  const isCustom = structOfKind(object.apiVersion, object.kind) === undefined && !(object.kind in KINDS);
  return isCustom ? [] : [...ignoredFieldsForClients(object), ...uncalledWebhooksIn(object)];
}

/**
 * Returns a warning for a CustomResourceDefinition or a webhook configuration that refers to a webhook behind a
 * Service, because the simulation does not call that webhook.
 */
export function uncalledWebhooksIn(object: KubeObject): readonly IgnoredField[] {
  const { kind } = object;
  const isConverted = kind === "CustomResourceDefinition" && (object as Definition).spec.versions.length > 1;
  if (!isConverted && !/^(Validating|Mutating)WebhookConfiguration$/.test(kind)) return [];
  const webhook = isConverted ? ["spec", "conversion", "webhook"] : ["webhooks", "*"];
  const field = firstPlace(object, [...webhook, "clientConfig", "service"], "");
  return field === null ? [] : [{ what: `${kind} service`, why: isConverted ? NOT_CONVERTED : NOT_CALLED, field }];
}

const NOT_CALLED =
  "the webhook is never called, and only fails while its Service has no ready pod; give it a url instead";

/**
 * Returns the API warnings about those parts of a built-in object that have no effect in the simulation. `object` is a
 * client's object as the server has stored it.
 */
export function noEffectWarnings(object: KubeObject): readonly string[] {
  return ignoredFieldsForClients(object).map(
    ({ what, why, field }) => `seatrial: ${field || `this ${what}`} is stored, but has no effect: ${why}`,
  );
}

/** Kinds that could change or reject a pod before a scheduler sees it, each with the consequence of ignoring it. */
const BEFORE_SCHEDULING: Readonly<Record<string, string>> = {
  ResourceQuota: "it refuses nothing",
  LimitRange: "containers get no requests or limits from it",
};

/**
 * Returns a warning entry if the simulation ignores the object's kind although it could affect which node a pod is
 * scheduled on. Unlike {@link ignoredFieldsIn}, it reports no other kinds and no fields.
 */
export function ignoredKindsAffectingScheduling({ kind }: KubeObject): readonly IgnoredField[] {
  const why = BEFORE_SCHEDULING[kind];
  return why === undefined ? [] : [{ what: kind, why, field: "" }];
}

function whyKindIsIgnored({ apiVersion, kind }: KubeObject): string | null {
  if (KNOWN_RESOURCES.some((resource) => resource.apiVersion === apiVersion && resource.kind === kind)) return null;
  if (PASSIVE.includes(kind) || OPERATED.includes(`${apiVersion} ${kind}`)) return null;
  const isOfKubernetes = !apiVersion.includes(".") || apiVersion.includes(".k8s.io/");
  return (isOfKubernetes ? KINDS[kind] : undefined) ?? NO_CONTROLLER;
}

/** Yields the name and path of each struct in an object that may have ignored fields. */
function* structsIn(object: KubeObject): Generator<readonly [struct: string, path: Path]> {
  const pods = POD_SPEC_PATHS[object.kind];
  if (pods !== undefined) {
    yield ["PodSpec", pods];
    for (const list of ["containers", "initContainers"]) yield ["Lifecycle", [...pods, list, "*", "lifecycle"]];
  }
  yield* Object.entries(PLACES[object.kind] ?? {});
}

function ignoredFields(object: KubeObject, struct: string, path: Path): readonly IgnoredField[] {
  return Object.entries(IGNORED_FIELDS[struct]!).flatMap(([name, why]) => {
    const field = firstPlace(object, [...path, name], "");
    return field === null ? [] : [{ what: `${object.kind} ${name}`, why, field }];
  });
}

/** Returns the concrete path of the first field that matches `path` and has a value, or null if there is none. */
function firstPlace(value: unknown, path: Path, at: string, depth = 0): string | null {
  if (value === undefined || value === null) return null;
  const name = path[depth];
  if (name === undefined) return at;
  if (name !== "*") return firstPlace((value as Fields)[name], path, at === "" ? name : `${at}.${name}`, depth + 1);
  if (!Array.isArray(value)) return null;
  for (const [index, item] of value.entries()) {
    const place = firstPlace(item, path, `${at}[${index}]`, depth + 1);
    if (place !== null) return place;
  }
  return null;
}

type Fields = Readonly<Record<string, unknown>>;

/**
 * Returns a warning for a namespace that enforces a Pod Security level. A real cluster's PodSecurity admission would
 * reject some pods there, but the simulation rejects none.
 */
function podSecurityOf({ metadata }: KubeObject): readonly IgnoredField[] {
  const level = metadata.labels?.[POD_SECURITY_ENFORCE_LABEL];
  if (level === undefined || level === "privileged") return [];
  const what = POD_SECURITY_ENFORCE_LABEL;
  return [{ what, why: "only a real cluster refuses the pods that violate it", field: `metadata.labels[${what}]` }];
}
