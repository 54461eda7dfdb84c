import type { ClusterTypes } from "../../../models/cluster/types.ts";
import type { RequestId } from "../../../models/kernel/index.ts";
import type { KubectlResponse } from "../../../models/kubectl/index.ts";
import { ATTACHMENTS } from "../../../models/machinery/attachments.ts";
import { isConditionTrue } from "../../../models/machinery/conditions.ts";
import type { KubeObject, Node, Pod } from "../../../models/machinery/kinds/index.ts";
import type { Cluster, KubectlCommand } from "../../cluster/index.ts";
import { FaultInjector } from "../../simulator/faults.ts";
import type { Observer, ProcessView } from "../../simulator/system.ts";

/** A cluster to which something is done: its nodes lose power or network, and people use kubectl. */
export class Trial {
  readonly cluster: Cluster;
  /** Nodes without power or network. */
  readonly lost = new Set<string>();
  /** How often something has changed that a look at the cluster would show, as far as {@link runToChange} has seen. */
  changes = 0;
  /** The proxies whose rules are looked at: all of a small cluster, some in each part of a large one. */
  readonly proxies: ReadonlySet<string>;
  readonly #watching: readonly Observer<ClusterTypes>[];
  readonly #resting: readonly Observer<ClusterTypes>[];
  readonly #answers = new Map<RequestId, KubectlResponse>();

  constructor(cluster: Cluster) {
    this.cluster = cluster;
    const onReply = (_: ProcessView<ClusterTypes>, id: RequestId, response: ClusterTypes["response"]) => {
      this.#answers.set(id, response as KubectlResponse);
    };
    const { world } = cluster;
    this.proxies = sampleProxies(world.processes);
    const onStep: Observer<ClusterTypes>["onStep"] = (process, before, after) => {
      if (after.kind === "proxy" ? !this.proxies.has(process.id) : !affectsAvailability(before, after)) return;
      this.changes++;
      world.stopped = true;
    };
    // Steps are only watched by `runToChange`.
    this.#watching = [{ onReply }, { concerns: { changes: ["caches", "kernel", "containers"] }, onStep }];
    this.#resting = [{ onReply }];
    world.observe(this.#resting);
  }

  /** Lets time pass until pods, endpoints, rules of proxies or containers change, but not longer than this. */
  runToChange(msMax: number): void {
    const { world } = this.cluster;
    world.observe(this.#watching);
    this.run(msMax);
    world.stopped = false;
    world.observe(this.#resting);
  }

  /** A trial that goes on from here, and leaves this one as it is. */
  copy(): Trial {
    return new Trial(this.cluster.copy());
  }

  get nowMs(): number {
    return this.cluster.nowMs;
  }

  get world(): Cluster["world"] {
    return this.cluster.world;
  }

  run(ms: number): void {
    this.cluster.run(ms);
  }

  /** Returns a function that gives the answer of kubectl, or null before there is one. */
  kubectl(command: KubectlCommand): () => KubectlResponse | null {
    const id = this.cluster.kubectl(command);
    return () => this.#answers.get(id) ?? null;
  }

  objects<O extends KubeObject>(resource: string): readonly O[] {
    return this.cluster.objects<O>(resource);
  }

  get pods(): readonly Pod[] {
    return this.objects<Pod>("pods");
  }

  get nodes(): readonly Node[] {
    return this.objects<Node>("nodes");
  }

  losePower(host: string): void {
    this.changes++;
    this.lost.add(host);
    const { world } = this.cluster;
    const process = world.processes.find((one) => one.host === host);
    if (process !== undefined) world.losePower(process.id, false);
  }

  powerOn(host: string): void {
    this.changes++;
    const { world } = this.cluster;
    for (const { id } of world.processes.filter((one) => one.host === host)) world.boot(id);
    this.lost.delete(host);
  }

  /** Cuts the network of a node for a time. */
  cutOff(host: string, durationMs: number): void {
    this.changes++;
    this.lost.add(host);
    const { world } = this.cluster;
    const cut = { kind: "partition", atMs: this.nowMs, durationMs, side: [host], direction: "both" } as const;
    new FaultInjector(world).schedule([cut]);
    world.schedule(world.now + durationMs * 1000, () => {
      this.changes++;
      this.lost.delete(host);
    });
  }
}

const PROXIES_MAX = 8;

/** All proxies of a small cluster, some in each part of a large one. */
export function sampleProxies(
  processes: readonly Pick<ProcessView<ClusterTypes>, "id" | "config">[],
): ReadonlySet<string> {
  const all = processes.filter(({ config }) => config.kind === "proxy").map(({ id }) => id);
  const step = Math.ceil(all.length / PROXIES_MAX);
  // Nodes are often in three zones in turn, and all three should have some.
  const apart = step % 3 === 0 ? step + 1 : step;
  return new Set(all.filter((_, i) => i % apart === 0));
}

const WATCHED: readonly string[] = ["pods", "nodes", "endpointslices", ATTACHMENTS];

/** Whether a step changes what requests meet, or what the API says of pods and nodes. */
export function affectsAvailability(before: ClusterTypes["state"], after: ClusterTypes["state"]): boolean {
  if (after.kind !== "apiServer" || before.kind !== "apiServer") return true;
  return after.caches.some(
    ({ resource, objects }, i) => WATCHED.includes(resource) && objects !== before.caches[i]?.objects,
  );
}

export function isNodeReady({ status }: Node): boolean {
  return isConditionTrue(status?.conditions, "Ready");
}
