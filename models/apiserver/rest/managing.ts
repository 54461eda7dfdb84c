/**
 * Tracks the field managers of an object, and implements server-side apply (apiserver endpoints/handlers/patch.go,
 * applyPatcher).
 */

import type { PatchRequest, Status, Subresource } from "../../machinery/api.ts";
import {
  applied,
  type Conflict,
  duplicateIn,
  type FieldSet,
  type Operation,
  withUpdater,
} from "../../machinery/apply/index.ts";
import type { Json, KubeObject } from "../../machinery/kinds/index.ts";
import { badRequest, failure } from "../../machinery/status.ts";
import { timeOf } from "../../machinery/time.ts";
import { structOfKind } from "../../machinery/types/index.ts";
import { zeroObject } from "../kinds/stored/forms.ts";
import { note } from "../notes.ts";
import type { Strategy } from "../strategy.ts";
import type { ServerTurn } from "../turn.ts";
import type { Flight } from "../types.ts";
import { plainFailure } from "./answers.ts";

/**
 * The fields that field management ignores in a write to the main resource, because such a write cannot change them:
 * the status (GetResetFields of the strategies).
 */
const NOT_BY_OBJECT: FieldSet = { "f:status": {} };
const NOT_BY_STATUS: FieldSet = { "f:spec": {} };

function operationOf(turn: ServerTurn, flight: Flight, strategy: Strategy, object: KubeObject): Operation {
  const subresource: Subresource = "subresource" in flight.request ? flight.request.subresource : "";
  return {
    type: strategy.type,
    manager: managerOf(flight),
    apiVersion: object.apiVersion,
    subresource,
    now: timeOf(turn.wall),
    ...("fieldValidation" in flight.request && structOfKind(object.apiVersion, object.kind) !== undefined
      ? { empty: emptyOf(object) }
      : {}),
    ignored: subresource === "status" ? NOT_BY_STATUS : strategy.resource.hasStatus ? NOT_BY_OBJECT : {},
  };
}

function emptyOf({ apiVersion, kind }: KubeObject): () => Json {
  return () => zeroObject(apiVersion, kind) as unknown as Json;
}

/**
 * Returns the field manager name for a request. External clients send a `fieldManager`; for cluster components, the
 * name is derived from the user.
 */
function managerOf({ user, request }: Flight): string {
  const given = "fieldManager" in request ? request.fieldManager : undefined;
  if (given !== undefined) return given;
  if (user.startsWith("system:node:")) return "kubelet";
  return user.startsWith("system:") ? user.slice(user.lastIndexOf(":") + 1) : "kubectl";
}

/**
 * Returns the object with its `managedFields` updated for this request. Objects that cluster components have created
 * have no managed fields until somebody applies them (internal/skipnonapplied.go, with a probability of 0).
 */
export function managed(
  turn: ServerTurn,
  flight: Flight,
  strategy: Strategy,
  object: KubeObject,
  existing: KubeObject | null,
): KubeObject {
  if (existing !== null && isReset(object)) return withoutManagers(object);
  const isManaged =
    existing === null
      ? "fieldManager" in flight.request && flight.request.fieldManager !== undefined
      : (existing.metadata.managedFields ?? []).length > 0;
  return isManaged ? withUpdater(operationOf(turn, flight, strategy, object), existing, object) : object;
}

function withoutManagers({ metadata: { managedFields: _, ...metadata }, ...content }: KubeObject): KubeObject {
  return { ...content, metadata };
}

/**
 * Whether a client clears `managedFields`, by sending an empty list or a single empty entry (internal/fieldmanager.go,
 * isResetManagedFields).
 */
function isReset({ metadata: { managedFields } }: KubeObject): boolean {
  if (managedFields === undefined) return false;
  const [first] = managedFields;
  return first === undefined || (managedFields.length === 1 && Object.keys(first ?? {}).length === 0);
}

/**
 * Returns the object after a server-side apply, or the status that rejects the apply. `existing` is null if the object
 * does not exist yet.
 */
export function appliedTo(
  turn: ServerTurn,
  flight: Flight,
  strategy: Strategy,
  { patch, force = false }: PatchRequest,
  existing: KubeObject | null,
): KubeObject | Status {
  const config = patch as unknown as KubeObject;
  if (config.metadata.managedFields !== undefined) return badRequest("metadata.managedFields must be nil");
  const twice = duplicateIn(strategy.type, patch);
  if (twice !== null) {
    const { apiVersion, kind, metadata } = config;
    const place = `${metadata.namespace ?? ""}/${metadata.name}; ${apiVersion}, Kind=${kind}`;
    return plainFailure(`failed to create typed patch object (${place}): ${twice}`);
  }
  const result = applied(operationOf(turn, flight, strategy, config), existing, config, force);
  if (result.kind === "applied") return result.object;
  turn.note(note.applyConflict);
  return conflictStatus(result.conflicts);
}

/**
 * Returns the Conflict status for a server-side apply that would change fields owned by other managers (managedfields
 * internal/conflict.go, NewConflictError).
 */
function conflictStatus(conflicts: readonly Conflict[]): Status {
  const causes = conflicts.map((conflict) => ({
    reason: "FieldManagerConflict",
    message: `conflict with ${nameOf(conflict)}`,
    field: conflict.path,
  }));
  const names = [...new Set(conflicts.map(nameOf))].toSorted();
  const lines = names.flatMap((name) => [
    `conflicts with ${name}:`,
    ...conflicts.filter((conflict) => nameOf(conflict) === name).map(({ path }) => `- ${path}`),
  ]);
  const [first] = conflicts;
  const message =
    conflicts.length === 1
      ? `Apply failed with 1 conflict: conflict with ${nameOf(first!)}: ${first!.path}`
      : `Apply failed with ${conflicts.length} conflicts: ${lines.join("\n")}`;
  return failure("Conflict", 409, message, { causes });
}

function nameOf({ manager: { manager, subresource, operation, apiVersion } }: Conflict): string {
  const name =
    subresource === "" ? JSON.stringify(manager) : `${JSON.stringify(manager)} with subresource "${subresource}"`;
  return operation === "Update" ? `${name} using ${apiVersion}` : name;
}
