/** The decisions of schedulers, with what they knew, so that properties can make them again. */
import type { ClusterTypes } from "../../models/cluster/types.ts";
import { type Micros, mapEntries } from "../../models/kernel/index.ts";
import type { KubeObject, Node, Pod, Uid } from "../../models/machinery/kinds/index.ts";
import { nodesOf, type Snapshot } from "../../models/scheduler/framework/snapshot.ts";
import type { Decision, SchedulerState } from "../../models/scheduler/types.ts";
import type { Monitor } from "../../src/checkers/property.ts";
import type { ClusterContext, ClusterProcess } from "../cluster/cluster-property.ts";
import { keyOf } from "../cluster/objects.ts";
import { FedOnce, sharedByRun } from "../cluster/shared.ts";
import { type Known, labelsOf, onNode, storageOf } from "./feasible.ts";

/** In a larger cluster, the scheduler does not look at all nodes. */
export const NODES_MAX = 99;

export class Decided {
  readonly process: ClusterProcess;
  readonly decision: Decision;
  readonly state: SchedulerState;
  /** By the scheduler's own clock. */
  readonly nowUs: Micros;
  #known: Known | null = null;

  constructor(process: ClusterProcess, decision: Decision, state: SchedulerState, nowUs: Micros) {
    this.process = process;
    this.decision = decision;
    this.state = state;
    this.nowUs = nowUs;
  }

  /** A plugin has failed, so the decision says nothing about nodes. */
  get isError(): boolean {
    const { node, message } = this.decision;
    return node === "" && !/nodes? (are )?available/.test(message);
  }

  get pod(): Pod {
    return this.decision.pod.pod;
  }

  /** `default/web-x`. */
  get name(): string {
    const { namespace, name } = this.pod.metadata;
    return `${namespace}/${name}`;
  }

  /** The scheduler's view at the time. */
  get known(): Known {
    const { snapshot, nominations, pod } = this.decision;
    this.#known ??= knownFrom(this.state, snapshot, nominations, pod.id);
    return this.#known;
  }
}

/**
 * A scheduler's view: the nodes and pods of a snapshot, the other objects of its informers, and its pending writes for
 * other pods.
 *
 * @param but leaves out its writes for this pod
 */
export function knownFrom(
  state: SchedulerState,
  snapshot: Snapshot,
  nominations: Decision["nominations"],
  but: Uid,
): Known {
  const infos = nodesOf(snapshot);
  const pods = infos.flatMap((info) => info.pods.map(({ pod }) => onNode(pod, info.name)));
  return knownAmong(
    state,
    infos.map(({ node }) => node),
    pods,
    nominations,
    but,
  );
}

/** As {@link knownFrom}, with plain lists of the nodes and of the pods on them. */
export function knownAmong(
  state: SchedulerState,
  nodes: readonly Node[],
  pods: readonly Pod[],
  nominations: Decision["nominations"],
  but: Uid,
): Known {
  const written = new Map(writesOf(state, but).map((object) => [`${object.kind} ${keyOf(object)}`, object]));
  const objects = <O>(resource: string): readonly O[] =>
    informed(state, resource).map(([key, object]) => {
      const own = written.get(`${object.kind} ${key}`);
      return (own === undefined || versionOf(own) < versionOf(object) ? object : own) as unknown as O;
    });
  return {
    cluster: { nodes, pods, namespaces: labelsOf(objects("namespaces")) },
    storage: storageOf(objects),
    atStart: pods,
    nominated: new Map(mapEntries(nominations).map(([node, list]) => [node, list.map(({ pod }) => pod)])),
  };
}

/** The claims and volumes that are being written for pods. They count before the informers show them. */
export function writesOf({ bindings, waiting }: SchedulerState, but: Uid): readonly KubeObject[] {
  const cycles = [...mapEntries(bindings), ...mapEntries(waiting)];
  return cycles.flatMap(([uid, { toWrite, written }]) => (uid === but ? [] : [...toWrite, ...written]));
}

/** The resource version as a number. */
export function versionOf({ metadata }: KubeObject): number {
  return Number(metadata.resourceVersion ?? 0);
}

/** The objects of an informer, by key. */
export function informed(state: SchedulerState, resource: string): readonly (readonly [string, KubeObject])[] {
  const objects = informerObjects(state, resource);
  return objects === undefined ? [] : mapEntries(objects);
}

/** The map of an informer, which stays the same value until an object changes. */
export function informerObjects({ api }: SchedulerState, resource: string) {
  return api.informers.find(({ spec }) => spec.resource === resource)?.objects;
}

export type DecisionListener = (decided: Decided) => void;

/** Notifies listeners of the decisions of all schedulers of a run. */
export class DecisionLedger {
  readonly #listeners: DecisionListener[] = [];
  readonly #feed = new FedOnce({
    concerns: { changes: ["decision"], messages: [], notes: [] },
    onStep: (process, before, after, { now }) => {
      if (after.kind !== "scheduler" || after.lastDecision === null) return;
      if (after.lastDecision === (before as SchedulerState).lastDecision) return;
      const decided = new Decided(process, after.lastDecision, after, now);
      for (const listener of this.#listeners) listener(decided);
    },
  });

  with(own: Monitor<ClusterTypes> = {}): Monitor<ClusterTypes> {
    return this.#feed.with(own);
  }

  listen(listener: DecisionListener): void {
    this.#listeners.push(listener);
  }
}

export const decisionsOf: (context: ClusterContext) => DecisionLedger = sharedByRun(() => new DecisionLedger());

/** The evidence for a wrong decision. */
export function evidenceOf({ process, decision: { number, node, message, nominated, victims } }: Decided) {
  return {
    scheduler: process.id,
    number,
    node,
    message,
    nominated,
    victims: victims.map(({ pod }) => pod.metadata.name),
  };
}
