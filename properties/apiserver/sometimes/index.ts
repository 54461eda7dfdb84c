import type { ApiResponse } from "../../../models/machinery/api.ts";
import type { Deployment } from "../../../models/machinery/kinds/index.ts";
import { isConflict } from "../../../models/machinery/status.ts";
import { keyOfRequest } from "../../cluster/calls.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../../cluster/ledger.ts";
import { isDeleting } from "../../cluster/objects.ts";
import { becomes, type Situation, sometimes } from "../../cluster/situation.ts";
import { watchesSoonBack } from "./watches-soon-back.ts";

const SITUATIONS: readonly Situation[] = [
  {
    id: "apiserver/sometimes/watch-too-old",
    components: ["apiserver", "replicaset", "deployment", "statefulset", "daemonset", "job", "garbage-collector"],
    source: "kubernetes apiserver storage/cacher: 410 Gone, below the oldest event of the ring; client-go relists",
    watch: (reach) => ({
      concerns: { changes: [], messages: ["apiWatchEnd"], notes: [] },
      onSend(_process, _to, message) {
        if (message.kind === "apiWatchEnd" && message.status?.code === 410) reach();
      },
    }),
  },
  {
    id: "apiserver/sometimes/stale-list-served",
    components: ["apiserver"],
    source: 'kubernetes api-concepts: resourceVersion="0" "may be stale"',
    watch(reach, context) {
      const ledger = clusterLedgerOf(context);
      return {
        concerns: { changes: [], messages: ["apiAnswer"], notes: [] },
        onSend(_process, _to, message) {
          if (message.kind !== "apiAnswer" || message.response.kind !== "list") return;
          const [first] = message.response.items;
          const version = Number(message.response.resourceVersion);
          if (first === undefined || version >= ledger.revision) return;
          for (const resource of ledger.resources()) {
            const any = ledger.all(resource).values().next().value;
            if (any?.object.kind !== first.kind) continue;
            for (const { revision } of ledger.all(resource).values()) if (revision > version) return reach();
          }
        },
      };
    },
  },
  {
    id: "apiserver/sometimes/conflict-answered",
    components: [
      "apiserver",
      "replicaset",
      "deployment",
      "statefulset",
      "daemonset",
      "job",
      "cronjob",
      "node-lifecycle",
      "persistentvolume-binder",
      "kubelet",
    ],
    source: "kubernetes api-conventions: 409 Conflict, the object has been modified",
    calls: (reach) => ({
      answered(_call, response) {
        if (codeOf(response) === 409 && isConflict(response)) reach();
      },
    }),
  },
  {
    id: "apiserver/sometimes/uid-precondition-failed",
    components: ["apiserver"],
    source: "kubernetes apiserver registry/rest/delete.go: Precondition failed: UID in precondition",
    calls: (reach) => ({
      answered({ request }, response) {
        const named = request.verb === "delete" && request.options.preconditions?.uid !== undefined;
        if (named && codeOf(response) === 409) reach();
      },
    }),
  },
  {
    id: "apiserver/sometimes/write-done-and-answer-lost",
    components: "cluster",
    source: "a request is applied and its reply lost; client-go does not know what became of it",
    calls(reach, calls) {
      /** For each client and object, the revision at which the client requested the object's creation. */
      const asked = new Map<string, number>();
      return {
        called({ request, from, sentAt }) {
          if (request.verb !== "create" || request.subresource !== "" || request.object.metadata.name === "") return;
          const key = keyOfRequest(request);
          const before = asked.get(`${from} ${request.resource} ${key}`);
          asked.set(`${from} ${request.resource} ${key}`, sentAt);
          const created = calls.ledger.get(request.resource, key);
          if (before !== undefined && created !== undefined && created.revision > before) reach();
        },
      };
    },
  },
  {
    id: "apiserver/sometimes/finalizer-held-deletion",
    components: ["apiserver", "garbage-collector", "persistentvolume-binder"],
    source: "kubernetes concepts, Finalizers",
    changes: ["*", (change) => becomes(change, isDeleting) && (change.after.metadata.finalizers ?? []).length > 0],
  },
  {
    id: "apiserver/sometimes/name-came-back",
    components: ["apiserver", "replicaset", "statefulset", "daemonset", "job", "taint-eviction", "kubelet"],
    source: "an object is recreated under a name that another had: a watch must not take it for that",
    changes: ["*", ({ before, after, previousRevision }) => before === null && after !== null && previousRevision > 0],
  },
  watchesSoonBack,
  {
    id: "apiserver/sometimes/store-failover-during-a-rollout",
    components: "cluster",
    source: "Raft 5.4: a new leader of the store must have the changes on which a rollout has already acted",
    watch(reach, context) {
      const ledger = clusterLedgerOf(context);
      let previous: string | null = null;
      return {
        concerns: { changes: ["role"], messages: [], notes: [] },
        onStep({ id }, _before, after) {
          if (after.kind !== "member" || after.raft.role !== "leader" || id === previous) return;
          if (previous !== null && ledger.objects<Deployment>("deployments").some(isRollingOut)) reach();
          previous = id;
        },
      };
    },
  },
];

/** Whether a Deployment still has pods of an old template. */
function isRollingOut({ status }: Deployment): boolean {
  return (status?.updatedReplicas ?? 0) < (status?.replicas ?? 0);
}

function codeOf(response: ApiResponse): number {
  return response.kind === "status" ? response.status.code : 200;
}

/** Situations of API servers and their clients that a campaign must reach. */
export const apiServerSituations: readonly ClusterProperty[] = SITUATIONS.map(sometimes);
