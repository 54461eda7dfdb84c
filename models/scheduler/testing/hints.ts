import type { KubeObject, Node, Pod, PodSpec, StringMap } from "../../machinery/kinds/index.ts";
import { listersOf } from "../framework/listers.ts";
import { interestsIn } from "../hints/index.ts";
import type { ClusterEvent } from "../types.ts";

/** Whether a plugin's queueing hint says that a change may help a pod that the plugin has rejected. */
export function helps(
  plugin: string,
  event: string,
  [pod, old, object]: Change,
  known: readonly KubeObject[] = [],
): boolean {
  const [resource, action] = event.split("/");
  const interests = interestsIn({ resource, action } as ClusterEvent).filter((one) => one.plugin === plugin);
  if (interests.length === 0) throw new Error(`${plugin} has not registered for ${event}`);
  return interests.some(({ hint }) => hint === null || hint(pod, old, object, listersOf(known)));
}

type Change = readonly [pod: Pod, old: KubeObject | null, object: KubeObject | null];
export type Row = readonly [name: string, event: string, change: Change, helps: boolean];

export interface PodWords {
  readonly name?: string;
  readonly namespace?: string;
  readonly labels?: StringMap;
  readonly on?: string;
  readonly spec?: Partial<PodSpec> | Record<string, unknown>;
}

export function pod({ name = "p", namespace = "default", labels = {}, on, spec = {} }: PodWords = {}): Pod {
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace, uid: name, labels },
    spec: { containers: [{ name: "c" }], ...(on !== undefined && { nodeName: on }), ...spec },
  } as Pod;
}

/** Creates a test pod, other than the one being scheduled, that is bound to a node. */
export const running = (labels: StringMap = {}, spec: PodWords["spec"] = {}): Pod =>
  pod({ name: "o", on: "n", labels, spec });
/** Creates a test pod, other than the one being scheduled, that has no node. */
export const waiting = (labels: StringMap = {}): Pod => pod({ name: "o", labels });

export function node(labels: StringMap = {}, spec: Record<string, unknown> = {}): Node {
  return { apiVersion: "v1", kind: "Node", metadata: { name: "n", labels }, spec } as Node;
}
