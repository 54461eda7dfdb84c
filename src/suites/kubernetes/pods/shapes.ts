/** Pods without a workload. They may never get ready, and so have what the pods of workloads cannot have. */
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import { type Arbitrary, fc } from "../../../harness/fast-check.ts";
import { IMAGES } from "../workloads.ts";
import { hooks, probeFailures, probes, someOf } from "./parts.ts";

/** A pod without its name and node. */
export interface PodShape {
  readonly metadata?: ManifestSpec;
  readonly spec: ManifestSpec;
}

/** These fields in one case out of `cases`. */
function rarely(cases: number, fields: Arbitrary<ManifestSpec>): Arbitrary<ManifestSpec> {
  return fc.oneof({ weight: cases - 1, arbitrary: fc.constant({}) }, { weight: 1, arbitrary: fields });
}

function together(...parts: Arbitrary<ManifestSpec>[]): Arbitrary<ManifestSpec> {
  return fc.tuple(...parts).map((drawn) => Object.assign({}, ...drawn));
}

const policy = fc.constantFrom("Always", "OnFailure", "Never");

const rules = fc.record({
  restartPolicyRules: fc.array(
    fc.record({
      action: fc.constantFrom("Restart", "Restart", "RestartAllContainers"),
      exitCodes: fc.record({ operator: fc.constantFrom("In", "NotIn"), values: fc.constantFrom([0], [1], [0, 137]) }),
    }),
    { minLength: 1, maxLength: 2 },
  ),
});

const pullPolicy = rarely(6, fc.record({ imagePullPolicy: fc.constantFrom("Always", "Always", "Never") }));

const initContainer = together(
  fc.record({ image: fc.constantFrom(IMAGES.v1, IMAGES.v1, IMAGES.job, IMAGES.flaky, IMAGES.failingJob) }),
  rarely(4, together(fc.record({ restartPolicy: fc.constantFrom("OnFailure", "Never") }), rarely(2, rules))),
);

const annotations = fc.oneof(
  probeFailures,
  fc
    .record({
      "exits.seatrial/after-seconds": fc.constantFrom("2", "6"),
      "exits.seatrial/code": fc.constantFrom("0", "1"),
    })
    .map((annotations) => ({ annotations })),
);

const { v1, slow, flaky, stubborn, hanging, job, failingJob, missing, stalling } = IMAGES;
const USUAL_IMAGES = [v1, v1, slow, slow, flaky, flaky, stubborn, hanging, hanging, job, failingJob, missing, stalling];

/** Generates any pod that a kubelet may be given. `moreImages` must have behaviours in the run. */
export function podShape(moreImages: readonly string[]): Arbitrary<PodShape> {
  const image = fc.constantFrom(...USUAL_IMAGES, ...moreImages);
  return fc.constantFrom(1, 3, 5).chain((grace) => {
    const lasting = together(
      fc.record({ image }),
      fc.oneof(probes(0), probes(3)),
      rarely(3, fc.record({ lifecycle: hooks(grace, true) })),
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
      rarely(12, fc.constant({ nodeSelector: { "example.com/absent": "true" } })),
      fc.constant({ terminationGracePeriodSeconds: grace }),
    );
    return fc.record({ metadata: rarely(2, annotations), spec });
  });
}

/** Up to `maxLength` containers, named `<prefix>`, `<prefix>-2`, … */
function named(prefix: string, container: Arbitrary<ManifestSpec>, maxLength: number) {
  return fc
    .array(container, { minLength: 1, maxLength, size: "max" })
    .map((list) => list.map((one, i) => ({ name: i === 0 ? prefix : `${prefix}-${i + 1}`, ...one })));
}
