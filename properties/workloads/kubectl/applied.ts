/**
 * Checks the object that results from `kubectl apply` (tasks, Declarative Management, How apply calculates
 * differences).
 */

import { isObject } from "../../../models/kernel/index.ts";
import type { Json, KubeObject } from "../../../models/machinery/kinds/index.ts";
import { mergeKeyOf } from "../../../models/machinery/patch.ts";
import { KNOWN_RESOURCES, resourceOfKind } from "../../../models/machinery/resources.ts";
import { LAST_APPLIED_ANNOTATION as LAST_APPLIED } from "../../../models/machinery/well-known.ts";
import { describeMismatch, findMismatch } from "../../../src/engine/checkers/mismatch.ts";
import { same } from "../../cluster/objects.ts";

/**
 * The four values of a field: in the manifest applied last, in the new manifest, in the stored object, and after the
 * command.
 */
type Versions = readonly [original: unknown, wanted: unknown, live: unknown, result: unknown];

/** Describes a field that is wrong in the result of `kubectl apply`, or returns null if none is. */
export function wrongField(manifest: KubeObject, live: KubeObject | undefined, result: KubeObject): string | null {
  const { name, namespaced } = resourceOfKind(manifest.apiVersion, manifest.kind);
  const { namespace = namespaced ? "default" : undefined, annotations } = manifest.metadata;
  const recorded = result.metadata.annotations?.[LAST_APPLIED];
  if (recorded === undefined || !same(JSON.parse(recorded).spec, (manifest as { spec?: unknown }).spec))
    return `annotation ${LAST_APPLIED}`;
  const metadata = { ...manifest.metadata, namespace, annotations: { ...annotations, [LAST_APPLIED]: recorded } };
  const original: unknown = JSON.parse(live?.metadata.annotations?.[LAST_APPLIED] ?? "{}");
  const hasKeys = KNOWN_RESOURCES.some((resource) => resource.name === name);
  return wrongIn("", [original, { ...manifest, metadata }, live, result], hasKeys);
}

function wrongIn(field: string, versions: Versions, hasKeys: boolean): string | null {
  const [original, wanted, live, result] = versions;
  if (wanted === undefined) return findMismatch(field, original === undefined ? live : undefined, result);
  if (typeof wanted !== "object" || wanted === null) return findMismatch(field, wanted, result ?? null);
  if (!Array.isArray(wanted)) return wrongInMaps(field, versions.map(fieldsOf), hasKeys);
  const lists = versions.map((one): readonly Json[] => (Array.isArray(one) ? one : []));
  const key = hasKeys ? mergeKeyOf(field, wanted) : null;
  if (key === null) {
    const isSet = hasKeys && field === "finalizers";
    const isRight = isSet ? wanted.every((one) => lists[3]!.includes(one)) : same(bare(lists[3]), bare(wanted));
    return isRight ? null : describeMismatch(field, bare(wanted), bare(lists[3]));
  }
  const maps = lists.map((list) => Object.fromEntries(list.map((one) => [fieldsOf(one)[key], one])));
  // If a key is missing or occurs twice, as with one port for two protocols, kubectl itself goes wrong.
  const isAmbiguous = maps.some((map, at) => "undefined" in map || Object.keys(map).length < lists[at]!.length);
  return isAmbiguous ? null : wrongInMaps(field, maps, hasKeys);
}

function wrongInMaps(
  field: string,
  maps: readonly Readonly<Record<string, unknown>>[],
  hasKeys: boolean,
): string | null {
  for (const key of new Set(maps.flatMap(Object.keys))) {
    const [original, wanted, live, result] = maps.map((map) => (Object.hasOwn(map, key) ? map[key] : undefined));
    const wrong = wrongIn(key, [original, wanted, live, result], hasKeys);
    if (wrong !== null) return field === "" ? wrong : `${field}.${wrong}`;
  }
  return null;
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return isObject(value) ? value : {};
}

/** A value without the fields that are null. */
function bare(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value, (_key, inner) => inner ?? undefined));
}
