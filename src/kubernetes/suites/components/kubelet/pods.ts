/** Generates the pods of a kubelet's component run, and the programs in their images. */
import { MEMORY_PRESSURE_TAINT } from "../../../../../models/machinery/well-known.ts";
import { weighted } from "../../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import { listOf, mixture, oneIn, together } from "../../shared/draws.ts";
import { PRIORITY } from "../../shared/episodes/pods.ts";
import { hooks, killingProbe, probeFailures, readinessProbe } from "../../shared/pods/parts.ts";
import { admission, type PodShape, rules } from "../../shared/pods/shapes.ts";
import { oneOf, withProbability } from "../component.ts";

/** A container without its name and image, and the behaviour of its program. */
interface Part {
  readonly fields: object;
  readonly program: object;
}

/** A pod in which each container has its own image. */
export interface PodPlan {
  readonly metadata: object;
  readonly spec: object;
  readonly inits: readonly Part[];
  readonly mains: readonly Part[];
}

export const GATE = "example.com/gate";
export const DEVICE = "example.com/device";
export const TAINT = { key: "example.com/taint", effect: "NoExecute" };
export const NODE_LABELS = { "example.com/pool": "a" };

const exitCode = fc.constantFrom(0, 0, 1, 1, 2, 137);

const earlyExits = fc.record({
  exitsAfterMs: fc.constantFrom(300, 1500, 4000, 7000),
  exitsTimes: fc.constantFrom(1, 1, 2, 0),
  exitCode,
});

const lateExit = fc.record({ exitsAfterMs: fc.constantFrom(10_500, 12_500, 14_500, 16_500), exitCode });

const exits = withProbability(0.6, fc.oneof(earlyExits, earlyExits, lateExit));

const stop = withProbability(
  0.5,
  oneOf({ ignoresSigterm: true }, { stopsAfterMs: 1500 }, { stopsAfterMs: 1500, stopsWithError: true }),
);

const obstacle = withProbability(
  0.2,
  oneOf({ pullFails: true }, { pullMs: 3000 }, { createStalls: 1 }, { commandsFail: true }, { preStopMs: 2500 }),
);

const health = withProbability(
  0.35,
  oneOf(
    { startsAfterMs: 1500, readyAfterMs: 2500 },
    { startsAfterMs: 3500 },
    { readyAfterMs: 6000 },
    { readyAfterMs: 3_600_000 },
    { hangsAfterMs: 3000 },
  ),
);

const lateHealth = withProbability(
  0.3,
  oneOf({ readyAfterMs: 14_000 }, { readyAfterMs: 3_600_000 }, { hangsAfterMs: 10_000 }, { hangsAfterMs: 13_000 }),
);

/** Makes most probes infrequent, because their calls would otherwise be most of a run's events. */
function infrequent(probe: Arbitrary<ManifestSpec>): Arbitrary<ManifestSpec> {
  return together(probe, withProbability(0.4, fc.constant({ periodSeconds: 4 })));
}

const pullPolicy = withProbability(0.1, fc.record({ imagePullPolicy: weighted([4, "Always"], [1, "Never"]) }));

/** The grace period of most pods. No hook may sleep for longer than its pod's. */
const GRACE_SECONDS = 3;

const lasting = together(
  withProbability(0.5, fc.record({ startupProbe: fc.oneof(killingProbe(0), killingProbe(3)) })),
  withProbability(0.35, fc.record({ livenessProbe: infrequent(killingProbe(0)) })),
  withProbability(0.35, fc.record({ readinessProbe: infrequent(readinessProbe) })),
  withProbability(0.3, fc.record({ lifecycle: hooks(GRACE_SECONDS, true) })),
  pullPolicy,
);

function ownPolicy(...policies: readonly string[]): Arbitrary<object> {
  const policy = fc.record({ restartPolicy: fc.constantFrom(...policies) });
  return withProbability(0.2, together(policy, withProbability(0.6, rules)));
}

const restartPolicy = fc.record({ restartPolicy: weighted([4, "Always"], [2, "OnFailure"], [1, "Never"]) });

/** Generates a pod with many features of containers, given the programs of each kind of container. */
function densePod(
  programs: Readonly<Record<"main" | "sidecar" | "init", Arbitrary<object>>>,
  annotations: Arbitrary<object>,
): Arbitrary<PodPlan> {
  const main = fc.record({
    fields: together(lasting, ownPolicy("Always", "OnFailure", "Never")),
    program: together(programs.main, stop),
  });
  const sidecar = fc.record({
    fields: together(lasting, fc.constant({ restartPolicy: "Always" }), withProbability(0.08, rules)),
    program: together(programs.sidecar, stop),
  });
  const init = fc.record({
    fields: together(ownPolicy("OnFailure", "Never"), pullPolicy),
    program: together(programs.init, stop),
  });
  const either = fc.oneof(init, sidecar, sidecar);
  return fc.record({
    metadata: annotations,
    spec: together(
      restartPolicy,
      fc.record({ terminationGracePeriodSeconds: weighted([3, GRACE_SECONDS], [2, 8]) }),
      withProbability(0.06, fc.record({ activeDeadlineSeconds: fc.integer({ min: 1, max: 18 }) })),
      withProbability(0.08, fc.constant({ hostNetwork: true })),
      withProbability(0.08, fc.constant({ readinessGates: [{ conditionType: GATE }] })),
    ),
    inits: fc.oneof(listOf(either, 0, 1), listOf(either, 1, 2), listOf(either, 0, 3)),
    mains: fc.oneof(listOf(main, 1), listOf(main, 1, 2)),
  });
}

/** Generates a pod whose containers have trouble from the start. */
export const troubledPod = densePod(
  {
    main: together(exits, obstacle, health),
    sidecar: together(withProbability(0.6, exits), obstacle, health),
    init: together(
      fc.record({ exitsAfterMs: weighted([4, 200], [3, 1500], [1, 12_000]) }),
      withProbability(0.4, fc.record({ exitCode, exitsTimes: fc.constantFrom(1, 1, 2, 0) })),
      obstacle,
    ),
  },
  withProbability(0.4, probeFailures),
);

/**
 * Generates a pod that mostly has trouble only after more than 10 s. From that age on, a restarted kubelet keeps the
 * results of a container's probes.
 */
export const steadyPod = densePod(
  {
    main: together(withProbability(0.75, fc.oneof(lateExit, lateExit, earlyExits)), lateHealth),
    sidecar: together(withProbability(0.3, lateExit), lateHealth),
    init: fc.record({ exitsAfterMs: weighted([7, 200], [1, 13_000]) }),
  },
  withProbability(
    0.2,
    fc.constantFrom("10-13", "13-20").map((span) => ({ annotations: { "probes.seatrial/fail-seconds": span } })),
  ),
);

/** Generates a troubled pod that often has the restart policy `Never`, under which a lost sandbox may end it. */
export const oneShotPod: Arbitrary<PodPlan> = fc
  .tuple(troubledPod, weighted([1, "Always"], [1, "OnFailure"], [3, "Never"]))
  .map(([plan, restartPolicy]) => ({ ...plan, spec: { ...plan.spec, restartPolicy } }));

/** Makes a probe run every second, and decide only after several equal outcomes. */
function counting(probe: Arbitrary<ManifestSpec>): Arbitrary<ManifestSpec> {
  const timing = { initialDelaySeconds: 0, periodSeconds: 1, timeoutSeconds: 1 };
  return together(probe, fc.constant(timing), fc.record({ failureThreshold: fc.constantFrom(2, 3, 4) }));
}

const probedMain = fc.record({
  fields: together(
    mixture(
      [2, fc.record({ livenessProbe: counting(killingProbe(0)) })],
      [1, fc.record({ startupProbe: counting(killingProbe(0)), livenessProbe: counting(killingProbe(0)) })],
    ),
    withProbability(0.4, fc.record({ readinessProbe: counting(readinessProbe) })),
  ),
  program: together(
    fc.record({ startsAfterMs: fc.constantFrom(0, 1500, 2500, 3_600_000) }),
    oneOf({ hangsAfterMs: 3000 }, { hangsAfterMs: 3000 }, { exitsAfterMs: 3000, exitCode: 1 }),
  ),
});

/**
 * Generates a pod whose container fails its probes or exits again after each restart. A new container may fail its first
 * probes, which shows whether the kubelet has kept a count or a result of the previous one.
 */
export const relapsingPod: Arbitrary<PodPlan> = fc.record({
  metadata: fc.constant({}),
  spec: together(restartPolicy, fc.constant({ terminationGracePeriodSeconds: 1 })),
  inits: fc.constant([]),
  mains: fc.tuple(probedMain),
});

function resources(requests: Arbitrary<object>): Arbitrary<object> {
  const device = withProbability(0.25, fc.record({ [DEVICE]: fc.constantFrom("1", "2") }));
  return fc.tuple(requests, device, fc.boolean()).map(([usual, devices, isGuaranteed]) => {
    const all = { ...usual, ...devices };
    return { resources: { requests: all, limits: isGuaranteed ? all : devices } };
  });
}

const hostPort = oneOf({}, {}, { protocol: "UDP" }, { hostIP: "127.0.0.1" }, { hostIP: "127.0.0.2" }).map((more) => ({
  ports: [{ containerPort: 7000, hostPort: 7000, ...more }],
}));

const priority = withProbability(
  0.5,
  oneOf(
    { priorityClassName: PRIORITY, priority: 1000 },
    { priorityClassName: PRIORITY, priority: 1000 },
    { priorityClassName: "system-cluster-critical", priority: 2_000_000_000 },
    { priorityClassName: "system-node-critical", priority: 2_000_001_000 },
  ),
);

function tolerating(...tolerations: readonly object[]): Arbitrary<object> {
  return withProbability(0.4, fc.record({ tolerations: fc.tuple(oneOf(...tolerations)) }));
}

/** Generates a small pod that competes with others for its node. */
function competingPod(
  fields: Arbitrary<object>,
  program: Arbitrary<object>,
  spec: Arbitrary<object>,
): Arbitrary<PodPlan> {
  const part = (own: object) =>
    fc.record({ fields: together(fc.constant(own), fields), program: together(program, stop) });
  const init = fc.tuple(fc.oneof(part({}), part({ restartPolicy: "Always" })));
  const grace = fc.record({ terminationGracePeriodSeconds: fc.constantFrom(0, 1, GRACE_SECONDS, GRACE_SECONDS) });
  return fc.record({
    metadata: fc.constant({}),
    spec: together(fc.record({ restartPolicy: fc.constantFrom("Always", "Never") }), grace, priority, spec),
    inits: oneIn(6, init, []),
    mains: fc.tuple(part({})),
  });
}

const oneExit = fc.record({ exitsAfterMs: fc.constantFrom(500, 2000, 6000), exitsTimes: fc.constant(1), exitCode });

/** Generates a pod of which a node may admit only one or two, or none. A critical one preempts others. */
export const demandingPod = competingPod(
  together(
    withProbability(
      0.9,
      resources(fc.record({ cpu: fc.constantFrom("1", "2", "2", "3"), memory: fc.constantFrom("16Mi", "400Mi") })),
    ),
    withProbability(0.25, hostPort),
  ),
  withProbability(0.4, oneExit),
  together(
    withProbability(0.2, fc.oneof(admission, fc.constant({ nodeSelector: NODE_LABELS }))),
    tolerating({ ...TAINT, operator: "Exists" }, { operator: "Exists" }, { ...TAINT, value: "other" }),
  ),
);

/** Generates a pod that uses so much memory that two or three of them cause an eviction. */
export const hungryPod = competingPod(
  withProbability(
    0.7,
    fc.constantFrom("16Mi", "200Mi", "320Mi").map((memory) => ({ resources: { requests: { memory } } })),
  ),
  together(fc.record({ memoryMi: fc.constantFrom(100, 200, 300, 450) }), withProbability(0.2, oneExit)),
  tolerating(
    { key: MEMORY_PRESSURE_TAINT, operator: "Exists", effect: "NoSchedule" },
    { key: MEMORY_PRESSURE_TAINT, operator: "Exists", effect: "NoExecute" },
    { key: MEMORY_PRESSURE_TAINT, operator: "Equal", value: "other" },
  ),
);

/** Returns the named pod of a plan, and the behaviours of its images. */
export function realized(name: string, plan: PodPlan): { readonly shape: PodShape; readonly images: object[] } {
  const images: object[] = [];
  const containers = (prefix: string, parts: readonly Part[]) =>
    parts.map(({ fields, program }, i) => {
      const own = i === 0 ? prefix : `${prefix}-${i + 1}`;
      const image = `${name}-${own}:v1`;
      images.push({ image, pullMs: 100, ...program });
      return { name: own, image, ...fields };
    });
  const inits = plan.inits.length > 0 && { initContainers: containers("init", plan.inits) };
  const spec = { ...plan.spec, ...inits, containers: containers("main", plan.mains) };
  return { shape: { metadata: { ...plan.metadata }, spec }, images };
}
