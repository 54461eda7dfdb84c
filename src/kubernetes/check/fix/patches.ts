import { isObject } from "../../../../models/machinery/apply/values.ts";
import type { Json, KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { mergeKeyOf, strategicMergePatch } from "../../../../models/machinery/patch.ts";
import { displayNameOf } from "../../cluster/driver/names.ts";
import type { Manifests } from "../../cluster/manifests/index.ts";
import { stringifyYaml } from "../../cluster/manifests/yaml.ts";
import type { ManifestChange } from "./changes.ts";

/** One strategic merge patch for each object, and the new objects. */
export interface Patches {
  readonly patches: readonly KubeObject[];
  readonly resources: readonly KubeObject[];
}

export function patchesOf(changes: readonly ManifestChange[]): Patches {
  const patches = new Map<string, KubeObject>();
  for (const { patch } of changes.filter(({ isNew }) => !isNew)) {
    const name = displayNameOf(patch);
    patches.set(name, joined("", patches.get(name) as never, patch as never) as never);
  }
  return { patches: [...patches.values()], resources: changes.filter(({ isNew }) => isNew).map(({ patch }) => patch) };
}

/** One patch that does what both do. They never change the same value. */
function joined(field: string, one: Json | undefined, other: Json): Json {
  if (Array.isArray(one) && Array.isArray(other)) {
    const key = mergeKeyOf(field, [...one, ...other]);
    if (key === null) return other;
    const idOf = (element: Json) => (element as Readonly<Record<string, Json>>)[key];
    const same = (element: Json) => other.find((each) => idOf(each) === idOf(element));
    const added = other.filter((element) => one.every((each) => idOf(each) !== idOf(element)));
    return [...one.map((element) => joined("", element, same(element) ?? {})), ...added];
  }
  if (!isObject(one) || !isObject(other)) return other;
  const result: Record<string, Json> = { ...one };
  for (const [key, value] of Object.entries(other)) result[key] = joined(key, one[key], value);
  return result;
}

/** The manifests as they are with the changes. */
export function applyChanges(manifests: Manifests, changes: readonly ManifestChange[]): Manifests {
  const { patches, resources } = patchesOf(changes);
  const patchFor = new Map(patches.map((patch) => [displayNameOf(patch), patch]));
  const objects = manifests.objects.map(({ object }) => {
    const patch = patchFor.get(displayNameOf(object));
    const whole = patch === undefined ? object : strategicMergePatch(object as never, patch as never);
    return whole as never as KubeObject;
  });
  // They are in no file.
  const all = [...objects, ...resources].map((object) => ({ object, file: "", line: 0 }));
  return { ...manifests, objects: all };
}

/** YAML documents. */
export function yamlOf(objects: readonly KubeObject[]): string {
  return objects.map((object) => stringifyYaml(object)).join("---\n");
}

/** What a kustomization does to objects after its components have seen them. */
export interface LaterChanges {
  /** For the objects that name none. */
  readonly namespace?: string | undefined;
  readonly namePrefix?: string;
  readonly nameSuffix?: string;
}

/**
 * A component of kustomize: a folder that others name below `components`. A patch names a namespace only to tell apart
 * objects of the same name.
 *
 * @param objects all objects of the manifests
 */
export function kustomizeComponent(
  { patches, resources }: Patches,
  objects: readonly KubeObject[] = patches,
  { namespace: fallback = "default", ...affixes }: LaterChanges = {},
): Readonly<Record<string, string>> {
  const entries = patches.map(({ kind, metadata: { name, namespace = "default" } }) => {
    const isAmbiguous = objects.filter((one) => one.kind === kind && one.metadata.name === name).length > 1;
    const target = { kind, name: namePattern(name, affixes) };
    if (!isAmbiguous) return { path: `${kind.toLowerCase()}-${name}.yaml`, target };
    // For kustomize, an object without a namespace is in `default`.
    const isNamed = (home: string) => objects.some((one) => displayNameOf(one) === `${kind} ${home}/${name}`);
    const homes = namespace === fallback && !isNamed("default") ? `(${namespace}|default)` : namespace;
    return { path: `${kind.toLowerCase()}-${name}_${namespace}.yaml`, target: { ...target, namespace: homes } };
  });
  return {
    "kustomization.yaml": stringifyYaml({
      apiVersion: "kustomize.config.k8s.io/v1alpha1",
      kind: "Component",
      ...(resources.length === 0 ? {} : { resources: ["resources.yaml"] }),
      ...(patches.length === 0 ? {} : { patches: entries }),
    }),
    ...(resources.length === 0 ? {} : { "resources.yaml": yamlOf(resources) }),
    ...Object.fromEntries(patches.map((patch, i) => [entries[i]!.path, yamlOf([patch])])),
  };
}

/** A regular expression for a name, with or without what the kustomization adds to it. */
function namePattern(name: string, { namePrefix = "", nameSuffix = "" }: LaterChanges): string {
  const literal = (text: string) => text.replaceAll(".", "\\.");
  if (!name.startsWith(namePrefix) || !name.endsWith(nameSuffix)) return literal(name);
  const optional = (affix: string) => (affix === "" ? "" : `(${literal(affix)})?`);
  return (
    optional(namePrefix) +
    literal(name.slice(namePrefix.length, name.length - nameSuffix.length)) +
    optional(nameSuffix)
  );
}
