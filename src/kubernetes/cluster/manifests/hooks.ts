import type { Job, KubeObject } from "../../../../models/machinery/kinds/index.ts";

const ANNOTATIONS = ["helm.sh/hook", "argocd.argoproj.io/hook"];

/** The hooks of Helm and Argo CD that run when an application is installed. */
const OF_INSTALL: readonly string[] = ["pre-install", "post-install", "PreSync", "Sync", "PostSync"];

/** Returns the Helm or Argo CD hook events on which an object is created. Empty if the object is not a hook. */
export function hooksOf({ metadata }: KubeObject): readonly string[] {
  return ANNOTATIONS.flatMap((name) => String(metadata.annotations?.[name] ?? "").split(","))
    .map((event) => event.trim())
    .filter((event) => event !== "");
}

/** Whether an installation creates the object. It does not create tests, or the hooks of upgrades and deletions. */
export function isInstalled(object: KubeObject): boolean {
  const hooks = hooksOf(object);
  return hooks.length === 0 || hooks.some((event) => OF_INSTALL.includes(event));
}

/**
 * Whether the object is a pre-install or PreSync hook, which Helm or Argo CD creates and waits for before any ordinary
 * object.
 */
export function comesFirst(object: KubeObject): boolean {
  return hooksOf(object).some((event) => event === "pre-install" || event === "PreSync");
}

/** Whether a Job or a pod is deleted once it has succeeded: by its TTL, or by the policy of its hook. */
export function isRemovedAfterSuccess(object: KubeObject): boolean {
  if (object.kind !== "Job" && object.kind !== "Pod") return false;
  return (object as Job).spec.ttlSecondsAfterFinished !== undefined || /succeeded/i.test(deletePoliciesOf(object));
}

/** Whether each upgrade deletes an object and creates it again. That is the default policy of hooks. */
export function isRecreatedByUpgrades(object: KubeObject): boolean {
  const policy = deletePoliciesOf(object);
  return (
    hooksOf(object).some((event) => /(upgrade|Sync)$/.test(event)) &&
    (policy === "" || (/creation/i.test(policy) && !/succeeded/i.test(policy)))
  );
}

function deletePoliciesOf({ metadata }: KubeObject): string {
  return ANNOTATIONS.flatMap((name) => metadata.annotations?.[`${name}-delete-policy`] ?? []).join();
}
