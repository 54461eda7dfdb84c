/** Features of clusters that serve all kinds, as those of `serve` and of simulated operators do. */

import { type Arbitrary, fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import { episodeStart, kubectl, objectRef } from "../episode.ts";
import { IMAGES } from "../workloads.ts";
import { competingDefinitions } from "./definitions.ts";
import { type ClusterPart, controllerSettings, type FeatureContext, type FeatureTable } from "./feature.ts";
import { type Action, barePod, joined, perturbed, propagation, sequence, timeline } from "./lifecycle/actions.ts";
import { definitionOf } from "./lifecycle/definitions.ts";
import { family, type Member } from "./lifecycle/owners.ts";

const SESSION = 2;
const CUSTOM = "example.com/v1";
const RBAC = "rbac.authorization.k8s.io";

/**
 * Controller settings that enable discovery. The operator's kind Database is listed explicitly, because it has no
 * CustomResourceDefinition.
 */
const DISCOVERY = {
  discovery: { forgetUs: 1_000_000, kinds: [{ apiVersion: CUSTOM, kind: "Database", namespaced: true }] },
};

function member(apiVersion: string, kind: string, resource: string, namespace: string, name: string): Member {
  const metadata = namespace === "" ? { name } : { name, namespace };
  return { ref: objectRef(resource, namespace, name), manifest: { apiVersion, kind, metadata } };
}

/**
 * Generates an object of an arbitrary kind for an ownership graph. Only the root may be cluster-scoped, because a
 * cluster-scoped object cannot have a namespaced owner.
 */
function anyMember(name: string, isRoot: boolean): Arbitrary<Member> {
  return fc.constantFrom(
    member(CUSTOM, "Part", "parts.example.com", "default", name),
    member(CUSTOM, "Part", "parts.example.com", "default", name),
    member("v1", "ServiceAccount", "serviceaccounts", "default", name),
    member("v1", "ConfigMap", "configmaps", "default", name),
    isRoot
      ? member(`${RBAC}/v1`, "ClusterRole", `clusterroles.${RBAC}`, "", name)
      : member(`${RBAC}/v1`, "Role", `roles.${RBAC}`, "default", name),
  );
}

/**
 * A CustomResourceDefinition is repeatedly created and deleted, each time with an object whose owner has never existed.
 * The definition exists at the end.
 */
function changingDefinition(context: FeatureContext): Arbitrary<ClusterPart> {
  const ownerReferences = [{ apiVersion: CUSTOM, kind: "Part", name: "absent", uid: "absent-part" }];
  const gadget = {
    apiVersion: CUSTOM,
    kind: "Gadget",
    metadata: { name: "stray", namespace: "default", ownerReferences },
  };
  const definition = objectRef("customresourcedefinitions.apiextensions.k8s.io", "", "gadgets.example.com");
  const define: Action = (atMs) => [kubectl.apply(atMs, SESSION, [definitionOf("Gadget"), gadget])];
  const remove: Action = (atMs) => [kubectl.delete(atMs, SESSION, definition, { wait: true })];
  return fc
    .tuple(episodeStart(context, 12_000), fc.constantFrom([define], [define, remove, define]))
    .chain(([atMs, actions]) => sequence(atMs, actions))
    .map((workload) => ({ workload }));
}

/** A separate namespace for these features, so that the quotas of other features do not apply. */
const NAMESPACE = "older";
const inNamespace = (name: string) => ({ name, namespace: NAMESPACE });
const OLDER: ManifestSpec = { apiVersion: "v1", kind: "Namespace", metadata: { name: NAMESPACE } };
const LABELS = { app: "replicated" };

function replicationController(replicas: number): ManifestSpec {
  const { spec } = barePod({}, {}, IMAGES.v1);
  const template = { metadata: { labels: LABELS }, spec };
  return {
    apiVersion: "v1",
    kind: "ReplicationController",
    metadata: inNamespace("replicated"),
    spec: { replicas, selector: LABELS, template },
  };
}

const CONTROLLER = objectRef("replicationcontrollers", NAMESPACE, "replicated");
const REPLICA = objectRef("pods", NAMESPACE, "replicated-*");
const replicas = fc.integer({ min: 0, max: 3 });

const replicationAction: Arbitrary<Action> = fc.oneof(
  replicas.map(
    (count): Action =>
      (atMs) => [kubectl.scale(atMs, SESSION, CONTROLLER, count)],
  ),
  replicas.map(
    (count): Action =>
      (atMs) => [kubectl.apply(atMs, SESSION, [replicationController(count)])],
  ),
  propagation.map(
    (policy): Action =>
      (atMs) => [{ ...kubectl.delete(atMs, SESSION, CONTROLLER), propagation: policy }],
  ),
  fc.constantFrom<Action>(
    (atMs) => [kubectl.delete(atMs, SESSION, REPLICA)],
    (atMs) => [kubectl.label(atMs, SESSION, REPLICA, { app: "released" })],
    (atMs) => [kubectl.apply(atMs, SESSION, [barePod({ ...inNamespace("stray"), labels: LABELS })])],
  ),
);

/** Objects of kinds that a quota counts only if discovery is enabled. */
const COUNTED = [
  member(CUSTOM, "Part", "parts.example.com", NAMESPACE, "counted"),
  member("v1", "ServiceAccount", "serviceaccounts", NAMESPACE, "counted"),
];

const COUNTING: ManifestSpec = {
  apiVersion: "v1",
  kind: "ResourceQuota",
  metadata: inNamespace("counts"),
  spec: { hard: { "count/parts.example.com": "5", "count/serviceaccounts": "5", replicationcontrollers: "5" } },
};

const countedAction: Arbitrary<Action> = fc
  .tuple(fc.constantFrom(...COUNTED), fc.boolean())
  .map(([{ ref, manifest }, isDeleted]) => (atMs) => [
    isDeleted ? kubectl.delete(atMs, SESSION + 1, ref) : kubectl.apply(atMs, SESSION + 1, [manifest]),
  ]);

const EXTERNAL = objectRef("endpoints", NAMESPACE, "external");
const EXTERNAL_SERVICE: ManifestSpec = {
  apiVersion: "v1",
  kind: "Service",
  metadata: inNamespace("external"),
  spec: { ports: [{ name: "web", port: 80 }] },
};

const address = fc.constantFrom("192.0.2.1", "192.0.2.2", "192.0.2.3").map((ip) => ({ ip }));

/** Generates the Endpoints that a user writes by hand for a Service without a selector. */
const externalEndpoints: Arbitrary<ManifestSpec> = fc
  .tuple(fc.uniqueArray(address, { selector: ({ ip }) => ip, minLength: 2 }), fc.constantFrom(80, 8080))
  .map(([[first, ...others], port]) => ({
    apiVersion: "v1",
    kind: "Endpoints",
    metadata: inNamespace("external"),
    subsets: [{ addresses: others, notReadyAddresses: [first], ports: [{ name: "web", port }] }],
  }));

const externalAction: Arbitrary<Action> = fc.oneof(
  externalEndpoints.map(
    (endpoints): Action =>
      (atMs) => [kubectl.apply(atMs, SESSION, [EXTERNAL_SERVICE, endpoints])],
  ),
  fc.constantFrom<Action>(
    (atMs) => [kubectl.delete(atMs, SESSION, EXTERNAL)],
    (atMs) => [kubectl.delete(atMs, SESSION, { ...EXTERNAL, resource: "services" })],
  ),
);

const WORK = {
  writes: ["delete parts.example.com", "patch parts.example.com", "create pods", "update endpoints"],
  watches: ["parts.example.com", "serviceaccounts", "replicationcontrollers", "endpoints", "pods"],
};

export const KIND_FEATURES: FeatureTable = perturbed(WORK, {
  /** Custom objects, accounts and roles own each other, and are deleted with any policy. */
  ownersOfAnyKind: {
    weight: 1.5,
    forCluster: (context) =>
      joined([
        family(context, "any-a", anyMember),
        family(context, "any-b", anyMember),
        changingDefinition(context),
      ]).map((part) => ({
        ...part,
        objects: [definitionOf("Part"), ...part.objects!],
        system: controllerSettings(DISCOVERY),
      })),
  },

  /** Definitions compete for a name, and one is deleted before its objects. */
  competingDefinitions: {
    forCluster: (context) =>
      competingDefinitions(context).map((part) => ({ ...part, system: controllerSettings(DISCOVERY) })),
  },

  /** A quota counts custom objects, accounts and ReplicationControllers. */
  quotaOfAnyKind: {
    forCluster: (context) =>
      timeline(context, countedAction, 4).map((workload) => ({
        objects: [OLDER, definitionOf("Part"), ...COUNTED.map(({ manifest }) => manifest), COUNTING],
        system: controllerSettings(DISCOVERY),
        workload,
      })),
  },

  /** A ReplicationController is scaled, deleted and created again. Its pods are deleted, released and adopted. */
  replicationController: {
    forCluster: (context) =>
      fc.tuple(replicas, timeline(context, replicationAction, 5)).map(([count, workload]) => ({
        objects: [OLDER, replicationController(count)],
        system: controllerSettings({ ...DISCOVERY, replicationcontroller: {} }),
        workload,
      })),
  },

  /** All services get Endpoints. Those of a service without a selector are written by a person, and mirrored. */
  endpointsObjects: {
    forCluster: (context) =>
      fc.tuple(externalEndpoints, timeline(context, externalAction, 4)).map(([endpoints, workload]) => ({
        objects: [OLDER, EXTERNAL_SERVICE, endpoints],
        system: controllerSettings({ ...DISCOVERY, endpoints: {}, "endpointslice-mirroring": {} }),
        workload,
      })),
  },
});
