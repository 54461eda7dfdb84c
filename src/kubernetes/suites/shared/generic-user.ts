/**
 * A user who deletes or edits any live object, whoever has created it. Features only touch their own objects, so without
 * this user nobody would delete a claim, a revision or a slice that a controller has made.
 */
import { inTimeOrder } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { ClusterOperation } from "../../cluster/scenario/operations.ts";
import type { ClusterScenario } from "../../cluster/scenario/scenario.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { listOf, mixture } from "./draws.ts";
import { episodeStart } from "./episode.ts";
import { SESSIONS } from "./operations.ts";

/** Changes that any object allows. */
const METADATA_PATCHES: readonly ManifestSpec[] = [
  { metadata: { annotations: { "example.com/note": "a" } } },
  { metadata: { labels: { "example.com/note": "a" } } },
  { metadata: { ownerReferences: null } },
];

/** Changes of the mutable fields of objects that controllers create, by resource. */
const PATCHES: Readonly<Record<string, readonly ManifestSpec[]>> = {
  pods: [
    { spec: { activeDeadlineSeconds: 5 } },
    { spec: { activeDeadlineSeconds: 3600 } },
    { metadata: { labels: { app: null } } },
  ],
  replicasets: [{ spec: { replicas: 0 } }, { spec: { replicas: 3 } }, { spec: { minReadySeconds: 3 } }],
  jobs: [{ spec: { parallelism: 3 } }, { spec: { activeDeadlineSeconds: 5 } }],
};

/** Generates `*0`, `*1` and so on, which name a resource or an object by its position among those that exist. */
const position = (max: number) => fc.nat(max).map((number) => `*${number}`);

/** The resource of an action: any that has objects. Pods and their claims matter to the most controllers. */
const anyResource = mixture([4, position(59)], [2, fc.constant("pods")], [1, fc.constant("persistentvolumeclaims")]);

const patching = (resource: Arbitrary<string>, patches: readonly ManifestSpec[]) =>
  fc.record({ kind: fc.constant("patch"), resource, type: fc.constant("merge"), patch: fc.constantFrom(...patches) });

const deleting = (resource: Arbitrary<string>, propagation: Arbitrary<string>) =>
  fc.record({ kind: fc.constant("delete"), resource, propagation, wait: fc.constant(false) });

/** The resources that have dependents, for whose deletion the propagation policy matters. */
const owning = fc.constantFrom("deployments", "replicasets", "statefulsets", "daemonsets", "jobs", "services", "pods");

const action = mixture(
  [4, deleting(anyResource, fc.constant("Background"))],
  [1, deleting(owning, fc.constantFrom("Foreground", "Orphan"))],
  [2, patching(anyResource, METADATA_PATCHES)],
  ...Object.entries(PATCHES).map(([resource, patches]) => [1, patching(fc.constant(resource), patches)] as const),
);

/**
 * Generates a few actions in quick succession. They use the same position, which often selects objects that belong
 * together, such as the second pod of a StatefulSet and its claim.
 */
function burst(chaosMs: number): Arbitrary<readonly ClusterOperation[]> {
  const step = fc.tuple(action, fc.oneof(fc.nat(50), fc.nat(3000)));
  return fc.tuple(episodeStart({ chaosMs }), position(11), listOf(step, 1, 3)).map(([startMs, name, steps]) => {
    let atMs = startMs;
    return steps.map(([fields, afterMs]) => {
      atMs += afterMs;
      return { ...fields, atMs, session: SESSIONS - 1, namespace: "default", name } as ClusterOperation;
    });
  });
}

/** Adds the user to some of the scenarios. Its draws come last, so the rest of a scenario does not depend on them. */
export function withGenericUser(scenarios: Arbitrary<ClusterScenario>): Arbitrary<ClusterScenario> {
  return scenarios.chain((scenario) => {
    const { workload, phases } = scenario;
    const bursts = listOf(burst(phases.chaosMs), 2, 6);
    return fc
      .noBias(fc.option(bursts, { freq: 2 }))
      .map((drawn) =>
        drawn === null
          ? scenario
          : { ...scenario, workload: inTimeOrder([...workload, ...drawn.flat()], phases.chaosMs) },
      );
  });
}
