/**
 * Small clusters for the scheduler's filters, scores and choice of victims. A run uses only a few aspects of scheduling,
 * but most of its pods and nodes have those, so that rare combinations of them occur often.
 */
import type { KubeObject, PersistentVolumeClaim, Pod } from "../../../../models/machinery/kinds/index.ts";
import * as keys from "../../../../models/machinery/well-known.ts";
import { merged } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { asKubeObject } from "../../cluster/system/requests.ts";
import { listOf, mixture, oneIn } from "../shared/draws.ts";
import { overlay } from "../shared/overlay.ts";
import { manifest } from "../shared/workloads.ts";
import { ago, type Component, few, fewParts, oneOf, withProbability } from "./component.ts";
import { withResources } from "./resizes.ts";
import { VOLUME_ASPECTS } from "./scheduler-volumes.ts";

/** An aspect of scheduling, as the parts that it adds to each pod and node, and its other objects. */
export interface Aspect {
  readonly pod?: Arbitrary<object>;
  readonly runningPod?: Arbitrary<object>;
  /** Completes the status of a running pod that has the parts of all aspects. */
  readonly report?: Arbitrary<(pod: ManifestSpec) => ManifestSpec>;
  readonly waitingPod?: Arbitrary<object>;
  readonly node?: Arbitrary<object>;
  readonly objects?: Arbitrary<readonly object[]>;
  /** Whether all nodes run three pods, instead of a random few. */
  readonly isDense?: true;
}

export const inSpec = (fields: Arbitrary<object>) => fields.map((spec) => ({ spec }));
export const inContainer = (fields: Arbitrary<object>) =>
  inSpec(fields.map((main) => ({ containers: [{ name: "main", ...main }] })));
const optional = (fields: Record<string, Arbitrary<unknown>>) => fc.record(fields, { requiredKeys: [] });
/** Generates a part of a field's value in half of the cases. */
const maybe = (name: string, value: Arbitrary<unknown>) => withProbability(0.5, fc.record({ [name]: value }));

const app = fc.constantFrom("a", "a", "b");
const labels = merged(fc.record({ app }), withProbability(0.4, fc.record({ tier: fc.constantFrom("x", "y") })));
export const topologyKey = fc.constantFrom(keys.HOSTNAME_LABEL, keys.ZONE_LABEL);
const weight = fc.constantFrom(1, 30, 100);

const selector = mixture(
  [6, app.map((name) => ({ matchLabels: { app: name } }))],
  [
    2,
    oneOf(
      { matchExpressions: [{ key: "app", operator: "NotIn", values: ["b"] }] },
      { matchExpressions: [{ key: "app", operator: "In", values: ["a", "b"] }] },
      { matchExpressions: [{ key: "app", operator: "Exists" }] },
      {},
    ),
  ],
);

const requests = optional({
  cpu: fc.constantFrom("0", "300m", "500m", "1"),
  memory: fc.constantFrom("0", "256Mi", "512Mi", "1Gi"),
});

const taint = fc.record({
  key: fc.constantFrom("t", "t", "u"),
  value: fc.constantFrom("1", "2"),
  effect: fc.constantFrom("NoSchedule", "NoSchedule", "NoExecute", "PreferNoSchedule"),
});

const toleration = oneOf(
  { key: "t", operator: "Exists" },
  { key: "t", operator: "Exists" },
  { key: "t", value: "1" },
  { key: "t", operator: "Exists", effect: "NoSchedule" },
  { key: "u", operator: "Exists", effect: "PreferNoSchedule" },
  { key: keys.UNSCHEDULABLE_TAINT, operator: "Exists" },
  { operator: "Exists" },
);

const nodeRequirement = oneOf(
  { matchExpressions: [{ key: keys.ZONE_LABEL, operator: "In", values: ["zone-1"] }] },
  { matchExpressions: [{ key: keys.ZONE_LABEL, operator: "NotIn", values: ["zone-1"] }] },
  { matchExpressions: [{ key: "size", operator: "Gt", values: ["1"] }] },
  { matchExpressions: [{ key: "size", operator: "Lt", values: ["3"] }] },
  { matchExpressions: [{ key: "size", operator: "DoesNotExist" }] },
  { matchFields: [{ key: "metadata.name", operator: "In", values: ["node-1"] }] },
  { matchFields: [{ key: "metadata.name", operator: "NotIn", values: ["node-2"] }] },
  { matchFields: [{ key: "metadata.name", operator: "In", values: ["node-2"] }] },
);

const nodeTerm = fewParts(nodeRequirement);

/** Generates the fields by which a term selects pods. A term without a selector selects none. */
const selection = withProbability(
  0.94,
  merged(
    fc.record({ labelSelector: selector }),
    withProbability(0.2, oneOf({ matchLabelKeys: ["tier"] }, { mismatchLabelKeys: ["tier"] })),
  ),
);

const podTerm = merged(
  fc.record({ topologyKey }),
  selection,
  withProbability(
    0.2,
    fewParts(
      oneOf(
        { namespaces: ["other"] },
        { namespaces: ["default"] },
        { namespaceSelector: {} },
        { namespaceSelector: { matchLabels: { team: "b" } } },
      ),
    ),
  ),
);

const podTerms = merged(
  maybe("requiredDuringSchedulingIgnoredDuringExecution", few(podTerm)),
  maybe("preferredDuringSchedulingIgnoredDuringExecution", few(fc.record({ weight, podAffinityTerm: podTerm }))),
);

const constraint = merged(
  fc.record({
    topologyKey: fc.oneof(topologyKey, topologyKey, fc.constant("rack")),
    maxSkew: fc.constantFrom(1, 1, 1, 2),
    labelSelector: selector,
  }),
  fc.constantFrom(
    { whenUnsatisfiable: "DoNotSchedule" },
    { whenUnsatisfiable: "DoNotSchedule" },
    { whenUnsatisfiable: "DoNotSchedule", minDomains: 3 },
    { whenUnsatisfiable: "ScheduleAnyway" },
  ),
  withProbability(0.3, oneOf({ nodeAffinityPolicy: "Ignore" })),
  withProbability(0.5, oneOf({ nodeTaintsPolicy: "Honor" })),
  withProbability(0.2, oneOf({ matchLabelKeys: ["tier"] })),
);

/** Generates the pods whose eviction a budget has granted. Their deletion may not have begun yet, or may be complete. */
const evicted = fc
  .subarray(["running-1", "running-2", "running-3", "running-4"], { minLength: 1 })
  .map((names) => ({ disruptedPods: Object.fromEntries(names.map((name) => [name, ago(1)])) }));

const allowance = merged(fc.record({ disruptionsAllowed: fc.nat(1) }), withProbability(0.5, evicted));

const budgetOf = (chosen: object, allowed: object) => ({
  apiVersion: "policy/v1",
  kind: "PodDisruptionBudget",
  spec: { selector: chosen, minAvailable: 1 },
  status: { observedGeneration: 1, ...allowed, currentHealthy: 2, desiredHealthy: 1, expectedPods: 6 },
});

const budget = fc.tuple(selector, allowance).map(([chosen, allowed]) => budgetOf(chosen, allowed));

const port = merged(
  fc.constantFrom(80, 80, 81, 82).map((hostPort) => ({ containerPort: hostPort, hostPort })),
  withProbability(0.4, oneOf({ hostIP: "10.0.0.1" }, { hostIP: "10.0.0.2" }, { protocol: "UDP" })),
);

/** The resources that no score weighs. */
const DEVICES = ["example.com/gpu", "example.com/fpga", "ephemeral-storage"];
const device = fc
  .tuple(fc.constantFrom(...DEVICES), fc.constantFrom("0", "1", "1", "1"))
  .map(([name, count]) => ({ [name]: count }));

const image = (name: string, megabytes: number) => ({ names: [name], sizeBytes: megabytes * 1_000_000 });
const imageName = fc.constantFrom("large:v1", "small:latest", "small");
const imageVolumes = few(imageName).map((all) =>
  all.map((reference, i) => ({ name: `image-${i}`, image: { reference } })),
);

/** The conditions of a node. The scheduler must ignore them, because only the taints that follow them count. */
export const NODE_CONDITIONS = ["Ready", "MemoryPressure"].flatMap((type) =>
  ["True", "False"].map((status) => ({ conditions: [{ type, status }] })),
);

const RESOURCES = {
  pod: inContainer(fc.record({ resources: fc.record({ requests }) })),
  node: fc.record({
    status: fc.record({
      allocatable: fc.record({
        cpu: fc.constantFrom("1", "2"),
        memory: fc.constantFrom("1Gi", "2Gi"),
        pods: fc.constantFrom("2", "20", "20"),
      }),
    }),
  }),
};

const initContainers = few(
  merged(fc.record({ resources: fc.record({ requests }) }), maybe("restartPolicy", fc.constant("Always"))),
).map((list) => list.map((fields, i) => ({ name: `init-${i}`, image: "app:v1", ...fields })));

const taints = fc.uniqueArray(taint, { minLength: 1, maxLength: 2, selector: ({ key }) => key });

const topologySpreadConstraints = fc.uniqueArray(constraint, {
  minLength: 1,
  maxLength: 3,
  selector: (one) => `${one.topologyKey} ${one.whenUnsatisfiable}`,
});

const nodeSelector = fewParts(oneOf({ [keys.ZONE_LABEL]: "zone-1" }, { size: "2" }));

/** Generates one of these values for a label of a node. */
const labelled = (key: string, ...values: string[]) =>
  oneOf(...values.map((value) => ({ metadata: { labels: { [key]: value } } })));

/** A sidecar. It replaces the first init container of `podResources`, so that the pod's own requests still suffice. */
const sidecar = requests.map((own) => ({
  initContainers: [{ name: "init-0", image: "app:v1", restartPolicy: "Always", resources: { requests: own } }],
}));

const SLOT = "example.com/slot";
const takingSlots = (count: Arbitrary<string>) =>
  inContainer(count.map((slots) => ({ resources: { limits: { [SLOT]: slots } } })));

/**
 * Each waiting pod needs most of a node, whose pods differ in their priorities and in whether a budget protects them.
 * Preemption then compares nodes with several victims each. Without this aspect, one victim nearly always suffices.
 */
const VICTIMS: Aspect = {
  isDense: true,
  node: oneOf({ status: { allocatable: { [SLOT]: "4" } } }),
  runningPod: fc.tuple(inSpec(fc.record({ priority: fc.nat(5) })), takingSlots(fc.constant("1"))).map(joined),
  waitingPod: takingSlots(fc.constantFrom("3", "4", "4")),
  objects: fc
    .tuple(fc.constantFrom(["a"], ["a", "b"]), fc.nat(2))
    .map(([values, disruptionsAllowed]) =>
      budgetOf({ matchExpressions: [{ key: "app", operator: "In", values }] }, { disruptionsAllowed }),
    )
    .map((one) => [{ ...one, metadata: { name: "victims" } }]),
};

export const ASPECTS: Readonly<Record<string, Aspect>> = {
  resources: RESOURCES,
  resizes: { ...RESOURCES, runningPod: withProbability(0.4, inSpec(sidecar)), report: withResources },
  podResources: {
    pod: inSpec(
      merged(
        maybe("initContainers", initContainers),
        withProbability(0.2, fc.record({ overhead: requests })),
        withProbability(0.2, oneOf({ resources: { requests: { cpu: "3", memory: "3Gi" } } })),
      ),
    ),
    node: oneOf({ status: { allocatable: { cpu: "3", memory: "4Gi" } } }, {}),
  },
  devices: {
    pod: withProbability(0.6, inContainer(fewParts(device).map((limits) => ({ resources: { limits } })))),
    node: fc
      .tuple(...DEVICES.map((name) => withProbability(0.8, oneOf({ [name]: "1" }, { [name]: "2" }))))
      .map((parts) => ({ status: { allocatable: joined(parts) } })),
  },
  ports: { pod: inContainer(maybe("ports", few(port))) },
  taints: {
    pod: inSpec(maybe("tolerations", few(toleration))),
    node: merged(
      inSpec(merged(withProbability(0.6, fc.record({ taints })), withProbability(0.1, oneOf({ unschedulable: true })))),
      maybe("status", oneOf(...NODE_CONDITIONS)),
    ),
  },
  nodeAffinity: {
    pod: inSpec(
      merged(
        withProbability(0.2, fc.record({ nodeSelector })),
        merged(
          maybe("requiredDuringSchedulingIgnoredDuringExecution", fc.record({ nodeSelectorTerms: few(nodeTerm) })),
          maybe("preferredDuringSchedulingIgnoredDuringExecution", few(fc.record({ weight, preference: nodeTerm }))),
        ).map((nodeAffinity) => ({ affinity: { nodeAffinity } })),
      ),
    ),
    node: withProbability(0.7, labelled("size", "1", "2", "3")),
  },
  podAffinity: { pod: inSpec(maybe("affinity", fc.record({ podAffinity: podTerms }))) },
  podAntiAffinity: {
    pod: inSpec(withProbability(0.7, fc.record({ affinity: fc.record({ podAntiAffinity: podTerms }) }))),
  },
  spread: {
    node: withProbability(0.8, labelled("rack", "1", "2")),
    pod: inSpec(withProbability(0.8, fc.record({ topologySpreadConstraints }))),
  },
  defaultSpread: {
    objects: few(labels).map((all) =>
      all.map((selector, i) =>
        manifest("v1", "Service", "", `service-${i}`, { spec: { selector, ports: [{ port: 80 }] } }),
      ),
    ),
  },
  namespaces: { pod: maybe("metadata", oneOf({ namespace: "other" })) },
  budgets: { objects: few(budget).map((all) => all.map((one, i) => ({ ...one, metadata: { name: `budget-${i}` } }))) },
  victims: VICTIMS,
  images: {
    pod: inContainer(maybe("image", imageName)),
    waitingPod: inSpec(withProbability(0.3, fc.record({ volumes: imageVolumes }))),
    node: fc.subarray([image("large:v1", 900), image("small:latest", 60)]).map((images) => ({ status: { images } })),
  },
  ...VOLUME_ASPECTS,
};

/** The aspects that interact with most others are drawn more often. */
const FREQUENT = ["resources", "taints", "podAntiAffinity", "spread", "spread"];
const anyAspect = fc.constantFrom(...Object.keys(ASPECTS), ...FREQUENT);

const NAMESPACES = [
  { apiVersion: "v1", kind: "Namespace", metadata: { name: "default", labels: { team: "a" } } },
  { apiVersion: "v1", kind: "Namespace", metadata: { name: "other", labels: { team: "b" } } },
];

export const NODE = {
  apiVersion: "v1",
  kind: "Node",
  status: { allocatable: { cpu: "8", memory: "16Gi", pods: "20" } },
};
const POD = { apiVersion: "v1", kind: "Pod", spec: { containers: [{ name: "main", image: "app:v1" }] } };

const zone = fc.constantFrom("zone-1", "zone-1", "zone-2", "zone-2", "zone-3", null);
const nodeName = (nodes: number) => fc.integer({ min: 1, max: nodes }).map((number) => `node-${number}`);

/** Generates the part of a pod that is being deleted, because of a preemption or for another reason. */
const terminating = fc.constantFrom("PreemptionByScheduler", "EvictionByEvictionAPI").map((reason) => ({
  metadata: { deletionTimestamp: ago(-30), deletionGracePeriodSeconds: 30 },
  status: {
    conditions: [
      { type: "Ready", status: "True" },
      { type: "DisruptionTarget", status: "True", reason },
    ],
  },
}));

/** Generates the parts of a pod that runs on a node. A few such pods are being deleted. */
function running(nodes: number): Arbitrary<object> {
  const usual = fc.record({
    spec: fc.record({ nodeName: nodeName(nodes), priority: fc.constantFrom(0, 0, 0, 1, 5, 10) }),
    status: fc.record({ phase: fc.constant("Running"), startTime: fc.constantFrom(ago(10), ago(20), ago(30)) }),
  });
  return fc.tuple(usual, withProbability(0.04, terminating)).map(joined);
}

/** Generates the parts of a pod that waits for a node. It may have been nominated to one. */
function waiting(nodes: number): Arbitrary<object> {
  return merged(
    inSpec(
      merged(
        fc.record({ priority: fc.constantFrom(0, 5, 10, 10) }),
        withProbability(0.05, oneOf({ preemptionPolicy: "Never" })),
      ),
    ),
    withProbability(
      0.2,
      nodeName(nodes).map((nominatedNodeName) => ({ status: { phase: "Pending", nominatedNodeName } })),
    ),
  );
}

function joined(parts: readonly object[]): ManifestSpec {
  return parts.reduce(overlay) as ManifestSpec;
}

/**
 * Gives each node room for only as many pods as it runs, plus its number in `spare`. Preemption and nominations matter
 * only for pods that fit nowhere, and the other aspects seldom exclude every node.
 */
function crowded(nodes: readonly ManifestSpec[], pods: readonly ManifestSpec[], spare: readonly number[]) {
  const names = pods.map((pod) => (asKubeObject(pod) as Pod).spec.nodeName);
  return nodes.map((node, i) => {
    const count = names.filter((name) => name === `node-${i + 1}`).length + spare[i]!;
    return joined([node, { status: { allocatable: { pods: String(Math.max(0, count)) } } }]);
  });
}

/** Leaves a ReadWriteOncePod claim only one running user, which avoids preemption-counts-one-user-of-a-claim. */
function withSingleUsers(objects: readonly ManifestSpec[]): readonly ManifestSpec[] {
  const exclusive = (objects as unknown as readonly PersistentVolumeClaim[])
    .filter(({ kind, spec }) => kind === "PersistentVolumeClaim" && spec.accessModes?.includes("ReadWriteOncePod"))
    .map(({ metadata }) => metadata.name);
  const used = new Set<string>();
  return objects.map((object) => {
    const { kind, spec } = asKubeObject(object) as Pod;
    if (kind !== "Pod" || spec.nodeName === undefined) return object;
    const claims = (spec.volumes ?? []).flatMap((one) => one.persistentVolumeClaim?.claimName ?? []);
    if (claims.some((name) => exclusive.includes(name) && used.has(name)))
      return joined([object, { spec: { volumes: null } }]);
    for (const name of claims) used.add(name);
    return object;
  });
}

/**
 * Keeps terminating pods, which a spread constraint does not count, from being preempted or nominated. This avoids
 * preemption-counts-terminating-pods.
 */
function sparingUncounted(objects: readonly ManifestSpec[]): readonly ManifestSpec[] {
  const hasHardConstraint = (objects as unknown as readonly Pod[])
    .flatMap(({ kind, spec }) => (kind === "Pod" && !spec.nodeName ? (spec.topologySpreadConstraints ?? []) : []))
    .some(({ whenUnsatisfiable }) => whenUnsatisfiable === "DoNotSchedule");
  return objects.map((object) => {
    const { kind, metadata, spec } = asKubeObject(object) as Pod;
    const isUncounted = kind === "Pod" && hasHardConstraint && metadata.deletionTimestamp !== undefined;
    return isUncounted ? joined([object, spec.nodeName ? { spec: { priority: 10 } } : { status: null }]) : object;
  });
}

/** Generates a cluster with these aspects. One cluster in `crowdedOneIn` has hardly any room for further pods. */
export function clusterWith(
  aspects: readonly Aspect[],
  nodeCount: number,
  { crowdedOneIn = 2, waitingMax = 5 } = {},
): Arbitrary<readonly ManifestSpec[]> {
  const spare = listOf(fc.constantFrom(-1, 0, 0, 0, 0, 1, 1), nodeCount);
  const runningParts = aspects.flatMap(({ runningPod }) => runningPod ?? []);
  const waitingParts = aspects.flatMap(({ waitingPod }) => waitingPod ?? []);
  const podParts = [labels.map((own) => ({ metadata: { labels: own } })), ...aspects.flatMap(({ pod }) => pod ?? [])];
  const named = (prefix: string) => (pods: object[][]) =>
    pods.map((parts, i) => joined([POD, { metadata: { name: `${prefix}-${i + 1}` } }, ...parts]));
  const runningPod = fc
    .tuple(fc.tuple(running(nodeCount), ...podParts, ...runningParts), ...aspects.flatMap(({ report }) => report ?? []))
    .map(([parts, ...reports]) => [reports.reduce((pod, report) => report(pod), joined([POD, ...parts]))]);
  const runningPods = aspects.some(({ isDense }) => isDense)
    ? listOf(runningPod, 3 * nodeCount).map((all) =>
        all.map((parts, i) => [...parts, { spec: { nodeName: `node-${(i % nodeCount) + 1}` } }]),
      )
    : listOf(runningPod, 1, 2 * nodeCount);
  const nodes = listOf(fc.tuple(zone, ...aspects.flatMap(({ node }) => node ?? [])), nodeCount).map((all) =>
    all.map(([inZone, ...parts], i) => {
      const name = `node-${i + 1}`;
      const metadata = { name, labels: { [keys.HOSTNAME_LABEL]: name, [keys.ZONE_LABEL]: inZone } };
      return joined([NODE, { metadata }, ...(parts as object[])]);
    }),
  );
  return fc
    .tuple(
      oneIn(crowdedOneIn, spare, null),
      nodes,
      runningPods.map(named("running")),
      listOf(fc.tuple(waiting(nodeCount), ...podParts, ...waitingParts), 2, waitingMax).map(named("waiting")),
      ...aspects.flatMap(({ objects }) => objects ?? []),
    )
    .map(([spare, drawnNodes, bound, ...others]) => [
      ...NAMESPACES,
      ...(spare === null ? drawnNodes : crowded(drawnNodes, bound, spare)),
      ...bound,
      ...(others.flat() as ManifestSpec[]),
    ])
    .map((objects) => sparingUncounted(withSingleUsers(objects)));
}

function isWaiting(object: KubeObject): boolean {
  if (object.kind !== "Pod" || object.metadata.deletionTimestamp !== undefined) return false;
  const { nodeName, schedulerName = "default-scheduler", schedulingGates = [] } = (object as Pod).spec;
  return !nodeName && schedulerName === "default-scheduler" && schedulingGates.length === 0;
}

/** Generates the names of a few aspects, and a number of nodes. */
export const clusterShape = fc.tuple(
  fc.uniqueArray(anyAspect, { minLength: 2, maxLength: 5 }),
  fc.constantFrom(1, 2, 2, 3, 3, 4),
);

/** The scheduler's first decision for each pod. Generated runs go on after it, but a written or shrunk one may not. */
export const FIRST_DECISIONS: Omit<Component, "inputs"> = {
  subject: { name: "a Pod that waits for the default scheduler", is: isWaiting },
  judgedAs: "first-decisions",
  durationMs: 50,
};
