/**
 * The Secrets and ConfigMaps without which a pod cannot start, and the errors if they are missing (kubelet_pods.go,
 * makeEnvironmentVariables; pkg/volume/secret, configmap and projected). Optional references never hold a pod up.
 */
import type { ConfigMap, Container, Pod, Secret } from "../machinery/kinds/index.ts";
import { allContainers } from "../machinery/restarts.ts";

export interface Reference {
  readonly resource: "secrets" | "configmaps";
  readonly name: string;
  /** The data keys that the referenced Secret or ConfigMap must contain. */
  readonly keys: readonly string[];
}

export interface VolumeReference extends Reference {
  readonly volume: string;
}

/** A reference to a Secret or ConfigMap as the pod spec writes it, in an environment variable or a volume. */
interface Selector {
  readonly name?: string;
  readonly secretName?: string;
  readonly key?: string;
  readonly items?: readonly { readonly key: string }[];
  readonly optional?: boolean;
}

interface VolumeSource {
  readonly secret?: Selector;
  readonly configMap?: Selector;
  readonly projected?: { readonly sources?: readonly VolumeSource[] };
}

interface Environment {
  readonly envFrom?: readonly { readonly secretRef?: Selector; readonly configMapRef?: Selector }[];
  readonly env?: readonly {
    readonly valueFrom?: { readonly secretKeyRef?: Selector; readonly configMapKeyRef?: Selector };
  }[];
}

type Mounts = Readonly<Partial<Record<"volumeMounts" | "volumeDevices", readonly { readonly name: string }[]>>>;

function required(secret: Selector | undefined, configMap: Selector | undefined): readonly Reference[] {
  const selector = secret ?? configMap;
  if (selector === undefined || selector.optional === true) return [];
  const { secretName, name = secretName ?? "", key, items = [] } = selector;
  const keys = key === undefined ? items.map((item) => item.key) : [key];
  return [{ resource: secret === undefined ? "configmaps" : "secrets", name, keys }];
}

/**
 * Returns the Secrets and ConfigMaps that a container's environment requires, in the order in which they are read:
 * whole objects (`envFrom`), then single keys (`env`).
 */
export function environmentReferences(container: Container): readonly Reference[] {
  const { envFrom = [], env = [] } = container as Environment;
  return [
    ...envFrom.flatMap(({ secretRef, configMapRef }) => required(secretRef, configMapRef)),
    ...env.flatMap(({ valueFrom }) => required(valueFrom?.secretKeyRef, valueFrom?.configMapKeyRef)),
  ];
}

/**
 * Returns the Secrets and ConfigMaps that a pod's volumes require. A volume that no container uses is not mounted, and
 * is skipped (desired_state_of_world_populator.go, processPodVolumes).
 */
export function volumeReferences({ spec }: Pod): readonly VolumeReference[] {
  const uses = (allContainers(spec) as unknown as readonly Mounts[]).flatMap(
    ({ volumeMounts = [], volumeDevices = [] }) => [...volumeMounts, ...volumeDevices],
  );
  return (spec.volumes ?? []).flatMap((volume) => {
    if (!uses.some(({ name }) => name === volume.name)) return [];
    const source = volume as VolumeSource;
    return (source.projected?.sources ?? [source])
      .flatMap(({ secret, configMap }) => required(secret, configMap))
      .map((reference) => ({ ...reference, volume: volume.name }));
  });
}

function notFound({ resource, name }: Reference): string {
  return `${resource.slice(0, -1)} "${name}" not found`;
}

/**
 * Returns the error if the object or key that an environment variable refers to is missing, and otherwise null. Keys in
 * `binaryData` do not count, because binary data cannot be the value of a variable.
 */
export function environmentError(reference: Reference, object: ConfigMap | Secret | null): string | null {
  if (object === null) return notFound(reference);
  const key = reference.keys.find((one) => !Object.hasOwn(object.data ?? {}, one));
  const { namespace, name } = object.metadata;
  return key === undefined ? null : `couldn't find key ${key} in ${object.kind} ${namespace}/${name}`;
}

/** Returns the error if the object or key that a volume refers to is missing, and otherwise null. */
export function volumeError(reference: Reference, object: ConfigMap | Secret | null): string | null {
  if (object === null) return notFound(reference);
  const data = { ...object.data, ...(object as ConfigMap).binaryData };
  const key = reference.keys.find((one) => !Object.hasOwn(data, one));
  if (key === undefined) return null;
  if (object.kind === "Secret") return `references non-existent secret key: ${key}`;
  return `configmap references non-existent config key: ${key}`;
}
