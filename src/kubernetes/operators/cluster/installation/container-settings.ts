/** The arguments, variables and files that a kubelet would give a container. */
import type { Container, KubeObject, Pod, StringMap } from "../../../../../models/machinery/kinds/index.ts";
import { valueAt } from "../../../../../models/machinery/meta.ts";
import { milliValue } from "../../../../../models/machinery/quantity.ts";
import { type Remark, remark } from "../../../../engine/checkers/remarks.ts";
import { mainContainerOf } from "./deployment.ts";

export interface ContainerSettings {
  readonly args: readonly string[];
  readonly env: StringMap;
  /** The contents of the files, by path. */
  readonly files: StringMap;
  readonly mountPaths: readonly string[];
  /** Remarks about settings that the container asks for but does not get. */
  readonly remarks: readonly Remark[];
}

interface Reference {
  readonly name?: string;
  readonly optional?: boolean;
}

/** A value of the downward API, in a variable or a file. */
interface Downward {
  readonly fieldRef?: { readonly fieldPath: string };
  readonly resourceFieldRef?: { readonly resource: string; readonly divisor?: string };
}

interface Variable {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: Downward & Partial<Record<"configMapKeyRef" | "secretKeyRef", Reference & { key: string }>>;
}

type Mounted = Reference & { readonly secretName?: string; readonly items?: readonly { key: string; path: string }[] };

interface VolumeSource {
  readonly configMap?: Mounted;
  readonly secret?: Mounted;
  readonly downwardAPI?: { readonly items?: readonly (Downward & { readonly path: string })[] };
  readonly projected?: { readonly sources?: readonly VolumeSource[] };
}

/**
 * Computes the arguments, environment variables and files of a pod's main container.
 *
 * @param objects the objects of the manifests
 * @param secretFiles returns the content of a Secret that another component would write, or null if none would
 */
export function containerSettings(
  pod: Pod,
  objects: readonly KubeObject[],
  secretFiles: (name: string, mountPath: string) => StringMap | null,
): ContainerSettings {
  const container = mainContainerOf(pod);
  const remarks: Remark[] = [];
  const dataOf = (kind: string, { name, optional }: Reference): StringMap => {
    const object = objects.find(
      (one) => one.kind === kind && one.metadata.name === name && one.metadata.namespace === pod.metadata.namespace,
    );
    if (object === undefined && optional !== true) remarks.push(remark("operator/missing-setting", `${kind} ${name}`));
    else if (object !== undefined && kind === "Secret") remarks.push(remark("operator/masked-secret", name));
    return object === undefined ? {} : contentOf(object);
  };
  const filesOf = (source: VolumeSource, mountPath: string): StringMap => {
    const { configMap, secret, downwardAPI, projected } = source;
    if (configMap !== undefined) return selected(dataOf("ConfigMap", configMap), configMap);
    if (secret !== undefined) {
      const name = secret.secretName ?? secret.name ?? "";
      return selected(secretFiles(name, mountPath) ?? dataOf("Secret", { ...secret, name }), secret);
    }
    const fields = (downwardAPI?.items ?? []).map((item) => ({ [item.path]: downward(item, pod, container) }));
    return Object.assign({}, ...fields, ...(projected?.sources ?? []).map((one) => filesOf(one, mountPath)));
  };
  const mounts = (container.volumeMounts ?? []) as readonly { name: string; mountPath: string; subPath?: string }[];
  const files = mounts.flatMap(({ name, mountPath, subPath }) => {
    const volume = pod.spec.volumes?.find((one) => one.name === name) ?? {};
    const inside = subPath ? `/${subPath}` : "";
    return Object.entries(filesOf(volume, mountPath)).flatMap(([path, text]) =>
      `/${path}/`.startsWith(`${inside}/`)
        ? [[mountPath.replace(/\/$/, "") + `/${path}`.slice(inside.length), text]]
        : [],
    );
  });
  const env = environmentOf(pod, container, dataOf, remarks);
  const args = argumentsOf(container)?.map((text) => expanded(withDefaults(text, env, remarks), env));
  if (args === undefined) remarks.push(remark("operator/shell"));
  const mountPaths = mounts.map(({ mountPath }) => mountPath);
  return { args: args ?? [], env, files: Object.fromEntries(files), mountPaths, remarks };
}

/** Returns the container's arguments after the program name, or undefined if a shell starts the program. */
function argumentsOf({ command = [], args = [] }: Container): readonly string[] | undefined {
  const [program = "", ...rest] = command;
  const all = [...rest, ...args];
  if (/(^|\/)(ba|a|da)?sh$/.test(program)) return undefined;
  return /(^|\/)node$/.test(program) ? all.slice(all.findIndex((one) => !one.startsWith("-")) + 1) : all;
}

function environmentOf(
  pod: Pod,
  container: Container,
  dataOf: (kind: string, reference: Reference) => StringMap,
  remarks: Remark[],
) {
  const env: Record<string, string> = {};
  type Source = { prefix?: string; configMapRef?: Reference; secretRef?: Reference };
  for (const { prefix = "", configMapRef, secretRef = {} } of (container.envFrom ?? []) as readonly Source[])
    for (const [key, value] of Object.entries(
      configMapRef ? dataOf("ConfigMap", configMapRef) : dataOf("Secret", secretRef),
    ))
      env[prefix + key] = value;
  for (const { name, value = "", valueFrom } of (container.env ?? []) as unknown as readonly Variable[]) {
    const reference = valueFrom?.configMapKeyRef ?? valueFrom?.secretKeyRef;
    const text =
      valueFrom === undefined
        ? expanded(isPlaceholder(value) ? withDefaults(value, {}, remarks) : value, env)
        : reference === undefined
          ? downward(valueFrom, pod, container)
          : dataOf(valueFrom.configMapKeyRef ? "ConfigMap" : "Secret", reference)[reference.key];
    if (text !== undefined) env[name] = text;
  }
  return env;
}

/** Matches `${NAME}`, `${NAME:=default}` and `${NAME:-default}`, unless a second dollar sign escapes them. */
const PLACEHOLDER = /(?<!\$)\$\{([A-Za-z_]\w*)(?::[=-]([^{}]*))?\}/g;

/** Whether a variable's whole value is one placeholder. A longer value may be a script or a template. */
function isPlaceholder(value: string): boolean {
  return value.match(PLACEHOLDER)?.[0] === value;
}

/**
 * Replaces placeholders by their defaults, as clusterctl does before it applies manifests. Those that name a variable
 * of `env` stay, because the program may expand them itself.
 */
function withDefaults(text: string, env: StringMap, remarks: Remark[]): string {
  return text.replace(PLACEHOLDER, (all, name: string, fallback?: string) => {
    if (Object.hasOwn(env, name)) return all;
    const what =
      fallback === undefined
        ? `the operator gets the text ${all}, which has no default`
        : `the operator gets the default of ${name}, a placeholder in its manifest`;
    remarks.push(remark("operator/placeholder", name, what));
    return fallback ?? all;
  });
}

/**
 * Expands references as the kubelet does: `$(NAME)` becomes the value of the variable, if it exists, and `$$` becomes
 * one dollar sign.
 */
function expanded(text: string, env: StringMap): string {
  return text.replace(/\$\$|\$\(([^)]*)\)/g, (all, name?: string) =>
    name === undefined ? "$" : Object.hasOwn(env, name) ? env[name]! : all,
  );
}

/**
 * Downward API values for the fields that a pod gets only when it is stored and started. The IP address is the one at
 * which the program reaches itself.
 */
const LATER_FIELDS: StringMap = {
  "metadata.uid": "00000000-0000-4000-8000-000000000000",
  "spec.nodeName": "node-1",
  "spec.serviceAccountName": "default",
  "status.podIP": "127.0.0.1",
  "status.podIPs": "127.0.0.1",
  "status.hostIP": "127.0.0.1",
  "status.hostIPs": "127.0.0.1",
};

function downward({ fieldRef, resourceFieldRef }: Downward, pod: Pod, container: Container): string {
  if (resourceFieldRef !== undefined) {
    const { resource, divisor } = resourceFieldRef;
    // Without a limit, the kubelet reports the node's capacity.
    const ofNode = resource.startsWith("requests.") ? "0" : resource.endsWith(".cpu") ? "4" : "8Gi";
    const quantity = (valueAt(container, `.resources.${resource}`) ?? ofNode) as string;
    return String(Math.ceil(milliValue(quantity) / (milliValue(divisor) || 1000)));
  }
  const [, path = "", key] = /^([^[]*)(?:\['(.*)'\])?$/.exec(fieldRef?.fieldPath ?? "") ?? [];
  const value = valueAt(pod, `.${path}`) ?? LATER_FIELDS[path] ?? "";
  if (typeof value === "string") return value;
  if (key !== undefined) return (value as StringMap)[key] ?? "";
  const lines = Object.entries(value).map(([name, text]) => `${name}=${JSON.stringify(text)}`);
  return lines.sort().join("\n");
}

function contentOf(object: KubeObject): StringMap {
  const { data = {}, stringData } = object as { readonly data?: StringMap; readonly stringData?: StringMap };
  const decoded = Object.entries(data).map(([key, value]) => [key, object.kind === "Secret" ? atob(value) : value]);
  return { ...Object.fromEntries(decoded), ...stringData };
}

function selected(data: StringMap, { items }: Mounted): StringMap {
  if (items === undefined) return data;
  return Object.fromEntries(items.flatMap(({ key, path }) => (data[key] === undefined ? [] : [[path, data[key]]])));
}
