import type {
  Container,
  Deployment,
  HorizontalPodAutoscaler,
  KubeObject,
  LabelSelector,
  PodDisruptionBudget,
  Service,
} from "../../../../models/machinery/kinds/index.ts";
import { displayNameOf } from "../../cluster/driver/names.ts";
import { desiredPodCount, podSpecOf } from "../../cluster/manifests/index.ts";
import { servicesNeededBy } from "../application/guesses/dependencies.ts";
import { autoscalerOf, looksLikeStore, podCountOf } from "../application/guesses/replication.ts";
import { hasDisk, localDataOf, startsEmpty } from "../application/guesses/storage.ts";
import { applicationOf, type Program, type Statement } from "../application/index.ts";
import { claimTemplatesOf, containersOf, covers, declaredPort, routesTo, selects } from "../application/selection.ts";
import { isStandIn } from "../input/rollouts.ts";
import type { Shortfall } from "./needs.ts";

/** A workload with all the objects and facts that affect how long its services are down. */
export interface ServedWorkload {
  readonly object: KubeObject;
  readonly wanted: number;
  readonly services: readonly Service[];
  readonly budget: PodDisruptionBudget | null;
  readonly autoscaler: HorizontalPodAutoscaler | null;
  /**
   * The names under which the workload's services, budget and Ingresses appear in shortfalls and problems: `shop/web`,
   * `PodDisruptionBudget shop/web`, `Ingress shop/web`.
   */
  readonly subjects: readonly string[];
  /** The reason why the workload's program should not run in more pods. Empty if there is no such reason. */
  readonly single: string;
  /**
   * The node that the pod template names. The program may allow more pods, but they would bypass the scheduler: if the
   * kubelet rejects one, its controller creates new ones without end.
   */
  readonly nodeName?: string | undefined;
  /** The place of the workload's data, if that data stays on its node. */
  readonly localData?: string | undefined;
  /** Whether the workload has a volume that only one node can use at a time. */
  readonly hasDisk?: boolean;
  /** Whether the workload has no volume that outlasts its pod. */
  readonly startsEmpty?: boolean;
  readonly isStore?: boolean;
  /** The keys of the Services that the program needs, directly or indirectly. */
  readonly dependencies?: readonly string[];
  /** The same, including the weak guesses. */
  readonly possibleDependencies?: readonly string[];
  /** Whether the manifests show that several pods of the workload work as one service. */
  readonly isScalable?: boolean;
  /** Whether `seatrial.expect` states these timings of the program. */
  readonly stated?: Readonly<Record<"start" | "shutdown", boolean>>;
  /** The number of pods that the workload needs for its quorum, or 0 if it has no quorum. */
  readonly majority: number;
  /** The time after which no proxy or ingress controller sends requests to a deleted pod. */
  readonly pauseSeconds: number;
}

export interface FixTarget extends ServedWorkload {
  readonly needs: readonly Shortfall[];
}

const PAUSE_SECONDS = 5;
const MARGIN_SECONDS = 3;

export function servedWorkloads(
  objects: readonly KubeObject[],
  statements: readonly Statement[] = [],
): readonly ServedWorkload[] {
  const application = applicationOf(objects, statements);
  const { programs, endpointDelays } = application;
  const budgets = objects.filter((one): one is PodDisruptionBudget => one.kind === "PodDisruptionBudget");
  const allServices = objects.filter((one): one is Service => one.kind === "Service");
  return [...programs.values()].map((program) => {
    const { object, quorum } = program;
    const services = allServices.filter((service) => selects(service, object));
    const budget = budgets.find((one) => covers(one, object));
    const autoscaler = autoscalerOf(object, objects);
    const ingresses = objects.filter((one) => routesTo(one, services));
    const subjects = [
      ...services.map(({ metadata }) => `${metadata.namespace}/${metadata.name}`),
      ...[object, budget ?? [], ingresses].flat().map((one) => displayNameOf(one)),
    ];
    return {
      object,
      wanted: podCountOf(object, objects),
      services,
      budget: budget ?? null,
      autoscaler,
      subjects,
      pauseSeconds: Math.max(
        PAUSE_SECONDS,
        ...ingresses.map((one) => Math.ceil(endpointDelays.get(displayNameOf(one))?.value ?? 0) + MARGIN_SECONDS),
      ),
      single: whySingle(program),
      nodeName: podSpecOf(object)?.nodeName || undefined,
      localData: localDataOf(object, objects)?.place,
      hasDisk: hasDisk(object, objects),
      startsEmpty: startsEmpty(object),
      isStore: looksLikeStore(object),
      dependencies: servicesNeededBy(program, application, false),
      possibleDependencies: servicesNeededBy(program, application, true),
      isScalable: Boolean(program.scalable),
      stated: { start: program.start?.isStated === true, shutdown: program.shutdown.some(({ isStated }) => isStated) },
      majority: quorum === null ? 0 : quorum.value.majority - (quorum.value.members - desiredPodCount(object)),
    };
  });
}

export function selectorOfPods(object: KubeObject): LabelSelector {
  return (object as Deployment).spec.selector;
}

/** Returns the reason why no patch may add pods to a workload, or an empty string. */
export function whyNoMorePods({ single, nodeName }: ServedWorkload): string {
  if (single !== "" || nodeName === undefined) return single;
  return `nodeName puts all its pods on ${nodeName}, whether they fit or not`;
}

function whySingle({ object, single, quorum }: Program): string {
  if (object.kind === "Pod") return "a Pod alone has no replicas; a Deployment would replace it";
  if (object.kind === "DaemonSet") return "a DaemonSet has one pod on each node";
  if (quorum !== null) return "its pods vote, so its program would have to know of more members";
  if (single !== null) return single.value;
  if (object.kind !== "StatefulSet") return "";
  return claimTemplatesOf(object).length > 0
    ? "each pod of it has a volume of its own, so its program would have to copy the data"
    : "the pods of a StatefulSet know one another, so its program would have to know of more";
}

/** The containers to which the services send requests, and the port of each. */
export function servingContainers({ object, services }: ServedWorkload): readonly (readonly [Container, number])[] {
  const containers = containersOf(object);
  const found = new Map<Container, number>();
  for (const { spec } of services)
    for (const { port, targetPort = port } of spec.ports ?? []) {
      const container = containers.find((one) => declaredPort(one, targetPort)) ?? containers[0]!;
      const number = typeof targetPort === "number" ? targetPort : declaredPort(container, targetPort);
      if (number !== undefined) found.getOrInsert(container, number);
    }
  return [...found];
}

/**
 * Restores the kind that the user wrote on an object or its patch: a Deployment that stands in for an Argo Rollout
 * becomes a Rollout again.
 */
export function asWritten(object: KubeObject, original = object): KubeObject {
  return isStandIn(original) ? { ...object, apiVersion: "argoproj.io/v1alpha1", kind: "Rollout" } : object;
}
