/** The status of a new object, whatever its request states (kubernetes pkg/registry, PrepareForCreate of each strategy). */
import { containersOf } from "../../cluster/containers.ts";
import { quantityOf, same } from "../../cluster/objects.ts";
import type { Value } from "./shape.ts";
import { sizeOf } from "./values.ts";

const zeros = (...names: readonly string[]) => Object.fromEntries(names.map((name) => [name, 0]));

const STATUSES: Readonly<Record<string, object>> = {
  Deployment: {},
  Job: {},
  CronJob: {},
  ReplicaSet: zeros("replicas"),
  StatefulSet: zeros("replicas"),
  DaemonSet: zeros("currentNumberScheduled", "numberMisscheduled", "desiredNumberScheduled", "numberReady"),
  PodDisruptionBudget: zeros("disruptionsAllowed", "currentHealthy", "desiredHealthy", "expectedPods"),
  Service: { loadBalancer: {} },
  Ingress: { loadBalancer: {} },
  PersistentVolume: { phase: "Pending" },
  PersistentVolumeClaim: { phase: "Pending" },
  Namespace: { phase: "Active" },
};

/**
 * Computes a pod's QoS class (kubernetes concepts, Pod Quality of Service Classes). Pod-level resources take precedence
 * over those of the containers.
 */
function qosClassOf({ spec }: Value): string {
  const pairs = (spec.resources === undefined ? containersOf(spec) : [spec]).flatMap(({ resources = {} }: Value) =>
    ["cpu", "memory"].map((name) => [quantityOf(resources.requests?.[name]), quantityOf(resources.limits?.[name])]),
  );
  if (pairs.flat().every((amount) => amount === 0)) return "BestEffort";
  return pairs.every(([request, limit]) => limit !== 0 && request === limit) ? "Guaranteed" : "Burstable";
}

/** Describes what is wrong with the status of an object that was just created, or returns null if it is correct. */
export function firstStatusErrorOf(object: Value): string | null {
  const { kind, spec, status } = object;
  const isPod = kind === "Pod";
  const due = isPod
    ? {
        phase: "Pending",
        qosClass: qosClassOf(object),
        conditions: sizeOf(spec.schedulingGates) > 0 ? ["PodScheduled False SchedulingGated"] : [],
      }
    : STATUSES[kind];
  const conditions = (status?.conditions ?? []).map((one: Value) => `${one.type} ${one.status} ${one.reason}`);
  if (due === undefined || same(due, isPod ? { ...status, conditions } : status)) return null;
  return `the status is ${JSON.stringify(status) ?? "missing"}, where ${JSON.stringify(due)} is due`;
}
