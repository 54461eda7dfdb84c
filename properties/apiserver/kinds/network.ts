/**
 * The validation rules for Services, EndpointSlices and Ingresses (kubernetes
 * pkg/apis/{core,discovery,networking}/validation).
 */
import {
  briefly,
  extended,
  type KindRules,
  list,
  object,
  prepared,
  required,
  rule,
  type Value,
  withDefault,
} from "./shape.ts";
import {
  address,
  anything,
  atMost,
  between,
  block,
  dnsLabel,
  flag,
  immutable,
  isAddress,
  isSubdomain,
  manifest,
  notEmpty,
  oneOf,
  portName,
  portNumber,
  portOrName,
  protocol,
  sizeOf,
  someLabels,
  statedIn,
  subdomain,
  text,
  unique,
  withSpec,
} from "./values.ts";

const hasNodePorts = ({ type }: Value) => type === "NodePort" || type === "LoadBalancer";
const isBalanced = ({ type }: Value) => type === "LoadBalancer";
const twoPorts = (more: object) => [
  { name: "a", port: 80 },
  { name: "b", port: 81, ...more },
];

const ports = list(
  prepared(
    object(
      { port: 80 },
      {
        name: dnsLabel,
        port: required(portNumber),
        protocol: withDefault(protocol, "TCP"),
        targetPort: briefly({ ...portOrName, sample: 81 }, "http", "-http", 65_536, 0),
        nodePort: extended({ type: "integer", sample: 30_000, rules: [] }),
      },
    ),
    (port) => ({ ...port, targetPort: port.targetPort || port.port }),
  ),
  rule(
    "must all have names if they are several",
    (all) => all.length < 2 || all.every(({ name }: Value) => name),
    twoPorts({ name: null }),
  ),
  unique("a name", ({ name }) => name, twoPorts({ name: "a" })),
  unique(
    "a port of a protocol",
    (one) => `${one.protocol} ${one.port}`,
    twoPorts({ port: 80 }),
    twoPorts({ port: 80, protocol: "UDP" }),
  ),
);

function withAffinity({ sessionAffinityConfig: config, ...spec }: Value): Value {
  const timeoutSeconds = config?.clientIP?.timeoutSeconds ?? 10_800;
  return spec.sessionAffinity === "None" ? spec : { ...spec, sessionAffinityConfig: { clientIP: { timeoutSeconds } } };
}

const external = { type: "ExternalName", externalName: "a.b", ports: null };

const serviceSpec = object(
  { ports: [{ port: 80 }] },
  {
    type: withDefault(oneOf("NodePort", "ClusterIP", "LoadBalancer", "ExternalName"), "ClusterIP"),
    ports,
    selector: someLabels,
    clusterIP: extended(
      text(
        "None",
        rule("must be None or an address", (value) => value === "None" || isAddress(value), "a", "10.96.0.9"),
      ),
    ),
    externalName: anything,
    externalIPs: list(address),
    sessionAffinity: withDefault(oneOf("ClientIP", "None"), "None"),
    sessionAffinityConfig: briefly(
      object({ clientIP: { timeoutSeconds: 1 } }, { clientIP: object({}, { timeoutSeconds: between(1, 86_400) }) }),
    ),
    internalTrafficPolicy: withDefault(oneOf("Local", "Cluster"), ({ type }) =>
      type === "ExternalName" ? undefined : "Cluster",
    ),
    externalTrafficPolicy: withDefault(briefly(oneOf("Local", "Cluster")), (spec) =>
      hasNodePorts(spec) || (spec.type === "ClusterIP" && sizeOf(spec.externalIPs) > 0) ? "Cluster" : undefined,
    ),
    healthCheckNodePort: extended(anything),
    loadBalancerClass: anything,
    allocateLoadBalancerNodePorts: withDefault({ ...flag, sample: undefined }, (spec) => isBalanced(spec) || undefined),
    loadBalancerSourceRanges: briefly(list(block)),
  },
  rule(
    "must have ports, unless it is headless or an external name",
    ({ ports, clusterIP, type }) => sizeOf(ports) > 0 || clusterIP === "None" || type === "ExternalName",
    { ports: null, clusterIP: "None" },
    ...[0, 86_400, 86_401].map((timeoutSeconds) => ({
      sessionAffinity: "ClientIP",
      sessionAffinityConfig: { clientIP: { timeoutSeconds } },
    })),
  ),
  rule(
    "must have a name and no address if it is an external name",
    ({ type, externalName = "", clusterIP = "None" }) =>
      type !== "ExternalName" || (isSubdomain(externalName.replace(/\.$/, "")) && clusterIP === "None"),
    ...[{}, { externalName: "a.b." }, { externalName: "A" }, { clusterIP: "10.96.0.9" }].map((more) => ({
      ...external,
      ...more,
    })),
  ),
  rule(
    "must have an address if its type has node ports, and node ports only then",
    (spec) => (hasNodePorts(spec) ? spec.clusterIP !== "None" : !spec.ports?.some(({ nodePort }: Value) => nodePort)),
    ...["NodePort", "LoadBalancer"].map((type) => ({ type, clusterIP: "None" })),
    { type: "NodePort", ports: [{ port: 80, nodePort: 30_000 }] },
  ),
  rule(
    "must be reached from outside to have a policy for that",
    (spec) => spec.externalTrafficPolicy === undefined || hasNodePorts(spec) || sizeOf(spec.externalIPs) > 0,
    ...["Local", "Other"].map((externalTrafficPolicy) => ({ type: "NodePort", externalTrafficPolicy })),
    { externalIPs: [address.sample], externalTrafficPolicy: "Local" },
  ),
  rule(
    "must be a load balancer to have source ranges",
    (spec) => isBalanced(spec) || sizeOf(spec.loadBalancerSourceRanges) === 0,
    ...[` ${block.sample}`, "192.0.2.0"].map((range) => ({ type: "LoadBalancer", loadBalancerSourceRanges: [range] })),
  ),
);

const checksHealth = (spec: Value) => isBalanced(spec) && spec.externalTrafficPolicy === "Local";

/** For each field that depends on a service's type, a test of whether a given spec uses the field. */
const USES: Readonly<Record<string, (spec: Value) => boolean>> = {
  clusterIP: ({ type }) => type !== "ExternalName",
  healthCheckNodePort: checksHealth,
  allocateLoadBalancerNodePorts: isBalanced,
  loadBalancerClass: isBalanced,
};

/**
 * Returns an updated Service without the unchanged fields that only its old type needs, which the server drops
 * (core/service/strategy.go, dropTypeDependentFields).
 */
function withoutUnused(service: Value, { spec: old }: Value): Value {
  const spec = { ...service.spec };
  for (const [name, isUsed] of Object.entries(USES))
    if (isUsed(old) && !isUsed(service.spec) && spec[name] === old[name]) delete spec[name];
  if (hasNodePorts(old) && !hasNodePorts(spec)) {
    const isOld = ({ nodePort }: Value) => !nodePort || old.ports.some((port: Value) => port.nodePort === nodePort);
    if (spec.ports?.every(isOld)) spec.ports = spec.ports.map(({ nodePort: _, ...port }: Value) => port);
    if (sizeOf(spec.externalIPs) === 0 && spec.externalTrafficPolicy === old.externalTrafficPolicy)
      delete spec.externalTrafficPolicy;
  }
  return { ...service, spec };
}

/**
 * Returns the rule that an update must not change an allocated field of a service. An update that omits the field keeps
 * its value.
 */
function allocated(name: string, ...values: readonly Value[]) {
  const holds = ({ spec }: Value, { spec: old }: Value) =>
    !USES[name]!(spec) || !USES[name]!(old) || !old[name] || (spec[name] || old[name]) === old[name];
  return rule(`must keep its ${name}`, holds, ...values.map((value) => ({ spec: { [name]: value } })));
}

export const SERVICE: KindRules = {
  apiVersion: "v1",
  kind: "Service",
  shape: withSpec(dnsLabel, prepared(serviceSpec, withAffinity)),
  subject: { spec: { type: "LoadBalancer", externalTrafficPolicy: "Local", loadBalancerClass: "example.com/other" } },
  prepareUpdate: withoutUnused,
  changes: [
    allocated("clusterIP", "192.0.2.1", null),
    allocated("healthCheckNodePort", 1, null),
    rule(
      "may change its type",
      () => true,
      ...[{ type: "ClusterIP" }, { type: "NodePort" }, external, { externalTrafficPolicy: "Cluster" }].map((spec) => ({
        spec,
      })),
    ),
  ],
};

const endpoint = { addresses: [address.sample] };

export const ENDPOINT_SLICE: KindRules = {
  apiVersion: "discovery.k8s.io/v1",
  kind: "EndpointSlice",
  shape: manifest(
    subdomain,
    { addressType: "IPv4", endpoints: [] },
    {
      addressType: required(oneOf("IPv4", "IPv6", "FQDN")),
      endpoints: list(
        object(endpoint, {
          addresses: required(
            list(
              text(address.sample),
              notEmpty,
              atMost(100, (i) => `192.0.2.${i}`),
            ),
          ),
          hostname: dnsLabel,
        }),
        atMost(1000),
      ),
      ports: list(
        object({ port: 80 }, { port: anything, name: dnsLabel, protocol: withDefault(protocol, "TCP") }),
        unique("a name", ({ name = "" }) => name, twoPorts({}), twoPorts({ name: "a" })),
      ),
    },
    rule(
      "must have addresses of its type",
      ({ addressType, endpoints = [] }) =>
        endpoints.flatMap((one: Value) => one.addresses).every(addressType === "FQDN" ? isSubdomain : isAddress),
      ...["IPv4", "FQDN"].map((addressType) => ({ addressType, endpoints: [{ addresses: ["a.b"] }] })),
    ),
  ),
  changes: [immutable("addressType", "FQDN")],
};

const servicePort = object(
  { number: 80 },
  { number: portNumber, name: briefly(portName) },
  rule(
    "must have either a number or a name",
    (port) => statedIn(port, ["number", "name"]) === 1,
    ...["http", "80"].map((name) => ({ number: null, name })),
  ),
);
const service = object(
  { name: "a", port: servicePort.sample },
  { name: required(dnsLabel), port: required(servicePort) },
);
const resource = object({ kind: "A", name: "a" }, { kind: required(text("A")), name: required(text("a")) });

const backend = object(
  { service: service.sample },
  { service, resource: briefly(resource) },
  rule(
    "must have either a service or a resource",
    (one) => statedIn(one, ["service", "resource"]) === 1,
    ...[resource.sample, { kind: "A" }, { name: "a" }].map((one) => ({ service: null, resource: one })),
  ),
);

const isClean = (path: string) => !/\/\/|\/\.\.?(\/|$)|%2[fF]/.test(path);

const path = object(
  { path: "/a", pathType: "Prefix", backend: backend.sample },
  {
    path: text("/"),
    pathType: required(oneOf("Prefix", "Exact", "ImplementationSpecific")),
    backend: required(briefly(backend, { service: null })),
  },
  rule(
    "must have an absolute path, which is clean if the API interprets it",
    ({ path = "", pathType }) =>
      pathType === "ImplementationSpecific"
        ? path === "" || path.startsWith("/")
        : path.startsWith("/") && isClean(path),
    ...["a", "/a//b", "/a/../b", "/a%2Fb", "/a/.", "/a/..", "/.a"].map((path) => ({ path })),
    ...["a", "/a//b", null].map((path) => ({ path, pathType: "ImplementationSpecific" })),
  ),
);

const isHost = (host: string) => isSubdomain(host.replace(/^\*\./, ""));
const host = text("*.a.b", rule("must be a host name, with at most a wildcard in front", isHost, "a.*.b", "A"));

export const INGRESS: KindRules = {
  apiVersion: "networking.k8s.io/v1",
  kind: "Ingress",
  shape: withSpec(
    subdomain,
    object(
      { defaultBackend: backend.sample },
      {
        defaultBackend: backend,
        ingressClassName: subdomain,
        tls: list(object({}, { hosts: list(host) })),
        rules: list(
          object(
            {},
            { host, http: object({ paths: [path.sample] }, { paths: required(list(path, notEmpty)) }) },
            rule("must not have an address as its host", ({ host = "" }) => !isAddress(host), { host: address.sample }),
          ),
        ),
      },
      rule(
        "must have a default backend or rules",
        (spec) => spec.defaultBackend !== undefined || sizeOf(spec.rules) > 0,
        { defaultBackend: null, rules: [{}] },
      ),
    ),
  ),
};
