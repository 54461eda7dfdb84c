/** Generates the operations and faults of a kubelet's component run. */
import { weighted } from "../../../../engine/generators/arbitrary.ts";
import { onSend, outage, type Trigger } from "../../../../engine/generators/episode.ts";
import { type Arbitrary, fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { Fault } from "../../../../engine/simulator/faults.ts";
import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import { mixture, rarely } from "../../shared/draws.ts";
import { nodeRef, type ObjectRef, objectRef } from "../../shared/episode.ts";
import { midWork } from "../../shared/episodes/node-restarts.ts";
import { OTHER_CONDITION, otherField } from "../../shared/episodes/pods.ts";
import { type Action, applying, deleting, HOLD, patching, reporting } from "../../shared/features/lifecycle/actions.ts";
import { IMAGES } from "../../shared/workloads.ts";
import { GATE, NODE_LABELS, TAINT } from "./pods.ts";

export const NODE = "node-1";
export const KUBELET = "kubelet-1";
export const RUNTIME = "runtime-1";

/** Returns the time of an event, given the focus of its run: a moment around which events coincide. */
export type Time = (focusMs: number) => number;

export const nearFocus: Arbitrary<Time> = fc
  .constantFrom(-1500, -200, 0, 0, 50, 600, 2000, 3500)
  .map((ms) => (focusMs) => Math.max(0, focusMs + ms));

export const anyTime: Arbitrary<Time> = fc.oneof(
  nearFocus,
  nearFocus,
  fc.nat(16_000).map((ms) => () => ms),
);

function followedBy(first: Action, gapMs: number, second: Action): Action {
  return (atMs) => [...first(atMs), ...second(atMs + gapMs)];
}

/** A change of a pod, given its manifest. */
export type PodChange = (pod: ManifestSpec, ref: ObjectRef) => Action;

const seconds = fc.integer({ min: 1, max: 6 });
const gapMs = fc.constantFrom(1, 400, 1500);

export const deletion: Arbitrary<PodChange> = fc
  .constantFrom({}, {}, { gracePeriodSeconds: 0 }, { gracePeriodSeconds: 1 }, { gracePeriodSeconds: 5 })
  .map((options) => (_, ref) => deleting(ref, options));

const secondDeletion = fc.tuple(gapMs, fc.nat(6)).map(
  ([ms, gracePeriodSeconds]): PodChange =>
    (_, ref) =>
      followedBy(deleting(ref, { gracePeriodSeconds: 5 }), ms, deleting(ref, { gracePeriodSeconds })),
);

/** A finalizer keeps the pod in the API after its containers have stopped. */
const heldDeletion = fc.constant<PodChange>((_, ref) =>
  followedBy(patching(ref, { metadata: { finalizers: [HOLD] } }), 0, deleting(ref)),
);

/** Another pod takes the name while the containers of this one still stop. */
const replacement: Arbitrary<PodChange> = gapMs.map(
  (ms) => (pod, ref) => followedBy(deleting(ref, { gracePeriodSeconds: 0 }), ms, applying(pod)),
);

const newImage = fc.tuple(fc.nat(5), weighted([5, IMAGES.v2], [1, IMAGES.missing])).map(
  ([choice, image]): PodChange =>
    (pod, ref) => {
      const spec = pod["spec"] as Record<string, readonly { name: string }[] | undefined>;
      const places = ["containers", "initContainers"].flatMap((list) =>
        (spec[list] ?? []).map(({ name }) => ({ [list]: [{ name, image }] })),
      );
      return patching(ref, { spec: places[choice % places.length] }, { type: "strategic" });
    },
);

const deadline: Arbitrary<PodChange> = seconds.map(
  (activeDeadlineSeconds) => (_, ref) => patching(ref, { spec: { activeDeadlineSeconds } }),
);

/** A controller or a person writes the pod's status. */
const foreignStatus: Arbitrary<PodChange> = fc
  .oneof(
    otherField,
    fc.constantFrom(
      OTHER_CONDITION,
      { conditions: [{ type: "Ready", status: "False" }] },
      { conditions: [{ type: GATE, status: "True" }] },
      { conditions: [{ type: GATE, status: "True" }] },
    ),
  )
  .map((status) => (_, ref) => patching(ref, { status }, { type: "strategic", subresource: "status" }));

const anyChange: Arbitrary<PodChange> = mixture(
  [3, deletion],
  [4, newImage],
  [3, foreignStatus],
  [1, secondDeletion],
  [1, heldDeletion],
  [1, replacement],
  [1, deadline],
);

const NODE_REF = nodeRef(NODE);
const [POOL] = Object.keys(NODE_LABELS);

/** Generates a change of the Node after which it admits fewer pods. */
export const restriction: Arbitrary<Action> = fc.constantFrom(
  patching(NODE_REF, { spec: { taints: [TAINT] } }),
  patching(NODE_REF, { metadata: { labels: { [POOL!]: "b" } } }),
);

/** Generates a change of the Node or its lease by a controller or a person. */
export const nodeChange: Arbitrary<Action> = fc.constantFrom(
  reporting(NODE_REF, { conditions: [{ type: "Ready", status: "Unknown", reason: "NodeStatusUnknown" }] }),
  deleting(objectRef("leases", "kube-node-lease", NODE)),
  deleting(NODE_REF),
);

/** Generates the assignment of a block of pod addresses to the node. The small block soon reuses an address. */
export const addressBlock: Arbitrary<Action> = fc
  .constantFrom("10.244.0.0/24", "10.244.0.0/29")
  .map((podCIDR) => patching(NODE_REF, { spec: { podCIDR, podCIDRs: [podCIDR] } }));

const STATUS_WRITE = "apiCall patch pods/status";

/** Generates a step of the kubelet, after or before which a fault or an operation begins. */
const step = fc.oneof(
  midWork(KUBELET),
  fc
    .tuple(
      fc.constantFrom(
        ...["runPodSandbox", "pullImage", "createContainer", "startContainer", "startContainer"].map(criCall),
        ...["stopContainer", "stopPodSandbox", "removeContainer"].map(criCall),
        STATUS_WRITE,
      ),
      weighted([3, 1], [2, 2], [1, 3]),
      fc.constantFrom("before", "after"),
    )
    .map(([call, nth, edge]) => onSend(KUBELET, call, nth, edge)),
);

function criCall(name: string): string {
  return `criCall ${name}`;
}

export const point: Arbitrary<Pick<ClusterOperation, "on">> = rarely(3, fc.record({ on: step }));

/** Generates a change of a pod. A single operation may wait for a step of the kubelet. */
export const podChange: Arbitrary<PodChange> = fc
  .tuple(anyChange, point)
  .map(([change, on]) => (pod, ref) => (atMs) => {
    const operations = change(pod, ref)(atMs);
    return operations.length === 1 ? [{ ...operations[0]!, ...on }] : operations;
  });

const durationMs = fc.constantFrom(50, 500, 2000, 4000);

function outageOf(kind: Parameters<typeof outage>[0], target: string) {
  return durationMs.map((ms) => (start: Trigger) => outage(kind, start, target, ms));
}

export const kubeletRestart = outageOf("kill", KUBELET);

/**
 * Generates a reboot, or a restart of the runtime, at a step of a pod's first start. The pod may lose its sandbox when
 * it has no container yet, one that has not started, or one that runs.
 */
export const brokenStart: Arbitrary<(start: Trigger) => Fault> = fc
  .tuple(
    fc.oneof(outageOf("crash", NODE), outageOf("crash", NODE), outageOf("kill", RUNTIME)),
    weighted([4, "pullImage"], [1, "createContainer"], [1, "startContainer"]),
    fc.constantFrom("before", "after"),
  )
  .map(
    ([stop, call, edge]) =>
      (start) =>
        stop({ atMs: start.atMs, on: onSend(KUBELET, criCall(call), 1, edge) }),
  );

/** The network fails just when the kubelet writes a status, so that the request or its answer is lost. */
const lostStatus = fc.tuple(outageOf("partition", KUBELET), fc.constantFrom("before", "after")).map(
  ([cut, edge]) =>
    (start: Trigger) =>
      cut({ atMs: start.atMs, on: onSend(KUBELET, STATUS_WRITE, 1, edge) }),
);

export const fault: Arbitrary<(start: Trigger) => Fault> = mixture(
  [6, kubeletRestart],
  [3, outageOf("kill", RUNTIME)],
  [3, outageOf("crash", NODE)],
  [2, outageOf("partition", KUBELET)],
  [2, lostStatus],
  [1, outageOf("pause", RUNTIME)],
  [1, outageOf("pause", KUBELET)],
  [
    1,
    fc
      .constantFrom(-3000, 3000)
      .map((byMs) => (start: Trigger) => ({ kind: "clockJump", ...start, target: NODE, byMs }) as const),
  ],
);
