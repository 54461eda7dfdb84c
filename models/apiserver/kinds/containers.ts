/**
 * Checks containers (kubernetes pkg/apis/core/validation/validation.go, validateContainers and validateInitContainers).
 */
import type {
  Container,
  ContainerPort,
  PodSpec,
  ResourceList,
  ResourceRequirements,
} from "../../machinery/kinds/index.ts";
import { compareQuantities } from "../../machinery/quantity.ts";
import { isOvercommitted, validateChoice, validateOneOf, validateResourceList } from "./common.ts";
import { validateEnvironment, validateEnvironmentSources } from "./environment.ts";
import { duplicate, type Errors, forbidden, invalid, invalidAll, notFound, required, tooMany } from "./fields.ts";
import { descendingPath, dnsLabel, noBacksteps, portName, portNumber } from "./names.ts";
import { Place, top } from "./place.ts";
import { validateProbes } from "./probes.ts";
import { validateContainerSecurity } from "./security.ts";

/**
 * The facts about a pod that are needed to validate one of its containers, such as the volumes that it may mount and
 * the container names that are already in use.
 */
export interface Surroundings {
  /** The names of the pod's volumes, including those that the claim templates of a StatefulSet add. */
  readonly volumes: ReadonlySet<string>;
  readonly names: Set<string>;
  readonly spec: PodSpec;
}

export function validateContainers(
  containers: readonly Container[],
  field: string,
  around: Surroundings,
  isInit: boolean,
  errors: Errors,
): void {
  containers.forEach((container, index) => {
    const at = `${field}[${index}]`;
    validateName(container, at, around, errors);
    validateContainer(container, at, around, errors);
    if (isInit && container.restartPolicy !== "Always") validateNoProbes(container, at, errors);
    else validateProbes(container, around.spec.terminationGracePeriodSeconds, at, errors);
    if (isInit && container.restartPolicy !== "Always") validateNoRestartOnResize(new Place(container, at, errors));
    if (isInit) validateHostPorts([container], field, errors);
  });
  if (!isInit) validateHostPorts(containers, field, errors);
}

/**
 * Checks that containers do not share a host port. Init containers are checked one by one, because they run one after
 * the other (AccumulateUniqueHostPorts).
 */
function validateHostPorts(containers: readonly Container[], field: string, errors: Errors): void {
  const taken = new Set<string>();
  containers.forEach(({ ports = [] }, index) => {
    ports.forEach(({ hostPort, protocol, hostIP = "" }, place) => {
      if (!hostPort) return;
      const text = `${protocol}/${hostIP}/${hostPort}`;
      if (taken.has(text)) errors.push(duplicate(`${field}[${index}].ports[${place}].hostPort`, text));
      taken.add(text);
    });
  });
}

function validateName(container: Container, field: string, around: Surroundings, errors: Errors): void {
  if (!container.name) {
    errors.push(required(`${field}.name`));
    return;
  }
  invalidAll(errors, `${field}.name`, container.name, dnsLabel(container.name));
  if (around.names.has(container.name)) errors.push(duplicate(`${field}.name`, container.name));
  around.names.add(container.name);
}

/**
 * Validates the fields that all types of containers have in common, such as the image, ports, environment, mounts and
 * resources (validateContainerCommon).
 */
function validateContainer(container: Container, field: string, around: Surroundings, errors: Errors): void {
  const place = new Place(container, field, errors);
  if (!container.image) errors.push(required(`${field}.image`));
  validateOneOf(
    container.terminationMessagePolicy,
    ["File", "FallbackToLogsOnError"],
    `${field}.terminationMessagePolicy`,
    errors,
  );
  validateRestarts(container, field, errors);
  validatePorts(container.ports ?? [], `${field}.ports`, errors);
  if (container.env !== undefined) validateEnvironment(place.at("env"));
  if (container.envFrom !== undefined) validateEnvironmentSources(place.at("envFrom"));
  if (container.volumeMounts !== undefined) validateMounts(place, around);
  if ("volumeDevices" in container) validateDevices(place, around);
  validateOneOf(container.imagePullPolicy, ["Always", "IfNotPresent", "Never"], `${field}.imagePullPolicy`, errors);
  validateResources(container.resources, `${field}.resources`, errors);
  if (container.resources !== undefined && "claims" in container.resources) validateClaims(place, around);
  if ("resizePolicy" in container) validateResizePolicy(place.at("resizePolicy"), around);
  if ("securityContext" in container)
    validateContainerSecurity(place.at("securityContext"), top(around.spec).at("hostUsers").value !== false);
}

const NOT_EPHEMERAL = ["ports", "resources", "resizePolicy", "restartPolicy", "restartPolicyRules"];

/**
 * Validates ephemeral containers. They are added to a running pod, so they must not set fields that the pod would have
 * to provide for, such as ports or resources (validateEphemeralContainers).
 */
export function validateEphemeralContainers(containers: Place, around: Surroundings): void {
  const targets = new Set(around.names);
  for (const container of containers.items) {
    const { path, errors } = container;
    const { restartPolicy: _, restartPolicyRules: __, ...common } = container.value as Container;
    validateName(common, path, around, errors);
    validateContainer(common, path, around, errors);
    const target = container.at("targetContainerName");
    if (!target.isEmpty && !targets.has(target.text)) errors.push(notFound(target.path, target.text));
    const ofMounts = container
      .at("volumeMounts")
      .items.flatMap((mount) => [mount.at("subPath"), mount.at("subPathExpr")]);
    const own = NOT_EPHEMERAL.map((name) => container.at(name));
    const refused = [...own, ...ofMounts].filter(({ isEmpty }) => !isEmpty);
    for (const field of [...refused, ...container.present(...PROBES).map((name) => container.at(name))])
      field.forbid("cannot be set for an Ephemeral Container");
  }
}

/** Validates a container's resize policies. CPU and memory each have at most one (validateResizePolicy). */
function validateResizePolicy(policies: Place, { spec }: Surroundings): void {
  const seen = new Set<string>();
  for (const policy of policies.items) {
    const name = policy.at("resourceName");
    const restart = policy.at("restartPolicy").shownAt(policies.path);
    policy.addTo(seen, name.text);
    name.shownAt(policies.path).requireOneOf(["cpu", "memory"]);
    restart.requireOneOf(["NotRequired", "RestartContainer"]);
    if (spec.restartPolicy === "Never" && restart.text !== "NotRequired")
      restart.invalid("must be 'NotRequired' when pod `restartPolicy` is 'Never'");
  }
}

function validateNoRestartOnResize(container: Place): void {
  for (const restart of container.at("resizePolicy").items.map((policy) => policy.at("restartPolicy")))
    if (restart.text === "RestartContainer")
      restart.invalid("must not be set to 'RestartContainer' for non-sidecar initContainers");
}

/**
 * Checks that a container refers to each resource claim of its pod, or to each request within a claim, at most once
 * (validateResourceClaimNames).
 */
function validateClaims(container: Place, { spec }: Surroundings): void {
  const names = top(spec)
    .at("resourceClaims")
    .items.map((claim) => claim.at("name").text)
    .filter(Boolean)
    .toSorted();
  const used: (readonly [name: string, request: string])[] = [];
  for (const claim of container.at("resources").at("claims").items) {
    const name = claim.at("name").text;
    const request = claim.at("request").text;
    if (!claim.at("name").shownAt(claim.path).require()) continue;
    claim.at("request").checkUnlessEmpty(dnsLabel);
    if (used.some(([other, part]) => other === name && (part === request || part === "" || request === "")))
      claim.errors.push(duplicate(claim.path, name));
    used.push([name, request]);
    if (names.includes(name)) continue;
    const error = notFound(claim.path, name);
    const list = names.length === 0 ? " which is empty" : `: ${names.join(", ")}`;
    claim.errors.push({
      ...error,
      message: `${error.message}: must be one of the names in pod.spec.resourceClaims${list}`,
    });
  }
}

const RULES_MAX = 20;
const EXIT_CODES_MAX = 255;

/** Checks the restart policy of a container, and its rules for exit codes (validateContainerRestartPolicy). */
function validateRestarts({ restartPolicy, restartPolicyRules = [] }: Container, field: string, errors: Errors): void {
  if (restartPolicy === undefined && restartPolicyRules.length > 0)
    errors.push(required(`${field}.restartPolicy`, "must specify restartPolicy when restart rules are used"));
  validateOneOf(restartPolicy, ["Always", "Never", "OnFailure"], `${field}.restartPolicy`, errors);
  if (restartPolicyRules.length > RULES_MAX)
    errors.push(tooMany(`${field}.restartPolicyRules`, restartPolicyRules.length, RULES_MAX));
  restartPolicyRules.forEach(({ action, exitCodes }, index) => {
    const at = `${field}.restartPolicyRules[${index}]`;
    validateOneOf(action ?? "", ["Restart", "RestartAllContainers"], `${at}.action`, errors);
    if (exitCodes === undefined) {
      errors.push(required(`${at}.exitCodes`, "must be specified"));
      return;
    }
    validateOneOf(exitCodes.operator ?? "", ["In", "NotIn"], `${at}.exitCodes.operator`, errors);
    const codes = exitCodes.values?.length ?? 0;
    if (codes > EXIT_CODES_MAX) errors.push(tooMany(`${at}.exitCodes.values`, codes, EXIT_CODES_MAX));
  });
}

const PROBES = ["livenessProbe", "readinessProbe", "startupProbe", "lifecycle"] as const;

/**
 * Checks that an init container that is not a sidecar has no probes and no lifecycle hooks (validateInitContainers).
 */
function validateNoProbes(container: Container, field: string, errors: Errors): void {
  for (const name of PROBES)
    if (container[name] !== undefined)
      errors.push(forbidden(`${field}.${name}`, "may not be set for init containers without restartPolicy=Always"));
}

/** Checks numbers, names and protocols of ports (validateContainerPorts). */
function validatePorts(ports: readonly ContainerPort[], field: string, errors: Errors): void {
  const names = new Set<string>();
  ports.forEach((port, index) => {
    const at = `${field}[${index}]`;
    if (port.name) {
      const messages = portName(port.name);
      invalidAll(errors, `${at}.name`, port.name, messages);
      if (messages.length === 0 && names.has(port.name)) errors.push(duplicate(`${at}.name`, port.name));
      names.add(port.name);
    }
    if (!port.containerPort) errors.push(required(`${at}.containerPort`));
    else invalidAll(errors, `${at}.containerPort`, port.containerPort, portNumber(port.containerPort));
    if (port.hostPort) invalidAll(errors, `${at}.hostPort`, port.hostPort, portNumber(port.hostPort));
    validateChoice(port.protocol, ["SCTP", "TCP", "UDP"], `${at}.protocol`, errors);
  });
}

/**
 * Checks that each volume mount of a container names a volume of the pod and has a unique path (ValidateVolumeMounts).
 */
function validateMounts(container: Place, around: Surroundings): void {
  const mounts = container.at("volumeMounts");
  const paths = new Set<string>();
  for (const mount of mounts.items) {
    const name = mount.at("name");
    const path = mount.at("mountPath");
    name.require();
    if (!around.volumes.has(name.text)) name.errors.push(notFound(name.path, name.text));
    path.require();
    if (paths.has(path.text)) path.invalid("must be unique");
    paths.add(path.text);
    // Most mounts have nothing else.
    if (Object.keys(mount.value as object).some((field) => !PLAIN_MOUNT.includes(field)))
      validateMountOptions(mount, mounts, container);
  }
}

const PLAIN_MOUNT = ["name", "mountPath", "readOnly"];

/**
 * Validates the options of a volume mount, such as `subPath` and `mountPropagation`. Most of these errors are reported
 * at the path of the mount list, without an index.
 */
function validateMountOptions(mount: Place, mounts: Place, container: Place): void {
  const option = (name: string) => mount.at(name).shownAt(`${mounts.path}.${name}`);
  option("subPath").check(descendingPath);
  option("subPathExpr").check(descendingPath);
  if (!option("subPath").isEmpty && !option("subPathExpr").isEmpty)
    mount.at("subPathExpr").invalid("subPathExpr and subPath are mutually exclusive");
  const propagation = option("mountPropagation");
  const recursive = option("recursiveReadOnly");
  propagation.oneOf(["Bidirectional", "HostToContainer", "None"]);
  if (propagation.text === "Bidirectional" && container.at("securityContext").at("privileged").value !== true)
    propagation.forbid("Bidirectional mount propagation is available only to privileged containers");
  recursive.oneOf(["Disabled", "Enabled", "IfPossible"]);
  if (recursive.text !== "Enabled" && recursive.text !== "IfPossible") return;
  if (mount.at("readOnly").value !== true) recursive.forbid("may only be specified when readOnly is true");
  if (propagation.isSet && propagation.text !== "None")
    recursive.forbid("may only be specified when mountPropagation is None or not specified");
}

/**
 * Validates a container's block devices. Each must refer to a claim volume that the container does not also mount
 * (ValidateVolumeDevices).
 */
function validateDevices(container: Place, { volumes, spec }: Surroundings): void {
  const names = new Set<string>();
  const paths = new Set<string>();
  for (const device of container.at("volumeDevices").items) {
    const name = device.at("name");
    const path = device.at("devicePath");
    if (name.require() && names.has(name.text)) name.invalid("must be unique");
    const volume = spec.volumes?.find((one) => one.name === name.text);
    if (!volumes.has(name.text)) name.errors.push(notFound(name.path, name.text));
    else if (volume !== undefined && volume.persistentVolumeClaim === undefined && volume.ephemeral === undefined)
      name.invalid("can only use volume source type of PersistentVolumeClaim or Ephemeral for block mode");
    path.require();
    if (paths.has(path.text)) path.invalid("must be unique");
    if (noBacksteps(path.text).length > 0) path.invalid("can not contain backsteps ('..')");
    names.add(name.text);
    paths.add(path.text);
    for (const mount of container.at("volumeMounts").items) {
      if (mount.at("name").text === name.text) {
        mount.at("name").invalid("must not already exist in volumeDevices");
        name.invalid("must not already exist in volumeMounts");
      }
      if (mount.at("mountPath").text !== path.text) continue;
      mount.at("mountPath").invalid("must not already exist as a path in volumeDevices");
      path.invalid("must not already exist as a path in volumeMounts");
    }
  }
}

/**
 * Validates a container's resource requests and limits. A request must not exceed its limit
 * (ValidateContainerResourceRequirements).
 */
export function validateResources(resources: ResourceRequirements | undefined, field: string, errors: Errors): void {
  if (resources === undefined) return;
  validateResourceList(resources.limits, `${field}.limits`, errors);
  validateResourceList(resources.requests, `${field}.requests`, errors);
  const { requests = {}, limits = {} } = resources;
  validateRequestsWithinLimits(requests, limits, field, errors);
  const names = [...Object.keys(requests), ...Object.keys(limits)];
  if (names.some((name) => name.startsWith("hugepages-")) && !names.includes("cpu") && !names.includes("memory"))
    errors.push(forbidden(field, "HugePages require cpu or memory"));
}

function validateRequestsWithinLimits(
  requests: ResourceList,
  limits: ResourceList,
  field: string,
  errors: Errors,
): void {
  for (const name of Object.keys(requests)) {
    const limit = limits[name];
    const request = requests[name]!;
    const isExtended = !isOvercommitted(name);
    if (limit === undefined) {
      if (isExtended) errors.push(required(`${field}.limits`, "Limit must be set for non overcommitable resources"));
    } else if (isExtended && compareQuantities(request, limit) !== 0)
      errors.push(invalid(`${field}.requests`, String(request), `must be equal to ${name} limit of ${limit}`));
    else if (compareQuantities(request, limit) > 0)
      errors.push(
        invalid(`${field}.requests`, String(request), `must be less than or equal to ${name} limit of ${limit}`),
      );
  }
}
