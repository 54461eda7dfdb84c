/** Checks the security contexts of a pod and its containers, and what depends on its operating system (core/validation). */
import { descendingPath, dnsSubdomain } from "./names.ts";
import { type Place, top } from "./place.ts";

const ID_MAX = 2 ** 31 - 1;
const PROFILE_TYPES = ["Localhost", "RuntimeDefault", "Unconfined"];

/** All containers of a pod spec. */
export function containersAt(spec: Place): readonly Place[] {
  return ["initContainers", "containers", "ephemeralContainers"].flatMap((list) => spec.at(list).items);
}

export function isOfWindows(spec: object): boolean {
  return top(spec).at("os").at("name").text === "windows";
}

/**
 * Validates a container's security context (ValidateSecurityContext). The cluster allows privileged containers, as
 * kubeadm and envtest clusters do.
 */
export function validateContainerSecurity(context: Place, hasHostUsers: boolean): void {
  validateShared(context);
  const mount = context.at("procMount");
  mount.oneOf(["Default", "Unmasked"]);
  if (hasHostUsers && mount.text === "Unmasked") mount.invalid("`hostUsers` must be false to use `Unmasked`");
  if (context.at("allowPrivilegeEscalation").value !== false) return;
  const refuse = (what: string) => context.invalid(`cannot set \`allowPrivilegeEscalation\` to false and ${what}`);
  if (context.at("privileged").value === true) refuse("`privileged` to true");
  if (context.at("capabilities").at("add").texts.includes("CAP_SYS_ADMIN")) refuse("`capabilities.Add` CAP_SYS_ADMIN");
}

/** Validates the fields that the security contexts of pods and containers have in common. */
function validateShared(context: Place): void {
  context.at("runAsUser").between(0, ID_MAX);
  context.at("runAsGroup").between(0, ID_MAX);
  validateProfile(context.at("seccompProfile"), "seccomp", "seccompProfile", descendingPath);
  validateProfile(context.at("appArmorProfile"), "AppArmor", "appArmorProfile", (name) =>
    name === name.trim() ? [] : ["must not be padded with whitespace"],
  );
  const windows = context.at("windowsOptions");
  windows.at("gmsaCredentialSpecName").checkIfSet(dnsSubdomain);
  windows
    .at("gmsaCredentialSpec")
    .checkIfSet((text) => (text === "" ? ["gmsaCredentialSpec cannot be an empty string"] : []));
  windows.at("runAsUserName").checkIfSet(windowsUser);
}

/**
 * Validates a seccomp or AppArmor profile. Only the type Localhost has a profile name (validateSeccompProfileField,
 * ValidateAppArmorProfileField).
 */
function validateProfile(
  profile: Place,
  what: string,
  field: string,
  check: (name: string) => readonly string[],
): void {
  if (!profile.isSet) return;
  const type = profile.at("type");
  const name = profile.at("localhostProfile");
  type.requireOneOf(PROFILE_TYPES, `type is required when ${field} is set`);
  const isSeccomp = what === "seccomp";
  if (type.text !== "Localhost") {
    if (name.isSet && (isSeccomp || PROFILE_TYPES.includes(type.text)))
      name.invalid(`can only be set when ${what} type is Localhost`);
  } else if (isSeccomp ? !name.isSet : name.isEmpty) name.missing(`must be set when ${what} type is Localhost`);
  else name.check(check);
}

const NETBIOS = /^[^\\/:*?"<>|.][^\\/:*?"<>|]{0,14}$/;

/**
 * Returns the validation messages for a Windows `runAsUserName`: a user name with an optional prefix of a domain and a
 * backslash (validateWindowsSecurityContextOptions).
 */
function windowsUser(text: string): readonly string[] {
  const parts = text.split("\\");
  if (text === "") return ["runAsUserName cannot be an empty string"];
  if (/\p{Cc}/u.test(text)) return ["runAsUserName cannot contain control characters"];
  if (parts.length > 2) return ["runAsUserName cannot contain more than one backslash"];
  const [user = "", domain] = parts.toReversed();
  const isDomain = domain === undefined || NETBIOS.test(domain) || dnsSubdomain(domain.toLowerCase()).length === 0;
  const errors = [
    !isDomain && "Domain doesn't match the NetBios nor the DNS format",
    user === "" && "User cannot be empty",
    user.length > 104 && "User length must not be longer than 104 characters",
    /^[. ]+$/.test(user) && "User cannot contain only periods or spaces",
    /["/\\:;|=,+*?<>@[\]]/.test(user) && 'User cannot contain the following characters: "/\\:;|=,+*?<>@[]',
  ];
  return errors.filter((error) => error !== false).map((error) => `runAsUserName's ${error}`);
}

/** Validates the pod-level security context, including its group IDs and sysctls (validatePodSpecSecurityContext). */
export function validatePodSecurity(spec: Place): void {
  const context = spec.at("securityContext");
  validateShared(context);
  for (const id of [context.at("fsGroup"), ...context.at("supplementalGroups").items]) id.between(0, ID_MAX);
  if (spec.at("shareProcessNamespace").value === true && spec.at("hostPID").value === true)
    context.at("shareProcessNamespace").invalid("ShareProcessNamespace and HostPID cannot both be enabled", true);
  validateSysctls(context.at("sysctls"), spec);
  context.at("fsGroupChangePolicy").oneOf(["Always", "OnRootMismatch"]);
  context.at("supplementalGroupsPolicy").oneOf(["Merge", "Strict"]);
  // MountOption needs the feature SELinuxMount.
  context.at("seLinuxChangePolicy").oneOf(["Recursive"]);
  validateHostProcess(spec);
  if (spec.at("hostUsers").value === false) validateUserNamespace(spec);
  if (spec.at("os").isSet) validateSystem(spec);
}

const SYSCTL = /^([a-z0-9]([-_a-z0-9]*[a-z0-9])?[./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?$/;
const OF_IPC = /^(kernel[./](sem$|shm|msg)|fs[./]mqueue[./])/;

/**
 * Validates a pod's sysctls. A pod cannot set sysctls of a network or IPC namespace that it shares with the host
 * (validateSysctls).
 */
function validateSysctls(sysctls: Place, spec: Place): void {
  const seen = new Set<string>();
  const format = `must have at most 253 characters and match regex ${SYSCTL.source.replaceAll("[./]", "[\\./]")}`;
  for (const name of sysctls.items.map((one) => one.at("name"))) {
    if (name.requireValid((text) => (text.length <= 253 && SYSCTL.test(text) ? [] : [format]))) name.addTo(seen);
    const shared = /^net[./]/.test(name.text) ? "hostNetwork" : OF_IPC.test(name.text) ? "hostIPC" : null;
    if (shared !== null && spec.at(shared).value === true)
      name.invalid(`may not be specified when '${shared}' is true`);
  }
}

/**
 * Checks that either all containers of a pod are Windows HostProcess containers, or none is
 * (validateWindowsHostProcessPod).
 */
function validateHostProcess(spec: Place): void {
  const flagOf = (owner: Place) => owner.at("securityContext").at("windowsOptions").at("hostProcess");
  const ofPod = flagOf(spec).value;
  const flags = containersAt(spec).map(flagOf);
  for (const flag of flags)
    if (ofPod !== undefined && flag.isSet && flag.value !== ofPod)
      flag.invalid(`pod hostProcess value must be identical if both are specified, was ${ofPod}`);
  const count = flags.filter(({ value }) => (value ?? ofPod) === true).length;
  if (count === 0) return;
  if (count < flags.length)
    spec.invalid("If pod contains any hostProcess containers then all containers must be HostProcess containers", "");
  if (spec.at("hostNetwork").value !== true)
    spec.at("hostNetwork").invalid("hostNetwork must be true if pod contains any hostProcess containers", false);
}

/** Checks that a pod with `hostUsers: false` uses neither host namespaces nor volume devices (validateHostUsers). */
function validateUserNamespace(spec: Place): void {
  const shared = [spec.at("hostNetwork"), spec.at("hostPID", "HostPID"), spec.at("hostIPC", "HostIPC")];
  const devices = containersAt(spec).map((container) => container.at("volumeDevices"));
  for (const place of [...shared.filter(({ value }) => value === true), ...devices.filter(({ isEmpty }) => !isEmpty)])
    place.forbid("when `hostUsers` is false");
}

const OF_LINUX = ["appArmorProfile", "seLinuxOptions", "seccompProfile", "runAsUser", "runAsGroup"];
const OF_LINUX_PODS = [
  "fsGroup",
  "fsGroupChangePolicy",
  "sysctls",
  "supplementalGroups",
  "supplementalGroupsPolicy",
  "seLinuxChangePolicy",
];
const OF_LINUX_CONTAINERS = [
  "capabilities",
  "readOnlyRootFilesystem",
  "privileged",
  "allowPrivilegeEscalation",
  "procMount",
];

/**
 * Validates a pod's `spec.os`, and checks that a Linux pod has no Windows-only settings, and a Windows pod no
 * Linux-only ones (validateOS, validateLinux, validateWindows).
 */
function validateSystem(spec: Place): void {
  const name = spec.at("os").at("name");
  if (name.require()) name.shownAt(`${spec.path}.os`).oneOf(["linux", "windows"]);
  const forbid = (owner: Place, fields: readonly string[], detail: string) => {
    for (const field of owner.present(...fields)) owner.at(field).forbid(detail);
  };
  const ofPod = spec.at("securityContext");
  const ofContainers = containersAt(spec).map((container) => container.at("securityContext"));
  if (name.text === "linux")
    for (const context of [ofPod, ...ofContainers])
      forbid(context, ["windowsOptions"], "windows options cannot be set for a linux pod");
  if (name.text !== "windows") return;
  const detail = "cannot be set for a windows pod";
  const shared = ["hostPID", "hostIPC"].filter((field) => spec.at(field).value === true);
  forbid(spec, ["hostUsers", "shareProcessNamespace", ...shared], detail);
  forbid(ofPod, [...OF_LINUX, ...OF_LINUX_PODS], detail);
  for (const context of ofContainers) forbid(context, [...OF_LINUX, ...OF_LINUX_CONTAINERS], detail);
}
