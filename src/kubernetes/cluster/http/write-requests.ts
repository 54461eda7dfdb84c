import { typeErrorsOf } from "../../../../models/apiserver/kinds/decoding.ts";
import { invalid as invalidField, notSupported } from "../../../../models/apiserver/kinds/fields.ts";
import { canonical } from "../../../../models/apiserver/kinds/stored/forms.ts";
import { wrongName } from "../../../../models/apiserver/rest/sent.ts";
import { isObject } from "../../../../models/kernel/index.ts";
import type { PatchRequest } from "../../../../models/machinery/api.ts";
import type { Json, KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { badRequest, failure, invalid } from "../../../../models/machinery/status.ts";
import { structNamed, structOfKind } from "../../../../models/machinery/types/index.ts";
import { renderPath } from "../../../engine/harness/suite/schema.ts";
import { parseYaml } from "../manifests/yaml.ts";
import { BODY_BYTES_MAX, BODY_TYPES, parseBody } from "./bodies.ts";
import { storedVersion, toStoredVersion } from "./conversions.ts";
import { apiVersionOf, type KindName } from "./discovery/resources.ts";
import { fieldsInOrder, mayRepeatFields } from "./duplicates.ts";
import { type HttpRequest, headerOf } from "./http.ts";
import { kindAt, type ResourcePath } from "./resource-paths.ts";
import { invalidOption, StatusError } from "./status-errors.ts";
import { withoutUnknownFields } from "./unknown-fields.ts";

/** The content of a body, and the warnings about it for the client. */
export interface WriteBody<T> {
  readonly value: T;
  readonly warnings: readonly string[];
}

const PATCHES = {
  "application/json-patch+json": "json",
  "application/merge-patch+json": "merge",
  "application/strategic-merge-patch+json": "strategic",
  "application/apply-patch+yaml": "apply",
} as const;

function contentType(http: HttpRequest): string {
  return headerOf(http, "content-type").split(";")[0]!.trim().toLowerCase();
}

function unsupported(accepted: readonly string[]): StatusError {
  const message = `the body of the request was in an unknown format - accepted media types include: ${accepted.join(", ")}`;
  return new StatusError(failure("UnsupportedMediaType", 415, message));
}

/**
 * Returns the patch type for the request's content type, and throws if it is unsupported. Custom resources do not
 * support strategic merge patches, because those need Go structs.
 */
export function patchType(http: HttpRequest, { resource }: ResourcePath): PatchRequest["type"] {
  const type = contentType(http);
  const accepted = Object.keys(PATCHES).filter((one) => resource.defined === undefined || !one.includes("strategic"));
  if (accepted.includes(type)) return PATCHES[type as keyof typeof PATCHES];
  throw unsupported(accepted);
}

function tooLarge(why: string): StatusError {
  return new StatusError(failure("RequestEntityTooLarge", 413, `Request entity too large: ${why}`));
}

/** Parses the request's body. Returns undefined if the body is empty. */
export function bodyOf(http: HttpRequest): unknown {
  if (http.body === "") return undefined;
  if (http.body.length > BODY_BYTES_MAX) throw tooLarge(`limit is ${BODY_BYTES_MAX}`);
  const type = contentType(http);
  if (type !== "" && !BODY_TYPES.includes(type) && !Object.hasOwn(PATCHES, type)) throw unsupported(BODY_TYPES);
  try {
    return parseBody(http.body, type);
  } catch (error) {
    throw new StatusError(badRequest(`the body of the request cannot be read: ${(error as Error).message}`));
  }
}

/** The object in the body. Its kind and version may be left out, unless it is a custom resource. */
export function objectInBody(http: HttpRequest, query: URLSearchParams, place: ResourcePath): WriteBody<KubeObject> {
  const body = bodyOf(http);
  if (!isObject(body)) throw new StatusError(badRequest("the body of the request has to be an object"));
  const wanted = kindAt(place);
  const apiVersion = apiVersionOf(wanted);
  const given = { apiVersion: body["apiVersion"] || apiVersion, kind: body["kind"] || wanted.kind };
  if (given.apiVersion !== apiVersion && given.kind === wanted.kind) {
    const text = `the API version in the data (${given.apiVersion}) does not match the expected API version (${apiVersion})`;
    throw new StatusError(badRequest(text));
  }
  if (given.kind !== wanted.kind) {
    const version = String(given.apiVersion).split("/").at(-1)!;
    const kind = String(given.kind);
    const group = wanted.group.split(".")[0] || "core";
    const text = `converting (${version}.${kind}) to (${group}.${wanted.kind}): unknown conversion`;
    throw new StatusError(unreadable({ version, kind }, wanted, text));
  }
  const metadata = body["metadata"] ?? {};
  if (!isObject(metadata)) throw new StatusError(badRequest("metadata has to be an object"));
  // The name is missing if the server has to make one. A request for a token needs none.
  const named = { ...metadata, name: metadata["name"] ?? (place.subresource === "token" ? place.name : "") };
  const { value, unknown } = withoutUnknownFields(place, { ...body, ...given, metadata: named } as unknown as Json);
  const directive = directiveIn(query, http.method === "PUT" ? "UpdateOptions" : "CreateOptions");
  const warnings = warningsFor(http, unknown, directive, (text) => unreadable(wanted, wanted, text));
  const object = value as unknown as KubeObject;
  const error = mistypedIn(apiVersion, value) ?? canonical(object).unparsed[0];
  if (error !== undefined) throw new StatusError(unreadable(wanted, wanted, error));
  if (http.method === "PUT" && named.name !== place.name)
    throw new StatusError(wrongName(object.metadata.name, place.name));
  return { value: wanted.kind === place.resource.kind ? toStoredVersion(place.resource, object) : object, warnings };
}

/**
 * Returns the error for a body that cannot be decoded as the kind that its path requires (endpoints/handlers/rest.go,
 * transformDecodeError).
 */
function unreadable(given: Pick<KindName, "version" | "kind">, { kind }: KindName, text: string) {
  return badRequest(`${given.kind} in version "${given.version}" cannot be handled as a ${kind}: ${text}`);
}

/** Go's message about the first field with a value of the wrong type. */
function mistypedIn(apiVersion: string, value: Json): string | undefined {
  const { kind, metadata } = value as unknown as KubeObject;
  const struct = structOfKind(apiVersion, kind);
  // Of a custom resource, Go decodes only the metadata.
  const errors =
    struct === undefined
      ? typeErrorsOf(structNamed("meta.v1.PartialObjectMetadata"), { metadata })
      : typeErrorsOf(struct, value);
  return errors[0]?.message;
}

/** The patch in the body, in the version in which the API server has the object. */
export function patchInBody(
  http: HttpRequest,
  query: URLSearchParams,
  place: ResourcePath,
  type: PatchRequest["type"],
): WriteBody<Json> {
  const body = (bodyOf(http) ?? null) as Json;
  const directive = directiveIn(query, "PatchOptions");
  if (type === "json") return { value: operationsIn(body).map((one) => storedOperation(place, one)), warnings: [] };
  if (!isObject(body)) throw new StatusError(badRequest("the body of the request has to be an object"));
  const { value, unknown } = withoutUnknownFields(place, body as Json);
  if (type === "apply")
    return { value: applyIn(place, value, unknown), warnings: repeatedKeyWarnings(http, directive) };
  const refusal = (text: string) => invalid("", "", "", [invalidField("patch", JSON.stringify(body), text)]);
  const warnings = warningsFor(http, unknown, directive, refusal);
  return { value: toStoredVersion(place.resource, value), warnings };
}

/** The maximum number of operations in a JSON patch (endpoints/handlers/patch.go, maxJSONPatchOperations). */
const OPERATIONS_MAX = 10_000;

function operationsIn(body: Json): readonly Operation[] {
  if (!Array.isArray(body) || !body.every(isObject))
    throw new StatusError(badRequest("error decoding patch: a JSON patch has to be a list of objects"));
  if (body.length <= OPERATIONS_MAX) return body as readonly Operation[];
  throw tooLarge(`The allowed maximum operations in a JSON patch is ${OPERATIONS_MAX}, got ${body.length}`);
}

type Operation = Readonly<Record<string, Json>>;

/**
 * Maps the JSON patch paths of the CPU percentages in an autoscaling/v1 autoscaler to the lists of metrics that hold
 * those values in the stored version, autoscaling/v2.
 */
const PERCENTAGES: ReadonlyMap<string, string> = new Map([
  ["/spec/targetCPUUtilizationPercentage", "metrics"],
  ["/status/currentCPUUtilizationPercentage", "currentMetrics"],
]);

/** Translates the field that a JSON patch operation addresses into the resource's stored version. */
function storedOperation({ resource }: ResourcePath, operation: Operation): Operation {
  const { path, value = null } = operation;
  if (resource.defined !== undefined || storedVersion(resource) === resource.apiVersion || typeof path !== "string")
    return operation;
  const [, name = "", ...rest] = path.split("/");
  const list = PERCENTAGES.get(path);
  if (list !== undefined) {
    const part = toStoredVersion(resource, { [name]: { [rest[0]!]: value } })[name];
    return { ...operation, path: `/${name}/${list}`, value: part?.[list] ?? null };
  }
  const [[stored = name, converted = value] = []] = Object.entries(toStoredVersion(resource, { [name]: value }));
  return { ...operation, path: ["", stored, ...rest].join("/"), ...("value" in operation ? { value: converted } : {}) };
}

/**
 * Validates the body of a server-side apply, which must identify its object and must not have unknown fields
 * (managedfields internal/structuredmerge.go).
 */
function applyIn(place: ResourcePath, value: Json, unknown: readonly string[]): Json {
  const { resource } = place;
  const config = value as unknown as KubeObject;
  const wanted = kindAt(place);
  if (config.apiVersion !== apiVersionOf(wanted) || config.kind !== wanted.kind)
    throw new StatusError(badRequest(`invalid object type: ${typeName(config.apiVersion, config.kind)}`));
  const mistyped = mistypedIn(config.apiVersion, value);
  const errors = unknown.map((field) => `.${field}: field not declared in schema`);
  if (mistyped !== undefined) errors.push(mistyped);
  if (errors.length > 0) {
    const text = errors.length === 1 ? errors[0] : `errors:\n${errors.map((error) => `  ${error}`).join("\n")}`;
    const own = config.metadata?.name ?? "";
    const what = `${config.metadata?.namespace ?? ""}/${own}; ${typeName(config.apiVersion, config.kind)}`;
    throw new StatusError(failure("", 500, `failed to create typed patch object (${what}): ${text}`));
  }
  const named = { ...config, metadata: config.metadata ?? {} };
  return (wanted.kind === resource.kind ? toStoredVersion(resource, named) : named) as unknown as Json;
}

/** A kind with its version as Go prints it: `apps/v1, Kind=Deployment`, `/v1, Kind=Pod`. */
function typeName(apiVersion = "", kind = ""): string {
  return `${String(apiVersion).includes("/") ? "" : "/"}${apiVersion}, Kind=${kind}`;
}

// ---- Field validation

type Directive = NonNullable<PatchRequest["fieldValidation"]>;

const DIRECTIVES: readonly string[] = ["Ignore", "Strict", "Warn"] satisfies Directive[];

function directiveIn(query: URLSearchParams, options: string): Directive {
  const directive = query.get("fieldValidation") || "Warn";
  if (DIRECTIVES.includes(directive)) return directive as Directive;
  throw invalidOption(options, notSupported("fieldValidation", directive, ["", ...DIRECTIVES]));
}

function isJson(http: HttpRequest): boolean {
  const type = contentType(http);
  return type === "" || type.endsWith("json") || (type.endsWith("yaml") && http.body.startsWith('{"'));
}

/**
 * Returns the error message about duplicate keys in a YAML body, or null if there are none (sigs.k8s.io/yaml,
 * YAMLToJSONStrict).
 */
function repeatedKeys(http: HttpRequest): string | null {
  if (!contentType(http).endsWith("yaml")) return null;
  const text = Buffer.from(http.body, "latin1").toString();
  if (isJson(http) && !fieldsInOrder(text).some(({ isRepeated }) => isRepeated)) return null;
  const lines = parseYaml(text).repeated.map(({ at, path }) => {
    return `  line ${text.slice(0, at).split("\n").length}: key ${JSON.stringify(path.at(-1))} already set in map`;
  });
  return lines.length === 0 ? null : `yaml: unmarshal errors:\n${lines.join("\n")}`;
}

/**
 * Returns warnings about duplicate keys in a YAML body, or throws if field validation is `Strict`
 * (endpoints/handlers/patch.go, applyPatcher).
 */
function repeatedKeyWarnings(http: HttpRequest, directive: Directive): readonly string[] {
  const text = directive === "Ignore" ? null : repeatedKeys(http);
  if (text === null) return [];
  if (directive === "Strict")
    throw new StatusError(badRequest(`error strict decoding YAML: error converting YAML to JSON: ${text}`));
  return asWarnings(text);
}

/**
 * Splits a multi-line YAML error into one warning per line, because a header cannot hold several lines
 * (endpoints/handlers/rest.go, parseYAMLWarnings).
 */
function asWarnings(text: string): readonly string[] {
  return text.startsWith("yaml: ") ? text.split("\n  ").slice(1) : [text];
}

/** The messages about unknown and repeated fields, in the order in which the body has them (sigs.k8s.io/json). */
function strictErrors(http: HttpRequest, unknown: readonly string[]): readonly string[] {
  const texts = unknown.map((field) => `unknown field "${field}"`);
  if (!isJson(http)) return [repeatedKeys(http) ?? [], texts].flat();
  if (unknown.length === 0 && !mayRepeatFields(http.body)) return [];
  const isUnknown = new Set(unknown);
  const found = fieldsInOrder(http.body).flatMap(({ path, isRepeated }) => {
    if (!isRepeated && unknown.length === 0) return [];
    const field = renderPath(path);
    if (isUnknown.has(field)) return [`unknown field "${field}"`];
    return isRepeated ? [`duplicate field "${field}"`] : [];
  });
  return [...new Set([...found, ...texts])];
}

function warningsFor(
  http: HttpRequest,
  unknown: readonly string[],
  directive: Directive,
  refusal: (text: string) => ReturnType<typeof badRequest>,
): readonly string[] {
  const texts = directive === "Ignore" ? [] : strictErrors(http, unknown);
  if (texts.length > 0 && directive === "Strict")
    throw new StatusError(refusal(`strict decoding error: ${texts.join(", ")}`));
  return texts.flatMap(asWarnings);
}
