import { memoized } from "../kernel/index.ts";
import type { ApiResponse, Status } from "../machinery/api.ts";
import { createRequest, getRequest, patchRequest } from "../machinery/client/requests.ts";
import type { Json, KubeObject } from "../machinery/kinds/index.ts";
import { annotationOf, withMeta } from "../machinery/meta.ts";
import { KNOWN_RESOURCES, resourceAmong, resourceOfKind } from "../machinery/resources.ts";
import { failureOf, isAlreadyExists, isConflict, isNotFound, objectOf } from "../machinery/status.ts";
import { impersonating } from "../machinery/users.ts";
import { LAST_APPLIED_ANNOTATION as LAST_APPLIED } from "../machinery/well-known.ts";
import { note } from "./notes.ts";
import { ask, type CommandRules, DONE, finished, isTransient, type Outcome } from "./outcome.ts";
import { threeWayPatch } from "./strategic.ts";
import type { KubectlTurn } from "./turn.ts";
import type { Command, Stage } from "./types.ts";

type Apply = Extract<Command, { readonly kind: "apply" }>;
type Create = Extract<Command, { readonly kind: "create" }>;
type ObjectStage = Extract<Stage, { readonly kind: "object" }>;
type DefinedVersion = { readonly name: string; readonly storage?: boolean };

export { LAST_APPLIED };

/**
 * `kubectl apply` reads each object, and creates it or sends a three-way patch.
 *
 * If the response to a write is lost, the command can simply start again, because it then reads what it wrote. If the
 * server rejects an object, the command continues with the remaining objects and fails at the end (kubectl
 * pkg/cmd/apply/apply.go, Run).
 */
export const apply: CommandRules<Apply> = {
  begin: (command, turn) => readObject(command, 0, null, turn),
  answered(command, work, response, turn) {
    const { stage } = work;
    if (stage.kind !== "object") return finished(response);
    const { index, at, refused } = stage;
    if (at === "reading") return afterReading(command, stage, response, turn);
    if (at === "creating" && isAlreadyExists(response)) {
      turn.note(note.applyCreatedMeanwhile);
      return readObject(command, index, refused, turn);
    }
    // The object was deleted or changed after it was read. kubectl reads it again, too (pkg/cmd/apply/patcher.go).
    if (at === "patching" && (isNotFound(response) || isConflict(response))) {
      turn.note(note.conflict);
      return readObject(command, index, refused, turn);
    }
    const failure = failureOf(response);
    if (failure !== null)
      return unlessRetried(response, at) ?? readObject(command, index + 1, refused ?? failure, turn);
    turn.note(at === "creating" ? note.applyCreated : note.applyPatched);
    return readObject(command, index + 1, refused, turn);
  },
};

/** `kubectl create` fails if an object exists, unless an earlier attempt may have created it. */
export const create: CommandRules<Create> = {
  begin: (command) => createObject(command, 0, null),
  answered(command, work, response, turn) {
    if (work.stage.kind !== "object") return finished(response);
    const { index, refused } = work.stage;
    const failure = failureOf(response);
    if (failure === null) return createObject(command, index + 1, refused);
    if (!isAlreadyExists(response) || !work.doubtful)
      return unlessRetried(response, "creating") ?? createObject(command, index + 1, refused ?? failure);
    turn.note(note.createdBefore);
    return createObject(command, index + 1, refused);
  },
};

function afterReading(command: Apply, stage: ObjectStage, response: ApiResponse, turn: KubectlTurn): Outcome {
  const { index, refused } = stage;
  const manifest = inNamespace(command.objects[index]!);
  const target = targetOf(manifest, command, turn);
  const isOnlyCreated = isLargeDefinition(manifest) && command.objects.includes(turn.config.objects[0]!);
  if (isNotFound(response)) {
    const object = isOnlyCreated ? manifest : withLastApplied(manifest);
    return ask({ ...createRequest(object), ...target }, { ...stage, at: "creating" });
  }
  const current = objectOf<KubeObject>(response);
  if (current === null) return finished(response);
  const patch = isOnlyCreated ? {} : applyPatch(manifest, current);
  if (Object.keys(patch).length === 0) {
    turn.note(note.applyUnchanged);
    return readObject(command, index + 1, refused, turn);
  }
  const { name, namespace = "" } = manifest.metadata;
  const type = isKnown(manifest) ? "strategic" : "merge";
  const request = patchRequest(target.resource, namespace, name, patch, { type });
  return ask({ ...request, ...target }, { ...stage, at: "patching" });
}

/**
 * The maximum length of a manifest that is stored in the last-applied annotation. Annotations are limited to 256 KiB;
 * the difference leaves room for other annotations and for multi-byte characters.
 */
const ANNOTATED_LENGTH_MAX = 250_000;

/**
 * Whether the manifest is a CustomResourceDefinition that is too large for the last-applied annotation. A real cluster
 * would have installed such a definition with `kubectl create` or Helm.
 */
function isLargeDefinition(manifest: KubeObject): boolean {
  return manifest.kind === "CustomResourceDefinition" && lengthOf(manifest) > ANNOTATED_LENGTH_MAX;
}

const lengthOf = memoized((manifest: KubeObject) => JSON.stringify(manifest).length);

/** The patch that makes the stored object match the manifest. */
function applyPatch(manifest: KubeObject, current: KubeObject): { readonly [key: string]: Json } {
  const lastApplied = annotationOf(current, LAST_APPLIED);
  const original = lastApplied === null ? {} : (JSON.parse(lastApplied) as Json);
  const json = (object: KubeObject) => object as unknown as Json;
  return threeWayPatch(original, json(withLastApplied(manifest)), json(current), isKnown(manifest));
}

/**
 * Returns the manifest with the last-applied annotation, whose value is the manifest itself without that annotation.
 */
function withLastApplied(manifest: KubeObject): KubeObject {
  const { [LAST_APPLIED]: _, ...annotations } = manifest.metadata.annotations ?? {};
  const plain = withMeta(manifest, { annotations });
  return withMeta(manifest, { annotations: { ...annotations, [LAST_APPLIED]: JSON.stringify(plain) } });
}

/** Returns the object with the namespace `default` if its kind is namespaced and it names no namespace. */
export function inNamespace(object: KubeObject): KubeObject {
  if (object.metadata.namespace !== undefined) return object;
  const { namespaced } = resourceOfKind(object.apiVersion, object.kind);
  return namespaced ? withMeta(object, { namespace: "default" }) : object;
}

/**
 * Returns the resource to which requests for a manifest go. A CustomResourceDefinition among the cluster's initial
 * objects supplies the plural name. If the manifest does not use that definition's storage version, the result also has
 * its `apiVersion`, so that the server converts the object.
 */
function targetOf(manifest: KubeObject, command: Apply, { config }: KubectlTurn) {
  const isFirst = command.objects.includes(config.objects[0]!);
  const resource = resourceAmong(manifest, isFirst ? command.objects : [...command.objects, ...config.objects]);
  const definition = isFirst ? undefined : config.objects.find(({ metadata }) => metadata.name === resource);
  const { spec } = (definition ?? {}) as { readonly spec?: { readonly versions?: readonly DefinedVersion[] } };
  const isConverted = spec?.versions?.some(({ name, storage }) => !storage && manifest.apiVersion.endsWith(`/${name}`));
  return isConverted === true ? { resource, apiVersion: manifest.apiVersion } : { resource };
}

function readObject(command: Apply, index: number, refused: Status | null, turn: KubectlTurn): Outcome {
  const object = command.objects[index];
  if (object === undefined) return ended(refused);
  const { name, namespace = "" } = inNamespace(object).metadata;
  const target = targetOf(object, command, turn);
  const request = { ...getRequest(target.resource, namespace, name), ...target };
  return ask(request, { kind: "object", index, at: "reading", refused });
}

function createObject(command: Create, index: number, refused: Status | null): Outcome {
  const object = command.objects[index];
  if (object === undefined) return ended(refused);
  const resource = resourceAmong(object, command.objects);
  const request = { ...createRequest(inNamespace(object)), resource, dryRun: command.dryRun ?? false };
  return ask(impersonating(command.as, request), { kind: "object", index, at: "creating", refused });
}

function ended(refused: Status | null): Outcome {
  return refused === null ? DONE : { kind: "failed", status: refused };
}

/**
 * Returns the outcome that retries a failed request, or null if the failure is final. A request is retried after a
 * transient server error, or if the namespace of a new object does not exist yet: the API server may still be creating
 * `default`.
 */
function unlessRetried(response: ApiResponse, at: string): Outcome | null {
  if (at === "creating" && isNotFound(response)) return { kind: "again", note: note.serverBusy };
  return isTransient(failureOf(response)!) ? finished(response) : null;
}

/** Whether the object is of a built-in kind. Custom resources have no strategic merge. */
function isKnown(object: KubeObject): boolean {
  const { name } = resourceOfKind(object.apiVersion, object.kind);
  return KNOWN_RESOURCES.some((resource) => resource.name === name);
}
