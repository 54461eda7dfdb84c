/** Features of clusters that serve all kinds, as those of `serve` and of simulated operators do. */

import { type Arbitrary, fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import { episodeStart, kubectl, objectRef } from "../episode.ts";
import { propagation } from "../operations.ts";
import { manifest, namespaceManifest } from "../workloads.ts";
import { competingDefinitions } from "./definitions.ts";
import { type ClusterPart, controllerSettings, type FeatureContext, type FeatureTable, joined } from "./feature.ts";
import {
  type Action,
  applying,
  barePod,
  deleting,
  labelling,
  perturbed,
  sequence,
  timeline,
} from "./lifecycle/actions.ts";
import { definitionOf } from "./lifecycle/definitions.ts";
import { family, type Member, member } from "./lifecycle/owners.ts";

const SESSION = 2;
const CUSTOM = "example.com/v1";
const RBAC = "rbac.authorization.k8s.io/v1";

/**
 * Controller settings that enable discovery. The operator's kind Database is listed explicitly, because it has no
 * CustomResourceDefinition.
 */
const DISCOVERY = {
  discovery: { forgetUs: 1_000_000, kinds: [{ apiVersion: CUSTOM, kind: "Database", namespaced: true }] },
};

/**
 * Generates an object of an arbitrary kind for an ownership graph. Only the root may be cluster-scoped, because a
 * cluster-scoped object cannot have a namespaced owner.
 */
function anyMember(name: string, isRoot: boolean): Arbitrary<Member> {
  return fc.constantFrom(
    member(CUSTOM, "Part", "default", name),
    member(CUSTOM, "Part", "default", name),
    member("v1", "ServiceAccount", "default", name),
    member("v1", "ConfigMap", "default", name),
    isRoot ? member(RBAC, "ClusterRole", "", name) : member(RBAC, "Role", "default", name),
  );
}

/**
 * A CustomResourceDefinition is repeatedly created and deleted, each time with an object whose owner has never existed.
 * The definition exists at the end.
 */
function changingDefinition(context: FeatureContext): Arbitrary<ClusterPart> {
  const ownerReferences = [{ apiVersion: CUSTOM, kind: "Part", name: "absent", uid: "absent-part" }];
  const gadget = manifest(CUSTOM, "Gadget", "default", "stray", { metadata: { ownerReferences } });
  const definition = objectRef("customresourcedefinitions.apiextensions.k8s.io", "", "gadgets.example.com");
  const define: Action = (atMs) => [kubectl.apply(atMs, SESSION, [definitionOf("Gadget"), gadget])];
  const remove = deleting(definition, { wait: true });
  const actions = fc.constantFrom([define], [define, remove, define]);
  return sequence(episodeStart(context, 12_000), SESSION, actions).map((workload) => ({ workload }));
}

/** A separate namespace for these features, so that the quotas of other features do not apply. */
const NAMESPACE = "older";
const OLDER = namespaceManifest(NAMESPACE);
const LABELS = { app: "replicated" };

function replicationController(replicas: number): ManifestSpec {
  const template = { metadata: { labels: LABELS }, spec: barePod({})["spec"] };
  const spec = { replicas, selector: LABELS, template };
  return manifest("v1", "ReplicationController", NAMESPACE, "replicated", { spec });
}

const CONTROLLER = objectRef("replicationcontrollers", NAMESPACE, "replicated");
const REPLICA = objectRef("pods", NAMESPACE, "replicated-*");
const replicas = fc.integer({ min: 0, max: 3 });

const replicationAction: Arbitrary<Action> = fc.oneof(
  replicas.map((count) => (atMs: number) => [kubectl.scale(atMs, SESSION, CONTROLLER, count)]),
  replicas.map((count) => applying(replicationController(count))),
  propagation.map((policy) => deleting(CONTROLLER, { propagation: policy })),
  fc.constantFrom(deleting(REPLICA), labelling(REPLICA, { app: "released" }), (atMs: number) => [
    kubectl.apply(atMs, SESSION, [barePod({ name: "stray", namespace: NAMESPACE, labels: LABELS })]),
  ]),
);

/** Objects of kinds that a quota counts only if discovery is enabled. */
const COUNTED = [member(CUSTOM, "Part", NAMESPACE, "counted"), member("v1", "ServiceAccount", NAMESPACE, "counted")];

const COUNTING = manifest("v1", "ResourceQuota", NAMESPACE, "counts", {
  spec: { hard: { "count/parts.example.com": "5", "count/serviceaccounts": "5", replicationcontrollers: "5" } },
});

const countedAction = fc
  .tuple(fc.constantFrom(...COUNTED), fc.boolean())
  .map(([{ ref, manifest }, isDeleted]) => (isDeleted ? deleting(ref) : applying(manifest)));

const EXTERNAL = objectRef("endpoints", NAMESPACE, "external");
const EXTERNAL_SERVICE = manifest("v1", "Service", NAMESPACE, "external", {
  spec: { ports: [{ name: "web", port: 80 }] },
});

const address = fc.constantFrom("192.0.2.1", "192.0.2.2", "192.0.2.3").map((ip) => ({ ip }));

/** Generates the Endpoints that a user writes by hand for a Service without a selector. */
const externalEndpoints: Arbitrary<ManifestSpec> = fc
  .tuple(fc.uniqueArray(address, { selector: ({ ip }) => ip, minLength: 2 }), fc.constantFrom(80, 8080))
  .map(([[first, ...others], port]) => {
    const subsets = [{ addresses: others, notReadyAddresses: [first], ports: [{ name: "web", port }] }];
    return manifest("v1", "Endpoints", NAMESPACE, "external", { subsets });
  });

const externalAction = fc.oneof(
  externalEndpoints.map((endpoints) => applying(EXTERNAL_SERVICE, endpoints)),
  fc.constantFrom(deleting(EXTERNAL), deleting({ ...EXTERNAL, resource: "services" })),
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
        objects: [definitionOf("Part"), ...part.objects],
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
      timeline(context, SESSION + 1, countedAction, 4).map((workload) => ({
        objects: [OLDER, definitionOf("Part"), ...COUNTED.map(({ manifest }) => manifest), COUNTING],
        system: controllerSettings(DISCOVERY),
        workload,
      })),
  },

  /** A ReplicationController is scaled, deleted and created again. Its pods are deleted, released and adopted. */
  replicationController: {
    forCluster: (context) =>
      fc.tuple(replicas, timeline(context, SESSION, replicationAction, 5)).map(([count, workload]) => ({
        objects: [OLDER, replicationController(count)],
        system: controllerSettings({ ...DISCOVERY, replicationcontroller: {} }),
        workload,
      })),
  },

  /** All services get Endpoints. Those of a service without a selector are written by a person, and mirrored. */
  endpointsObjects: {
    forCluster: (context) =>
      fc.tuple(externalEndpoints, timeline(context, SESSION, externalAction, 4)).map(([endpoints, workload]) => ({
        objects: [OLDER, EXTERNAL_SERVICE, endpoints],
        system: controllerSettings({ ...DISCOVERY, endpoints: {}, "endpointslice-mirroring": {} }),
        workload,
      })),
  },
});
