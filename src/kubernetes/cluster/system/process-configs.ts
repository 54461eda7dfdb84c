import { apiServerConfig } from "../../../../models/apiserver/index.ts";
import type { ApiServerConfig } from "../../../../models/apiserver/types.ts";
import type { ControllerManagerConfig, ControllerSettings } from "../../../../models/controllers/types.ts";
import type { ProcessId } from "../../../../models/kernel/index.ts";
import type { KubectlConfig } from "../../../../models/kubectl/index.ts";
import { kubeletInformers } from "../../../../models/kubelet/index.ts";
import type { KubeletConfig } from "../../../../models/kubelet/types.ts";
import type { ElectionConfig } from "../../../../models/machinery/client/election.ts";
import type { ApiConfig } from "../../../../models/machinery/client/types.ts";
import type { ResourceList } from "../../../../models/machinery/kinds/index.ts";
import * as keys from "../../../../models/machinery/well-known.ts";
import type { Configuration } from "../../../../models/raft/index.ts";
import { type Behaviour, RUNTIME_DEFAULTS, type RuntimeConfig } from "../../../../models/runtime/index.ts";
import { SCHEDULER_DEFAULTS, type SchedulerConfig } from "../../../../models/scheduler/index.ts";
import type { MemberConfig } from "../../../../models/store/types.ts";
import { msToUs, raftConfigOf } from "../../../raft-suites/members/raft-config.ts";
import type { ClusterSpec, ImageSpec } from "../scenario/schema.ts";
import { inMicros } from "../scenario/settings.ts";
import { controllerSettingsFor, controllersOfAdmission } from "./optional-controllers.ts";
import type { Topology } from "./process-ids.ts";
import { asKubeObject } from "./requests.ts";

const MI = 1024 * 1024;

/** Creates the configuration of each process of a cluster. */
export class ProcessConfigs {
  readonly #system: ClusterSpec;
  readonly #topology: Topology;

  constructor(system: ClusterSpec, topology: Topology) {
    this.#system = system;
    this.#topology = topology;
  }

  /**
   * Returns the configuration of a store member. The Raft settings come from the scenario; the store's other settings
   * are chosen here, modelled on etcd's.
   */
  member(id: ProcessId): MemberConfig {
    const { members } = this.#topology;
    const initial: Configuration = { voters: members, votersOutgoing: [], learners: [], learnersNext: [] };
    const { store } = this.#system.config;
    return {
      kind: "member",
      raft: raftConfigOf(store, id, initial),
      forwardProposals: true,
      requestTimeoutUs: msToUs(5000 + 2 * store.electionTimeoutMs),
      readRetryIntervalUs: msToUs(500),
      backendBatchIntervalUs: msToUs(100),
      backendBatchLimit: 10_000,
      scrubDelayUs: msToUs(50),
      leaseCheckIntervalUs: msToUs(500),
      leaseCheckpointIntervalUs: msToUs(300_000),
      leaseTtlMinUs: msToUs(store.electionTimeoutMs * 1.5),
      watchSyncIntervalUs: msToUs(100),
      watchProgressIntervalUs: msToUs(600_000),
      watchWindow: 1024,
      watchBatchRevisionsMax: 1000,
      watchFragmentEvents: 1000,
      watchStreamTimeoutUs: msToUs(30_000),
      txnOpsMax: 128,
    };
  }

  apiServer(id: ProcessId, index: number): ApiServerConfig {
    return apiServerConfig(id, rotated(this.#topology.members, index), inMicros(this.#system.config.apiServer));
  }

  controllerManager(id: ProcessId, index: number): ControllerManagerConfig {
    const { config, objects } = this.#system;
    const settings = controllerSettingsFor(objects, {
      ...controllersOfAdmission(config.apiServer.disableAdmissionPlugins),
      ...(config.controllers as ControllerSettings),
    });
    return {
      kind: "controllerManager",
      id,
      api: this.#api(id, "system:kube-controller-manager", index),
      election: this.#election("kube-controller-manager"),
      // An optional controller runs if the scenario has settings or objects for it.
      controllers: ["*", ...Object.keys(settings)],
      settings,
      restartUs: msToUs(config.kubelet.backoffMs),
    };
  }

  scheduler(id: ProcessId, index: number): SchedulerConfig {
    const { config } = this.#system;
    return {
      ...SCHEDULER_DEFAULTS,
      ...inMicros(config.scheduler),
      id,
      api: this.#api(id, "system:kube-scheduler", index),
      election: this.#election("kube-scheduler"),
      emitsEvents: false,
      restartUs: msToUs(config.kubelet.backoffMs),
    };
  }

  kubelet(id: ProcessId, index: number): KubeletConfig {
    const { config, node, nodeOverrides } = this.#system;
    const { evictionMemoryMi, systemMemoryMi, ...durations } = config.kubelet;
    const name = this.#topology.nodes[index]!;
    const own = nodeOverrides.find((one) => one.name === name);
    const { cpu, memory, pods } = { ...node, ...own };
    // The API has quantities as text.
    const capacity: ResourceList = { cpu: String(cpu), memory, pods: String(pods), ...own?.resources };
    return {
      kind: "kubelet",
      id,
      node: name,
      api: { ...this.#api(id, `system:node:${name}`, index), informers: kubeletInformers(name) },
      runtime: this.#topology.runtimes[index]!,
      capacity,
      allocatable: capacity,
      labels: this.#labels(name, index, own?.labels ?? {}, own?.zone),
      registerWithTaints: own?.taints ?? [],
      ...this.#nodeInfo(own?.runtime),
      address: `192.168.${Math.floor(index / 250)}.${(index % 250) + 1}`,
      podCIDR: this.#podCIDR(index),
      ...inMicros(durations),
      evictionMemoryBytes: evictionMemoryMi * MI,
      systemMemoryBytes: systemMemoryMi * MI,
      awaitsVolumes: "persistentvolume-attach-detach" in config.controllers,
    };
  }

  #nodeInfo(own: string | undefined): Pick<KubeletConfig, "nodeInfo"> {
    const { kubernetesVersion, runtime } = this.#system;
    if (kubernetesVersion === undefined) return {};
    return {
      nodeInfo: {
        kubeletVersion: kubernetesVersion,
        containerRuntimeVersion: `${own ?? runtime}://simulated`,
        osImage: "seatrial",
        kernelVersion: "simulated",
        operatingSystem: "linux",
        architecture: "amd64",
        // Strict clients want these to be there.
        machineID: "",
        systemUUID: "",
        bootID: "",
        kubeProxyVersion: "",
      },
    };
  }

  runtime(id: ProcessId, index: number): RuntimeConfig {
    const { config, runtime, liveRestore, images, nodeOverrides } = this.#system;
    const node = this.#topology.nodes[index]!;
    return {
      ...RUNTIME_DEFAULTS,
      ...inMicros(config.runtime),
      id,
      node,
      kubelet: this.#topology.kubelets[index]!,
      runtime: nodeOverrides.find(({ name }) => name === node)?.runtime ?? runtime,
      liveRestore,
      podCIDR: this.#podCIDR(index),
      behaviours: images.map(behaviourOf),
    };
  }

  kubectl(id: ProcessId): KubectlConfig {
    const { config, objects } = this.#system;
    return {
      kind: "kubectl",
      api: { ...this.#api(id, "admin", 0), informers: [] },
      ...inMicros(config.kubectl),
      // Add one session that operations cannot use, because `forgetLostNodes` needs it at the end of a run.
      sessions: config.kubectl.sessions + 1,
      objects: objects.map(asKubeObject),
    };
  }

  /**
   * Returns the API client configuration of a process. A process on a master first tries that master's API server;
   * nodes are spread over all API servers.
   */
  #api(id: ProcessId, user: string, index: number): Omit<ApiConfig, "informers"> {
    const servers = rotated(this.#topology.apiServers, index);
    return { id, user, servers, ...inMicros(this.#system.config.client) };
  }

  /** The node's own /24 block of pod addresses, from 10.244.0.0/14. Empty if `node-ipam` assigns the blocks. */
  #podCIDR(index: number): string {
    if ("node-ipam" in this.#system.config.controllers) return "";
    return `10.${244 + Math.floor(index / 256)}.${index % 256}.0/24`;
  }

  #election(name: string): ElectionConfig {
    return { namespace: "kube-system", name, ...inMicros(this.#system.config.election) };
  }

  /**
   * Returns a node's labels as a kubelet and a cloud provider set them, including the deprecated ones
   * (kubelet_node_status.go, initialNode).
   */
  #labels(name: string, index: number, own: Readonly<Record<string, string>>, ownZone?: string) {
    const zone = ownZone ?? `zone-${(index % this.#system.zones) + 1}`;
    return {
      [keys.HOSTNAME_LABEL]: name,
      [keys.OS_LABEL]: "linux",
      [keys.BETA_OS_LABEL]: "linux",
      [keys.ARCH_LABEL]: "amd64",
      [keys.BETA_ARCH_LABEL]: "amd64",
      [keys.INSTANCE_TYPE_LABEL]: "standard",
      [keys.BETA_INSTANCE_TYPE_LABEL]: "standard",
      [keys.REGION_LABEL]: "region-1",
      [keys.BETA_REGION_LABEL]: "region-1",
      [keys.ZONE_LABEL]: zone,
      [keys.BETA_ZONE_LABEL]: zone,
      ...own,
    };
  }
}

function behaviourOf({ memoryMi, ...image }: ImageSpec): Behaviour {
  return { memoryBytes: memoryMi * MI, ...inMicros(image) };
}

export function rotated<T>(list: readonly T[], by: number): readonly T[] {
  const at = by % list.length;
  return [...list.slice(at), ...list.slice(0, at)];
}
