import { findCondition } from "../../../models/machinery/conditions.ts";
import type { KubeObject, Node, Pod } from "../../../models/machinery/kinds/index.ts";
import { isDeleting } from "../../../models/machinery/meta.ts";
import { isPodReady } from "../../../models/machinery/pods.ts";
import { joinNames } from "../../engine/narration/text.ts";
import { type AttachedDisk, diskOnOtherNode } from "../cluster/driver/disks.ts";
import type { TimelineEntry } from "./result.ts";

/** Builds the timeline of an incident: what the cluster notices and does, as visible through the API. */
export class Timeline {
  readonly #start: number;
  readonly #moments: { readonly atSeconds: number; readonly subjects: string[]; readonly verb: string }[] = [];
  #pods: ReadonlyMap<string | undefined, Pod>;
  #nodes: ReadonlyMap<string | undefined, Node>;
  #disks: readonly AttachedDisk[];
  readonly #waiting = new Set<string>();

  constructor(startMs: number, pods: readonly Pod[], nodes: readonly Node[], disks: readonly AttachedDisk[]) {
    this.#start = startMs;
    this.#disks = disks;
    this.#pods = byUid(pods);
    this.#nodes = byUid(nodes);
  }

  add(atMs: number, subject: string, verb: string): void {
    const atSeconds = Math.round((atMs - this.#start) / 1000);
    const last = this.#moments.findLast((moment) => moment.atSeconds === atSeconds && moment.verb === verb);
    if (last === undefined) this.#moments.push({ atSeconds, subjects: [subject], verb });
    else if (!last.subjects.includes(subject)) last.subjects.push(subject);
  }

  observe(atMs: number, pods: readonly Pod[], nodes: readonly Node[], disks: readonly AttachedDisk[]): void {
    for (const node of nodes) {
      const before = this.#nodes.get(node.metadata.uid);
      if (before === undefined || readinessOf(before) !== readinessOf(node))
        this.add(atMs, node.metadata.name, readinessOf(node));
    }
    for (const pod of pods) {
      const { uid, name } = pod.metadata;
      const before = this.#pods.get(uid);
      if (before === pod) continue;
      const isReady = isPodReady(pod);
      const wasReady = before !== undefined && isPodReady(before);
      if (isDeleting(pod) && (before === undefined || !isDeleting(before)))
        this.add(atMs, name, isPreempted(pod) ? "preempted by a pod of higher priority" : "deleted");
      else if (isReady !== wasReady)
        this.add(atMs, name, isReady ? `ready on ${pod.spec.nodeName ?? ""}` : "not ready, out of the endpoints");
    }
    this.#nodes = byUid(nodes);
    this.#pods = byUid(pods);
    this.#observeDisks(atMs, pods, disks);
  }

  /**
   * Adds a timeline entry when a volume is attached or detached, or when a pod waits for a volume that is still
   * attached to another node.
   */
  #observeDisks(atMs: number, pods: readonly Pod[], disks: readonly AttachedDisk[]): void {
    const has = (list: readonly AttachedDisk[], { claim, node }: AttachedDisk) =>
      list.some((one) => one.claim === claim && one.node === node);
    for (const disk of this.#disks) if (!has(disks, disk)) this.add(atMs, diskOf(disk), `detached from ${disk.node}`);
    for (const disk of disks) if (!has(this.#disks, disk)) this.add(atMs, diskOf(disk), `attached to ${disk.node}`);
    this.#disks = disks;
    if (disks.length === 0) return;
    for (const pod of pods) {
      const { uid = "", name, deletionTimestamp } = pod.metadata;
      if (this.#waiting.has(uid) || deletionTimestamp !== undefined) continue;
      const elsewhere = diskOnOtherNode(pod, disks);
      if (elsewhere === null || isPodReady(pod)) continue;
      this.#waiting.add(uid);
      this.add(atMs, name, `waits, because ${elsewhere.node} still has its disk`);
    }
  }

  get length(): number {
    return this.#moments.length;
  }

  get moments(): readonly TimelineEntry[] {
    return this.#moments.map(({ atSeconds, subjects, verb }) => ({
      atSeconds,
      what: `${joinNames(subjects, 3)} ${verb}`,
    }));
  }
}

export function isPreempted({ status }: Pod): boolean {
  return findCondition(status?.conditions, "DisruptionTarget")?.reason === "PreemptionByScheduler";
}

function diskOf({ claim, isShared }: AttachedDisk): string {
  return `${isShared ? "shared volume" : "disk"} ${claim.slice(claim.indexOf("/") + 1)}`;
}

function byUid<O extends KubeObject>(objects: readonly O[]): ReadonlyMap<string | undefined, O> {
  return new Map(objects.map((object) => [object.metadata.uid, object]));
}

function readinessOf({ status }: Node): string {
  const ready = findCondition(status?.conditions, "Ready")?.status;
  return ready === "True" ? "ready again" : ready === "False" ? "marked NotReady" : "marked Unknown";
}
