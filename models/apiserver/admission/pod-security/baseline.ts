/** The controls of the baseline standard (pod-security-admission policy/check_*.go). */
import {
  APPARMOR_ANNOTATION_PREFIX,
  CONTAINER_SECCOMP_ANNOTATION_PREFIX,
  POD_SECCOMP_ANNOTATION,
} from "../../../machinery/well-known.ts";
import {
  type Check,
  containersOf,
  findInContainers,
  findInContexts,
  isRelaxedByUserNamespace,
  named,
  plural,
  quoted,
  sortedSet,
} from "./pod.ts";

function isUnconfined(profile: { readonly type?: string } | undefined): boolean {
  return profile !== undefined && profile.type !== "RuntimeDefault" && profile.type !== "Localhost";
}

const appArmorProfile: Check = (pod) => {
  const { contexts, setters } = findInContexts(pod, (context) => isUnconfined(context.appArmorProfile));
  const annotations = Object.entries(pod.metadata?.annotations ?? {})
    .filter(
      ([key, value]) => key.startsWith(APPARMOR_ANNOTATION_PREFIX) && !/^(runtime\/default$|localhost\/|$)/.test(value),
    )
    .map(([key, value]) => `${key}=${JSON.stringify(value)}`)
    .sort();
  const all = annotations.length === 0 ? setters : [...setters, plural("annotation", annotations)];
  if (all.length === 0) return null;
  const values = [...sortedSet(contexts.map((context) => context.appArmorProfile?.type ?? "")), ...annotations];
  const detail = `${all.join(" and ")} must not set AppArmor profile type to ${quoted(values)}`;
  return { reason: plural("forbidden AppArmor profile", values), detail };
};

const DEFAULT_CAPABILITIES =
  "AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL MKNOD NET_BIND_SERVICE SETFCAP SETGID SETPCAP SETUID SYS_CHROOT".split(
    " ",
  );

/**
 * Returns a message that names the containers which add capabilities other than the allowed ones, or "" if there are
 * none.
 */
export function addedCapabilities(pod: Parameters<Check>[0], allowed: readonly string[]): string {
  const { containers, values } = findInContainers(pod, ({ securityContext }) =>
    (securityContext?.capabilities?.add ?? []).filter((name) => !allowed.includes(name)),
  );
  if (containers.length === 0) return "";
  return `${named("container", containers)} must not include ${quoted(values)} in securityContext.capabilities.add`;
}

const capabilities: Check = (pod) => {
  const detail = addedCapabilities(pod, DEFAULT_CAPABILITIES);
  return detail === "" ? null : { reason: "non-default capabilities", detail };
};

const hostNamespaces: Check = ({ spec }) => {
  const shared = (["hostNetwork", "hostPID", "hostIPC"] as const).filter((field) => spec?.[field] === true);
  return shared.length === 0
    ? null
    : { reason: "host namespaces", detail: shared.map((field) => `${field}=true`).join(", ") };
};

const hostPathVolumes: Check = ({ spec }) => {
  const volumes = (spec?.volumes ?? []).filter((volume) => volume["hostPath"] !== undefined);
  return volumes.length === 0 ? null : { reason: "hostPath volumes", detail: named("volume", volumes) };
};

/**
 * Formats a list of named items as the subject of the verb "use", for example `container "a" uses` or `volumes "a", "b"
 * use`.
 */
export function namedUse(noun: string, items: readonly { readonly name: string }[]): string {
  return `${named(noun, items)} ${items.length === 1 ? "uses" : "use"}`;
}

const hostPorts: Check = (pod) => {
  const { containers, values } = findInContainers(pod, ({ ports = [] }) =>
    ports.flatMap(({ hostPort }) => (hostPort ? [String(hostPort)] : [])),
  );
  if (containers.length === 0) return null;
  const detail = `${namedUse("container", containers)} ${plural("hostPort", values)} ${values.join(", ")}`;
  return { reason: "hostPort", detail };
};

const probeHosts: Check = (pod, minor) => {
  const { containers, values } = findInContainers(pod, ({ livenessProbe, readinessProbe, startupProbe, lifecycle }) =>
    [livenessProbe, readinessProbe, startupProbe, lifecycle?.postStart, lifecycle?.preStop]
      .flatMap((action) => [action?.httpGet?.host ?? "", action?.tcpSocket?.host ?? ""])
      .filter((host) => host !== ""),
  );
  if (minor < 34 || containers.length === 0) return null;
  const sorted = sortedSet(containers.map(({ name }) => name)).map((name) => ({ name }));
  const reason = "probe or lifecycle host";
  return { reason, detail: `${namedUse("container", sorted)} ${plural(reason, values)} ${quoted(values)}` };
};

const privileged: Check = (pod) => {
  const containers = containersOf(pod).filter(({ securityContext }) => securityContext?.privileged === true);
  if (containers.length === 0) return null;
  return {
    reason: "privileged",
    detail: `${named("container", containers)} must not set securityContext.privileged=true`,
  };
};

export const defaultProcMount: Check = (pod) => {
  const { containers, values } = findInContainers(pod, ({ securityContext: { procMount = "Default" } = {} }) =>
    procMount === "Default" ? [] : [procMount],
  );
  if (containers.length === 0) return null;
  const detail = `${named("container", containers)} must not set securityContext.procMount to ${quoted(values)}`;
  return { reason: "procMount", detail };
};

const procMount: Check = (pod, minor) => (isRelaxedByUserNamespace(pod, minor) ? null : defaultProcMount(pod, minor));

const SELINUX_TYPES = ["", "container_t", "container_init_t", "container_kvm_t"];

const seLinuxOptions: Check = (pod, minor) => {
  const isBadType = (type: string) => !SELINUX_TYPES.includes(type) && (minor < 31 || type !== "container_engine_t");
  const { contexts, setters } = findInContexts(
    pod,
    ({ seLinuxOptions: { type = "", user = "", role = "" } = {} }) => isBadType(type) || user !== "" || role !== "",
  );
  if (setters.length === 0) return null;
  const options = contexts.map((context) => context.seLinuxOptions!);
  const types = sortedSet(options.map(({ type = "" }) => type).filter(isBadType));
  const parts = [
    ...(types.length === 0 ? [] : [`${plural("type", types)} ${quoted(types)}`]),
    ...(["user", "role"] as const)
      .filter((key) => options.some((one) => one[key]))
      .map((key) => `${key} may not be set`),
  ];
  const detail = `${setters.join(" and ")} set forbidden securityContext.seLinuxOptions: ${parts.join("; ")}`;
  return { reason: "seLinuxOptions", detail };
};

export const confinedSeccompProfile: Check = (pod) => {
  const { contexts, setters } = findInContexts(pod, (context) => isUnconfined(context.seccompProfile));
  if (setters.length === 0) return null;
  const types = sortedSet(contexts.map((context) => context.seccompProfile?.type ?? ""));
  const detail = `${setters.join(" and ")} must not set securityContext.seccompProfile.type to ${quoted(types)}`;
  return { reason: "seccompProfile", detail };
};

/**
 * Checks the seccomp profiles of a pod. Before version 1.19 of the standard, the profiles are read from annotations.
 */
const seccompProfile: Check = (pod, minor) => {
  if (minor >= 19) return confinedSeccompProfile(pod, minor);
  const keys = [
    POD_SECCOMP_ANNOTATION,
    ...containersOf(pod).map(({ name }) => CONTAINER_SECCOMP_ANNOTATION_PREFIX + name),
  ];
  const annotations = Object.entries(pod.metadata?.annotations ?? {})
    .filter(([key, value]) => keys.includes(key) && !/^((runtime|docker)\/default$|localhost\/)/.test(value))
    .map(([key, value]) => `${key}=${JSON.stringify(value)}`)
    .sort();
  if (annotations.length === 0) return null;
  return {
    reason: "seccompProfile",
    detail: `forbidden ${plural("annotation", annotations)} ${annotations.join(", ")}`,
  };
};

/**
 * The sysctls that the baseline Pod Security Standard allows, each with the first minor version of the standard that
 * allows it.
 */
const SAFE_SYSCTLS: ReadonlyMap<string, number> = new Map([
  ["kernel.shm_rmid_forced", 0],
  ["net.ipv4.ip_local_port_range", 0],
  ["net.ipv4.tcp_syncookies", 0],
  ["net.ipv4.ping_group_range", 0],
  ["net.ipv4.ip_unprivileged_port_start", 0],
  ["net.ipv4.ip_local_reserved_ports", 27],
  ["net.ipv4.tcp_keepalive_time", 29],
  ["net.ipv4.tcp_fin_timeout", 29],
  ["net.ipv4.tcp_keepalive_intvl", 29],
  ["net.ipv4.tcp_keepalive_probes", 29],
  ["net.ipv4.tcp_rmem", 32],
  ["net.ipv4.tcp_wmem", 32],
]);

const sysctls: Check = ({ spec }, minor) => {
  const isSafe = (name: string) => SAFE_SYSCTLS.has(name) && SAFE_SYSCTLS.get(name)! <= minor;
  const unsafe = (spec?.securityContext?.sysctls ?? []).map(({ name }) => name).filter((name) => !isSafe(name));
  return unsafe.length === 0 ? null : { reason: "forbidden sysctls", detail: unsafe.join(", ") };
};

const hostProcess: Check = (pod) => {
  const { setters } = findInContexts(pod, ({ windowsOptions }) => windowsOptions?.hostProcess === true);
  if (setters.length === 0) return null;
  const detail = `${setters.join(" and ")} must not set securityContext.windowsOptions.hostProcess=true`;
  return { reason: "hostProcess", detail };
};

/** The baseline checks by name, in the order in which their violations are reported. */
export const BASELINE = {
  appArmorProfile,
  capabilities,
  hostNamespaces,
  hostPathVolumes,
  hostPorts,
  probeHosts,
  privileged,
  procMount,
  seLinuxOptions,
  seccompProfile,
  sysctls,
  hostProcess,
} as const;
