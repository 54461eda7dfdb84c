import { type Struct, structNamed, structOfKind } from "../../../../models/machinery/types/index.ts";
import { type HttpResponse, jsonResponse } from "../http.ts";
import { type JsonSchema, SchemaCollector } from "./openapi-schemas.ts";
import { BUILT_IN_RESOURCES, type ServedResource } from "./resources.ts";

/**
 * The documents below `/openapi`: version 3 has one for each version of a group, version 2 one for everything. They
 * have no descriptions. Null: the path names none.
 *
 * @param parts the parts of the path after `openapi`
 */
export function openapiDocument(parts: readonly string[], custom: readonly ServedResource[]): HttpResponse | null {
  const [version, ...rest] = parts;
  const all = [...BUILT_IN_RESOURCES, ...custom];
  if (version === "v2" && rest.length === 0) return jsonResponse(200, version2(all));
  if (version !== "v3") return null;
  if (rest.length === 0) return jsonResponse(200, { paths: pathsOf(all) });
  const apiVersion = rest[0] === "api" ? rest.slice(1).join("/") : rest[0] === "apis" ? rest.slice(1).join("/") : "";
  const own = all.filter((resource) => resource.apiVersion === apiVersion);
  return own.length === 0 ? null : jsonResponse(200, version3(own));
}

/** Clients keep a document as long as its address stays the same. */
function pathsOf(all: readonly ServedResource[]): object {
  const paths: Record<string, object> = {};
  for (const apiVersion of new Set(all.map((resource) => resource.apiVersion))) {
    const own = all.filter((resource) => resource.apiVersion === apiVersion);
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
  return { openapi: "3.0.0", info: INFO, paths: operationsOf(resources), components: { schemas } };
}

function version2(resources: readonly ServedResource[]): object {
  const definitions = schemasOf(resources, "#/definitions/");
  return { swagger: "2.0", info: INFO, paths: operationsOf(resources), definitions };
}

// ---- Schemas

function schemasOf(resources: readonly ServedResource[], prefix: string): Readonly<Record<string, JsonSchema>> {
  const schemas = new SchemaCollector(prefix);
  schemas.reference(structNamed("meta.v1.DeleteOptions"));
  schemas.reference(structNamed("meta.v1.Status"), kindsIn("", "v1", "Status"));
  for (const resource of resources) {
    const { group, version, kind, apiVersion, defined } = resource;
    if (defined === undefined) {
      const struct = structOfKind(apiVersion, kind);
      if (struct === undefined) continue;
      const item = schemas.reference(struct, kindsIn(group, version, kind));
      schemas.all[`${struct.model}List`] = listSchema(schemas, item, group, version, `${kind}List`);
      for (const { kind: part } of resource.subresources) {
        const own = structOfKind(part.group === "" ? part.version : `${part.group}/${part.version}`, part.kind);
        if (own !== undefined) schemas.reference(own, kindsIn(part.group, part.version, part.kind));
      }
      continue;
    }
    const model = `${group.split(".").toReversed().join(".")}.${version}.${kind}`;
    schemas.all[model] = customSchema(schemas, resource);
    const item = { $ref: prefix + model };
    schemas.all[`${model}List`] = listSchema(schemas, item, group, version, defined.listKind);
  }
  return schemas.all;
}

function kindsIn(group: string, version: string, kind: string): JsonSchema {
  return { "x-kubernetes-group-version-kind": [{ group, version, kind }] };
}

function listSchema(
  schemas: SchemaCollector,
  item: JsonSchema,
  group: string,
  version: string,
  kind: string,
): JsonSchema {
  const metadata = schemas.reference(structNamed("meta.v1.ListMeta"));
  return {
    type: "object",
    properties: { ...TYPE_META, items: { type: "array", items: item }, metadata },
    required: ["items"],
    ...kindsIn(group, version, kind),
  };
}

const TYPE_META = { apiVersion: { type: "string" }, kind: { type: "string" } };

/** The schema of a definition, with the fields that every object has. */
function customSchema(schemas: SchemaCollector, { group, version, kind, defined }: ServedResource): JsonSchema {
  const schema = defined?.schema ?? { type: "object", "x-kubernetes-preserve-unknown-fields": true };
  const metadata = schemas.reference(metaStruct());
  const properties = { ...(schema["properties"] as object | undefined), ...TYPE_META, metadata };
  return { ...schema, properties, ...kindsIn(group, version, kind) };
}

function metaStruct(): Struct {
  return structNamed("meta.v1.ObjectMeta");
}

// ---- Operations

const QUERY = { string: ["fieldManager", "dryRun", "fieldValidation"], boolean: ["force"] };
const PARAMETERS = Object.entries(QUERY).flatMap(([type, names]) =>
  names.map((name) => ({ name, in: "query", schema: { type } })),
);

const ACTIONS: Readonly<Record<string, readonly [method: string, action: string]>> = {
  create: ["post", "post"],
  get: ["get", "get"],
  update: ["put", "put"],
  patch: ["patch", "patch"],
  delete: ["delete", "delete"],
};

/** The operations on the resources. Clients look up which kind a path has, and which parameters it takes. */
function operationsOf(resources: readonly ServedResource[]): object {
  const paths: Record<string, object> = {};
  for (const { group, version, kind, apiVersion, namespaced, plural, verbs, subresources } of resources) {
    const root = `/${group === "" ? "api" : "apis"}/${apiVersion}`;
    const own = { group, version, kind };
    const operation = (action: string, of: object) => ({
      "x-kubernetes-action": action,
      "x-kubernetes-group-version-kind": of,
      parameters: PARAMETERS,
      responses: { 200: { description: "OK" } },
    });
    const onObject = (allowed: readonly string[], of: object) =>
      Object.fromEntries(
        allowed
          .filter((verb) => ACTIONS[verb] !== undefined)
          .map((verb) => [ACTIONS[verb]![0], operation(ACTIONS[verb]![1], of)]),
      );
    const collection = `${root}${namespaced ? "/namespaces/{namespace}" : ""}/${plural}`;
    paths[collection] = {
      ...(verbs.includes("list") ? { get: operation("list", own) } : {}),
      ...(verbs.includes("create") ? { post: operation("post", own) } : {}),
    };
    if (namespaced && verbs.includes("list")) paths[`${root}/${plural}`] = { get: operation("list", own) };
    if (verbs.includes("get"))
      paths[`${collection}/{name}`] = onObject(
        verbs.filter((verb) => verb !== "create"),
        own,
      );
    for (const part of subresources) paths[`${collection}/{name}/${part.name}`] = onObject(part.verbs, part.kind);
  }
  return paths;
}
