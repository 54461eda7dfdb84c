import { weighted } from "../../../../../engine/generators/arbitrary.ts";
import { fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import { sampleOf } from "../../draws.ts";
import { episodeStart, kubectl, objectRef } from "../../episode.ts";
import { IMAGES, namespaceManifest } from "../../workloads.ts";
import { heldRequests } from "../batch/disturbances.ts";
import { controllerSettings, type FeatureTable } from "../feature.ts";
import { barePod, deleting, HOLD, inSession, patching, release } from "./actions.ts";
import { definitionOf } from "./definitions.ts";

const SESSION = 1;
const NAMESPACE = "tenant";
const NAMESPACE_REF = objectRef("namespaces", "", NAMESPACE);
const metadata = { name: "content", namespace: NAMESPACE };

/**
 * One sample object for each of several resources, with which a namespace is filled to test its deletion. Each object
 * is named `content`.
 */
const CONTENTS: readonly (readonly [resource: string, manifest: ManifestSpec])[] = [
  ["pods", barePod(metadata, {}, IMAGES.stubborn)],
  ["configmaps", { apiVersion: "v1", kind: "ConfigMap", metadata }],
  ["secrets", { apiVersion: "v1", kind: "Secret", metadata }],
  ["services", { apiVersion: "v1", kind: "Service", metadata, spec: { ports: [{ port: 80 }] } }],
  ["leases", { apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata, spec: {} }],
];

/** Settings that make the namespace controller also delete the resources that optional controllers create. */
export const OTHER_CONTENTS = { customResources: ["serviceaccounts", "endpoints"] };

/**
 * Generates the verb and resource of a request with which the namespace controller empties a namespace. A fault then
 * delays such requests until the controller manager's timeout has expired.
 */
const failingRequest = fc.constantFrom(
  "list pods",
  "list secrets",
  "deletecollection pods",
  "deletecollection configmaps",
);

/** Features of namespaces, and of what is in them. */
export const NAMESPACE_FEATURES: FeatureTable = {
  /**
   * A namespace is deleted with its objects. Finalizers block some of them, and one object is created at the last
   * moment.
   */
  namespaceDeletion: {
    weight: 1.5,
    forCluster: (context) =>
      fc
        .record({
          atMs: episodeStart(context, 10_000),
          contents: fc.subarray([...CONTENTS], { minLength: 1, maxLength: 3 }),
          held: fc.subarray(CONTENTS.map(([resource]) => resource)),
          heldMs: fc.integer({ min: 500, max: 8000 }),
          lateMs: fc.option(fc.integer({ min: -20, max: 20 }), { freq: 2 }),
          // Only its owner can remove a finalizer of the spec, so that the namespace stays.
          finalizers: weighted<readonly string[]>([7, ["kubernetes"]], [1, [HOLD, "kubernetes"]]),
          isCustom: fc.boolean(),
          finalizerEstimateSeconds: fc.constantFrom(1, 4),
          failing: fc.option(failingRequest, { freq: 2 }),
        })
        .map(({ atMs, contents, held, heldMs, lateMs, finalizers, isCustom, finalizerEstimateSeconds, failing }) => {
          const namespace = namespaceManifest(NAMESPACE, { spec: { finalizers } });
          const objects = contents.map(([resource, manifest]) =>
            held.includes(resource) ? { ...manifest, metadata: { ...metadata, finalizers: [HOLD] } } : manifest,
          );
          const custom = isCustom
            ? [definitionOf("Widget"), { apiVersion: "example.com/v1", kind: "Widget", metadata }]
            : [];
          const late = { apiVersion: "v1", kind: "ConfigMap", metadata: { ...metadata, name: "late" } };
          const releasedAt = Math.min(context.chaosMs, atMs + heldMs);
          return {
            faults: failing === null ? [] : heldRequests(context, failing, { atMs }, 6000),
            objects: [namespace, ...objects, ...custom],
            system: controllerSettings({ namespace: { finalizerEstimateSeconds, discovers: isCustom } }),
            workload: [
              kubectl.delete(atMs, SESSION, NAMESPACE_REF),
              ...(lateMs === null ? [] : [kubectl.apply(atMs + lateMs, SESSION + 1, [namespace, late])]),
              ...contents
                .filter(([resource]) => held.includes(resource))
                .map(([resource]) => release(releasedAt, SESSION, objectRef(resource, NAMESPACE, metadata.name))),
            ],
          };
        }),
  },

  /** Controllers keep a service account and the root certificate in each namespace, and people change these. */
  namespaceContents: {
    weight: 1.2,
    forCluster: (context) => {
      const certificate = objectRef("configmaps", "default", "kube-root-ca.crt");
      const actions = sampleOf([deleting(certificate), patching(certificate, { data: { "ca.crt": "another" } })], 2);
      const system = controllerSettings({
        serviceaccount: {},
        "root-ca-certificate-publisher": { authority: "certificate" },
        namespace: OTHER_CONTENTS,
      });
      // Leave time after each change, because the next change could trigger its repair and so hide a bug.
      return fc.tuple(episodeStart(context, 10_000), actions).map(([atMs, drawn]) => ({
        system,
        workload: drawn.flatMap((act, i) => inSession(SESSION, act(atMs + i * 4000))),
      }));
    },
  },
};
