import type { NodeSummary, ObservedStatus, PodSummary, ProcessSummary } from "../cluster/driver/health.ts";
import { type Tone, toneOfShare } from "../cluster/driver/status.ts";
import type { FeedEvent } from "./protocol.ts";

interface Known {
  readonly pod: PodSummary;
  readonly node: string;
}

/** Describes in words the changes between two successive summaries of a cluster. */
export class StatusChangeNarrator {
  #pods: ReadonlyMap<string, Known> = new Map();
  #nodes: ReadonlyMap<string, NodeSummary> = new Map();
  #services: ReadonlyMap<string, number> = new Map();
  #leaders: readonly string[] = [];

  /** Tells which processes of the control plane have become leaders, or have stopped leading while they run. */
  compareLeaders(atMs: number, masters: readonly ProcessSummary[]): readonly FeedEvent[] {
    const changed = masters.filter(({ id, isUp, isLeader }) => isUp && isLeader !== this.#leaders.includes(id));
    this.#leaders = masters.filter(({ isLeader }) => isLeader).map(({ id }) => id);
    return changed.map(({ id: who, isLeader }) =>
      isLeader
        ? { atMs, who, what: "becomes the leader", tone: "good" }
        : { atMs, who, what: "no longer leads", tone: "part" },
    );
  }

  compare(atMs: number, { nodes, waiting, services }: ObservedStatus): readonly FeedEvent[] {
    const news: FeedEvent[] = [];
    const tell = (who: string, what: string, tone: Tone) => void news.push({ atMs, who, what, tone });
    for (const node of nodes) {
      const before = this.#nodes.get(node.name);
      if (before === undefined) tell(node.name, "has joined", node.tone);
      else if (before.status !== node.status) tell(node.name, `is ${node.status}`, node.tone);
      if ((before?.isCordoned ?? false) !== node.isCordoned)
        tell(node.name, node.isCordoned ? "takes no new pods" : "takes new pods again", "part");
    }
    const pods = new Map<string, Known>();
    for (const { name, pods: own } of nodes) for (const pod of own) pods.set(pod.uid, { pod, node: name });
    for (const pod of waiting) pods.set(pod.uid, { pod, node: "" });
    for (const [uid, now] of pods) {
      const what = changeOf(this.#pods.get(uid) ?? null, now);
      if (what !== null) tell(nameOf(now.pod), what, now.pod.tone);
    }
    for (const [uid, { pod }] of this.#pods) if (!pods.has(uid)) tell(nameOf(pod), "is gone", "leaving");
    for (const { namespace, name, share } of services) {
      const before = this.#services.get(`${namespace}/${name}`) ?? 0;
      if (before === share) continue;
      const part = `answers ${Math.round(share * 100)} % of requests`;
      const what = share >= 1 ? "answers" : share > 0 ? part : "gives no answer";
      tell(`service ${nameOf({ namespace, name })}`, what, toneOfShare(share));
    }
    this.#pods = pods;
    this.#nodes = new Map(nodes.map((node) => [node.name, node]));
    this.#services = new Map(services.map(({ namespace, name, share }) => [`${namespace}/${name}`, share]));
    return news;
  }
}

function changeOf(before: Known | null, { pod, node }: Known): string | null {
  if (before === null) return node === "" ? "is created" : `is created on ${node}`;
  if (before.node !== node) return `goes to ${node}`;
  const { ready, status } = before.pod;
  if (pod.isUnnoticed && status !== pod.status) return `is ${pod.status}, and the API still says Running`;
  if (ready === pod.ready && status === pod.status) return null;
  return status === pod.status ? `${pod.ready} ready` : `${pod.status}, ${pod.ready} ready`;
}

function nameOf({ namespace, name }: Pick<PodSummary, "namespace" | "name">): string {
  return namespace === "default" ? name : `${namespace}/${name}`;
}
