/**
 * Generates pods without a workload. Such pods need not ever become ready, so they can have features that the pods of
 * workloads cannot.
 */
import type { PodSpec } from "../../../../../models/machinery/kinds/index.ts";
import { HOSTNAME_LABEL } from "../../../../../models/machinery/well-known.ts";
import { weighted } from "../../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import { listOf, rarely, sampleOf, someOf, together } from "../draws.ts";
import { IMAGES } from "../workloads.ts";
import { commandHook, HTTP_GET, hooks, killingProbe, probeFailures, probes, readinessProbe } from "./parts.ts";

/** A pod without its name and node. */
export interface PodShape {
  readonly metadata?: ManifestSpec;
  readonly spec: ManifestSpec;
}

const policy = fc.constantFrom("Always", "OnFailure", "Never");

/** Generates the rules that restart a container, or all containers, after certain exit codes. */
export const rules = fc.record({
  restartPolicyRules: listOf(
    fc.record({
      action: fc.constantFrom("Restart", "Restart", "RestartAllContainers"),
      exitCodes: fc.record({ operator: fc.constantFrom("In", "NotIn"), values: fc.constantFrom([0], [1], [0, 137]) }),
    }),
    1,
    2,
  ),
});

const pullPolicy = rarely(6, fc.record({ imagePullPolicy: fc.constantFrom("Always", "Always", "Never") }));

const initContainer = together(
  fc.record({ image: fc.constantFrom(IMAGES.v1, IMAGES.v1, IMAGES.job, IMAGES.flaky, IMAGES.failingJob) }),
  rarely(4, together(fc.record({ restartPolicy: fc.constantFrom("OnFailure", "Never") }), rarely(2, rules))),
);

const EXITS_AFTER = "exits.seatrial/after-seconds";

const annotations = fc.oneof(
  probeFailures,
  probeFailures,
  fc
    .record({ [EXITS_AFTER]: fc.constantFrom("2", "6"), "exits.seatrial/code": fc.constantFrom("0", "1") })
    .map((annotations) => ({ annotations })),
);

const { v1, slow, flaky, stubborn, hanging, broken, job, failingJob, missing, stalling } = IMAGES;
const USUAL_IMAGES = [
  v1,
  v1,
  slow,
  slow,
  flaky,
  stubborn,
  stubborn,
  hanging,
  hanging,
  broken,
  job,
  failingJob,
  missing,
  stalling,
];

/** Whether the containers of a pod may end and restart for as long as it exists. */
export function keepsRestarting({ metadata, spec }: PodShape): boolean {
  const { containers, initContainers = [], restartPolicy } = spec as unknown as PodSpec;
  const exits = EXITS_AFTER in ((metadata?.["annotations"] as object | undefined) ?? {});
  return [...initContainers, ...containers].some((container) => {
    const { image, startupProbe, livenessProbe, lifecycle, restartPolicyRules } = container;
    if ((container.restartPolicy ?? restartPolicy) === "Never" && restartPolicyRules === undefined) return false;
    const isKilled = (image === hanging || image === slow) && (startupProbe ?? livenessProbe) !== undefined;
    return exits || image === job || image === failingJob || isKilled || lifecycle?.postStart !== undefined;
  });
}

/**
 * Generates node constraints that a kubelet checks before it admits a pod. Either every node matches them, or none
 * does.
 */
export const admission = fc.oneof(
  fc.constant({ nodeSelector: { "example.com/absent": "true" } }),
  fc.constantFrom("Exists", "DoesNotExist").map((operator) => {
    const nodeSelectorTerms = [{ matchExpressions: [{ key: HOSTNAME_LABEL, operator }] }];
    return { affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } } };
  }),
);

/**
 * Generates any pod that a kubelet may be given. `moreImages` must have behaviours in the run. A pod with everything
 * seldom gets as far as its probes, so most pods are small, and fail in one way.
 */
export function podShape(moreImages: readonly string[]): Arbitrary<PodShape> {
  const any = anyPod(moreImages);
  return fc.oneof(any, any, any, probedPod, probedPod, crashingPod, mixedPod);
}

/**
 * Generates the spec of a small pod in which the given container is either the main container, or a sidecar next to a
 * plain main container.
 */
function smallPod(container: Arbitrary<ManifestSpec>): Arbitrary<ManifestSpec> {
  const containers = weighted([3, false], [1, true]).chain((isSidecar) =>
    container.map((one) =>
      isSidecar
        ? {
            initContainers: [{ name: "init", ...one, restartPolicy: "Always" }],
            containers: [{ name: "main", image: v1 }],
          }
        : { containers: [{ name: "main", ...one }] },
    ),
  );
  const restartPolicy = fc.oneof(fc.constant("Always"), policy);
  return together(containers, fc.record({ restartPolicy, terminationGracePeriodSeconds: fc.constantFrom(2, 5) }));
}

/** Generates a pod whose probes fail for long enough that its container is killed, or almost that long. */
const probedPod: Arbitrary<PodShape> = fc.record({
  metadata: probeFailures,
  spec: smallPod(
    together(
      fc.record({ image: fc.constantFrom(v1, slow, stubborn, hanging), livenessProbe: killingProbe(0) }),
      someOf({ startupProbe: killingProbe(0), readinessProbe }),
      rarely(3, fc.record({ lifecycle: fc.record({ preStop: commandHook }) })),
    ),
  ),
});

/** Generates a pod whose container keeps exiting, whose image cannot be pulled, or whose hook fails. */
const crashingPod: Arbitrary<PodShape> = fc.record({
  spec: smallPod(
    together(
      fc.constantFrom<ManifestSpec[]>(
        { image: failingJob },
        { image: job },
        { image: missing },
        { image: slow, lifecycle: { postStart: { httpGet: HTTP_GET } } },
      ),
      pullPolicy,
    ),
  ),
});

/**
 * Generates a pod whose containers exit soon and have their own restart policies: one restarts while another must stay
 * down.
 */
const mixedPod: Arbitrary<PodShape> = fc
  .tuple(
    fc.constantFrom(job, failingJob),
    fc.constantFrom(flaky, flaky, failingJob),
    fc.constantFrom("Always", "OnFailure"),
    policy,
  )
  .chain(([once, again, own, restartPolicy]) =>
    sampleOf(
      [
        { image: once, restartPolicy: "Never" },
        { image: again, restartPolicy: own },
      ],
      2,
    ).map(([first, second]) => ({
      spec: {
        restartPolicy,
        terminationGracePeriodSeconds: 2,
        containers: [
          { name: "main", ...first },
          { name: "main-2", ...second },
        ],
      },
    })),
  );

function anyPod(moreImages: readonly string[]): Arbitrary<PodShape> {
  const image = fc.constantFrom(...USUAL_IMAGES, ...moreImages);
  return fc.constantFrom(1, 3, 5).chain((grace) => {
    const lasting = together(
      fc.record({ image }),
      fc.oneof(probes(0), probes(3)),
      rarely(2, fc.record({ lifecycle: hooks(grace, true) })),
      pullPolicy,
    );
    const main = together(lasting, rarely(4, together(fc.record({ restartPolicy: policy }), rarely(2, rules))));
    const sidecar = together(lasting, fc.constant({ restartPolicy: "Always" }));
    const spec = together(
      fc.record({ containers: named("main", main, 2), restartPolicy: fc.oneof(fc.constant("Always"), policy) }),
      someOf({ initContainers: named("init", fc.oneof(initContainer, sidecar), 3) }),
      rarely(6, fc.record({ activeDeadlineSeconds: fc.integer({ min: 1, max: 10 }) })),
      rarely(8, fc.constant({ hostNetwork: true })),
      rarely(10, fc.constant({ readinessGates: [{ conditionType: "example.com/gate" }] })),
      rarely(8, admission),
      fc.constant({ terminationGracePeriodSeconds: grace }),
    );
    return fc.record({ metadata: fc.oneof(fc.constant({}), annotations, annotations), spec });
  });
}

/** Up to `maxLength` containers, named `<prefix>`, `<prefix>-2`, … */
function named(prefix: string, container: Arbitrary<ManifestSpec>, maxLength: number) {
  return listOf(container, 1, maxLength).map((list) =>
    list.map((one, i) => ({ name: i === 0 ? prefix : `${prefix}-${i + 1}`, ...one })),
  );
}
