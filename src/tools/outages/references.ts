import type { Container, Json, KubeObject, PodSpec } from "../../../models/machinery/kinds/index.ts";
import type { CheckFinding, ObjectName } from "../../cluster/driver/names.ts";
import { podSpecOf } from "../../cluster/manifests/index.ts";

/** A ConfigMap or Secret that a pod needs before its containers start. */
interface Reference {
  readonly kind: "ConfigMap" | "Secret";
  readonly name: string;
  /** Empty: the whole object. */
  readonly key: string;
}

type Mapping = Readonly<Record<string, Json | undefined>>;

/** Every cluster makes it in each namespace. */
const ROOT_CERTIFICATES = "kube-root-ca.crt";

function referencesIn(spec: PodSpec): readonly Reference[] {
  const found: Reference[] = [];
  const add = (kind: Reference["kind"], value: Json | undefined, nameField = "name") => {
    const { key = "", optional = false, [nameField]: name } = (value ?? {}) as Mapping;
    if (typeof name === "string" && optional !== true && name !== ROOT_CERTIFICATES)
      found.push({ kind, name, key: String(key) });
  };
  for (const volume of (spec.volumes ?? []) as unknown as readonly Mapping[]) {
    add("ConfigMap", volume["configMap"]);
    add("Secret", volume["secret"], "secretName");
    const { sources = [] } = (volume["projected"] ?? {}) as { readonly sources?: readonly Mapping[] };
    for (const { configMap, secret } of sources) {
      add("ConfigMap", configMap);
      add("Secret", secret);
    }
  }
  for (const { env = [], envFrom = [] } of [
    ...(spec.initContainers ?? []),
    ...spec.containers,
  ] as readonly Container[]) {
    for (const { valueFrom } of env as readonly { readonly valueFrom?: Mapping }[]) {
      add("ConfigMap", valueFrom?.["configMapKeyRef"]);
      add("Secret", valueFrom?.["secretKeyRef"]);
    }
    for (const { configMapRef, secretRef } of envFrom as readonly Mapping[]) {
      add("ConfigMap", configMapRef);
      add("Secret", secretRef);
    }
  }
  return found;
}

/**
 * Why the containers of a workload never start, in the kubelet's words; null if nothing keeps them.
 *
 * @param refused what the API did not take; everything else that is not among the objects is taken to exist
 */
export function missingReferenceOf(
  object: KubeObject,
  objects: readonly KubeObject[],
  refused: readonly ObjectName[],
): string | null {
  const spec = podSpecOf(object);
  if (spec === null) return null;
  const { namespace = "" } = object.metadata;
  for (const { kind, name, key } of referencesIn(spec)) {
    const isIt = (one: ObjectName) =>
      one.kind === kind && one.name === name && (one.namespace || "default") === namespace;
    if (refused.some(isIt)) return `${kind.toLowerCase()} "${name}" not found, because the API refuses it`;
    const given = objects.find((one) => isIt({ kind: one.kind, namespace: "", ...one.metadata }));
    if (given !== undefined && key !== "" && !keysOf(given).includes(key))
      return `couldn't find key ${key} in ${kind} ${namespace}/${name}`;
  }
  return null;
}

function keysOf(object: KubeObject): readonly string[] {
  const { data, stringData, binaryData } = object as unknown as Readonly<Record<string, Mapping | undefined>>;
  return [data, stringData, binaryData].flatMap((values) => Object.keys(values ?? {}));
}

/** ConfigMaps and Secrets that somebody else has to create. */
export function externalReferences(
  objects: readonly KubeObject[],
  refused: readonly ObjectName[],
): readonly CheckFinding[] {
  const nameOf = (kind: string, namespace: string, name: string) => `${kind} ${namespace || "default"}/${name}`;
  const known = new Set([
    ...objects.map(({ kind, metadata }) => nameOf(kind, metadata.namespace ?? "", metadata.name)),
    ...refused.map(({ kind, namespace, name }) => nameOf(kind, namespace, name)),
  ]);
  const found = new Map<string, CheckFinding>();
  for (const object of objects) {
    const { namespace = "" } = object.metadata;
    for (const { kind, name } of referencesIn(podSpecOf(object) ?? { containers: [] })) {
      const key = nameOf(kind, namespace, name);
      if (known.has(key)) continue;
      const near = objects.find((one) => one.kind === kind && one.metadata.name === name)?.metadata.namespace;
      const text = `is needed, but among the manifests there is only one in namespace ${near}: it is taken to exist (--namespace says where objects go that name none)`;
      const finding =
        near === undefined ? { id: "taken-to-exist", text: ASSUMED_TO_EXIST } : { id: "other-namespace", text };
      found.set(key, { kind, namespace, name, ...finding });
    }
  }
  return [...found.values()];
}

export const ASSUMED_TO_EXIST = "is not among the manifests: it is taken to exist";
