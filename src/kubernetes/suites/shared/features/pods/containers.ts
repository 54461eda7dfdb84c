import { milliValue } from "../../../../../../models/machinery/quantity.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import { WORKLOAD_KINDS } from "../../../../cluster/scenario/workload-plan.ts";
import { listOf, rarely, someOf, together } from "../../draws.ts";
import { commandHook, hooks, probeFailures, probes, RARE_IMAGES, readinessProbe } from "../../pods/parts.ts";
import { IMAGES, isJob } from "../../workloads.ts";
import { type FeatureTable, SERVING_KINDS } from "../feature.ts";

/**
 * How long probes wait for a program before they kill it: longer than any program of a generated workload takes to
 * start.
 */
const PATIENCE_SECONDS = 3;

const resources = fc.constantFrom("10m", "50m", "200m").map((cpu) => ({ requests: { cpu, memory: "32Mi" } }));

/** Generates one or two containers, named `<prefix>-1` and `<prefix>-2`. */
function oneOrTwo(prefix: string, container: Arbitrary<ManifestSpec>): Arbitrary<readonly ManifestSpec[]> {
  return listOf(container, 1, 2).map((list) => list.map((one, i) => ({ name: `${prefix}-${i + 1}`, ...one })));
}

/**
 * Converts generated probes to a container patch that first removes each probe's existing `httpGet` handler, so that
 * the new handler replaces it instead of being merged with it.
 */
function replacing(drawn: ManifestSpec): ManifestSpec {
  return Object.fromEntries(
    Object.entries(drawn).map(([name, probe]) => [name, { httpGet: null, ...(probe as object) }]),
  );
}

const sidecar = together(
  fc.constant({ restartPolicy: "Always" }),
  fc.record({ image: fc.constantFrom(IMAGES.v1, IMAGES.slow, IMAGES.flaky, IMAGES.stubborn), resources }),
  rarely(2, probes(PATIENCE_SECONDS)),
  someOf({ lifecycle: someOf({ postStart: commandHook, preStop: commandHook }) }),
);

/**
 * Features of a pod's containers. With any of them, the pod still becomes ready or finishes. Features that add
 * containers have low weights, because every pod of a workload repeats the same starts, and pods without a workload
 * cover them too.
 */
export const CONTAINER_FEATURES: FeatureTable = {
  initContainers: {
    kinds: WORKLOAD_KINDS,
    weight: 0.6,
    forWorkload(plan) {
      // Jobs get no flaky init container, because each new pod of the Job would fail again.
      const last = isJob(plan) ? IMAGES.v2 : IMAGES.flaky;
      const image = fc.constantFrom(IMAGES.v1, IMAGES.v1, IMAGES.v2, IMAGES.job, last);
      return oneOrTwo("init", fc.record({ image, resources })).map((initContainers) => ({ pod: { initContainers } }));
    },
  },
  /** An init container requests so much that it decides how many pods fit on a node. */
  largeInitContainer: {
    kinds: WORKLOAD_KINDS,
    weight: 0.5,
    forWorkload: (_plan, { system }) =>
      fc.constantFrom(0.15, 0.25, 0.4).map((share) => {
        const requests = { cpu: `${Math.floor(milliValue(system.node.cpu) * share)}m`, memory: "128Mi" };
        const large = { name: "init-large", image: IMAGES.v1, resources: { requests, limits: requests } };
        return { pod: { initContainers: [large] } };
      }),
  },
  sidecars: {
    kinds: WORKLOAD_KINDS,
    weight: 0.5,
    forWorkload: () =>
      fc
        .tuple(oneOrTwo("sidecar", sidecar), fc.option(resources, { freq: 2 }))
        .map(([sidecars, late]) =>
          late === null ? sidecars : [...sidecars, { name: "init-late", image: IMAGES.v1, resources: late }],
        )
        .map((initContainers) => ({ pod: { initContainers } })),
  },
  secondContainer: {
    kinds: WORKLOAD_KINDS,
    weight: 0.5,
    forWorkload(plan) {
      const image = isJob(plan) ? fc.constant(IMAGES.job) : fc.constantFrom(IMAGES.slow, IMAGES.flaky, IMAGES.stubborn);
      return fc
        .tuple(fc.record({ image, resources }), someOf({ readinessProbe }))
        .map(([second, probe]) => ({ pod: { containers: [{ name: "second", ...second, ...probe }] } }));
    },
  },
  /** A container fails twice, and each time all containers of its pod start again. */
  restartAllContainers: {
    kinds: SERVING_KINDS,
    weight: 0.15,
    forWorkload: () =>
      fc.tuple(resources, fc.boolean()).map(([resources, isListed]) => {
        const exitCodes = isListed ? { operator: "In", values: [1] } : { operator: "NotIn", values: [0] };
        const restartPolicyRules = [{ action: "RestartAllContainers", exitCodes }];
        const watcher = { name: "watcher", image: IMAGES.flaky, resources, restartPolicy: "Always" };
        return { pod: { initContainers: [{ ...watcher, restartPolicyRules }] } };
      }),
  },
  /** The container of a Job restarts in place if it was killed, and fails its pod otherwise. */
  restartRules: {
    kinds: ["Job", "CronJob"],
    weight: 0.5,
    groups: ["restartPolicy"],
    forWorkload: () => {
      const restartPolicyRules = [{ action: "Restart", exitCodes: { operator: "In", values: [137, 254, 255] } }];
      return fc.constant({ container: { restartPolicy: "Never", restartPolicyRules } });
    },
  },
  probes: {
    kinds: WORKLOAD_KINDS,
    groups: ["probes"],
    forWorkload: () => probes(PATIENCE_SECONDS).map((drawn) => ({ container: replacing(drawn) })),
  },
  /** Pods lose their readiness for a while, and may be killed once. */
  failingProbes: {
    kinds: SERVING_KINDS,
    groups: ["probes"],
    forWorkload: () =>
      fc.tuple(probes(PATIENCE_SECONDS), readinessProbe, probeFailures).map(([drawn, readinessProbe, podMetadata]) => ({
        container: replacing({ ...drawn, readinessProbe }),
        podMetadata,
      })),
  },
  hooks: {
    kinds: WORKLOAD_KINDS,
    // A hook must not sleep for longer than the grace period.
    groups: ["grace"],
    forWorkload: () =>
      fc.constantFrom(2, 4, 6).chain((grace) =>
        hooks(grace, false).map((lifecycle) => ({
          pod: { terminationGracePeriodSeconds: grace },
          container: { lifecycle },
        })),
      ),
  },
  rareImage: {
    kinds: SERVING_KINDS,
    weight: 0.5,
    groups: ["image"],
    forWorkload: () =>
      fc.constantFrom(...RARE_IMAGES).map((one) => ({ container: { image: one.image }, system: { images: [one] } })),
  },
  alwaysPull: {
    kinds: WORKLOAD_KINDS,
    weight: 0.5,
    forWorkload: () => fc.constant({ container: { imagePullPolicy: "Always" } }),
  },
};
