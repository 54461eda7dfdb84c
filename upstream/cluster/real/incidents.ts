import { setTimeout as after } from "node:timers/promises";
import { isConditionTrue } from "../../../models/machinery/conditions.ts";
import type { Node, Pod } from "../../../models/machinery/kinds/index.ts";
import { type ControlPlane, until } from "../../control-plane.ts";
import type { Nodes } from "./nodes.ts";

/** Where an incident happens. */
export interface Place {
  readonly namespace: string;
  /** Such as `deployments/web`. */
  readonly workload: string;
  readonly nodes: readonly string[];
  /** A pod of the workload. */
  readonly pod: Pod;
  /** The nodes, as they are at present. */
  readonly affectedOnes: () => readonly Node[];
}

type Course = (controlPlane: ControlPlane, nodes: Nodes, place: Place) => Promise<unknown>;

const MINUTE_MS = 60_000;

const lost: Course = async (_, nodes, place) => {
  for (const node of place.nodes) nodes.losePower(node);
};

const restarted: Course = async (_, nodes, place) => {
  for (const node of place.nodes) nodes.losePower(node);
  await after(2 * MINUTE_MS);
  for (const node of place.nodes) await nodes.restart(node);
};

const drained: Course = async (controlPlane, _, place) => {
  for (const node of place.nodes)
    await controlPlane.kubectl(["drain", node, "--ignore-daemonsets", "--delete-emptydir-data"]);
};

/** Of the only container. kubectl would take seconds to start on a busy machine. */
const newImage =
  (image: string): Course =>
  (controlPlane, _, { namespace, workload }) =>
    controlPlane.ask({
      method: "PATCH",
      path: `/apis/apps/v1/namespaces/${namespace}/${workload}`,
      headers: { "content-type": "application/json-patch+json" },
      body: JSON.stringify([{ op: "replace", path: "/spec/template/spec/containers/0/image", value: image }]),
    });

/** What `check` does to its cluster, done to a real control plane. */
export const COURSES: Readonly<Record<string, Course>> = {
  "node-lost": lost,
  "zone-lost": lost,
  "node-restarted": restarted,
  "node-drained": drained,
  "node-cut-off": async (_, nodes, place) => {
    for (const node of place.nodes) nodes.cutOff(node);
    await after(10 * MINUTE_MS);
    for (const node of place.nodes) nodes.reconnect(node);
  },
  "nodes-upgraded": async (controlPlane, nodes, place) => {
    for (const node of place.nodes) {
      const one = { ...place, nodes: [node] };
      await drained(controlPlane, nodes, one);
      await restarted(controlPlane, nodes, one);
      await controlPlane.kubectl(["uncordon", node]);
      const isReady = ({ metadata, status }: Node) =>
        metadata.name === node && isConditionTrue(status?.conditions, "Ready");
      await until(`${node} to be ready`, () => place.affectedOnes().some(isReady));
    }
  },
  "pod-killed": (controlPlane, _, { namespace, pod }) =>
    controlPlane.ask({ method: "DELETE", path: `/api/v1/namespaces/${namespace}/pods/${pod.metadata.name}` }),
  rollout: newImage("registry.example.com/new-version:2"),
  "rollout-broken": newImage("broken.example.com/new-version:2"),
};
