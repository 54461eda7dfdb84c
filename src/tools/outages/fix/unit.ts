import type {
  Container,
  Deployment,
  HorizontalPodAutoscaler,
  KubeObject,
  LabelSelector,
  PersistentVolumeClaim,
  PodDisruptionBudget,
  Service,
  StatefulSet,
} from "../../../../models/machinery/kinds/index.ts";
import { matchesLabels, selectorOf, selectorOfLabels } from "../../../../models/machinery/selectors.ts";
import { backendsOf, isIngress } from "../../../cluster/driver/ingress.ts";
import { displayNameOf } from "../../../cluster/driver/names.ts";
import { SERVING_KINDS } from "../../../cluster/driver/workloads.ts";
import { desiredPodCount, podSpecOf } from "../../../cluster/manifests/index.ts";
import type { Shortfall } from "./needs.ts";

/** A workload with everything that has a part in how long its services are down. */
export interface FixTarget {
  readonly object: KubeObject;
  readonly wanted: number;
  readonly services: readonly Service[];
  readonly budget: PodDisruptionBudget | null;
  readonly autoscaler: HorizontalPodAutoscaler | null;
  /** Their names in shortfalls and problems: `shop/web`, `PodDisruptionBudget shop/web`, `Ingress shop/web`. */
  readonly subjects: readonly string[];
  readonly needs: readonly Shortfall[];
  /** Why it should not have more pods; empty if nothing speaks against it. */
  readonly single: string;
}

/** The workloads behind the needs. */
export function fixTargetsOf(objects: readonly KubeObject[], needs: readonly Shortfall[]): readonly FixTarget[] {
  return objects
    .filter(({ kind }) => SERVING_KINDS.includes(kind))
    .map((object) => {
      const labels = labelsOf(object);
      const isNear = ({ metadata }: KubeObject) => metadata.namespace === object.metadata.namespace;
      const near = objects.filter(isNear);
      const services = near
        .filter((one): one is Service => one.kind === "Service")
        .filter(({ spec }) => Object.keys(spec.selector ?? {}).length > 0)
        .filter(({ spec }) => matchesLabels(selectorOfLabels(spec.selector), labels));
      const budget = near
        .filter((one): one is PodDisruptionBudget => one.kind === "PodDisruptionBudget")
        .find(({ spec }) => matchesLabels(selectorOf(spec.selector), labels));
      const autoscaler = near
        .filter((one): one is HorizontalPodAutoscaler => one.kind === "HorizontalPodAutoscaler")
        .find(
          ({ spec }) => spec.scaleTargetRef.kind === object.kind && spec.scaleTargetRef.name === object.metadata.name,
        );
      const isBackend = (name: string) => services.some(({ metadata }) => metadata.name === name);
      const ingresses = near.filter(
        (one) => isIngress(one) && backendsOf(one).some(({ service }) => isBackend(service)),
      );
      const subjects = [
        ...services.map(({ metadata }) => `${metadata.namespace}/${metadata.name}`),
        ...[object, budget ?? [], ingresses].flat().map((one) => displayNameOf(one)),
      ];
      return {
        object,
        wanted: Math.max(desiredPodCount(object), autoscaler?.spec.minReplicas ?? 0),
        services,
        budget: budget ?? null,
        autoscaler: autoscaler ?? null,
        subjects,
        needs: needs.filter(({ subject }) => subjects.includes(subject)),
        single: whyNotMore(object, objects),
      };
    })
    .filter((unit) => unit.needs.length > 0);
}

function labelsOf(object: KubeObject): Readonly<Record<string, string>> {
  const { template } = (object as Deployment).spec;
  return (object.kind === "Pod" ? object.metadata.labels : template.metadata?.labels) ?? {};
}

export function selectorOfPods(object: KubeObject): LabelSelector {
  return (object as Deployment).spec.selector;
}

/** Programs whose copies would each have data of their own. */
const STORES =
  /(^|-)(db|database|redis|valkey|postgres|postgresql|mysql|mariadb|mongo|mongodb|kafka|zookeeper|etcd|rabbitmq|elasticsearch|opensearch|cassandra|nats|minio|clickhouse|influxdb|couchdb|neo4j|consul|vault|prometheus)(-|$)/;
const BESIDE_STORES = /(exporter|proxy|admin|operator|client|ui)(-|$)/;

function whyNotMore(object: KubeObject, objects: readonly KubeObject[]): string {
  if (object.kind === "Pod") return "a Pod alone has no replicas; a Deployment would replace it";
  if (object.kind === "DaemonSet") return "a DaemonSet has one pod on each node";
  if (object.kind === "StatefulSet")
    return isStateful(object as StatefulSet)
      ? "each pod of it has a volume of its own, so its program would have to copy the data"
      : "the pods of a StatefulSet know one another, so its program would have to know of more";
  const claim = singleNodeClaimOf(object, objects);
  if (claim !== null) return `pods on two nodes cannot share its volume ${claim} (ReadWriteOnce)`;
  if ((object as Deployment).spec.strategy?.type === "Recreate")
    return "spec.strategy.type: Recreate says that two pods of it must not run at a time";
  const stores = (podSpecOf(object)?.containers ?? [])
    .flatMap(({ image = "" }) => /([^/:@]+)(?::[^/]*)?(?:@.*)?$/.exec(image)?.[1] ?? [])
    .concat(object.metadata.name)
    .filter((name) => STORES.test(name) && !BESIDE_STORES.test(name));
  return stores.length === 0 ? "" : `it looks like a store (${stores[0]}), and each pod would have data of its own`;
}

function isStateful({ spec }: StatefulSet): boolean {
  return (spec.volumeClaimTemplates ?? []).length > 0;
}

/** A claim of the pods that only one node can use at a time. */
export function singleNodeClaimOf(object: KubeObject, objects: readonly KubeObject[]): string | null {
  const names = (podSpecOf(object)?.volumes ?? []).map(
    (volume) => (volume as { persistentVolumeClaim?: { claimName?: string } }).persistentVolumeClaim?.claimName,
  );
  const claim = objects.find(
    (one) =>
      one.kind === "PersistentVolumeClaim" &&
      one.metadata.namespace === object.metadata.namespace &&
      names.includes(one.metadata.name) &&
      !((one as PersistentVolumeClaim).spec.accessModes ?? []).includes("ReadWriteMany"),
  );
  return claim?.metadata.name ?? null;
}

/** The containers to which the services send requests, and the port of each. */
export function servingContainers({ object, services }: FixTarget): readonly (readonly [Container, number])[] {
  const containers = podSpecOf(object)?.containers ?? [];
  const found = new Map<Container, number>();
  for (const { spec } of services)
    for (const { port, targetPort = port } of spec.ports ?? []) {
      const isMeant = ({ name, containerPort }: { readonly name?: string; readonly containerPort: number }) =>
        targetPort === (typeof targetPort === "number" ? containerPort : name);
      const container = containers.find(({ ports = [] }) => ports.some(isMeant)) ?? containers[0];
      const number = typeof targetPort === "number" ? targetPort : container?.ports?.find(isMeant)?.containerPort;
      if (container !== undefined && number !== undefined && !found.has(container)) found.set(container, number);
    }
  return [...found];
}
