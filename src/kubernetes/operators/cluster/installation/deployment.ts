/** The Deployment of the operator itself. The program runs in place of its pods. */

import { PROGRAM_ANNOTATION } from "../../../../../models/apiserver/admission/dynamic/services.ts";
import type { ProcessId } from "../../../../../models/kernel/index.ts";
import type { Container, Deployment, KubeObject, Pod } from "../../../../../models/machinery/kinds/index.ts";
import { annotationOf, keyOf, valueAt } from "../../../../../models/machinery/meta.ts";
import type { AccountName } from "../../../../../models/machinery/users.ts";
import { DEFAULT_CONTAINER_ANNOTATION } from "../../../../../models/machinery/well-known.ts";
import { printable } from "../../../../engine/narration/text.ts";

/**
 * Finds the operator's Deployment: the one that `wanted` names, or else the one with kubebuilder's label
 * `control-plane` or with roles. If several qualify, picks the only one that is named like an operator. Returns null if
 * there is none.
 *
 * @param wanted `name` or `namespace/name`
 * @throws Error if there is no Deployment of that name, or several match
 */
export function findDeployment(objects: readonly KubeObject[], wanted?: string): Deployment | null {
  const all = deploymentsIn(objects);
  const found =
    wanted === undefined
      ? candidatesIn(objects)
      : all.filter((one) => wanted === one.metadata.name || wanted === keyOf(one));
  if (found.length === 1 || (found.length === 0 && wanted === undefined)) return found[0] ?? null;
  const named = found.filter(({ metadata }) => /(^|-)(controller|operator|manager)$/.test(metadata.name));
  if (named.length === 1 && wanted === undefined) return named[0]!;
  const names = (found.length > 1 ? found : all).map(keyOf).join(", ");
  const problem =
    found.length > 1
      ? `name the operator's own Deployment, one of ${names}; or give false`
      : `the manifests have no Deployment ${wanted}${names && `; they have ${names}`}`;
  throw new Error(printable(`deployment: ${problem}`));
}

/**
 * Returns a remark that lists the other candidates, if the operator's Deployment was chosen only because of its name.
 */
export function remarksOfChoice(objects: readonly KubeObject[], chosen: Deployment): readonly string[] {
  const others = candidatesIn(objects).filter((one) => one !== chosen);
  if (others.length === 0) return [];
  const choice = `the program runs in place of the Deployment ${keyOf(chosen)}, because of its name`;
  return [printable(`${choice}; the option deployment can choose ${others.map(keyOf).join(" or ")} instead`)];
}

function deploymentsIn(objects: readonly KubeObject[]): readonly Deployment[] {
  return (objects as readonly Deployment[]).filter(({ kind }) => kind === "Deployment");
}

function candidatesIn(objects: readonly KubeObject[]): readonly Deployment[] {
  const all = deploymentsIn(objects);
  const labelled = all.filter(({ spec }) => spec.template.metadata?.labels?.["control-plane"] !== undefined);
  return labelled.length > 0 ? labelled : all.filter((one) => hasRoles(accountOf(one), objects));
}

export function accountOf({ metadata, spec }: Deployment): AccountName {
  const name = valueAt(spec.template, ".spec.serviceAccountName") ?? valueAt(spec.template, ".spec.serviceAccount");
  return { namespace: metadata.namespace ?? "default", name: String(name || "default") };
}

function hasRoles({ namespace, name }: AccountName, objects: readonly KubeObject[]): boolean {
  return objects.some((binding) => {
    const subjects = binding.kind.endsWith("RoleBinding") ? valueAt(binding, ".subjects") : null;
    return ((subjects ?? []) as readonly Partial<AccountName>[]).some(
      (one) => one.name === name && (one.namespace ?? binding.metadata.namespace) === namespace,
    );
  });
}

/**
 * Creates the Pod object for a host that runs the program, because operators read their own pod and Services select it.
 * The pod names a scheduler that does not exist, so no node runs it and no node fault affects it.
 */
export function podOf({ metadata, spec: { template } }: Deployment, id: ProcessId): Pod {
  const { nodeName: _node, priorityClassName: _priority, ...spec } = template.spec;
  const { labels = {}, annotations } = template.metadata ?? {};
  const namespace = metadata.namespace ?? "default";
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: id, namespace, labels, annotations: { ...annotations, [PROGRAM_ANNOTATION]: "true" } },
    spec: { ...spec, schedulerName: "none" },
  };
}

/** Returns the container that runs the program, as opposed to a sidecar proxy. */
export function mainContainerOf(pod: Pod): Container {
  const { containers } = pod.spec;
  const wanted = annotationOf(pod, DEFAULT_CONTAINER_ANNOTATION) ?? "manager";
  return (
    containers.find(({ name }) => name === wanted) ??
    containers.find(({ name }) => !name.includes("proxy")) ??
    containers[0]!
  );
}
