import { versionOf } from "../../../../../models/apiserver/kinds/custom/schema.ts";
import { structNamed, structOfKind } from "../../../../../models/machinery/types/index.ts";
import { type HttpResponse, jsonResponse } from "../http.ts";
import { publishedSchema } from "./openapi-custom.ts";
import { OPENAPI_PROTOBUF, openapiProtobuf } from "./openapi-protobuf.ts";
import { type JsonSchema, SchemaCollector } from "./openapi-schemas.ts";
import { apiVersionOf, BUILT_IN_RESOURCES, type KindName, type ServedResource } from "./resources.ts";

/**
 * Returns the document at a path below `/openapi`, or null if there is none. OpenAPI 3 has one document per group
 * version; OpenAPI 2 has a single document. Among built-in fields, only metadata has descriptions.
 *
 * @param parts the segments of the path after `openapi`
 * @param accept the request's `Accept` header
 */
export function openapiDocument(
  parts: readonly string[],
  custom: readonly ServedResource[],
  accept: string,
): HttpResponse | null {
  const [version, ...rest] = parts;
  const all = [...BUILT_IN_RESOURCES, ...custom];
  if (version === "v2" && rest.length === 0) return version2(custom, /^[^,]*proto-openapi/.test(accept));
  if (version !== "v3") return null;
  if (rest.length === 0) return jsonResponse(200, { paths: pathsOf(all) });
  const apiVersion = rest[0] === "api" || rest[0] === "apis" ? rest.slice(1).join("/") : "";
  const own = all.filter((resource) => resource.apiVersion === apiVersion);
  return own.length === 0 ? null : jsonResponse(200, version3(own));
}

/**
 * Returns the index of the OpenAPI 3 documents. Each URL includes a hash that changes with the definitions, because
 * clients cache a document as long as its URL stays the same.
 */
function pathsOf(all: readonly ServedResource[]): object {
  const paths: Record<string, object> = {};
  for (const [apiVersion, own] of Map.groupBy(all, (resource) => resource.apiVersion)) {
    const revisions = own.map(({ defined }) => defined?.revision ?? "1.36.3");
    const path = `${own[0]!.group === "" ? "api" : "apis"}/${apiVersion}`;
    const hash = encodeURIComponent([...new Set(revisions)].join(","));
    paths[path] = { serverRelativeURL: `/openapi/v3/${path}?hash=${hash}` };
  }
  return paths;
}

const INFO = { title: "Kubernetes", version: "v1.36.3" };

function version3(resources: readonly ServedResource[]): object {
  const schemas = schemasOf(resources, "#/components/schemas/");
  return { openapi: "3.0.0", info: INFO, paths: operationsOf(resources, false), components: { schemas } };
}

/** A cache of OpenAPI 2 responses, because the document is large and clients request it repeatedly. */
const VERSION_2 = new WeakMap<readonly ServedResource[], Map<boolean, HttpResponse>>();

function version2(custom: readonly ServedResource[], isProtobuf: boolean): HttpResponse {
  return VERSION_2.getOrInsert(custom, new Map()).getOrInsertComputed(isProtobuf, () => {
    const all = [...BUILT_IN_RESOURCES, ...custom];
    const document = {
      swagger: "2.0",
      info: INFO,
      paths: operationsOf(all, true),
      definitions: schemasOf(all, "#/definitions/"),
    };
    const headers = { "content-type": OPENAPI_PROTOBUF };
    return isProtobuf ? { status: 200, headers, body: openapiProtobuf(document) } : jsonResponse(200, document);
  });
}

// ---- Schemas

function schemasOf(resources: readonly ServedResource[], prefix: string): Readonly<Record<string, JsonSchema>> {
  const schemas = new SchemaCollector(prefix);
  schemas.reference(structNamed("meta.v1.DeleteOptions"));
  schemas.reference(structNamed("meta.v1.Status"), kindsIn({ group: "", version: "v1", kind: "Status" }));
  for (const resource of resources) {
    const { group, version, kind, apiVersion, defined } = resource;
    if (defined === undefined) {
      const struct = structOfKind(apiVersion, kind);
      if (struct === undefined) continue;
      const item = schemas.reference(struct, kindsIn(resource));
      schemas.all[`${struct.model}List`] = listSchema(schemas, item, resource, `${kind}List`);
      for (const { kind: part } of resource.subresources) {
        const own = structOfKind(apiVersionOf(part), part.kind);
        if (own !== undefined) schemas.reference(own, kindsIn(part));
      }
      continue;
    }
    const models = `${group.split(".").toReversed().join(".")}.${version}`;
    const paths = versionOf(defined.definition, apiVersion)?.selectableFields ?? [];
    const fields = paths.map(({ jsonPath = "" }) => ({ fieldPath: jsonPath.slice(1) }));
    const selectable = fields.length === 0 ? {} : { "x-kubernetes-selectable-fields": fields };
    const schema = publishedSchema(schemas, defined.schema);
    schemas.all[`${models}.${kind}`] = { ...schema, ...kindsIn(resource), ...selectable };
    const list = listSchema(schemas, { $ref: `${prefix}${models}.${kind}` }, resource, defined.listKind);
    schemas.all[`${models}.${defined.listKind}`] = { ...list, ...selectable };
  }
  return schemas.all;
}

function kindsIn({ group, version, kind }: KindName): JsonSchema {
  return { "x-kubernetes-group-version-kind": [{ group, version, kind }] };
}

function listSchema(
  schemas: SchemaCollector,
  item: JsonSchema,
  { group, version }: KindName,
  kind: string,
): JsonSchema {
  const items = { type: "array", description: "The objects in the list.", items: item };
  return {
    type: "object",
    description: `${kind} is a list of objects of one kind.`,
    properties: { ...schemas.metaFields("ListMeta"), items },
    required: ["items"],
    ...kindsIn({ group, version, kind }),
  };
}

// ---- Operations

const QUERY = { string: ["fieldManager", "dryRun", "fieldValidation"], boolean: ["force"] };

/** The HTTP method of each verb that concerns one object. It is also the name of the action. */
const METHODS: Readonly<Record<string, string>> = {
  create: "post",
  get: "get",
  update: "put",
  patch: "patch",
  delete: "delete",
};

/**
 * Builds the `paths` section of an OpenAPI document, with the operations on each resource. Clients look up there which
 * kind a path has, and which parameters it takes.
 */
function operationsOf(resources: readonly ServedResource[], isVersion2: boolean): object {
  const parameters = Object.entries(QUERY).flatMap(([type, names]) =>
    names.map((name) => ({ name, in: "query", ...(isVersion2 ? { type } : { schema: { type } }) })),
  );
  const paths: Record<string, object> = {};
  for (const { group, version, kind, apiVersion, namespaced, plural, verbs, subresources, defined } of resources) {
    const root = `/${group === "" ? "api" : "apis"}/${apiVersion}`;
    const own = { group, version, kind };
    const operation = (action: string, of: object) => ({
      "x-kubernetes-action": action,
      "x-kubernetes-group-version-kind": of,
      parameters,
      responses: { 200: { description: "OK" } },
    });
    const onObject = (allowed: readonly string[], of: object) =>
      Object.fromEntries(
        allowed.flatMap((verb) => METHODS[verb] ?? []).map((method) => [method, operation(method, of)]),
      );
    const collection = `${root}${namespaced ? "/namespaces/{namespace}" : ""}/${plural}`;
    paths[collection] = {
      ...(verbs.includes("list") ? { get: operation("list", own) } : {}),
      ...(verbs.includes("create") ? { post: operation("post", own) } : {}),
    };
    if (namespaced && verbs.includes("list")) paths[`${root}/${plural}`] = { get: operation("list", own) };
    const ofObject = verbs.filter((verb) => verb !== "create");
    if (verbs.includes("get")) paths[`${collection}/{name}`] = onObject(ofObject, own);
    for (const part of subresources) paths[`${collection}/{name}/${part.name}`] = onObject(part.verbs, part.kind);
    // Kubernetes publishes the deprecated paths of watches only for built-in kinds.
    if (defined !== undefined || !verbs.includes("watch")) continue;
    const watched = `${root}/watch${collection.slice(root.length)}`;
    for (const path of [watched, `${root}/watch/${plural}`]) paths[path] = { get: operation("watchlist", own) };
    paths[`${watched}/{name}`] = { get: operation("watch", own) };
  }
  return paths;
}
