import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import type { Node } from "../../../models/machinery/kinds/index.ts";
import type { ControlPlane } from "../../control-plane.ts";
import { nodesOf } from "../model.ts";
import type { Pair } from "../pairs.ts";

/** Which kwok simulates a node. */
const POWER = "seatrial/power";
/** Whose pods may be on it. */
export const PAIR = "seatrial/pair";

/** The supply of nodes that nothing happens to. */
const GRID = "grid";

const folder = (path: string): string => fileURLToPath(new URL(path, import.meta.url));
const KWOK = execFileSync("go", ["list", "-m", "-f", "{{.Dir}}", "sigs.k8s.io/kwok"], { cwd: folder("../kwok") });
/** Pods as `check` has them, and nodes as kwok has them. */
const STAGES = [
  folder("../stages.yaml"),
  `${KWOK.toString().trim()}/kustomize/stage/node/fast/node-initialize.yaml`,
  `${KWOK.toString().trim()}/kustomize/stage/node/heartbeat-with-lease/node-heartbeat-with-lease.yaml`,
];

/** Nodes that kwok simulates: one process for each supply of power, so that it can fail. */
export class Nodes {
  readonly #controlPlane: ControlPlane;
  readonly #supplies: string[] = [];
  readonly lost = new Set<string>();

  constructor(controlPlane: ControlPlane) {
    this.#controlPlane = controlPlane;
  }

  /** Adds the nodes of all pairs. Those that an incident may affect get a supply each. */
  async add(pairs: readonly (readonly [name: string, pair: Pair])[]): Promise<void> {
    const nodes = pairs.flatMap(([name, pair]) =>
      nodesOf(pair, name).map((node): Node => {
        const isAffected = /^(node|zone)/.test(pair.incident) && pair.incident !== "node-drained";
        const labels = { ...node.metadata.labels, [POWER]: isAffected ? node.metadata.name : GRID, [PAIR]: name };
        // Kubelets leave it to the controller manager to attach disks.
        const annotations = { "volumes.kubernetes.io/controller-managed-attach-detach": "true" };
        return { ...node, metadata: { ...node.metadata, labels, annotations } };
      }),
    );
    const list = { apiVersion: "v1", kind: "List", items: nodes };
    await this.#controlPlane.kubectl(["create", "-f", "-"], JSON.stringify(list));
    for (const supply of new Set(nodes.map(({ metadata }) => metadata.labels![POWER]!))) this.powerOn(supply);
  }

  powerOn(supply: string): void {
    if (!this.#supplies.includes(supply)) this.#supplies.push(supply);
    const options = {
      kubeconfig: this.#controlPlane.kubeconfig,
      config: STAGES.join(),
      "manage-nodes-with-label-selector": `${POWER}=${supply}`,
      "node-lease-duration-seconds": "40",
      // Addresses of pods differ between supplies.
      cidr: `10.${this.#supplies.indexOf(supply) + 1}.0.1/16`,
      // kwok itself listens nowhere.
      "node-port": "0",
      "server-address": "",
    };
    this.#controlPlane.run("kwok", options, `kwok-${supply}`);
    this.lost.delete(supply);
  }

  /** Starts a node that was lost. */
  async restart(node: string): Promise<void> {
    // A new kwok waits for ten seconds if there is already a lease.
    const path = `/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/${node}`;
    (await this.#controlPlane.ask({ method: "DELETE", path })).resume();
    this.powerOn(node);
  }

  losePower(node: string): void {
    this.lost.add(node);
    this.#controlPlane.signal(`kwok-${node}`, "SIGKILL");
  }

  cutOff(node: string): void {
    this.lost.add(node);
    this.#controlPlane.signal(`kwok-${node}`, "SIGSTOP");
  }

  reconnect(node: string): void {
    this.lost.delete(node);
    this.#controlPlane.signal(`kwok-${node}`, "SIGCONT");
  }
}
