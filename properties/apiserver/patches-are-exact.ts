import type { ApiRequest, ApiResponse } from "../../models/machinery/api.ts";
import type { KubeObject } from "../../models/machinery/kinds/index.ts";
import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { type Fields, same } from "../cluster/objects.ts";
import { checkConfigMapWrites } from "./config-map-writes.ts";
import { sameOrEmpty } from "./effects.ts";
import { merged } from "./kinds/evaluate.ts";
import { afterJsonPatch, afterStrategicPatch } from "./patching.ts";

const PATCHERS = { json: afterJsonPatch, merge: merged, strategic: afterStrategicPatch };
const METADATA = ["labels", "annotations", "finalizers", "ownerReferences"];

export const patchesAreExact: ClusterProperty = {
  id: "apiserver/patches-are-exact",
  kind: "always",
  components: ["apiserver"],
  summary:
    "A JSON, merge or strategic patch of a ConfigMap gives exactly the result that its standard defines. A JSON patch is unprocessable if one of its operations fails, and only then.",
  source: "RFC 6902; RFC 7386; kubernetes apimachinery util/strategicpatch; apiserver endpoints/handlers/patch.go",
  monitor: (context) => checkConfigMapWrites(context, whyWrong),
};

function whyWrong(request: ApiRequest, before: KubeObject | null, response: ApiResponse): string | null {
  if (request.verb !== "patch" || request.type === "apply") return null;
  // Validation and admission name the object that they refuse.
  const isUnprocessable = response.kind === "status" && response.status.code === 422 && !response.status.details;
  if (response.kind !== "object" && !isUnprocessable) return null;
  if (before === null) return "although it does not exist";
  if (request.type === "strategic" && [before, request.patch].some(repeatsAnOwner)) return null;
  const due = PATCHERS[request.type]("fieldValidation" in request ? withoutEmpty(before) : before, request.patch) as
    | Fields
    | undefined;
  if (response.kind !== "object") return due === undefined ? null : "with 422, although the patch can be applied";
  if (due === undefined) return "with success, although the patch cannot be applied";
  const [wanted, got] = [due, response.object as unknown as Fields].map(contentOf) as [Fields, Fields];
  // The update that removes the last finalizer may answer with the object as it was.
  if (before.metadata.deletionTimestamp !== undefined && same(got, contentOf(before as unknown as Fields))) return null;
  const wrong = Object.keys(wanted).find((name) => !sameOrEmpty(wanted[name], got[name]));
  return wrong === undefined
    ? null
    : `of type ${request.type} with the wrong ${describeMismatch(wrong, wanted[wrong], got[wrong])}`;
}

/**
 * Whether an object has two owner references with the same UID. The result of a strategic merge patch is undefined for
 * a list that repeats its merge key.
 */
function repeatsAnOwner(object: unknown): boolean {
  const owners = (object as Partial<KubeObject> | null)?.metadata?.ownerReferences;
  return Array.isArray(owners) && new Set(owners.map(({ uid }) => uid)).size < owners.length;
}

/**
 * Removes the empty maps and lists from an object and its metadata. A patch over HTTP is applied to the object as Go
 * encodes it, which omits them.
 */
function withoutEmpty(object: object): Fields {
  const isKept = ([, value]: [string, unknown]) => typeof value !== "object" || !sameOrEmpty(value, undefined);
  const { metadata, ...rest } = Object.fromEntries(Object.entries(object).filter(isKept));
  return metadata === undefined ? rest : { ...rest, metadata: withoutEmpty(metadata) };
}

function contentOf({ data, metadata }: Fields): Fields {
  return { data, ...Object.fromEntries(METADATA.map((name) => [name, (metadata as Fields | undefined)?.[name]])) };
}
