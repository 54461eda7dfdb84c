/** A second statement of the Pod Security Standards (kubernetes concepts; pod-security-admission policy/check_*.go). */
import {
  APPARMOR_ANNOTATION_PREFIX,
  CONTAINER_SECCOMP_ANNOTATION_PREFIX,
  POD_SECCOMP_ANNOTATION,
} from "../../models/machinery/well-known.ts";
import type { Value } from "./kinds/shape.ts";

export interface Standard {
  readonly level: string;
  /** The minor version of the standard: 30 for `v1.30`, and infinity for `latest`. */
  readonly minor: number;
}

/** The input of a Pod Security control: the relevant parts of a pod, and the standard that is applied to it. */
interface Seen {
  readonly minor: number;
  readonly isRestricted: boolean;
  readonly annotations: Readonly<Record<string, string>>;
  readonly spec: Value;
  readonly containers: readonly Value[];
  /** The security contexts of the containers. */
  readonly own: readonly Value[];
  /** The security contexts of the containers and of the pod. */
  readonly all: readonly Value[];
}

/** The sysctls that Pod Security allows, by the first minor version that allows them. */
export const SAFE_SYSCTLS: ReadonlyMap<number, readonly string[]> = new Map([
  [
    0,
    [
      "kernel.shm_rmid_forced",
      ...["ip_local_port_range", "ip_unprivileged_port_start", "ping_group_range", "tcp_syncookies"].map(ofIpv4),
    ],
  ],
  [27, [ofIpv4("ip_local_reserved_ports")]],
  [29, ["tcp_fin_timeout", "tcp_keepalive_intvl", "tcp_keepalive_probes", "tcp_keepalive_time"].map(ofIpv4)],
  [32, ["tcp_rmem", "tcp_wmem"].map(ofIpv4)],
]);

function ofIpv4(name: string): string {
  return `net.ipv4.${name}`;
}

export const DEFAULT_CAPABILITIES: readonly string[] = [
  "AUDIT_WRITE",
  "CHOWN",
  "DAC_OVERRIDE",
  "FOWNER",
  "FSETID",
  "KILL",
  "MKNOD",
  "NET_BIND_SERVICE",
  "SETFCAP",
  "SETGID",
  "SETPCAP",
  "SETUID",
  "SYS_CHROOT",
];

const SAFE_VOLUME =
  /^(name|configMap|csi|downwardAPI|emptyDir|ephemeral|image|persistentVolumeClaim|projected|secret)$/;

const isUnconfined = (profile: Value) => Boolean(profile) && !["RuntimeDefault", "Localhost"].includes(profile.type);
const addedBy = ({ own }: Seen): readonly string[] => own.flatMap(({ capabilities }) => capabilities?.add ?? []);
const isInUserNamespace = ({ minor, spec }: Seen) => minor >= 35 && spec.hostUsers === false;
const isForWindows = ({ minor, spec }: Seen) => minor >= 25 && spec.os?.name === "windows";
const restrictsSince = (first: number, { isRestricted, minor }: Seen) => isRestricted && minor >= first;
const lacks = (field: string, { spec, own }: Seen) => !spec.securityContext?.[field] && own.some((one) => !one[field]);

function breaksSeccomp(seen: Seen): boolean {
  const { minor, annotations, containers, all } = seen;
  if (minor < 19)
    return [POD_SECCOMP_ANNOTATION, ...containers.map(({ name }) => CONTAINER_SECCOMP_ANNOTATION_PREFIX + name)]
      .flatMap((key) => annotations[key] ?? [])
      .some((value) => !["runtime/default", "docker/default"].includes(value) && !value.startsWith("localhost/"));
  const hasUnconfined = all.some(({ seccompProfile }) => isUnconfined(seccompProfile));
  return seen.isRestricted ? !isForWindows(seen) && (hasUnconfined || lacks("seccompProfile", seen)) : hasUnconfined;
}

/**
 * For each Pod Security control, by the name that warnings give it, a test of whether a pod violates it. Some controls
 * of the restricted level replace one of the baseline level.
 */
const CONTROLS: Readonly<Record<string, (seen: Seen) => boolean>> = {
  "forbidden AppArmor profile": ({ all, annotations }) =>
    all.some(({ appArmorProfile }) => isUnconfined(appArmorProfile)) ||
    Object.entries(annotations).some(
      ([key, value]) =>
        key.startsWith(APPARMOR_ANNOTATION_PREFIX) &&
        !["", "runtime/default"].includes(value) &&
        !value.startsWith("localhost/"),
    ),
  "host namespaces": ({ spec }) => Boolean(spec.hostNetwork || spec.hostPID || spec.hostIPC),
  hostProcess: ({ all }) => all.some(({ windowsOptions }) => windowsOptions?.hostProcess),
  hostPort: ({ containers }) => containers.some(({ ports }) => ports?.some(({ hostPort }: Value) => hostPort)),
  privileged: ({ own }) => own.some(({ privileged }) => privileged),
  "probe or lifecycle host": ({ minor, containers }) =>
    minor >= 34 &&
    containers
      .flatMap((one) => [
        one.livenessProbe,
        one.readinessProbe,
        one.startupProbe,
        ...Object.values(one.lifecycle ?? {}),
      ])
      .some((action) => action?.httpGet?.host || action?.tcpSocket?.host),
  procMount: (seen) =>
    (seen.isRestricted || !isInUserNamespace(seen)) &&
    seen.own.some(({ procMount }) => (procMount ?? "Default") !== "Default"),
  seLinuxOptions: ({ minor, all }) => {
    const types = [
      "container_t",
      "container_init_t",
      "container_kvm_t",
      ...(minor >= 31 ? ["container_engine_t"] : []),
    ];
    return all.some(({ seLinuxOptions: one }) => one?.user || one?.role || (one?.type && !types.includes(one.type)));
  },
  seccompProfile: breaksSeccomp,
  "forbidden sysctls": ({ minor, spec }) => {
    const safe = [...SAFE_SYSCTLS].flatMap(([first, names]) => (first <= minor ? names : []));
    return (spec.securityContext?.sysctls ?? []).some(({ name }: Value) => !safe.includes(name));
  },
  "hostPath volumes": ({ isRestricted, spec }) =>
    !isRestricted && (spec.volumes ?? []).some(({ hostPath }: Value) => hostPath),
  "restricted volume types": ({ isRestricted, spec }) =>
    isRestricted &&
    (spec.volumes ?? []).some((one: Value) => Object.keys(one).some((key) => one[key] && !SAFE_VOLUME.test(key))),
  "non-default capabilities": (seen) =>
    !restrictsSince(22, seen) && addedBy(seen).some((name) => !DEFAULT_CAPABILITIES.includes(name)),
  "unrestricted capabilities": (seen) =>
    restrictsSince(22, seen) &&
    !isForWindows(seen) &&
    (addedBy(seen).some((name) => name !== "NET_BIND_SERVICE") ||
      seen.own.some(({ capabilities }) => !capabilities?.drop?.includes("ALL"))),
  "allowPrivilegeEscalation != false": (seen) =>
    restrictsSince(8, seen) && !isForWindows(seen) && seen.own.some((one) => one.allowPrivilegeEscalation !== false),
  "runAsNonRoot != true": (seen) =>
    seen.isRestricted &&
    !isInUserNamespace(seen) &&
    (seen.all.some(({ runAsNonRoot }) => runAsNonRoot === false) || lacks("runAsNonRoot", seen)),
  "runAsUser=0": (seen) =>
    restrictsSince(23, seen) && !isInUserNamespace(seen) && seen.all.some(({ runAsUser }) => runAsUser === 0),
};

export function allContainersOf(spec: Value): readonly Value[] {
  return [spec?.initContainers, spec?.containers, spec?.ephemeralContainers].flatMap((list) => list ?? []);
}

/** The names of the controls that a pod or a template breaks. */
export function controlsBrokenBy({ metadata, spec = {} }: Value, { level, minor }: Standard): readonly string[] {
  if (level === "privileged") return [];
  const containers = allContainersOf(spec);
  const own = containers.map(({ securityContext }) => securityContext ?? {});
  const seen: Seen = {
    minor,
    isRestricted: level === "restricted",
    annotations: metadata?.annotations ?? {},
    spec,
    containers,
    own,
    all: [spec.securityContext ?? {}, ...own],
  };
  return Object.keys(CONTROLS).filter((name) => CONTROLS[name]!(seen));
}

/** The names of the controls that a warning lists. */
export function controlsNamedBy(warning: string): readonly string[] {
  return Object.keys(CONTROLS).filter((name) => new RegExp(`(": |\\), )${name}s? \\(`).test(warning));
}
