import {
  type Definition,
  isOfBuiltIn,
  type Names,
  type Schema,
  storedVersionOf,
} from "../../../../../models/apiserver/kinds/custom/schema.ts";
import { findCondition } from "../../../../../models/machinery/conditions.ts";
import type { KubeObject } from "../../../../../models/machinery/kinds/index.ts";
import {
  KNOWN_RESOURCES,
  parseApiVersion,
  type ResourceInfo,
  resourceNamed,
} from "../../../../../models/machinery/resources.ts";
import { TABLE } from "./table.generated.ts";

/** A kind as discovery names it. */
export interface KindName {
  readonly group: string;
  readonly version: string;
  readonly kind: string;
}

export function apiVersionOf({ group, version }: KindName): string {
  return group === "" ? version : `${group}/${version}`;
}

/** A resource as clients find it: one version of a group, with everything that discovery tells about it. */
export interface ServedResource extends ResourceInfo {
  readonly version: string;
  /** The resource's plural name, without its group. */
  readonly plural: string;
  readonly singular: string;
  readonly verbs: readonly string[];
  readonly shortNames: readonly string[];
  readonly categories: readonly string[];
  readonly subresources: readonly SubresourceInfo[];
  /** For a custom resource: what its definition says. */
  readonly defined?: CustomDefinition;
}

export interface SubresourceInfo {
  readonly name: string;
  readonly kind: KindName;
  readonly verbs: readonly string[];
}

export interface CustomDefinition {
  readonly definition: Definition;
  readonly listKind: string;
  /** The version in which the API server has the objects. */
  readonly storedVersion: string;
  /** A string that changes whenever the CustomResourceDefinition changes. */
  readonly revision: string;
  readonly schema: Schema | undefined;
  /** The definition is not established: requests are served, but discovery does not list the resource. */
  readonly isUnlisted?: boolean;
  /** The warning that each request gets, if the version is deprecated. */
  readonly deprecation?: string;
}

const ALL_VERBS = ["create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"];

/**
 * The discovery entries for the metrics server's resources (node and pod metrics in metrics.k8s.io), as a text table
 * with one resource per line.
 */
const METRICS = `
# metrics.k8s.io/v1beta1
nodes,,Cluster,NodeMetrics,get+list,,
pods,,Namespaced,PodMetrics,get+list,,`;

/** The built-in resources, in the order in which a server lists them. */
export const BUILT_IN_RESOURCES: readonly ServedResource[] = builtIn(TABLE + METRICS);

function builtIn(table: string): readonly ServedResource[] {
  const found: ServedResource[] = [];
  let apiVersion = "";
  for (const line of table.split("\n").filter(Boolean)) {
    if (line.startsWith("# ")) {
      apiVersion = line.slice(2);
      continue;
    }
    const [plural = "", singular = "", scope, kind = "", verbs = "", shortNames = "", categories = "", ...parts] =
      line.split(",");
    const { group, version } = parseApiVersion(apiVersion);
    const subresources = parts.map((part) => {
      const [name = "", of = "", allowed = ""] = part.split(" ");
      return { name, kind: kindNamed(of, group, version), verbs: allowed.split("+") };
    });
    const namespaced = scope === "Namespaced";
    // Events and autoscalers have two versions of the same objects.
    const known = KNOWN_RESOURCES.find((one) => one.name === plural && one.kind === kind);
    const hasStatus = subresources.some(({ name }) => name === "status");
    found.push({
      ...resourceNamed(group === "" ? plural : `${plural}.${group}`),
      namespaced,
      hasStatus,
      ...known,
      kind,
      apiVersion,
      group,
      version,
      plural,
      singular,
      verbs: verbs === "*" ? ALL_VERBS : listOf(verbs),
      shortNames: listOf(shortNames),
      categories: listOf(categories),
      subresources,
    });
  }
  return found;
}

/**
 * Parses a kind name. A bare name such as `Pod` gets the given group and version; `policy/v1/Eviction` and `/v1/Pod`
 * specify their own.
 */
function kindNamed(text: string, group: string, version: string): KindName {
  const [first = "", second = "", third] = text.split("/");
  return third === undefined ? { group, version, kind: text } : { group: first, version: second, kind: third };
}

function listOf(text: string): readonly string[] {
  return text === "" ? [] : text.split("+");
}

// ---- Custom resources

/**
 * A cache of the resources that each CustomResourceDefinition defines. It never goes stale, because objects are
 * immutable: a changed definition is a new object.
 */
const remembered = new WeakMap<KubeObject, readonly ServedResource[]>();

/** The resources that CustomResourceDefinitions define, one for each version that is served. */
export function customResources(definitions: readonly KubeObject[]): readonly ServedResource[] {
  return definitions.flatMap((one) => remembered.getOrInsertComputed(one, () => definedBy(one as Definition)));
}

/** The verbs of a custom resource, in the order in which a real API server lists them. */
const CUSTOM_VERBS = ["delete", "deletecollection", "get", "list", "patch", "create", "update", "watch"];

function definedBy(definition: Definition): readonly ServedResource[] {
  const { metadata, spec, status } = definition;
  const isRefused = (type: string) => findCondition(status?.conditions, type)?.status === "False";
  // Another definition has its names.
  if ((isRefused("NamesAccepted") && isRefused("Established")) || isOfBuiltIn(definition)) return [];
  const { group, scope, versions } = spec;
  const names: Names = status?.acceptedNames?.plural ? status.acceptedNames : spec.names;
  const { plural, kind, singular = kind.toLowerCase(), shortNames = [], categories = [] } = names;
  const served = versions.filter((version) => version.served === true);
  return served
    .toSorted(compareVersions)
    .map(({ name, schema, subresources, deprecated, deprecationWarning }, i, all) => {
      const better = all.slice(0, i).find((version) => version.deprecated !== true);
      const advice = better === undefined ? "" : `; use ${group}/${better.name} ${kind}`;
      const deprecation = deprecationWarning ?? `${group}/${name} ${kind} is deprecated${advice}`;
      const written = ["get", "patch", "update"];
      const own = { group, version: name, kind };
      const scale = { group: "autoscaling", version: "v1", kind: "Scale" };
      return {
        ...resourceNamed(`${plural}.${group}`),
        kind,
        apiVersion: `${group}/${name}`,
        namespaced: scope !== "Cluster",
        hasStatus: subresources?.status !== undefined,
        version: name,
        plural,
        singular,
        verbs: CUSTOM_VERBS,
        shortNames,
        categories,
        subresources: [
          ...(subresources?.status === undefined ? [] : [{ name: "status", kind: own, verbs: written }]),
          ...(subresources?.scale === undefined ? [] : [{ name: "scale", kind: scale, verbs: written }]),
        ],
        defined: {
          listKind: names.listKind ?? `${kind}List`,
          definition,
          storedVersion: `${group}/${storedVersionOf(definition)?.name}`,
          revision: `${metadata.uid}/${metadata.resourceVersion}`,
          schema: schema?.openAPIV3Schema,
          ...(isRefused("Established") ? { isUnlisted: true } : {}),
          ...(deprecated === true ? { deprecation } : {}),
        },
      };
    });
}

/** Describes a custom resource that has no CustomResourceDefinition, based on one of its objects. */
export function undefinedResource(name: string, { apiVersion, kind, metadata }: KubeObject): ServedResource {
  const info = resourceNamed(name);
  const version = apiVersion.slice(info.group.length + 1);
  return {
    ...info,
    kind,
    apiVersion,
    namespaced: metadata.namespace !== undefined,
    version,
    plural: name.slice(0, -info.group.length - 1),
    singular: kind.toLowerCase(),
    verbs: ALL_VERBS,
    shortNames: [],
    categories: [],
    subresources: [{ name: "status", kind: { group: info.group, version, kind }, verbs: ["get", "patch", "update"] }],
  };
}

/**
 * Orders API versions by priority: stable before beta before alpha, and higher numbers first (apimachinery
 * version.CompareKubeAwareVersionStrings).
 */
export function compareVersions(one: { readonly name: string }, two: { readonly name: string }): number {
  const a = rankOf(one.name);
  const b = rankOf(two.name);
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return b[i]! - a[i]!;
  return one.name < two.name ? -1 : 1;
}

const STAGES = ["alpha", "beta", undefined];

function rankOf(version: string): readonly number[] {
  const parts = /^v(\d+)(?:(alpha|beta)(\d+))?$/.exec(version);
  if (parts === null) return [-1, 0, 0];
  return [STAGES.indexOf(parts[2]), Number(parts[1]), Number(parts[3] ?? 0)];
}
