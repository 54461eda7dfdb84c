/** The fields of a pod that the Pod Security Standards are about. */
import type { StringMap } from "../../../machinery/kinds/index.ts";

/** The security context fields that the Pod Security checks read, and that both pods and containers have. */
export interface SecurityContext {
  readonly appArmorProfile?: { readonly type?: string };
  readonly runAsNonRoot?: boolean;
  readonly runAsUser?: number;
  readonly seLinuxOptions?: { readonly type?: string; readonly user?: string; readonly role?: string };
  readonly seccompProfile?: { readonly type?: string };
  readonly windowsOptions?: { readonly hostProcess?: boolean };
}

interface Action {
  readonly httpGet?: { readonly host?: string };
  readonly tcpSocket?: { readonly host?: string };
}

interface CheckedContainer {
  readonly name: string;
  readonly image?: string;
  readonly ports?: readonly { readonly hostPort?: number }[];
  readonly livenessProbe?: Action;
  readonly readinessProbe?: Action;
  readonly startupProbe?: Action;
  readonly lifecycle?: { readonly postStart?: Action; readonly preStop?: Action };
  readonly securityContext?: SecurityContext & {
    readonly allowPrivilegeEscalation?: boolean;
    readonly capabilities?: { readonly add?: readonly string[]; readonly drop?: readonly string[] };
    readonly privileged?: boolean;
    readonly procMount?: string;
  };
}

/** A pod, or the template of one. */
export interface CheckedPod {
  readonly metadata?: { readonly annotations?: StringMap };
  readonly spec?: {
    readonly initContainers?: readonly CheckedContainer[];
    readonly containers?: readonly CheckedContainer[];
    readonly ephemeralContainers?: readonly CheckedContainer[];
    readonly hostIPC?: boolean;
    readonly hostNetwork?: boolean;
    readonly hostPID?: boolean;
    readonly hostUsers?: boolean;
    readonly os?: { readonly name?: string };
    readonly securityContext?: SecurityContext & { readonly sysctls?: readonly { readonly name: string }[] };
    readonly volumes?: readonly { readonly name: string; readonly [source: string]: unknown }[];
  };
}

/**
 * A Pod Security check that a pod has failed. `reason` is the check's short name, and `detail` names the offending
 * fields.
 */
export interface Violation {
  readonly reason: string;
  readonly detail: string;
}

/**
 * Checks a pod against one Pod Security control. `minor` is the minor version of the standard, and is Infinity for
 * `latest`.
 */
export type Check = (pod: CheckedPod, minor: number) => Violation | null;

export function containersOf({ spec = {} }: CheckedPod): readonly CheckedContainer[] {
  return [...(spec.initContainers ?? []), ...(spec.containers ?? []), ...(spec.ephemeralContainers ?? [])];
}

/** Whether a pod may run as root because it has its own user namespace. The standard allows this since version 1.35. */
export function isRelaxedByUserNamespace({ spec }: CheckedPod, minor: number): boolean {
  return minor >= 35 && spec?.hostUsers === false;
}

export function sortedSet(values: readonly string[]): readonly string[] {
  return [...new Set(values)].sort();
}

export function quoted(values: readonly string[]): string {
  return values.map((value) => `"${value}"`).join(", ");
}

export function plural(noun: string, values: readonly unknown[]): string {
  return values.length === 1 ? noun : `${noun}s`;
}

/** Formats a noun and the quoted names of the items, for example `container "a"` or `volumes "a", "b"`. */
export function named(noun: string, items: readonly { readonly name: string }[]): string {
  return `${plural(noun, items)} ${quoted(items.map(({ name }) => name))}`;
}

/** Returns the containers for which `find` returns at least one value, and the sorted set of all those values. */
export function findInContainers(pod: CheckedPod, find: (container: CheckedContainer) => readonly string[]) {
  const containers = containersOf(pod).filter((container) => find(container).length > 0);
  return { containers, values: sortedSet(containers.flatMap(find)) };
}

/**
 * Returns the security contexts of the pod and its containers for which `isBad` is true. `setters` names their owners
 * for a message, such as `pod` and `container "a"`.
 */
export function findInContexts(pod: CheckedPod, isBad: (context: SecurityContext) => boolean) {
  const own = isBad(pod.spec?.securityContext ?? {}) ? [pod.spec!.securityContext!] : [];
  const containers = containersOf(pod).filter(({ securityContext = {} }) => isBad(securityContext));
  const contexts: readonly SecurityContext[] = [...own, ...containers.map(({ securityContext }) => securityContext!)];
  const setters = [...own.map(() => "pod"), ...(containers.length === 0 ? [] : [named("container", containers)])];
  return { contexts, setters };
}
