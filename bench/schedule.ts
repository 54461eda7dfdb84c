import type { Node, Pod } from "../models/machinery/kinds/index.ts";
import { HOSTNAME_LABEL, ZONE_LABEL } from "../models/machinery/well-known.ts";
import { schedulePod, USUAL } from "../models/scheduler/framework/cycle.ts";
import { listersOf } from "../models/scheduler/framework/listers.ts";
import { podInfoOf } from "../models/scheduler/framework/pod-info.ts";
import { snapshotOf, withPod } from "../models/scheduler/framework/snapshot.ts";
import { defaultProfile } from "../models/scheduler/plugins/index.ts";
import type { Figure } from "./figures.ts";

const ZONES = 3;
const APPS = 100;

export function scheduleRates(): readonly Figure[] {
  schedulePods(500, 2_000);
  return [500, 5_000].map((nodes) => schedulePods(nodes, 10_000));
}

/** Places pods in turn. A third are plain, a third spread over zones and hosts, a third avoid each other's hosts. */
function schedulePods(nodes: number, pods: number): Figure {
  const existing = 2 * nodes;
  const profile = defaultProfile();
  const listers = listersOf([]);
  const there = Array.from({ length: existing }, (_, i) => podOf(`existing-${i}`, i, `node-${(i * 7919) % nodes}`));
  const pending = Array.from({ length: pods }, (_, i) => podOf(`pod-${i}`, i, null));
  let snapshot = snapshotOf(
    Array.from({ length: nodes }, (_, i) => nodeOf(i)),
    there,
  );
  let start = 0;
  let bound = 0;
  let scored = 0;
  const from = performance.now();
  for (const [i, one] of pending.entries()) {
    const pod = podInfoOf(one);
    const result = schedulePod(profile, listers, snapshot, pod, { ...USUAL, start, tieBreak: i });
    start = result.nextStart;
    snapshot = result.snapshot;
    if (result.node === null) continue;
    bound++;
    scored += result.filtered!.feasible.length;
    snapshot = withPod(snapshot, pod, result.node.name);
  }
  const seconds = (performance.now() - from) / 1000;
  const note = `${bound} bound, ${existing} pods there before, ${Math.round(scored / pods)} nodes scored a pod`;
  return { name: `schedule on ${nodes}`, value: pods / seconds, unit: "pods/s", note };
}

function nodeOf(index: number): Node {
  const name = `node-${index}`;
  const amounts = { cpu: "32", memory: "64Gi", pods: "110" };
  return {
    apiVersion: "v1",
    kind: "Node",
    metadata: {
      name,
      labels: { [HOSTNAME_LABEL]: name, [ZONE_LABEL]: `zone-${index % ZONES}` },
    },
    status: { capacity: amounts, allocatable: amounts },
  };
}

function podOf(name: string, index: number, nodeName: string | null): Pod {
  const app = `app-${index % APPS}`;
  const labels = { app };
  const labelSelector = { matchLabels: labels };
  const spec: Pod["spec"] = {
    containers: [
      { name: "c", image: "registry.k8s.io/pause:3.10.1", resources: { requests: { cpu: "100m", memory: "128Mi" } } },
    ],
    ...(nodeName !== null && { nodeName }),
  };
  const special: readonly Partial<Pod["spec"]>[] = [
    {},
    {
      topologySpreadConstraints: [
        { maxSkew: 5, topologyKey: ZONE_LABEL, whenUnsatisfiable: "DoNotSchedule", labelSelector },
        { maxSkew: 3, topologyKey: HOSTNAME_LABEL, whenUnsatisfiable: "ScheduleAnyway", labelSelector },
      ],
    },
    {
      affinity: {
        podAntiAffinity: {
          requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: HOSTNAME_LABEL, labelSelector }],
        },
      },
    },
  ];
  const kind = Math.floor(index / APPS) % special.length;
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace: "default", uid: `uid-${name}`, labels },
    spec: { ...spec, ...special[nodeName === null ? kind : index % 3 === 2 ? 2 : 0] },
  };
}
