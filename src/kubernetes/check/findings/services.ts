import type { Deployment, KubeObject, Service, StringMap } from "../../../../models/machinery/kinds/index.ts";
import { APP_VERSION } from "../../../../models/machinery/well-known.ts";
import { editDistance, nearestName } from "../../../engine/narration/nearest.ts";
import { displayNameOf } from "../../cluster/driver/names.ts";
import { SERVING_KINDS } from "../../cluster/driver/workloads.ts";
import { desiredPodCount } from "../../cluster/manifests/index.ts";
import { isForMetrics } from "../application/guesses/service-roles.ts";
import { allSettingsOf } from "../application/guesses/settings.ts";
import { besides, containersOf, podLabelsOf, selects, selectsPodsOf } from "../application/selection.ts";
import { roleRulesIn, rulesAllowing } from "../references.ts";
import type { Finding } from "../result.ts";
import { type Context, finding, intendedNamespaceOf, ofKind, type Rule } from "./context.ts";

/** Returns the long-running workloads to which a Service sends requests. */
export function selectedBy(service: Service, { workloads }: Context): readonly KubeObject[] {
  return workloads.filter((workload) => SERVING_KINDS.includes(workload.kind) && selects(service, workload));
}

const FIELD = "spec.selector";

/**
 * Returns a finding that explains why a Service answers no requests even without a fault. It is only a note if the
 * Service's pods are outside the simulation.
 */
export function silentService(service: Service, hasEndpoints: boolean, context: Context): Finding {
  const selector = service.spec.selector ?? {};
  const labels = Object.entries(selector)
    .map(([key, value]) => `${key}=${value}`)
    .join(", ");
  const silent = `answers nothing: no ready pod has ${labels}`;
  const unmeasured = (why: string) =>
    finding(service, "not-measured", "note", { field: FIELD, text: `has no figures: ${why}` });
  const warning = (details: Partial<Parameters<typeof finding>[3]> = {}) =>
    finding(service, "no-pods-behind", "warning", { field: FIELD, text: silent, ...details });
  if (hasEndpoints) return unmeasured("it has ready pods, but the simulated requests do not reach them");
  const selected = selectedBy(service, context);
  if (selected.length > 0) {
    const idle = selected.find((workload) => desiredPodCount(workload) === 0);
    if (idle === undefined) return warning();
    if (isScaledByKeda(idle, context)) return unmeasured(`KEDA scales ${displayNameOf(idle)} up from no pods`);
    const text = `answers nothing: ${displayNameOf(idle)} has no replicas`;
    return warning({ text, fix: "give it a replica, or remove the Service" });
  }
  const neighbours = besides(service, context.workloads);
  const task = neighbours.find((one) => selectsPodsOf({ matchLabels: selector }, one));
  if (task !== undefined) return unmeasured(`${displayNameOf(task)} has pods only for a while`);
  const services = ofKind<Service>(context, "Service");
  for (const workload of neighbours) {
    const typo = typoIn(selector, podLabelsOf(workload));
    if (typo === null) continue;
    // Names that differ in one letter may be meant: a workload that has a Service of its own is no evidence.
    const isServed = services.some((other) => selectedBy(other, context).includes(workload));
    // Then the names must also differ only as much as a slip does: `shop-etcd` is no typo of `shop-nginx`.
    const isSlip = editDistance(`${typo.key}=${selector[typo.key]}`, typo.meant) <= 2;
    if (isServed && (!isSlip || besides(service, context.unseen).length > 0)) continue;
    return finding(service, "no-pods-behind", isServed ? "warning" : "failure", {
      field: `${FIELD}[${typo.key}]`,
      text: `${silent}, but ${displayNameOf(workload)} has ${typo.meant}`,
      fix: `select ${typo.meant}`,
    });
  }
  const missingNamespace = intendedNamespaceOf(displayNameOf(service), context);
  if (missingNamespace !== undefined) return warning({ missingNamespace });
  const candidates = besides(service, context.unseen);
  const unseen = candidates.find(({ metadata }) => service.metadata.name.includes(metadata.name)) ?? candidates[0];
  if (unseen !== undefined)
    return unmeasured(`its pods may be those of ${displayNameOf(unseen)}, which is not simulated`);
  if (neighbours.length === 0)
    return unmeasured(`no pod of namespace ${service.metadata.namespace} is among the manifests`);
  if (
    service.metadata.namespace === "kube-system" &&
    Object.values(selector).every((value) => OF_THE_CLUSTER.test(value))
  )
    return unmeasured("its pods are taken to be a part of the cluster");
  if (isForOperatedPods(selector, context)) return unmeasured("an operator is taken to create its pods");
  const labelled = neighbours.find(
    (workload) => SERVING_KINDS.includes(workload.kind) && lacksOnlyKeys(selector, podLabelsOf(workload)),
  );
  if (labelled !== undefined && rulesAllowing(context.objects, ["patch", "update"], ["pods"]).length > 0)
    return unmeasured(`the pods of ${displayNameOf(labelled)} are taken to get their other labels as they run`);
  if (isLeftOver(service, context))
    return warning({
      text: `${silent}; nothing in the manifests uses it`,
      fix: "remove the Service if it is left over, or select the labels of a pod template",
      isUnused: true,
    });
  return warning({ fix: "select the labels of a pod template, or remove the Service" });
}

/** Returns whether a Service has no sign of a client, and no workload that it could have been meant for. */
function isLeftOver(service: Service, context: Context): boolean {
  const { objects, workloads } = context;
  if ((service.spec.type ?? "ClusterIP") !== "ClusterIP") return false;
  const texts = [
    ...objects
      .filter(({ kind }) => !["Service", "ConfigMap", "Secret"].includes(kind))
      .map((one) => JSON.stringify(one)),
    ...workloads.flatMap((workload) => allSettingsOf(workload, objects).map(({ text }) => text)),
  ];
  const services = ofKind<Service>(context, "Service");
  const lacksService = (workload: KubeObject) =>
    SERVING_KINDS.includes(workload.kind) && !services.some((other) => selects(other, workload));
  const ports = (service.spec.ports ?? []).map(({ port, targetPort = port }) => targetPort);
  const fits = (workload: KubeObject) =>
    service.metadata.name.includes(workload.metadata.name) ||
    containersOf(workload).some((one) =>
      one.ports?.some(({ name = "", containerPort }) => ports.includes(name) || ports.includes(containerPort)),
    );
  return (
    !texts.some((text) => text.includes(service.metadata.name)) &&
    !besides(service, workloads).some((workload) => lacksService(workload) && fits(workload))
  );
}

/**
 * Finds a likely typo in a selector: a single label that nearly matches, while all others match exactly. Returns null
 * if there is none.
 */
function typoIn(selector: StringMap, labels: StringMap): { readonly key: string; readonly meant: string } | null {
  const [key, ...others] = Object.keys(selector).filter((name) => labels[name] !== selector[name]);
  if (key === undefined || others.length > 0) return null;
  const isNear = (one: string, other: string) =>
    Math.abs(one.length - other.length) <= 1 && nearestName(one, [other]) !== null;
  const meant = Object.entries(labels).find(([name, value]) =>
    name === key ? isNear(selector[key]!, value) : value === selector[key] && !(name in selector) && isNear(key, name),
  );
  return meant === undefined ? null : { key, meant: meant.join("=") };
}

/**
 * Returns whether pods would match a selector after gaining more labels or a different role label, as a primary gains
 * `role: master`.
 */
function lacksOnlyKeys(selector: StringMap, labels: StringMap): boolean {
  const present = Object.keys(selector).filter((key) => key in labels && !/role$/.test(key));
  return present.length > 0 && present.every((key) => labels[key] === selector[key]);
}

/** Matches the label values of the system pods that every cluster has. */
const OF_THE_CLUSTER = /^(kube-(dns|proxy|apiserver|scheduler|controller-manager)|coredns|etcd)$/;

/**
 * Returns whether a selector seems to be for pods that an operator creates. That is the case if a role may create pods,
 * and the selector has a label that no pod template has and whose prefix is in one of the roles' API groups.
 */
function isForOperatedPods(selector: StringMap, { objects, workloads }: Context): boolean {
  const groups = roleRulesIn(objects).flatMap(({ apiGroups = [] }) => apiGroups);
  const isOperators = (key: string) =>
    groups.some((group) => group.includes(".") && `.${key}`.includes(`.${group}/`)) &&
    workloads.every((workload) => podLabelsOf(workload)[key] === undefined);
  return (
    Object.keys(selector).some(isOperators) &&
    rulesAllowing(objects, ["create"], ["pods", "deployments", "statefulsets", "daemonsets"]).length > 0
  );
}

function isScaledByKeda(workload: KubeObject, { objects }: Context): boolean {
  return besides(workload, objects).some((object) => {
    const { spec } = object as { readonly spec?: { readonly scaleTargetRef?: { readonly name?: unknown } } };
    return object.kind.endsWith("ScaledObject") && spec?.scaleTargetRef?.name === workload.metadata.name;
  });
}

const VERSION_LABELS: readonly string[] = ["helm.sh/chart", "chart", APP_VERSION];

/** Reports selectors that include a version label, and so change with each release. */
export const versionedSelectors: Rule = (context) => {
  const found = (object: KubeObject, selector: StringMap | undefined, effect: string) => {
    const label = VERSION_LABELS.find((key) => /\d\.\d/.test(selector?.[key] ?? ""));
    if (label === undefined) return [];
    return finding(object, "version-in-selector", "warning", {
      field: FIELD,
      text: `selects pods by the version in ${label}: when that changes, ${effect}`,
      fix: "select only labels that stay the same in all releases",
    });
  };
  const ofWorkload = (one: KubeObject) =>
    found(one, (one as Deployment).spec.selector?.matchLabels, "the API refuses the update");
  return [
    ...ofKind<Service>(context, "Service")
      // A workload with such a selector has its own finding, which comes first in an upgrade.
      .filter((one) => !isForMetrics(one) && selectedBy(one, context).flatMap(ofWorkload).length === 0)
      .flatMap((one) => found(one, one.spec.selector, "it drops all old pods before a new one is ready")),
    ...context.workloads.flatMap(ofWorkload),
  ];
};
