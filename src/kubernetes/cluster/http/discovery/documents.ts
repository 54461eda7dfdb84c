import { compareText } from "../../../../engine/simulator/collections.ts";
import { type HttpRequest, type HttpResponse, headerOf, jsonResponse, textResponse } from "../http.ts";
import { openapiDocument } from "./openapi.ts";
import { BUILT_IN_RESOURCES, compareVersions, type ServedResource } from "./resources.ts";

/** The version of Kubernetes whose behaviour the models have. */
const VERSION = {
  major: "1",
  minor: "36",
  emulationMajor: "1",
  emulationMinor: "36",
  minCompatibilityMajor: "1",
  minCompatibilityMinor: "35",
  gitVersion: "v1.36.3",
  // Clients need these fields, although no Go program was built.
  gitCommit: "0".repeat(40),
  gitTreeState: "clean",
  buildDate: "1970-01-01T00:00:00Z",
  goVersion: "go1.26",
  compiler: "gc",
  platform: "linux/amd64",
};

const HEALTH = ["healthz", "livez", "readyz"];

/**
 * Returns the response for a path at which an API server describes itself: health, version, groups, resources or
 * OpenAPI. Returns null for any other path.
 *
 * @param parts the decoded segments of the path
 * @param custom the custom resources that are defined
 */
export function discoveryDocumentAt(
  http: HttpRequest,
  parts: readonly string[],
  custom: readonly ServedResource[],
): HttpResponse | null {
  const [first = "", second, third] = parts;
  if (HEALTH.includes(first)) return health(http, parts);
  if (first === "openapi") return openapiDocument(parts.slice(1), custom, headerOf(http, "accept"));
  if (parts.length > 1 && first !== "api" && first !== "apis") return null;
  const byGroup = custom
    .filter(({ defined }) => defined?.isUnlisted !== true)
    .sort((one, two) => compareText(one.group, two.group));
  const all = [...BUILT_IN_RESOURCES, ...byGroup];
  switch (first) {
    case "":
      return jsonResponse(200, { paths: pathsOf(all) });
    case "version":
      return jsonResponse(200, VERSION);
    case "api":
      if (second !== undefined) return parts.length > 2 ? null : resourceList(second, all);
      return (
        aggregated(http, [{ name: "", resources: all.filter(({ group }) => group === "") }]) ??
        jsonResponse(200, { kind: "APIVersions", versions: ["v1"], serverAddressByClientCIDRs: [] })
      );
    case "apis": {
      if (third !== undefined) return parts.length > 3 ? null : resourceList(`${second}/${third}`, all);
      const groups = groupsOf(all);
      if (second === undefined)
        return (
          aggregated(http, groups) ??
          jsonResponse(200, { kind: "APIGroupList", apiVersion: "v1", groups: groups.map(groupObject) })
        );
      const group = groups.find(({ name }) => name === second);
      return group === undefined
        ? null
        : jsonResponse(200, { kind: "APIGroup", apiVersion: "v1", ...groupObject(group) });
    }
    default:
      return null;
  }
}

function health({ url }: HttpRequest, parts: readonly string[]): HttpResponse {
  if (parts.length > 1 || !/[?&]verbose/.test(url)) return textResponse(200, "ok");
  return textResponse(200, `[+]ping ok\n[+]etcd ok\n${parts[0]} check passed\n`);
}

function pathsOf(all: readonly ServedResource[]): readonly string[] {
  const versions = all.filter(({ group }) => group !== "").map(({ apiVersion }) => `/apis/${apiVersion}`);
  const groups = all.filter(({ group }) => group !== "").map(({ group }) => `/apis/${group}`);
  const others = ["/livez", "/openapi/v2", "/openapi/v3", "/readyz", "/version"];
  return ["/api", "/api/v1", "/apis", ...new Set([...groups, ...versions].toSorted()), "/healthz", ...others];
}

interface Group {
  readonly name: string;
  readonly resources: readonly ServedResource[];
}

function groupsOf(resources: readonly ServedResource[]): readonly Group[] {
  const names = [...new Set(resources.map(({ group }) => group))].filter((group) => group !== "");
  return names.map((name) => ({ name, resources: resources.filter(({ group }) => group === name) }));
}

/** Returns the versions of an API group, the preferred one first. */
function versionsOf({ resources }: Group): readonly string[] {
  const names = [...new Set(resources.map(({ version }) => version))];
  return names.sort((one, two) => compareVersions({ name: one }, { name: two }));
}

function groupObject(group: Group): object {
  const versions = versionsOf(group).map((version) => ({ groupVersion: `${group.name}/${version}`, version }));
  return { name: group.name, versions, preferredVersion: versions[0] };
}

// ---- All resources at once (apidiscovery.k8s.io/v2)

/** Returns the aggregated discovery document, or null if the client does not ask for that format. */
function aggregated(http: HttpRequest, groups: readonly Group[]): HttpResponse | null {
  if (!/g=apidiscovery\.k8s\.io;v=v2;as=APIGroupDiscoveryList/.test(headerOf(http, "accept").replaceAll(" ", "")))
    return null;
  const items = groups.map((group) => ({
    metadata: group.name === "" ? {} : { name: group.name },
    versions: versionsOf(group).map((version) => ({
      version,
      resources: group.resources.filter((resource) => resource.version === version).map(discovered),
      freshness: "Current",
    })),
  }));
  const list = { kind: "APIGroupDiscoveryList", apiVersion: "apidiscovery.k8s.io/v2", metadata: {}, items };
  return jsonResponse(200, list, {
    "content-type": "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList",
    vary: "Accept",
  });
}

function discovered(resource: ServedResource): object {
  const { plural, singular, namespaced, verbs, subresources } = resource;
  const parts = subresources.map(({ name, kind, verbs }) => ({ subresource: name, responseKind: kind, verbs }));
  return {
    resource: plural,
    responseKind: { group: resource.group, version: resource.version, kind: resource.kind },
    scope: namespaced ? "Namespaced" : "Cluster",
    singularResource: singular,
    verbs,
    ...aliasesOf(resource),
    ...(parts.length === 0 ? {} : { subresources: parts }),
  };
}

function aliasesOf({ shortNames, categories }: ServedResource): object {
  return { ...(shortNames.length > 0 && { shortNames }), ...(categories.length > 0 && { categories }) };
}

// ---- One version of a group

function resourceList(groupVersion: string, all: readonly ServedResource[]): HttpResponse | null {
  const own = all.filter(({ apiVersion }) => apiVersion === groupVersion);
  if (own.length === 0) return null;
  const resources = own.flatMap((resource) => {
    const { plural, singular, namespaced, kind, verbs, group, version } = resource;
    return [
      { name: plural, singularName: singular, namespaced, kind, verbs, ...aliasesOf(resource) },
      ...resource.subresources.map((part) => ({
        name: `${plural}/${part.name}`,
        singularName: "",
        namespaced,
        ...(part.kind.group === group && part.kind.version === version ? {} : part.kind),
        kind: part.kind.kind,
        verbs: part.verbs,
      })),
    ];
  });
  return jsonResponse(200, { kind: "APIResourceList", apiVersion: "v1", groupVersion, resources });
}
