import { isObject } from "../../../../models/kernel/index.ts";
import type { Json, KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { mergeKeyOf, strategicMergePatch } from "../../../../models/machinery/patch.ts";
import { displayNameOf } from "../../cluster/driver/names.ts";
import type { Manifests } from "../../cluster/manifests/index.ts";
import { stringifyYaml } from "../../cluster/manifests/yaml.ts";
import type { Fix } from "../result.ts";
import type { ManifestChange } from "./changes.ts";

/** A set of changes to manifests: one strategic merge patch for each changed object, and the new objects. */
export type Patches = Pick<Fix, "patches" | "resources">;

export function patchesOf(changes: readonly ManifestChange[]): Patches {
  const patches = new Map<string, KubeObject>();
  for (const { patch } of changes.filter(({ isNew }) => !isNew)) {
    const name = displayNameOf(patch);
    patches.set(name, joined("", patches.get(name) as never, patch as never) as never);
  }
  return { patches: [...patches.values()], resources: changes.filter(({ isNew }) => isNew).map(({ patch }) => patch) };
}

/** Merges two patches into one that has the effect of both. The two never change the same value. */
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

/** Returns the manifests with the changes applied. */
export function applyChanges(manifests: Manifests, changes: readonly ManifestChange[]): Manifests {
  const { patches, resources } = patchesOf(changes);
  const patchFor = new Map(patches.map((patch) => [displayNameOf(patch), patch]));
  const objects = manifests.objects.map(({ object }) => {
    const patch = patchFor.get(displayNameOf(object));
    const whole = patch === undefined ? object : strategicMergePatch(object as never, patch as never);
    return whole as never as KubeObject;
  });
  // The patched and new objects have no source file or line.
  const all = [...objects, ...resources].map((object) => ({ object, file: "", line: 0 }));
  return { ...manifests, objects: all };
}

/** Formats objects as a stream of YAML documents. */
export function yamlOf(objects: readonly KubeObject[]): string {
  return objects.map((object) => stringifyYaml(object)).join("---\n");
}

/** The changes that a kustomization makes to objects after its components have been applied. */
export interface LaterChanges {
  /** The namespace for objects that specify none. */
  readonly namespace?: string | undefined;
  readonly namePrefix?: string;
  readonly nameSuffix?: string;
}

/**
 * Returns the files of a kustomize component that applies the patches. A component is a folder that other
 * kustomizations list under `components`. A patch names a namespace only to tell apart objects with the same name.
 *
 * @param objects all objects of the manifests
 */
export function kustomizeComponent(
  { patches, resources }: Patches,
  objects: readonly KubeObject[],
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

/**
 * Returns a regular expression that matches a name with or without the prefix and suffix that the kustomization adds.
 */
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
