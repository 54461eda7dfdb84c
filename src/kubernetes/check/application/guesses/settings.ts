import { invalidBase64Offset } from "../../../../../models/machinery/base64.ts";
import type { Container, KubeObject } from "../../../../../models/machinery/kinds/index.ts";
import { SERVING_KINDS } from "../../../cluster/driver/workloads.ts";
import { podSpecOf } from "../../../cluster/manifests/index.ts";
import { containersOf, fieldOfContainer, mountsOf } from "../selection.ts";
import { imageRepositoryOf, knownProgramOf } from "./known-programs.ts";

/** A piece of a container's configuration: an environment variable, an argument or a mounted file. */
export interface Setting {
  readonly kind: "env" | "argument" | "file";
  /** The name of the variable, flag or file; empty for an argument without a flag. */
  readonly name: string;
  readonly text: string;
  /** A description of the setting for reports, such as `env DB_HOST`, `flag --db` or `nginx.conf of ConfigMap web`. */
  readonly evidence: string;
  readonly field: string;
  /** Set for a variable from an `envFrom` source that other programs get too, so that this one may not read it. */
  readonly isShared?: true;
}

interface Named {
  readonly name?: string;
  readonly key?: string;
}

interface Variable {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: {
    readonly configMapKeyRef?: Named;
    readonly secretKeyRef?: Named;
    readonly fieldRef?: { readonly fieldPath?: string };
  };
}

interface Source {
  readonly prefix?: string;
  readonly configMapRef?: Named;
  readonly secretRef?: Named;
}

interface Volume {
  readonly name: string;
  readonly configMap?: Named;
  readonly secret?: Named & { readonly secretName?: string };
  readonly projected?: { readonly sources?: readonly Volume[] };
}

/** The length limit for a mounted file to count as configuration. Larger files are dashboards, rules and the like. */
const FILE_LENGTH_MAX = 100_000;

/** The variables, arguments and mounted files of a container, with `$(NAME)` replaced as the kubelet does it. */
export function settingsOf(
  workload: KubeObject,
  container: Container,
  objects: readonly KubeObject[],
): readonly Setting[] {
  const at = fieldOfContainer(workload, container);
  const { namespace = "default" } = workload.metadata;
  const contents = contentsIn(objects, namespace);
  const variables = new Map<string, Setting>();
  const expanded = (text: string) => text.replace(/\$\((\w+)\)/g, (all, name) => variables.get(name)?.text ?? all);
  const set = (name: string, text: string | undefined, field: string, isShared = false) => {
    if (text === undefined) return;
    variables.set(name, { kind: "env", name, text, evidence: `env ${name}`, field, ...(isShared && { isShared }) });
  };
  for (const [i, source] of sourcesOf(container).entries()) {
    const { prefix = "", configMapRef, secretRef } = source;
    const isShared = isReadByOtherProgram(source, container, namespace, objects);
    for (const [key, text] of [...contents("ConfigMap", configMapRef?.name), ...contents("Secret", secretRef?.name)])
      set(prefix + key, text, `${at}.envFrom[${i}]`, isShared);
  }
  for (const [i, { name, value, valueFrom = {} }] of ((container.env ?? []) as unknown as Variable[]).entries()) {
    const { configMapKeyRef: map, secretKeyRef: secret, fieldRef } = valueFrom;
    const referenced =
      contents("ConfigMap", map?.name).get(map?.key ?? "") ??
      contents("Secret", secret?.name).get(secret?.key ?? "") ??
      (fieldRef?.fieldPath === "metadata.namespace" ? namespace : undefined);
    set(name, value === undefined ? referenced : expanded(value), `${at}.env[${i}]`);
  }
  const files = mountedSources(workload, container).flatMap(({ kind, name, field }) =>
    [...contents(kind, name)]
      // Many programs mount one ConfigMap of single values, of which each reads a few.
      .filter(([, text]) => text.length <= FILE_LENGTH_MAX && (kind === "Secret" || /\s/.test(text.trim())))
      .map(([key, text]): Setting => ({ kind: "file", name: key, text, evidence: `${key} of ${kind} ${name}`, field })),
  );
  const words = (["command", "args"] as const).flatMap((part) =>
    argumentsIn((container[part] ?? []).map(expanded), `${at}.${part}`),
  );
  return [...variables.values(), ...words, ...files];
}

/** The settings of all containers of a workload, except its init containers. */
export function allSettingsOf(workload: KubeObject, objects: readonly KubeObject[]): readonly Setting[] {
  return containersOf(workload).flatMap((container) => settingsOf(workload, container, objects));
}

export function withoutFiles(settings: readonly Setting[]): readonly Setting[] {
  return settings.filter(({ kind }) => kind !== "file");
}

function contentsIn(objects: readonly KubeObject[], namespace: string) {
  return (kind: string, name: string | undefined) =>
    contentsOf(
      objects.find((one) => one.kind === kind && one.metadata.name === name && one.metadata.namespace === namespace),
    );
}

/**
 * Returns the entries of the ConfigMaps and Secrets that a container may read: those that it mounts, and those with the
 * name of its workload, which frameworks such as Spring Cloud read through the API. A single value counts as a variable.
 */
export function possibleSettingsOf(
  workload: KubeObject,
  container: Container,
  objects: readonly KubeObject[],
): readonly Setting[] {
  const { name: own, namespace = "default" } = workload.metadata;
  const named = ["ConfigMap", "Secret"].map((kind) => ({ kind, name: own, field: "metadata.name" }));
  return [...mountedSources(workload, container), ...named].flatMap(({ kind, name, field }) =>
    [...contentsIn(objects, namespace)(kind, name)].flatMap(([key, text]): Setting[] => {
      const isFile = /\s|^[{[<]|^[\w.-]+=/.test(text.trim());
      if (text.length > FILE_LENGTH_MAX || !(isFile || name === own)) return [];
      // Without its bracket or dash, the first item of a list follows its key like any other value.
      const flat = text.replace(/:\s*(\[|- )/g, ": ");
      return [{ kind: isFile ? "file" : "env", name: key, text: flat, evidence: `${key} of ${kind} ${name}`, field }];
    }),
  );
}

function sourcesOf(container: Container): readonly Source[] {
  return (container.envFrom ?? []) as readonly Source[];
}

/**
 * Whether a long-running container from another image repository has the same `envFrom` source. A store does not count,
 * because it often shares its credentials with its only client.
 */
function isReadByOtherProgram(
  { configMapRef, secretRef }: Source,
  container: Container,
  namespace: string,
  objects: readonly KubeObject[],
): boolean {
  return objects
    .filter(({ kind, metadata }) => SERVING_KINDS.includes(kind) && metadata.namespace === namespace)
    .flatMap(containersOf)
    .filter((other) => imageRepositoryOf(other) !== imageRepositoryOf(container) && !knownProgramOf(other).keepsData)
    .flatMap(sourcesOf)
    .some((one) => one.configMapRef?.name === configMapRef?.name && one.secretRef?.name === secretRef?.name);
}

/** Joins each flag with its value, whether that follows after `=` or as the next word. */
function argumentsIn(words: readonly string[], field: string): readonly Setting[] {
  return words.map((word, i) => {
    const [, flag, value] = /^(--?[\w.-]+)(?:=(.*))?$/s.exec(word) ?? [];
    const name = flag ?? /^--?[\w.-]+$/.exec(words[i - 1] ?? "")?.[0] ?? "";
    const text = flag === undefined ? word : (value ?? "");
    return {
      kind: "argument",
      name,
      text,
      evidence: name === "" || (/^-[elux]*c$/.test(name) && /\s/.test(text)) ? "its command" : `flag ${name}`,
      field: `${field}[${i}]`,
    };
  });
}

/** The kind and name of each ConfigMap and Secret in the container's volumes, with the field of the mount. */
function mountedSources(workload: KubeObject, container: Container) {
  const { volumes = [], initContainers = [] } = podSpecOf(workload) ?? {};
  const namesIn = (one: Container) => mountsOf(one).map(({ name }) => name);
  return namesIn(container).flatMap((mounted, i) => {
    const field = `${fieldOfContainer(workload, container)}.volumeMounts[${i}]`;
    // An init container that shares a volume often fills it from templates.
    const names = [mounted, ...initContainers.map(namesIn).flatMap((all) => (all.includes(mounted) ? all : []))];
    return (volumes as readonly Volume[])
      .filter(({ name }) => names.includes(name))
      .flatMap((volume) => [volume, ...(volume.projected?.sources ?? [])])
      .flatMap(({ configMap, secret }) => {
        const name = configMap?.name ?? secret?.secretName ?? secret?.name;
        return name === undefined ? [] : { kind: configMap === undefined ? "Secret" : "ConfigMap", name, field };
      });
  });
}

export function contentsOf(object: KubeObject | undefined): ReadonlyMap<string, string> {
  const { data = {}, stringData = {} } = (object ?? {}) as Readonly<Record<string, Readonly<Record<string, string>>>>;
  const decoded = (text: string) =>
    object?.kind !== "Secret" ? text : invalidBase64Offset(text) < 0 ? atob(text) : "";
  return new Map([
    ...Object.entries(data).map(([key, text]) => [key, decoded(String(text))] as const),
    ...Object.entries(stringData).map(([key, text]) => [key, String(text)] as const),
  ]);
}

/**
 * Returns a setting as text to search in: `name=text` for a variable or argument, and the content without comment lines
 * for a file.
 */
export function lineOf({ kind, name, text }: Setting): string {
  return kind === "file" ? text.replace(/^[ \t]*(#|\/\/).*$/gm, "") : `${name}=${text}`;
}

/** The first setting in which a pattern occurs. */
export function findSetting(settings: readonly Setting[], pattern: RegExp): Setting | undefined {
  return settings.find((setting) => pattern.test(lineOf(setting)));
}

/** A container, with its field path and all of its settings. */
export interface Configured {
  readonly container: Container;
  readonly field: string;
  readonly settings: readonly Setting[];
}
