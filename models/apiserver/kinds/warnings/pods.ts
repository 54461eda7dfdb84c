/** The warnings about pods and their templates (kubernetes pkg/api/pod/warnings.go, pkg/api/node/util.go). */
import type { KubeObject, Pod } from "../../../machinery/kinds/index.ts";
import { milliValue } from "../../../machinery/quantity.ts";
import {
  APPARMOR_ANNOTATION_PREFIX,
  ARCH_LABEL,
  BETA_ARCH_LABEL,
  BETA_INSTANCE_TYPE_LABEL,
  BETA_OS_LABEL,
  BETA_REGION_LABEL,
  BETA_ZONE_LABEL,
  CONTAINER_SECCOMP_ANNOTATION_PREFIX,
  CONTROL_PLANE_LABEL,
  CRITICAL_POD_ANNOTATION,
  INSTANCE_TYPE_LABEL,
  MASTER_LABEL,
  OS_LABEL,
  POD_SECCOMP_ANNOTATION,
  REGION_LABEL,
  ZONE_LABEL,
} from "../../../machinery/well-known.ts";
import { dnsLabel } from "../names.ts";
import { type Place, top } from "../place.ts";
import { containersAt } from "../security.ts";

type Warnings = Iterable<string>;

const since = (version: string, label: string) => `deprecated since ${version}; use "${label}" instead`;

const OLD_LABELS: ReadonlyMap<string, string> = new Map([
  [BETA_ARCH_LABEL, since("v1.14", ARCH_LABEL)],
  [BETA_OS_LABEL, since("v1.14", OS_LABEL)],
  [BETA_REGION_LABEL, since("v1.17", REGION_LABEL)],
  [BETA_ZONE_LABEL, since("v1.17", ZONE_LABEL)],
  [BETA_INSTANCE_TYPE_LABEL, since("v1.17", INSTANCE_TYPE_LABEL)],
  [MASTER_LABEL, `use "${CONTROL_PLANE_LABEL}" instead`],
]);

const OLD_VOLUMES: Readonly<Record<string, string>> = {
  photonPersistentDisk: "deprecated in v1.11, non-functional in v1.16+",
  gitRepo: "deprecated in v1.11, and disabled by default in v1.33+",
  scaleIO: "deprecated in v1.16, non-functional in v1.22+",
  flocker: "deprecated in v1.22, non-functional in v1.25+",
  storageos: "deprecated in v1.22, non-functional in v1.25+",
  quobyte: "deprecated in v1.22, non-functional in v1.25+",
  glusterfs: "deprecated in v1.25, non-functional in v1.26+",
  cephfs: "deprecated in v1.28, non-functional in v1.31+",
  rbd: "deprecated in v1.28, non-functional in v1.31+",
};

const NO_POD = "a null labelSelector results in matching no pod";

export function podWarnings(pod: Pod): readonly string[] {
  return [...nameWarnings(pod, "the Pod's hostname"), ...ofTemplate(top(pod))];
}

/**
 * The warnings about a workload that is new, or has a new generation.
 *
 * @param path the fields that lead to its pod template
 */
export function workloadWarnings(
  workload: KubeObject,
  old: KubeObject | null,
  path = ["spec", "template"],
): readonly string[] {
  if (old !== null && old.metadata.generation === workload.metadata.generation) return [];
  const isNamed = old === null && workload.kind !== "DaemonSet" && workload.kind !== "PodTemplate";
  const template = path.reduce((place, name) => place.at(name), top(workload));
  return [...(isNamed ? nameWarnings(workload, "Pod names and hostnames") : []), ...ofTemplate(template)];
}

function nameWarnings({ metadata }: KubeObject, use: string): readonly string[] {
  const messages = dnsLabel(metadata.name);
  if (messages.length === 0) return [];
  return [
    `metadata.name: this is used in ${use}, which can result in surprising behavior; a DNS label is recommended: [${messages.join(" ")}]`,
  ];
}

function* ofTemplate(template: Place): Warnings {
  const spec = template.at("spec");
  yield* ofScheduling(spec);
  for (const [key, { path }] of template.at("metadata").at("annotations").entries) {
    if (key === CRITICAL_POD_ANNOTATION)
      yield `${path}: non-functional in v1.16+; use the "priorityClassName" field instead`;
    if (
      isOnlyAnnotated(spec, key, CONTAINER_SECCOMP_ANNOTATION_PREFIX, "seccompProfile") ||
      (key === POD_SECCOMP_ANNOTATION && !spec.at("securityContext").at("seccompProfile").isSet)
    )
      yield `${path}: non-functional in v1.27+; use the "seccompProfile" field instead`;
    if (isOnlyAnnotated(spec, key, APPARMOR_ANNOTATION_PREFIX, "appArmorProfile"))
      yield `${path}: deprecated since v1.30; use the "appArmorProfile" field instead`;
  }
  for (const volume of spec.at("volumes").items) {
    yield* oldSourceWarnings(volume);
    yield* claimWarnings(volume.at("ephemeral").at("volumeClaimTemplate").at("spec"));
  }
  for (const ip of repeated(spec.at("hostAliases"), "ip")) yield `${ip.path}: duplicate ip ${JSON.stringify(ip.text)}`;
  for (const name of repeated(spec.at("imagePullSecrets"), "name"))
    yield `${name.path}: duplicate name ${JSON.stringify(name.text)}`;
  for (const secret of spec.at("imagePullSecrets").items)
    if (secret.at("name").isEmpty) yield `${secret.path}.name: invalid empty name ""`;
  yield* fractionalBytes(spec.at("overhead"));
  for (const container of containersAt(spec)) yield* ofContainer(container);
  yield* ofPorts(containersAt(spec).flatMap((container) => container.at("ports").items));
  const grace = spec.at("terminationGracePeriodSeconds");
  if (grace.number < 0) yield `${grace.path}: must be >= 0; negative values are invalid and will be treated as 1`;
}

/**
 * Whether `key` is a container's per-container annotation, and that container does not set the security context field
 * that has replaced the annotation.
 */
function isOnlyAnnotated(spec: Place, key: string, prefix: string, field: string): boolean {
  return containersAt(spec).some(
    (one) => key === prefix + one.at("name").text && !one.at("securityContext").at(field).isSet,
  );
}

/** The warnings about the source of a volume that Kubernetes no longer supports. */
export function* oldSourceWarnings(volume: Place): Warnings {
  for (const name of volume.present(...Object.keys(OLD_VOLUMES)))
    yield `${volume.path}.${name === "storageos" ? "storageOS" : name}: ${OLD_VOLUMES[name]}`;
}

/** Yields a warning if the selector key at `key` is a deprecated node label. */
function* oldLabel(key: Place): Warnings {
  const advice = OLD_LABELS.get(key.text);
  if (advice !== undefined) yield `${key.path}: ${key.text} is ${advice}`;
}

function* ofScheduling(spec: Place): Warnings {
  for (const [key, { path }] of spec.at("nodeSelector").entries)
    if (OLD_LABELS.has(key)) yield `${path}: ${OLD_LABELS.get(key)}`;
  const termsOf = (kind: string, part: string) => {
    const affinity = spec.at("affinity").at(kind);
    const required = affinity.at("requiredDuringSchedulingIgnoredDuringExecution");
    const preferred = affinity.at("preferredDuringSchedulingIgnoredDuringExecution").items.map((one) => one.at(part));
    return [...(kind === "nodeAffinity" ? required.at("nodeSelectorTerms") : required).items, ...preferred];
  };
  for (const term of termsOf("nodeAffinity", "preference"))
    for (const expression of term.at("matchExpressions").items) yield* oldLabel(expression.at("key"));
  const constraints = spec.at("topologySpreadConstraints").items;
  for (const constraint of constraints) yield* oldLabel(constraint.at("topologyKey"));
  for (const term of [
    ...constraints,
    ...termsOf("podAffinity", "podAffinityTerm"),
    ...termsOf("podAntiAffinity", "podAffinityTerm"),
  ])
    if (!term.at("labelSelector").isSet) yield `${term.path}.labelSelector: ${NO_POD}`;
}

/** Returns the `field` of each list item whose value duplicates that of an earlier item. */
function repeated(list: Place, field: string): readonly Place[] {
  const fields = list.items.map((item) => item.at(field));
  return fields.filter(({ text }, index) => fields.findIndex((other) => other.text === text) < index);
}

function* fractionalBytes(list: Place, names = ["memory", "ephemeral-storage"]): Warnings {
  for (const [name, { path, text }] of list.entries)
    if (names.includes(name) && milliValue(text) % 1000 !== 0)
      yield `${path}: fractional byte value "${text}" is invalid, must be an integer`;
}

/** The warnings about the spec of a claim (pkg/api/persistentvolumeclaim/util.go). */
export function claimWarnings(spec: Place): readonly string[] {
  return ["requests", "limits"].flatMap((list) => [...fractionalBytes(spec.at("resources").at(list), ["storage"])]);
}

function* ofContainer(container: Place): Warnings {
  for (const list of ["limits", "requests"]) yield* fractionalBytes(container.at("resources").at(list));
  const seen = new Set<string>();
  for (const variable of container.at("env").items) {
    const name = variable.at("name").text;
    const value = variable.at("value").text;
    // A variable may extend its earlier value.
    const isExtended = value.includes(`$(${name})`) && value !== `$(${name})`;
    if (seen.has(name) && !isExtended)
      yield `${variable.path}: hides previous definition of ${JSON.stringify(name)}, which may be dropped when using apply`;
    seen.add(name);
  }
}

function* ofPorts(ports: readonly Place[]): Warnings {
  for (const [index, port] of ports.entries()) {
    const same = (other: Place, field: string) => (other.at(field).value || "") === (port.at(field).value || "");
    const earlier = ports.slice(0, index);
    for (const other of earlier.filter((one) => same(one, "containerPort") && same(one, "protocol"))) {
      if (same(other, "hostIP") && same(other, "hostPort"))
        yield `${port.path}: duplicate port definition with ${other.path}`;
      else if (!port.at("hostPort").value || !other.at("hostPort").value)
        yield `${port.path}: overlapping port definition with ${other.path}`;
    }
    const name = port.at("name");
    const first = name.isEmpty ? undefined : earlier.find((one) => same(one, "name"))?.path;
    if (first !== undefined)
      yield `${port.path}: duplicate port name ${JSON.stringify(name.text)} with ${first}, services and probes that select ports by name will use ${first}`;
  }
}
