import type { ApiRequest, ApiResponse, PatchRequest } from "../../models/machinery/api.ts";
import type { KubeObject } from "../../models/machinery/kinds/index.ts";
import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { type Fields, same } from "../cluster/objects.ts";
import { checkConfigMapWrites } from "./config-map-writes.ts";
import { CONFIG_MAP } from "./kinds/core.ts";
import { verdictOfCreate } from "./kinds/index.ts";
import type { Value } from "./kinds/shape.ts";

/** The values of an object by path: the entries of its maps and the elements of its lists. */
type Leaves = Readonly<Record<string, unknown>>;

/** The field paths that each field manager owns, by operation and manager name. */
type Owners = Readonly<Record<string, readonly string[]>>;

/**
 * The name of the custom resource on which generated runs test server-side apply. Its spec has a set, a list with keys,
 * a map, and atomic values in its field `whole`.
 */
const BOARDS = "boards.applies.seatrial.io";

const IMMUTABLE = "f:immutable";
const HOLDER = /^(\.data|\.spec|\.metadata\.\w+)$/;
const MERGED_FIELD = /^(data|metadata\.(labels|annotations|finalizers|ownerReferences))/;

/**
 * Checks field ownership and conflicts under server-side apply. Requests that name no field manager are not checked,
 * and neither is the manager `kubectl`, which has special rules.
 */
export const fieldsHaveTheirManagers: ClusterProperty = {
  id: "apiserver/fields-have-their-managers",
  kind: "always",
  components: ["apiserver"],
  summary:
    "A server-side apply to a ConfigMap or a custom resource creates it if it is missing, sets its fields, removes those that only it had before, and conflicts exactly where it changes a field of another manager. Any other write takes over the fields that it changes.",
  source: "kubernetes reference, Server-Side Apply: Field management, Conflicts, Transferring ownership",
  monitor: (context) => checkConfigMapWrites(context, whyWrong, [BOARDS]),
};

function whyWrong(request: ApiRequest, before: KubeObject | null, response: ApiResponse): string | null {
  const manager = "fieldManager" in request ? request.fieldManager : undefined;
  if (manager === undefined || manager === "kubectl") return null;
  if (request.verb === "patch" && request.type === "apply") return whyWrongApply(request, before, response);
  if (response.kind !== "object") return null;
  if ((before === null) !== (request.verb === "create")) return "for another version of the object";
  if (before?.metadata.deletionTimestamp !== undefined) return null;
  // An object without managers gets them by an apply.
  if (before !== null && before.metadata.managedFields === undefined) return whyWrongOwners({}, response.object);
  const old = leavesOf(before);
  const now = leavesOf(response.object);
  const owners = keeping(ownersOf(before), (path) => same(old[path], now[path]));
  const changed = Object.keys(now).filter((path) => !same(old[path], now[path]));
  const own = `Update ${manager}`;
  return whyWrongOwners({ ...owners, [own]: [...(owners[own] ?? []), ...changed] }, response.object);
}

function whyWrongApply(request: PatchRequest, before: KubeObject | null, response: ApiResponse): string | null {
  const causes = response.kind === "status" ? (response.status.details?.causes ?? []) : [];
  if (before === null && isRefusedAsMissing(request, response)) return "with a refusal, although it must create it";
  const isInvalid = response.kind === "status" && response.status.code === 422;
  const invalid = isInvalid ? causes.find(({ field = "" }) => MERGED_FIELD.test(field)) : undefined;
  if (invalid !== undefined && isValidMerge(before, request.patch as unknown as KubeObject))
    return `with a refusal for ${invalid.field}, although the object and what is applied are valid`;
  // A write that is not decoded may leave an empty map or list, which is then a field of its own.
  const conflicts = causes.filter(
    ({ reason, field = "" }) => reason === "FieldManagerConflict" && !HOLDER.test(field),
  ).length;
  if ((response.kind !== "object" && conflicts === 0) || before?.metadata.deletionTimestamp !== undefined) return null;
  const old = leavesOf(before);
  const wanted = leavesOf(request.patch as unknown as KubeObject);
  const own = `Apply ${request.fieldManager}`;
  const { [own]: last = [], ...others } =
    before?.metadata.managedFields === undefined ? { "Update before-first-apply": Object.keys(old) } : ownersOf(before);
  const isChanged = (path: string) => path in wanted && !same(old[path], wanted[path]);
  const ofOthers = Object.values(others).flat();
  const due = request.force ? [] : ofOthers.filter(isChanged);
  if (conflicts !== due.length) return `with ${conflicts} conflicts, where [${due}] are due`;
  if (response.kind !== "object") return null;
  const kept = Object.entries(old).filter(([path]) => !last.includes(path) || ofOthers.includes(path));
  const values = { ...Object.fromEntries(kept), ...wanted };
  const now = leavesOf(response.object);
  const wrong = Object.keys({ ...values, ...now }).find((path) => !same(values[path], now[path]));
  if (wrong !== undefined) return `with the wrong ${describeMismatch(wrong, values[wrong], now[wrong])}`;
  return whyWrongOwners(
    { ...keeping(others, (path) => !isChanged(path)), [own]: Object.keys(wanted) },
    response.object,
  );
}

/**
 * Whether a server-side apply was refused because its object is missing, although it should have created the object. An
 * apply that names a UID or a resourceVersion does not count, because it may be meant for an object that is gone.
 */
function isRefusedAsMissing({ name, subresource, patch }: PatchRequest, response: ApiResponse): boolean {
  if (response.kind !== "status" || subresource !== "") return false;
  const { reason, details } = response.status;
  const { uid, resourceVersion } = (patch as unknown as KubeObject).metadata ?? {};
  const isAboutIt = details?.name === name && details.kind !== "namespaces";
  return (reason === "NotFound" || reason === "Conflict") && isAboutIt && !uid && !resourceVersion;
}

/**
 * Whether merging the applied object into the stored one is certain to give a valid object. For example, two controller
 * references, or both finalizers of the garbage collector, would be invalid.
 */
function isValidMerge(before: KubeObject | null, applied: KubeObject): boolean {
  if (before?.metadata.deletionTimestamp !== undefined || (before as Fields | null)?.["immutable"]) return false;
  const verdict = verdictOfCreate(CONFIG_MAP, applied);
  if (verdict.kind === "invalid" || !verdict.isCertain) return false;
  const { finalizers = [], ownerReferences = [] } = applied.metadata;
  return finalizers.every((one) => one.includes("/")) && !ownerReferences.some(({ controller }) => controller);
}

function keeping(owners: Owners, isKept: (path: string) => boolean): Owners {
  return Object.fromEntries(Object.entries(owners).map(([manager, paths]) => [manager, paths.filter(isKept)]));
}

function whyWrongOwners(due: Owners, object: KubeObject): string | null {
  const owners = ownersOf(object);
  for (const manager of Object.keys({ ...due, ...owners })) {
    const [wanted, got] = [due, owners].map((one) => (one[manager] ?? []).toSorted());
    if (!same(wanted, got))
      return `with the wrong ${describeMismatch(`fields of the manager ${manager}`, wanted, got)}`;
  }
  return null;
}

/**
 * Returns the values of an object that field managers can own, by their `fieldsV1` paths. An owner reference counts as
 * one atomic value, and so does an element of `spec.slots`, the keyed list of the test's custom resource.
 */
function leavesOf(object: KubeObject | null): Leaves {
  const { labels = {}, annotations = {}, finalizers = [], ownerReferences = [] } = object?.metadata ?? {};
  const { data = {}, immutable, spec: { limits = {}, whole = {}, tags = [], slots = [] } = {} }: Value = object ?? {};
  return Object.fromEntries([
    ...Object.entries({ data, labels, annotations, limits, whole }).flatMap(([name, map]) =>
      Object.entries(map).map(([key, value]) => [`f:${name} f:${key}`, value]),
    ),
    ...(immutable === undefined ? [] : [[IMMUTABLE, immutable]]),
    ...tags.map((one: string) => [`f:tags v:"${one}"`, true]),
    ...slots.map((one: Value) => [`f:slots k:{"name":"${one.name}"}`, one]),
    ...finalizers.map((one) => [`f:finalizers v:"${one}"`, true]),
    ...ownerReferences.map((one) => [`f:ownerReferences k:{"uid":"${one.uid}"}`, one]),
  ]);
}

interface Entry {
  readonly operation: string;
  readonly manager: string;
  readonly fieldsV1: Readonly<Record<string, Fields | undefined>>;
}

function ownersOf(object: KubeObject | null): Owners {
  const entries = (object?.metadata.managedFields ?? []) as unknown as readonly Entry[];
  return Object.fromEntries(
    entries.map(({ operation, manager, fieldsV1 }) => [
      `${operation} ${manager}`,
      Object.entries({ "f:data": fieldsV1["f:data"], ...fieldsV1["f:metadata"], ...fieldsV1["f:spec"] })
        .flatMap(([name, parts]) =>
          Object.keys(parts ?? {}).flatMap((part) => (part === "." ? [] : [`${name} ${part}`])),
        )
        .concat(IMMUTABLE in fieldsV1 ? [IMMUTABLE] : []),
    ]),
  );
}
