import { findCondition } from "../../../models/machinery/conditions.ts";
import type { Node, Pod } from "../../../models/machinery/kinds/index.ts";
import { isPodReady } from "../../../models/machinery/pods.ts";
import { type AttachedDisk, diskOnOtherNode } from "../../cluster/driver/disks.ts";
import { joinNames } from "../../narration/text.ts";
import type { TimelineEntry } from "./result.ts";

interface Seen {
  readonly ready: boolean;
  readonly deleted: boolean;
  readonly node: string;
}

/** Tells what the cluster notices and does during an incident, from what the API shows. */
export class Timeline {
  readonly #start: number;
  readonly #moments: { readonly atSeconds: number; readonly subjects: string[]; readonly verb: string }[] = [];
  #pods: ReadonlyMap<string, Seen & { readonly name: string }>;
  #nodes: ReadonlyMap<string, string>;
  #disks: readonly AttachedDisk[];
  readonly #waiting = new Set<string>();

  constructor(startMs: number, pods: readonly Pod[], nodes: readonly Node[], disks: readonly AttachedDisk[]) {
    this.#start = startMs;
    this.#disks = disks;
    this.#pods = podsSeen(pods);
    this.#nodes = nodesSeen(nodes);
  }

  add(atMs: number, subject: string, verb: string): void {
    const atSeconds = Math.round((atMs - this.#start) / 1000);
    const last = this.#moments.findLast((moment) => moment.atSeconds === atSeconds && moment.verb === verb);
    if (last === undefined) this.#moments.push({ atSeconds, subjects: [subject], verb });
    else if (!last.subjects.includes(subject)) last.subjects.push(subject);
  }

  observe(atMs: number, pods: readonly Pod[], nodes: readonly Node[], disks: readonly AttachedDisk[]): void {
    const nodesNow = nodesSeen(nodes);
    for (const [name, ready] of nodesNow)
      if (this.#nodes.get(name) !== ready)
        this.add(
          atMs,
          name,
          ready === "True" ? "ready again" : ready === "False" ? "marked NotReady" : "marked Unknown",
        );
    const podsNow = podsSeen(pods);
    for (const [uid, { name, ready, deleted, node }] of podsNow) {
      const before = this.#pods.get(uid);
      if (deleted && before?.deleted !== true) this.add(atMs, name, "deleted");
      else if (!ready && before?.ready === true) this.add(atMs, name, "not ready, out of the endpoints");
      else if (ready && before?.ready !== true) this.add(atMs, name, `ready on ${node}`);
    }
    this.#nodes = nodesNow;
    this.#pods = podsNow;
    this.#observeDisks(atMs, pods, disks);
  }

  /** A disk moves, or a pod waits for one that another node still has. */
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

  get moments(): readonly TimelineEntry[] {
    return this.#moments.map(({ atSeconds, subjects, verb }) => ({
      atSeconds,
      what: `${joinNames(subjects, 3)} ${verb}`,
    }));
  }
}

function diskOf({ claim }: AttachedDisk): string {
  return `disk ${claim.slice(claim.indexOf("/") + 1)}`;
}

function podsSeen(pods: readonly Pod[]): ReadonlyMap<string, Seen & { readonly name: string }> {
  return new Map(
    pods.map((pod) => [
      pod.metadata.uid ?? "",
      {
        name: pod.metadata.name,
        ready: isPodReady(pod),
        deleted: pod.metadata.deletionTimestamp !== undefined,
        node: pod.spec.nodeName ?? "",
      },
    ]),
  );
}

function nodesSeen(nodes: readonly Node[]): ReadonlyMap<string, string> {
  return new Map(
    nodes.map(({ metadata, status }) => [
      metadata.name,
      findCondition(status?.conditions, "Ready")?.status ?? "Unknown",
    ]),
  );
}
