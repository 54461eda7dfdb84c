/** The default values of a pod (kubernetes pkg/apis/core/v1/defaults.go, zz_generated.defaults.go). */
import type {
  Container,
  ContainerPort,
  Json,
  LifecycleHandler,
  PodSpec,
  PodTemplateSpec,
  Probe,
  ResourceList,
  ResourceRequirements,
  Volume,
} from "../../machinery/kinds/index.ts";
import { type Fields, filled, mapped, mappedAt, mappedList } from "./fill.ts";
import { isOfWholePod, ofAllContainers } from "./pod-totals.ts";

/** An image reference: name, tag and digest (distribution/reference, ReferenceRegexp). */
const IMAGE =
  /^(?:[\w-]*[.:][\w.:-]*\/)?[a-z0-9]+(?:(?:[./]|__?|-+)[a-z0-9]+)*(?::(\w[\w.-]{0,127}))?(@[A-Za-z][\w+.-]*:[0-9a-fA-F]{32,})?$/;

/**
 * Returns the default `imagePullPolicy` for an image: Always if it has the tag `latest`, or neither a tag nor a digest
 * (util/parsers ParseImageName).
 */
export function pullPolicyFor(image: string): "Always" | "IfNotPresent" {
  // Most images have another tag.
  if (/:[\w.-]*\d$/.test(image) && !image.includes("@")) return "IfNotPresent";
  const match = IMAGE.exec(image);
  return match !== null && (match[1] ?? match[2] ?? "latest") === "latest" ? "Always" : "IfNotPresent";
}

const PROBE: Probe = { timeoutSeconds: 1, periodSeconds: 10, successThreshold: 1, failureThreshold: 3 };
const PROBE_NUMBERS = ["timeoutSeconds", "periodSeconds", "successThreshold", "failureThreshold"] as const;

/**
 * Applies the defaults of a probe. A number that is zero counts as missing (SetDefaults_Probe,
 * SetDefaults_HTTPGetAction).
 */
function probeDefaults(probe: Probe): Probe {
  let said = probe;
  for (const name of PROBE_NUMBERS) {
    if (said[name] !== 0) continue;
    const { [name]: _, ...rest } = said;
    said = rest;
  }
  return mapped(filled(said, PROBE), "httpGet", (action) => filled(action, { path: "/", scheme: "HTTP" }));
}

type Handlers = NonNullable<Container["lifecycle"]>;

function handlerDefaults(handler: LifecycleHandler): LifecycleHandler {
  return mapped(handler, "httpGet", (action) => filled(action, { path: "/", scheme: "HTTP" }));
}

function lifecycleDefaults(lifecycle: Handlers): Handlers {
  return mapped(mapped(lifecycle, "postStart", handlerDefaults), "preStop", handlerDefaults);
}

function portDefaults(port: ContainerPort): ContainerPort {
  return port.protocol === undefined ? { ...port, protocol: "TCP" } : port;
}

/** Defaults the `apiVersion` of a `fieldRef` to v1 (SetDefaults_ObjectFieldSelector). */
function fieldSourceDefaults(source: Fields): Fields {
  return mapped(source, "fieldRef", (reference) => filled(reference as Fields, { apiVersion: "v1" }));
}

function environmentDefaults(variable: Json): Json {
  return mapped(variable as { readonly valueFrom?: Fields }, "valueFrom", fieldSourceDefaults) as Json;
}

/**
 * Applies the defaults of a container, such as its image pull policy, which is Always for the tag `latest`
 * (SetDefaults_Container).
 */
function containerDefaults(container: Container): Container {
  let result = filled(container, {
    imagePullPolicy: container.imagePullPolicy ?? pullPolicyFor(container.image ?? ""),
    terminationMessagePath: "/dev/termination-log",
    terminationMessagePolicy: "File",
    resources: {},
  });
  result = mapped(result, "ports", (ports) => mappedList(ports, portDefaults));
  result = mapped(result, "env", (variables) => mappedList(variables, environmentDefaults));
  result = mapped(result, "startupProbe", probeDefaults);
  result = mapped(result, "livenessProbe", probeDefaults);
  result = mapped(result, "readinessProbe", probeDefaults);
  return mapped(result, "lifecycle", lifecycleDefaults);
}

function modeDefaults(source: Fields): Fields {
  return filled(source, { defaultMode: 0o644 });
}

function projectionDefaults(projection: Fields): Fields {
  const complete = mappedAt(projection, "serviceAccountToken", (token) => filled(token, { expirationSeconds: 3600 }));
  return mappedAt(complete, "downwardAPI.items.*", fieldSourceDefaults);
}

/** The volume sources that have defaults, each with the function that applies them. */
const SOURCE_DEFAULTS = Object.entries<(source: Fields) => Fields>({
  secret: modeDefaults,
  configMap: modeDefaults,
  downwardAPI: (source) => mappedAt(modeDefaults(source), "items.*", fieldSourceDefaults),
  projected: (source) => mappedAt(modeDefaults(source), "sources.*", projectionDefaults),
  hostPath: (source) => filled(source, { type: "" }),
  ephemeral: (source) => mappedAt(source, "volumeClaimTemplate.spec", claimSpecDefaults),
});

/**
 * Applies the defaults of a volume. A volume without a source becomes an `emptyDir` (SetDefaults_Volume, and the
 * defaults of each source).
 */
function volumeDefaults(volume: Volume): Volume {
  if (Object.keys(volume).every((key) => key === "name")) return { ...volume, emptyDir: {} };
  let result = volume as unknown as Readonly<Record<string, Fields>>;
  for (const [name, defaults] of SOURCE_DEFAULTS) result = mapped(result, name, defaults);
  return result as unknown as Volume;
}

/** Defaults the `volumeMode` of a claim to Filesystem (SetDefaults_PersistentVolumeClaimSpec). */
export function claimSpecDefaults<Spec extends { readonly volumeMode?: unknown }>(spec: Spec): Spec {
  return spec.volumeMode === undefined ? { ...spec, volumeMode: "Filesystem" } : spec;
}

/** The defaults that pods and pod templates share (SetDefaults_PodSpec). */
function podSpecDefaults(spec: PodSpec): PodSpec {
  let result = filled(spec, {
    containers: [],
    dnsPolicy: "ClusterFirst",
    restartPolicy: "Always",
    securityContext: {},
    terminationGracePeriodSeconds: 30,
    schedulerName: "default-scheduler",
  });
  result = mapped(result, "volumes", (volumes) => mappedList(volumes, volumeDefaults));
  result = mapped(result, "initContainers", (containers) => mappedList(containers, containerDefaults));
  result = mapped(result, "containers", (containers) => mappedList(containers, containerDefaults));
  if (!("ephemeralContainers" in result)) return result;
  const debugged = result as PodSpec & { readonly ephemeralContainers: readonly Container[] };
  return mapped(debugged, "ephemeralContainers", (containers) => mappedList(containers, containerDefaults));
}

export function podTemplateDefaults(template: PodTemplateSpec): PodTemplateSpec {
  return mapped(template, "spec", podSpecDefaults);
}

/**
 * Defaults each missing request of a container to its limit. This applies to pods, but not to templates
 * (SetDefaults_Pod).
 */
function requestsFromLimits(resources: ResourceRequirements): ResourceRequirements {
  if (resources.limits === undefined) return resources;
  const requests = filled(resources.requests ?? {}, resources.limits);
  return requests === resources.requests ? resources : { ...resources, requests };
}

function containerOfPod(container: Container): Container {
  return mapped(container, "resources", requestsFromLimits);
}

function hostPorts(container: Container): Container {
  return mapped(container, "ports", (ports) =>
    mappedList(ports, (port) => (port.hostPort ? port : { ...port, hostPort: port.containerPort })),
  );
}

/** Applies the defaults of a pod's spec, including those that pod templates do not get (SetDefaults_Pod). */
export function podDefaults(spec: PodSpec): PodSpec {
  let result = filled(podSpecDefaults(spec), { enableServiceLinks: true });
  for (const list of ["initContainers", "containers"] as const) {
    result = mapped(result, list, (containers) => mappedList(containers, containerOfPod));
    if (result.hostNetwork === true) result = mapped(result, list, (containers) => mappedList(containers, hostPorts));
  }
  return mapped(result, "resources", (resources) => podLevelResources(resources, result));
}

/**
 * Applies the defaults of pod-level resources, if the pod sets any. Huge page limits default to the containers' total.
 * If the pod then has any limit, each request defaults to the containers' total request, or else to the pod's own limit
 * (defaults.go, defaultHugePagePodLimits, defaultPodRequests).
 */
function podLevelResources(resources: ResourceRequirements, spec: PodSpec): ResourceRequirements {
  const { requests = {}, limits = {} } = resources;
  if (Object.keys({ ...requests, ...limits }).length === 0) return resources;
  const some = (list: ResourceList, wanted: (name: string) => boolean) =>
    Object.fromEntries(Object.entries(list).filter(([name]) => isOfWholePod(name) && wanted(name)));
  const isPages = (name: string) => name.startsWith("hugepages-");
  const allLimits = filled(
    limits,
    some(ofAllContainers(spec, "limits"), (name) => isPages(name) && !(name in requests)),
  );
  if (Object.keys(allLimits).length === 0) return resources;
  const asked = some(ofAllContainers(spec, "requests"), (name) => !isPages(name));
  const allRequests = filled(requests, { ...some(allLimits, () => true), ...asked });
  return allLimits === limits && allRequests === requests
    ? resources
    : { ...resources, limits: allLimits, requests: allRequests };
}
