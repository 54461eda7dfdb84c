/** The default values of a pod (kubernetes pkg/apis/core/v1/defaults.go, zz_generated.defaults.go). */
import type {
  Container,
  ContainerPort,
  Json,
  LifecycleHandler,
  PersistentVolumeClaimSpec,
  PodSpec,
  PodTemplateSpec,
  Probe,
  ResourceList,
  ResourceRequirements,
  Volume,
} from "../../machinery/kinds/index.ts";
import { filled, mapped, mappedList } from "./fill.ts";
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

interface FieldSource {
  readonly fieldRef?: { readonly apiVersion?: string };
}

/** Defaults the `apiVersion` of a `fieldRef` to v1 (SetDefaults_ObjectFieldSelector). */
function fieldSourceDefaults(source: FieldSource): FieldSource {
  return mapped(source, "fieldRef", (reference) => filled(reference, { apiVersion: "v1" }));
}

function environmentDefaults(variable: Json): Json {
  return mapped(variable as { readonly valueFrom?: FieldSource }, "valueFrom", fieldSourceDefaults) as Json;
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

interface DownwardSource {
  readonly items?: readonly FieldSource[];
}

function downwardDefaults(source: DownwardSource): DownwardSource {
  return mapped(source, "items", (items) => mappedList(items, fieldSourceDefaults));
}

interface Projection {
  readonly serviceAccountToken?: { readonly expirationSeconds?: number };
  readonly downwardAPI?: DownwardSource;
}

function projectionDefaults(projection: Projection): Projection {
  const complete = mapped(projection, "serviceAccountToken", (token) => filled(token, { expirationSeconds: 3600 }));
  return mapped(complete, "downwardAPI", downwardDefaults);
}

/**
 * Applies the defaults of a volume. A volume without a source becomes an `emptyDir` (SetDefaults_Volume, and the
 * defaults of each source).
 */
function volumeDefaults(volume: Volume): Volume {
  const sources = Object.keys(volume).filter((key) => key !== "name");
  if (sources.length === 0) return { ...volume, emptyDir: {} };
  let result: { readonly [key: string]: Json | undefined } = volume as { readonly [key: string]: Json | undefined };
  for (const key of ["secret", "configMap", "downwardAPI", "projected"])
    result = mapped(
      result,
      key,
      (source) => filled(source as { defaultMode?: number }, { defaultMode: 0o644 }) as Json,
    );
  result = mapped(result, "downwardAPI", (source) => downwardDefaults(source as DownwardSource) as Json);
  result = mapped(result, "hostPath", (source) => filled(source as { type?: string }, { type: "" }) as Json);
  result = mapped(
    result,
    "projected",
    (source) =>
      mapped(source as { readonly sources?: readonly Projection[] }, "sources", (projections) =>
        mappedList(projections, projectionDefaults),
      ) as Json,
  );
  return mapped(
    result,
    "ephemeral",
    (source) =>
      mapped(
        source as { readonly volumeClaimTemplate?: { readonly spec?: PersistentVolumeClaimSpec } },
        "volumeClaimTemplate",
        (template) => mapped(template, "spec", claimSpecDefaults),
      ) as Json,
  ) as Volume;
}

/** Defaults the `volumeMode` of a claim to Filesystem (SetDefaults_PersistentVolumeClaimSpec). */
export function claimSpecDefaults(spec: PersistentVolumeClaimSpec): PersistentVolumeClaimSpec {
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
