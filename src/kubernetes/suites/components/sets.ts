/** Small inputs for the controllers that give each pod an identity: an ordinal with its claims, or a node. */
import { CLAIM_PROTECTION_FINALIZER } from "../../../../models/machinery/well-known.ts";
import { weighted } from "../../../engine/generators/arbitrary.ts";
import { fc } from "../../../engine/harness/fast-check.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { overlay } from "../shared/overlay.ts";
import { ago, type Component, controlledBy, listOf, ofKind, oneOf, withProbability } from "./component.ts";
import { LABELS, somePods, TEMPLATE } from "./pods.ts";

const setOf = (kind: string, spec: object): ManifestSpec => ({
  apiVersion: "apps/v1",
  kind,
  metadata: { name: "web" },
  spec: { selector: { matchLabels: LABELS }, template: TEMPLATE, ...spec },
});

const minReadySeconds = fc.constantFrom(0, 0, 15, 30);
const retention = fc.constantFrom("Retain", "Delete");
const CLAIM = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };

/** Generates the metadata of the claim of a pod, or null if the claim is missing. */
const claimOf = (pod: string) =>
  weighted<object | null>(
    [5, {}],
    [2, null],
    [1, controlledBy("StatefulSet", "web")],
    [1, controlledBy("Pod", pod, "v1")],
    [1, { deletionTimestamp: ago(5), finalizers: [CLAIM_PROTECTION_FINALIZER] }],
  ).map((metadata): readonly ManifestSpec[] =>
    metadata === null
      ? []
      : [
          {
            apiVersion: "v1",
            kind: "PersistentVolumeClaim",
            metadata: { name: `data-${pod}`, labels: LABELS, ...metadata },
            spec: CLAIM,
          },
        ],
  );

/** A StatefulSet whose pods are outdated, and whose pods and claims may be missing, surplus or terminating. */
export const STATEFULSET: Component = {
  subject: ofKind("StatefulSet"),
  properties: ["statefulset-changes-are-justified", "statuses-match-the-view"].map((id) => `workloads/apps/${id}`),
  objects: fc
    .tuple(
      fc.record({
        replicas: fc.nat(4),
        // The names of the pods begin with the ordinal 1.
        ordinals: fc.record({ start: weighted([4, 1], [1, 0], [1, 2]) }),
        minReadySeconds,
        podManagementPolicy: fc.constantFrom("OrderedReady", "Parallel"),
        updateStrategy: oneOf({}, { type: "OnDelete" }, { type: "RollingUpdate", rollingUpdate: { partition: 2 } }),
        persistentVolumeClaimRetentionPolicy: fc.record({ whenDeleted: retention, whenScaled: retention }),
      }),
      somePods("web", 4, fc.constant({ metadata: controlledBy("StatefulSet", "web") })),
      fc.tuple(...[1, 2, 3, 4].map((ordinal) => claimOf(`web-${ordinal}`))),
    )
    .map(([spec, pods, claims]) => {
      const volumeClaimTemplates = [{ metadata: { name: "data" }, spec: CLAIM }];
      return [setOf("StatefulSet", { ...spec, serviceName: "web", volumeClaimTemplates }), ...pods, ...claims.flat()];
    }),
};

const node = fc.tuple(
  withProbability(0.7, oneOf({ metadata: { labels: { role: "web" } } })),
  withProbability(
    0.3,
    fc.constantFrom("NoSchedule", "NoExecute").map((effect) => ({ spec: { taints: [{ key: "t", effect }] } })),
  ),
);

/** A DaemonSet whose pods are outdated, and whose nodes may have no pod, several, or one that must not run there. */
export const DAEMONSET: Component = {
  subject: ofKind("DaemonSet"),
  properties: ["daemonset-changes-are-justified", "statuses-match-the-view"].map((id) => `workloads/apps/${id}`),
  objects: fc
    .tuple(
      fc.record({
        minReadySeconds,
        updateStrategy: oneOf(
          { type: "OnDelete" },
          { rollingUpdate: { maxUnavailable: 1 } },
          { rollingUpdate: { maxUnavailable: "50%" } },
          { rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } },
        ),
      }),
      withProbability(
        0.5,
        oneOf({ nodeSelector: { role: "web" } }, { tolerations: [{ key: "t", operator: "Exists" }] }),
      ),
      listOf(node, 1, 3),
      somePods("web", 3, fc.constant({ metadata: controlledBy("DaemonSet", "web") })),
    )
    .map(([spec, placement, nodes, pods]) => [
      overlay(setOf("DaemonSet", spec), { spec: { template: { spec: placement } } }),
      ...nodes.map((parts, i) =>
        parts.reduce<ManifestSpec>(overlay, { apiVersion: "v1", kind: "Node", metadata: { name: `node-${i + 1}` } }),
      ),
      ...pods,
    ]),
};
