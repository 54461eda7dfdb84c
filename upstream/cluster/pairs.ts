/** Manifests, the nodes that they run on, and an incident: for a real control plane and for `seatrial check`. */
export interface Pair {
  /** A file in `manifests/`. */
  readonly manifests: string;
  /** How many nodes each zone has. */
  readonly zones: readonly number[];
  /** As `check` names it. */
  readonly incident: string;
  /** The workload that the incident affects. An incident of a node or a zone happens where this workload has its first pod. */
  readonly at: string;
  /**
   * What somebody does about the lost node 100 s later: say with a taint that it is out of service, or delete its pods by force. Left out:
   * nothing.
   */
  readonly help?: "taint" | "delete";
  /** How long both are watched. */
  readonly seconds: number;
  /** How many seconds both may be apart. */
  readonly within: number;
}

export const HELP_AFTER_SECONDS = 100;

/** The taint of a node that is known to have no power. */
export const OUT_OF_SERVICE = {
  key: "node.kubernetes.io/out-of-service",
  value: "nodeshutdown",
  effect: "NoExecute",
} as const;

export const PAIRS: Readonly<Record<string, Pair>> = {
  "node-lost-one-replica": pair("single", [1, 1], "node-lost", "Deployment web", 420),
  "node-lost-three-kinds": pair("shop", [1, 1, 1], "node-lost", "Deployment web", 420),
  "node-lost-short-toleration": pair("impatient", [2, 1], "node-lost", "Deployment web", 150),
  // A kubelet that had no network for long waits up to a minute before it asks for its pods again; kwok does not.
  "node-cut-off": { ...pair("shop", [1, 1, 1], "node-cut-off", "Deployment web", 700), within: 60 },
  "node-restarted": pair("shop", [1, 1, 1], "node-restarted", "Deployment web", 180),
  "node-drained-no-budget": pair("no-budget", [2], "node-drained", "Deployment web", 60),
  "node-drained-budget-of-one": pair("budget", [1, 1], "node-drained", "Deployment web", 60),
  // Only the first restart begins just after a heartbeat.
  "nodes-upgraded": { ...pair("budget", [1, 1], "nodes-upgraded", "Deployment web", 380), within: 10 },
  // The nodes of the zone have sent their last heartbeats up to ten seconds apart.
  "zone-lost": { ...pair("zones", [3, 3, 3], "zone-lost", "Deployment web", 450), within: 14 },
  "disk-of-a-lost-node": pair("disk", [1, 1], "node-lost", "Deployment db", 500),
  // The garbage collector of pods looks every 20 s.
  "disk-of-a-node-out-of-service": {
    ...pair("disk", [1, 1], "node-lost", "Deployment db", 180),
    help: "taint",
    within: 20,
  },
  "disk-of-a-pod-deleted-by-force": {
    ...pair("disk", [1, 1], "node-lost", "Deployment db", 500),
    help: "delete",
  },
  "pod-killed": pair("quorum", [2], "pod-killed", "StatefulSet db", 40),
  "rollout-surge": pair("surge", [2], "rollout", "Deployment web", 90),
  "rollout-unavailable": pair("unavailable", [2], "rollout", "Deployment web", 90),
  "rollout-of-a-statefulset": pair("quorum", [2], "rollout", "StatefulSet db", 60),
  "rollout-of-a-daemonset": pair("agent", [5], "rollout", "DaemonSet agent", 60),
  "rollout-without-quota": pair("quota", [2], "rollout", "Deployment web", 60),
  "rollout-without-place": pair("apart", [1, 1], "rollout", "Deployment web", 60),
  "rollout-broken": pair("deadline", [2], "rollout-broken", "Deployment web", 90),
};

function pair(manifests: string, zones: readonly number[], incident: string, at: string, seconds: number): Pair {
  return { manifests, zones, incident, at, seconds, within: 4 };
}
