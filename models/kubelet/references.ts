/**
 * The Secrets and ConfigMaps without which a pod cannot start, and the errors if they are missing (kubelet_pods.go,
 * makeEnvironmentVariables; pkg/volume/secret, configmap and projected). Optional references never hold a pod up.
 */
import type { ConfigMap, Container, Pod, Secret } from "../machinery/kinds/index.ts";
import { allContainers } from "../machinery/restarts.ts";

export interface Reference {
  readonly resource: "secrets" | "configmaps";
  readonly name: string;
  /** The keys that the object must have. */
  readonly keys: readonly string[];
}

export interface VolumeReference extends Reference {
  readonly volume: string;
}

/** A reference as the API has it, in a variable or in a volume. */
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

/** In the order in which they are read: whole objects, then single keys. */
export function environmentReferences(container: Container): readonly Reference[] {
  const { envFrom = [], env = [] } = container as Environment;
  return [
    ...envFrom.flatMap(({ secretRef, configMapRef }) => required(secretRef, configMapRef)),
    ...env.flatMap(({ valueFrom }) => required(valueFrom?.secretKeyRef, valueFrom?.configMapKeyRef)),
  ];
}

/** A volume that no container uses is not mounted (desired_state_of_world_populator.go, processPodVolumes). */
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

/** Why a variable has no value, or null. Binary data cannot be the value of a variable. */
export function environmentError(reference: Reference, object: ConfigMap | Secret | null): string | null {
  if (object === null) return notFound(reference);
  const key = reference.keys.find((one) => !Object.hasOwn(object.data ?? {}, one));
  const { namespace, name } = object.metadata;
  return key === undefined ? null : `couldn't find key ${key} in ${object.kind} ${namespace}/${name}`;
}

/** Why a file of a volume has no content, or null. */
export function volumeError(reference: Reference, object: ConfigMap | Secret | null): string | null {
  if (object === null) return notFound(reference);
  const data = { ...object.data, ...(object as ConfigMap).binaryData };
  const key = reference.keys.find((one) => !Object.hasOwn(data, one));
  if (key === undefined) return null;
  if (object.kind === "Secret") return `references non-existent secret key: ${key}`;
  return `configmap references non-existent config key: ${key}`;
}
