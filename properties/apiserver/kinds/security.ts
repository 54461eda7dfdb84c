/**
 * The validation rules for security contexts (kubernetes pkg/apis/core/validation: ValidateSecurityContext,
 * validateWindows, validateHostUsers).
 */

import { containersOf } from "../../cluster/containers.ts";
import { briefly, list, object, type Rule, required, rule, type Shape, type Value } from "./shape.ts";
import {
  anything,
  between,
  eachOf,
  flag,
  isDnsLabel,
  long,
  main,
  oneOf,
  relativePath,
  statedIn,
  subdomain,
  text,
  unique,
} from "./values.ts";

const id = between(0, 2 ** 31 - 1);
const someId = briefly(id, -1);

function profile(localhostProfile: Shape): Shape {
  return object(
    { type: "Localhost", localhostProfile: "a" },
    { type: required(oneOf("Localhost", "RuntimeDefault", "Unconfined")), localhostProfile },
    rule(
      "must name a profile if its type is Localhost, and only then",
      (one) => (one.type === "Localhost") === (one.localhostProfile !== undefined),
      ...["RuntimeDefault", "Unconfined", "Other", null].map((type) => ({ type, localhostProfile: null })),
    ),
  );
}

function isWindowsUser(name: string): boolean {
  const [user = "", domain, more] = name.split("\\").reverse();
  const isNetBios = (one: string) => /^[^\\/:*?"<>|.][^\\/:*?"<>|]{0,14}$/.test(one);
  const isDomain = (one: string) => one.length < 256 && one.toLowerCase().split(".").every(isDnsLabel);
  return (
    more === undefined &&
    !/\p{Cc}/u.test(name) &&
    (domain === undefined || isNetBios(domain) || isDomain(domain)) &&
    /^(?![. ]+$)[^"/:;|=,+*?<>@[\]]{1,104}$/.test(user)
  );
}

const SHARED_FIELDS = {
  runAsUser: id,
  runAsGroup: someId,
  runAsNonRoot: flag,
  seLinuxOptions: anything,
  seccompProfile: profile(relativePath),
  appArmorProfile: profile(
    text(
      "/a",
      rule("must not have spaces around it", (name) => name === name.trim(), " a"),
    ),
  ),
  windowsOptions: object(
    {},
    {
      gmsaCredentialSpecName: subdomain,
      gmsaCredentialSpec: text("a"),
      hostProcess: flag,
      runAsUserName: text(
        "a",
        rule(
          "must be a Windows user",
          isWindowsUser,
          ...["a b\\c", `${long(16)}.b\\c`, ".a\\b", "a\\b\\c", "a\\", ". .", "a@b", "a\tb", long(104), long(105)],
        ),
      ),
    },
    rule(
      "must have no empty text",
      (all) => !Object.values(all).includes(""),
      ...eachOf({ gmsaCredentialSpec: "", runAsUserName: "" }),
    ),
  ),
};

export const containerSecurity: Shape = object(
  {},
  {
    ...SHARED_FIELDS,
    privileged: flag,
    allowPrivilegeEscalation: flag,
    readOnlyRootFilesystem: flag,
    capabilities: anything,
    procMount: oneOf("Default", "Unmasked"),
  },
  rule(
    "must allow escalation if it is privileged or has CAP_SYS_ADMIN",
    (one) =>
      one.allowPrivilegeEscalation !== false || !(one.privileged || one.capabilities?.add?.includes("CAP_SYS_ADMIN")),
    ...[true, false].flatMap((allowPrivilegeEscalation) =>
      [{ privileged: true }, ...["CAP_SYS_ADMIN", "CHOWN"].map((name) => ({ capabilities: { add: [name] } }))].map(
        (more) => ({ allowPrivilegeEscalation, ...more }),
      ),
    ),
  ),
);

const sysctl = { name: "kernel.sem", value: "1" };
const isSysctl = (name: string) =>
  name.length <= 253 && name.split(/[./]/).every((part) => /^[a-z\d]([-_a-z\d]*[a-z\d])?$/.test(part));

export const podSecurity: Shape = object(
  {},
  {
    ...SHARED_FIELDS,
    runAsUser: someId,
    seccompProfile: briefly(SHARED_FIELDS.seccompProfile, { type: "Other" }),
    appArmorProfile: briefly(SHARED_FIELDS.appArmorProfile, { type: "Other" }),
    windowsOptions: briefly(SHARED_FIELDS.windowsOptions, { runAsUserName: "a@b" }),
    fsGroup: someId,
    supplementalGroups: list(someId),
    fsGroupChangePolicy: oneOf("OnRootMismatch", "Always"),
    supplementalGroupsPolicy: oneOf("Merge", "Strict"),
    // `MountOption` needs the gate SELinuxMount, which is off.
    seLinuxChangePolicy: briefly(oneOf("Recursive"), "MountOption"),
    sysctls: list(
      object(sysctl, {
        name: required(text("net/a_b", rule("must be a sysctl", isSysctl, "a..b", long(253), long(254)))),
        value: anything,
      }),
      unique("a name", ({ name }) => name, [sysctl, sysctl], [sysctl, { ...sysctl, name: "a" }]),
    ),
  },
);

const secured = (securityContext: object) => ({ containers: [{ ...main, securityContext }] });
const contextsOf = (spec: Value): readonly Value[] => containersOf(spec).map((one: Value) => one.securityContext ?? {});

const usual = { type: "RuntimeDefault" };
const LINUX = {
  appArmorProfile: usual,
  seccompProfile: usual,
  seLinuxOptions: { level: "s0" },
  runAsUser: 1,
  runAsGroup: 1,
};
const LINUX_OF_POD = {
  ...LINUX,
  fsGroup: 1,
  fsGroupChangePolicy: "Always",
  sysctls: [sysctl],
  supplementalGroups: [1],
  supplementalGroupsPolicy: "Merge",
  seLinuxChangePolicy: "Recursive",
};
const LINUX_OF_CONTAINER = {
  ...LINUX,
  capabilities: { add: ["CHOWN"] },
  readOnlyRootFilesystem: false,
  privileged: false,
  allowPrivilegeEscalation: true,
  procMount: "Default",
};
const LINUX_OF_SPEC = { hostUsers: true, shareProcessNamespace: false, resources: { limits: { cpu: "1" } } };
const lacks = (value: Value, fields: object) => statedIn(value, Object.keys(fields)) === 0;

const asHost = (hostProcess: boolean) => ({ windowsOptions: { hostProcess } });

function hasValidHostProcesses(spec: Value): boolean {
  const ofPod = spec.securityContext.windowsOptions?.hostProcess;
  const all = contextsOf(spec).map(({ windowsOptions }) => windowsOptions?.hostProcess ?? ofPod ?? false);
  return all.every((one) => one === (ofPod ?? all[0])) && (!all[0] || spec.hostNetwork === true);
}

/** The rules for a pod's spec that relate its security contexts to its other fields. */
export const SECURITY_RULES: readonly Rule[] = [
  rule(
    "must have no Linux options on Windows",
    (spec) =>
      spec.os?.name !== "windows" ||
      (!spec.hostPID &&
        !spec.hostIPC &&
        lacks(spec, LINUX_OF_SPEC) &&
        lacks(spec.securityContext, LINUX_OF_POD) &&
        contextsOf(spec).every((one) => lacks(one, LINUX_OF_CONTAINER))),
    ...[
      ...eachOf({ ...LINUX_OF_SPEC, hostPID: true, hostIPC: true }),
      ...eachOf({ ...LINUX_OF_POD, runAsNonRoot: true }).map((securityContext) => ({ securityContext })),
      ...eachOf({ ...LINUX_OF_CONTAINER, windowsOptions: { runAsUserName: "a" } }).map(secured),
    ].map((spec) => ({ ...spec, os: { name: "windows" } })),
  ),
  rule(
    "must have no Windows options on Linux",
    (spec) =>
      spec.os?.name !== "linux" || [spec.securityContext, ...contextsOf(spec)].every((one) => !one.windowsOptions),
    ...[{ securityContext: asHost(false) }, secured(asHost(false)), secured(LINUX_OF_CONTAINER)].map((spec) => ({
      ...spec,
      os: { name: "linux" },
    })),
  ),
  rule(
    "must have no host processes, or only those and the host's network",
    hasValidHostProcesses,
    ...[
      { securityContext: asHost(true) },
      secured(asHost(true)),
      { securityContext: asHost(true), ...secured(asHost(false)) },
      { securityContext: asHost(false), ...secured(asHost(true)) },
      { ...secured(asHost(true)), initContainers: [{ ...main, name: "b" }] },
    ].map((spec) => ({ ...spec, hostNetwork: true })),
  ),
  rule(
    "must share no namespace with the host if it has its own users",
    (spec) => spec.hostUsers !== false || !(spec.hostNetwork || spec.hostPID || spec.hostIPC),
    ...["hostNetwork", "hostPID", "hostIPC"].map((name) => ({ hostUsers: false, [name]: true })),
  ),
  rule(
    "must have its own users to unmask /proc",
    (spec) => spec.hostUsers === false || contextsOf(spec).every(({ procMount }) => procMount !== "Unmasked"),
    ...[true, false].map((hostUsers) => ({ hostUsers, ...secured({ procMount: "Unmasked" }) })),
  ),
  rule(
    "must not share both its own processes and the host's",
    (spec) => !(spec.hostPID && spec.shareProcessNamespace),
    {
      hostPID: true,
      shareProcessNamespace: true,
    },
  ),
  rule(
    "must set no sysctl of a namespace that it shares with the host",
    ({ hostNetwork, hostIPC, securityContext: { sysctls = [] } }) =>
      !sysctls.some(
        ({ name }: Value) =>
          (hostNetwork && /^net[./]/.test(name)) ||
          (hostIPC && /^(kernel[./](sem$|shm|msg)|fs[./]mqueue[./])/.test(name)),
      ),
    ...["hostNetwork", "hostIPC"].flatMap((shared) =>
      ["net.a", "kernel.sem", "fs/mqueue/a"].map((name) => ({
        [shared]: true,
        securityContext: { sysctls: [{ ...sysctl, name }] },
      })),
    ),
  ),
];
