/** Combines pods, operations, faults and settings into the scenarios of a kubelet's component runs. */
import { weighted } from "../../../../engine/generators/arbitrary.ts";
import type { Trigger } from "../../../../engine/generators/episode.ts";
import { type Arbitrary, fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { Fault } from "../../../../engine/simulator/faults.ts";
import { clusterWith } from "../../../cluster/scenario/schema.ts";
import { topologyOf } from "../../../cluster/system/process-ids.ts";
import { listOf, mixture } from "../../shared/draws.ts";
import { podRef } from "../../shared/episode.ts";
import { killsAtEachStep } from "../../shared/episodes/node-restarts.ts";
import { PRIORITY_CLASS, podOf } from "../../shared/episodes/pods.ts";
import { type Action, applying } from "../../shared/features/lifecycle/actions.ts";
import { IMAGES } from "../../shared/workloads.ts";
import { inOrder } from "../changes.ts";
import { ago, type Inputs, oneOf, withProbability } from "../component.ts";
import { type Dependency, dependency } from "./dependencies.ts";
import {
  addressBlock,
  anyTime,
  brokenStart,
  deletion,
  fault,
  kubeletRestart,
  NODE,
  nearFocus,
  nodeChange,
  type PodChange,
  podChange,
  point,
  restriction,
  type Time,
} from "./events.ts";
import {
  DEVICE,
  demandingPod,
  hungryPod,
  NODE_LABELS,
  oneShotPod,
  type PodPlan,
  realized,
  relapsingPod,
  steadyPod,
  troubledPod,
} from "./pods.ts";

/** The node has room for about 500 MiB of programs. Backoffs and timeouts are short, and heartbeats are rare. */
const BASE = clusterWith({
  nodes: 1,
  node: { memory: "1Gi" },
  nodeOverrides: [{ name: NODE, labels: NODE_LABELS, resources: { [DEVICE]: 2 } }],
  images: [{ image: IMAGES.missing, pullFails: true }],
  config: {
    client: { requestTimeoutMs: 1500, backoffMs: 200, backoffMaxMs: 1000, pingAfterMs: 6000, pingTimeoutMs: 1000 },
    kubelet: {
      leaseRenewMs: 7000,
      nodeStatusUpdateMs: 2000,
      housekeepingMs: 500,
      statusSyncMs: 1000,
      runtimeRequestTimeoutMs: 3500,
      runtimeDownMs: 3000,
      backoffMs: 1000,
      backoffMaxMs: 5000,
      imageBackoffMs: 1000,
      imageBackoffMaxMs: 5000,
      syncBackoffMs: 1000,
      evictionMs: 1000,
      pressureTransitionMs: 3000,
      systemMemoryMi: 400,
    },
  },
});

const [DEFAULT_IMAGE] = clusterWith({ images: [{ image: "" }] }).images;

function sometimes<T>(share: number, value: Arbitrary<T>): Arbitrary<T | undefined> {
  return withProbability(share, fc.record({ value })).map((part) => (part as { value?: T }).value);
}

/** A pod with its changes, and with the time of its creation unless it exists from the start. */
interface Life {
  readonly plan: PodPlan;
  readonly created?: Time | undefined;
  readonly changes: readonly (readonly [Time, PodChange])[];
}

/** The pods and faults of a run. */
interface Story {
  readonly focusMs: number;
  readonly lives: readonly Life[];
  readonly faults: readonly (readonly [Time, Pick<Trigger, "on">, (start: Trigger) => Fault])[];
  readonly ofNode?: readonly [Time, Action] | undefined;
}

function life(plan: Arbitrary<PodPlan>, time: Arbitrary<Time>, laterShare = 0): Arbitrary<Life> {
  const change = fc.tuple(time, podChange);
  const changes = fc.oneof(listOf(change, 0, 1), listOf(change, 0, 2));
  return fc.record({ plan, created: sometimes(laterShare, time), changes });
}

const earlyMs = fc.oneof(fc.nat(3000), fc.nat(3000), fc.nat(11_000));
const anyFaults = listOf(fc.tuple(anyTime, point, fault), 0, 3);
const interruptions: Arbitrary<Story["faults"]> = killsAtEachStep({ cast: topologyOf(BASE) }, 0, 0).map((kills) =>
  kills.map((kill) => [() => 0, {}, () => kill]),
);
const troubled = life(troubledPod, anyTime);
const steady = life(steadyPod, nearFocus);

/** One or two pods have trouble while they start. */
const troubledStart = fc.record({
  focusMs: earlyMs,
  lives: fc.oneof(fc.tuple(troubled), fc.tuple(troubled), fc.tuple(troubled, life(troubledPod, anyTime, 0.5))),
  faults: fc.oneof(anyFaults, anyFaults, anyFaults, interruptions),
});

/** A pod loses its sandbox during its first start. */
const lostSandbox = fc.record({
  focusMs: earlyMs,
  lives: fc.tuple(life(oneShotPod, anyTime)),
  faults: brokenStart.map((faultAt) => [[() => 0, {}, faultAt] as const]),
});

/** The container of a pod is restarted several times while it is probed. */
const repeatedRestarts = fc.record({
  focusMs: earlyMs,
  lives: fc.tuple(life(relapsingPod, anyTime)),
  faults: listOf(fc.tuple(anyTime, point, fault), 0, 1),
});

/** The kubelet restarts when its pods have run for a while, and they have trouble around that time. */
const lateRestart = fc.record({
  focusMs: fc.integer({ min: 11_500, max: 15_000 }),
  lives: listOf(steady, 1, 2),
  faults: fc
    .tuple(kubeletRestart, sometimes(0.4, fc.tuple(nearFocus, point, fault)))
    .map(([restart, other]) => [[(focusMs: number) => focusMs, {}, restart] as const, ...(other ? [other] : [])]),
});

/** Three pods use more memory than the node has. */
const memoryPressure = fc.record({
  focusMs: earlyMs,
  lives: fc.tuple(life(hungryPod, anyTime), life(hungryPod, anyTime), life(hungryPod, anyTime, 0.5)),
  faults: listOf(fc.tuple(anyTime, point, fault), 0, 1),
});

/** Pods arrive at a full node while the first one may be stopping. A restarted kubelet admits all of them again. */
const fullNode = fc.record({
  focusMs: fc.integer({ min: 1500, max: 8000 }),
  lives: fc.tuple(
    fc.oneof(
      life(demandingPod, anyTime),
      fc.record({ plan: demandingPod, changes: fc.tuple(fc.tuple(nearFocus, deletion)) }),
    ),
    life(demandingPod, nearFocus, 0.5),
    life(demandingPod, nearFocus, 0.9),
  ),
  faults: fc
    .tuple(listOf(fc.tuple(nearFocus, point, fault), 0, 1), sometimes(0.6, kubeletRestart))
    .map(([others, restart]) => [...others, ...(restart ? [[() => 13_000, {}, restart] as const] : [])]),
  ofNode: sometimes(0.4, fc.tuple(nearFocus, restriction)),
});

const story: Arbitrary<Story> = mixture(
  [4, troubledStart],
  [4, lateRestart],
  [2, fullNode],
  [2, lostSandbox],
  [1, repeatedRestarts],
  [1, memoryPressure],
);

const settings = fc.record({
  runtime: weighted([3, "containerd"], [2, "docker"], [1, "rkt"]),
  liveRestore: fc.boolean(),
  pods: weighted([7, 110], [1, 2]),
  calls: withProbability(0.3, oneOf({ createMs: 300, startMs: 300 }, { sandboxMs: 1500 }, { startMs: 1500 })),
  kubelet: withProbability(
    0.3,
    oneOf(
      { backoffMs: 300, backoffMaxMs: 2000 },
      { backoffMs: 4000 },
      { relistMs: 5000, nodeStatusReportMs: 7000 },
      { nodeStatusUpdateMs: 4000 },
    ),
  ),
});

/** Generates the objects, operations, faults and settings of a run. */
export const kubeletInputs: Arbitrary<Inputs> = fc
  .record({
    story,
    needed: sometimes(0.25, fc.tuple(anyTime, dependency)),
    other: sometimes(0.1, fc.tuple(anyTime, nodeChange)),
    block: sometimes(0.08, fc.tuple(fc.integer({ min: 100, max: 3000 }), addressBlock)),
    settings,
  })
  .map(({ story: { focusMs, lives, faults, ofNode }, needed, other, block, settings }) => {
    const { calls, kubelet, pods, ...runtime } = settings;
    const parts = lives.map((life, i) =>
      partsOf(i, i === 0 && needed ? { ...life, plan: withDependency(life.plan, needed[1]) } : life, focusMs),
    );
    const others = [needed && ([needed[0], needed[1].change] as const), ofNode, other].flatMap((one) =>
      one ? [[one[0](focusMs), one[1]] as const] : [],
    );
    const config = {
      ...BASE.config,
      // The kubelet waits for volumes and addresses only in a cluster with these controllers. Operations do their work.
      controllers: { ...(needed && { "persistentvolume-attach-detach": {} }), ...(block && { "node-ipam": {} }) },
      kubelet: { ...BASE.config.kubelet, ...kubelet },
      runtime: { ...BASE.config.runtime, ...calls },
    };
    const images = [...BASE.images, ...parts.flatMap((part) => part.images)];
    const classes = lives.length > 2 ? [PRIORITY_CLASS] : [];
    return {
      objects: [...parts.flatMap((part) => part.objects), ...(needed?.[1].objects ?? []), ...classes],
      workload: inOrder([...parts.flatMap((part) => part.actions), ...others, ...(block ? [block] : [])]),
      faults: faults.map(([at, on, faultAt]) => faultAt({ atMs: at(focusMs), ...on })),
      system: { ...BASE, ...runtime, node: { ...BASE.node, pods }, images, config },
    };
  });

/** Returns the object, the images and the timed actions of the pod with this index. */
function partsOf(index: number, { plan, created, changes }: Life, focusMs: number) {
  const name = `pod-${index + 1}`;
  const { shape, images } = realized(name, plan);
  const pod = podOf(name, NODE, shape);
  const createdMs = created?.(focusMs) ?? 0;
  const ref = podRef(name);
  const later = changes.map(([at, change]) => [Math.max(createdMs, at(focusMs)), change(pod, ref)] as const);
  // The order of creation differs from that of the names, and a pod is older than its start.
  const metadata = { ...shape.metadata, creationTimestamp: ago(2 + index) };
  return {
    objects: created === undefined ? [podOf(name, NODE, { ...shape, metadata })] : [],
    actions: created === undefined ? later : [[createdMs, applying(pod)] as const, ...later],
    images: images.map((one) => ({ ...DEFAULT_IMAGE!, ...one })),
  };
}

function withDependency(plan: PodPlan, { pod, container }: Dependency): PodPlan {
  const mains = plan.mains.map((one, i) => (i === 0 ? { ...one, fields: { ...one.fields, ...container } } : one));
  return { ...plan, spec: { ...plan.spec, ...pod }, mains };
}
