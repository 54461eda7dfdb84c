/** The controls that the restricted standard adds (pod-security-admission policy/check_*.go). */
import { addedCapabilities, BASELINE, confinedSeccompProfile, defaultProcMount, namedUse } from "./baseline.ts";
import {
  type Check,
  type CheckedPod,
  containersOf,
  findInContexts,
  isRelaxedByUserNamespace,
  named,
  plural,
  quoted,
  type SecurityContext,
  sortedSet,
} from "./pod.ts";

/** Wraps a Linux-only check so that it skips Windows pods, as the standard does since version 1.25. */
function onLinux(check: Check): Check {
  return (pod, minor) => (minor >= 25 && pod.spec?.os?.name === "windows" ? null : check(pod, minor));
}

const noPrivilegeEscalation: Check = (pod) => {
  const containers = containersOf(pod).filter(
    ({ securityContext }) => securityContext?.allowPrivilegeEscalation !== false,
  );
  if (containers.length === 0) return null;
  const detail = `${named("container", containers)} must set securityContext.allowPrivilegeEscalation=false`;
  return { reason: "allowPrivilegeEscalation != false", detail };
};

const noCapabilities: Check = (pod) => {
  const keeping = containersOf(pod).filter(
    ({ securityContext }) => !securityContext?.capabilities?.drop?.includes("ALL"),
  );
  const details = [
    keeping.length === 0 ? "" : `${named("container", keeping)} must set securityContext.capabilities.drop=["ALL"]`,
    addedCapabilities(pod, ["NET_BIND_SERVICE"]),
  ].filter(Boolean);
  return details.length === 0 ? null : { reason: "unrestricted capabilities", detail: details.join("; ") };
};

const VOLUME_TYPES = "configMap csi downwardAPI emptyDir ephemeral image persistentVolumeClaim projected secret".split(
  " ",
);

const volumeTypes: Check = ({ spec }) => {
  const volumes = (spec?.volumes ?? []).filter((volume) => !VOLUME_TYPES.some((type) => type in volume));
  if (volumes.length === 0) return null;
  const types = sortedSet(volumes.map((volume) => Object.keys(volume).find((key) => key !== "name") ?? "unknown"));
  const detail = `${namedUse("volume", volumes)} ${plural("restricted volume type", types)} ${quoted(types)}`;
  return { reason: "restricted volume types", detail };
};

/** The containers that neither set a field nor inherit it from their pod. */
function withoutField(pod: CheckedPod, field: keyof SecurityContext) {
  if (pod.spec?.securityContext?.[field] !== undefined) return [];
  return containersOf(pod).filter(({ securityContext }) => securityContext?.[field] === undefined);
}

const runAsNonRoot: Check = (pod, minor) => {
  if (isRelaxedByUserNamespace(pod, minor)) return null;
  const reason = "runAsNonRoot != true";
  const { setters } = findInContexts(pod, (context) => context.runAsNonRoot === false);
  if (setters.length > 0)
    return { reason, detail: `${setters.join(" and ")} must not set securityContext.runAsNonRoot=false` };
  const unset = withoutField(pod, "runAsNonRoot");
  if (unset.length === 0) return null;
  return { reason, detail: `pod or ${named("container", unset)} must set securityContext.runAsNonRoot=true` };
};

const runAsUser: Check = (pod, minor) => {
  const { setters } = findInContexts(pod, (context) => context.runAsUser === 0);
  if (setters.length === 0 || isRelaxedByUserNamespace(pod, minor)) return null;
  return { reason: "runAsUser=0", detail: `${setters.join(" and ")} must not set runAsUser=0` };
};

const requiredSeccompProfile: Check = (pod, minor) => {
  const unset = withoutField(pod, "seccompProfile");
  const wanted = 'must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost"';
  const missing = { reason: "seccompProfile", detail: `pod or ${named("container", unset)} ${wanted}` };
  return confinedSeccompProfile(pod, minor) ?? (unset.length === 0 ? null : missing);
};

/**
 * The controls of the restricted standard, each with the first minor version that includes it and the baseline control
 * that it replaces, if any.
 */
const CONTROLS: readonly { readonly since: number; readonly check: Check; readonly replaces?: Check }[] = [
  { since: 8, check: onLinux(noPrivilegeEscalation) },
  { since: 22, check: onLinux(noCapabilities), replaces: BASELINE.capabilities },
  { since: 35, check: defaultProcMount, replaces: BASELINE.procMount },
  { since: 0, check: volumeTypes, replaces: BASELINE.hostPathVolumes },
  { since: 0, check: runAsNonRoot },
  { since: 23, check: runAsUser },
  { since: 19, check: onLinux(requiredSeccompProfile), replaces: BASELINE.seccompProfile },
];

/** All controls of a version of the restricted standard, those of the baseline first. */
export function restrictedChecks(minor: number): readonly Check[] {
  const controls = CONTROLS.filter(({ since }) => since <= minor);
  const inherited = Object.values(BASELINE).filter((check) => !controls.some(({ replaces }) => replaces === check));
  return [...inherited, ...controls.map(({ check }) => check)];
}
