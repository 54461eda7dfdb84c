import type { RequestId } from "../../../models/kernel/index.ts";
import type { KubectlResponse } from "../../../models/kubectl/index.ts";
import type { KubeObject, Node, Pod } from "../../../models/machinery/kinds/index.ts";
import { msToUs } from "../../raft-suites/members/raft-config.ts";
import type { Cluster, InjectedFault } from "../cluster/driver/cluster.ts";
import type { ObjectName } from "../cluster/driver/names.ts";
import type { KubectlCommand } from "../cluster/system/requests.ts";

/**
 * The cluster interface for incident scripts. Through it, scripts refer to hosts by name, and wait for kubectl's
 * answers.
 */
export class Trial {
  readonly cluster: Cluster;
  readonly world: Cluster["world"];
  readonly proxies: ReadonlySet<string>;
  /** The time at which the longest wait that an incident script has begun will end. */
  waitsUntilMs = 0;
  readonly #answers = new Map<RequestId, KubectlResponse>();
  readonly #powerFailures: { readonly host: string; readonly fault: InjectedFault }[] = [];

  constructor(cluster: Cluster) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.proxies = cluster.proxies;
    cluster.observe([]);
    cluster.onAnswer.add((id, response) => this.#answers.set(id, response));
  }

  copy(): Trial {
    return new Trial(this.cluster.copy());
  }

  get nowMs(): number {
    return this.cluster.nowMs;
  }

  get lost(): Set<string> {
    return this.cluster.lost;
  }

  get pods(): readonly Pod[] {
    return this.objects<Pod>("pods");
  }

  get nodes(): readonly Node[] {
    return this.objects<Node>("nodes");
  }

  objects<O extends KubeObject>(resource: string): readonly O[] {
    return this.cluster.objects<O>(resource);
  }

  run(ms: number): void {
    this.cluster.run(ms);
  }

  runToChange(msMax: number): void {
    this.cluster.runToChange(this.world.now + msToUs(msMax));
  }

  /** Sends a kubectl command. Returns a function that gives kubectl's answer, or null while there is none yet. */
  kubectl(command: KubectlCommand): () => KubectlResponse | null {
    const id = this.cluster.kubectl(command);
    return () => this.#answers.get(id) ?? null;
  }

  /** Sends kubectl commands, and runs until all have an answer or `limitMs` has passed. Returns those answers. */
  perform(commands: readonly KubectlCommand[], limitMs: number, everyMs?: number): (KubectlResponse | null)[] {
    const answers = commands.map((command) => this.kubectl(command));
    this.cluster.runUntil(() => answers.every((answer) => answer() !== null), limitMs, everyMs);
    return answers.map((answer) => answer());
  }

  losePower(host: string): void {
    this.#powerFailures.push({ host, fault: this.cluster.inject("nodeLost", { node: host }) });
  }

  powerOn(host: string): void {
    for (const failure of this.#powerFailures) if (failure.host === host) this.cluster.heal(failure.fault);
    // The power may have failed before this trial was copied.
    for (const process of this.world.processes) if (process.host === host) this.world.boot(process.id);
  }

  cutOff(host: string, durationMs: number): void {
    const fault = this.cluster.inject("nodeCutOff", { node: host });
    this.world.schedule(this.world.now + msToUs(durationMs), () => this.cluster.heal(fault));
  }
}

/** The command that deletes an object, and does not wait until it is gone. */
export function deletionOf({ kind, namespace, name }: ObjectName): KubectlCommand {
  return { kind: "delete", resource: `${kind.toLowerCase()}s`, namespace, name, wait: false };
}
