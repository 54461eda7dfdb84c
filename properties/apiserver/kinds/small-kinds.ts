/**
 * The validation rules for kinds that have only a few (kubernetes pkg/apis/{core,networking,node}/validation;
 * kube-aggregator apiregistration/validation).
 */
import { computeList } from "./containers.ts";
import { lowerWord } from "./definitions.ts";
import { statusRule } from "./evaluate.ts";
import { podSpec, podTemplate } from "./pod-spec.ts";
import { SCHEDULING_FIELDS } from "./scheduling.ts";
import { briefly, type KindRules, list, object, required, rule, type Value, withDefault, withRules } from "./shape.ts";
import {
  address,
  anything,
  atMost,
  between,
  block,
  count,
  dnsLabel,
  flag,
  immutable,
  isSubdomain,
  long,
  manifest,
  needing,
  notEmpty,
  oneOf,
  pathSegment,
  portNumber,
  protocol,
  qualifiedName,
  sizeOf,
  someLabels,
  subdomain,
  text,
  unique,
  withSpec,
} from "./values.ts";

const NETWORKING = "networking.k8s.io/v1";
const template = podTemplate(podSpec());

const POD_TEMPLATE: KindRules = {
  apiVersion: "v1",
  kind: "PodTemplate",
  shape: manifest(subdomain, { template: template.sample }, { template: required(template) }),
};

const REPLICATION_CONTROLLER: KindRules = {
  apiVersion: "v1",
  kind: "ReplicationController",
  shape: withSpec(
    subdomain,
    object(
      { template: template.sample },
      {
        template: required(template),
        selector: required(
          withDefault(briefly(someLabels, { app: "a" }), ({ template }) => template?.metadata?.labels),
        ),
        replicas: withDefault(count, 1),
        minReadySeconds: count,
      },
      rule("must select its template", ({ selector, template }) =>
        Object.entries(selector).every(([key, value]) => template.metadata?.labels?.[key] === value),
      ),
      rule(
        "must have pods that run for ever",
        ({ template: { spec } }) => spec.restartPolicy === "Always" && !("activeDeadlineSeconds" in spec),
      ),
    ),
  ),
};

const routable = withRules(
  address,
  rule(
    "must not be unspecified, loopback or link-local",
    (ip) => !/^(0\.0\.0\.0$|127\.|169\.254\.|224\.0\.0\.|::1?$|fe[89ab].:|ff.2:)/.test(ip),
    ...["0.0.0.0", "127.1.0.1", "169.254.0.1", "169.253.0.1", "224.0.0.1", "224.0.1.1"],
    ...["::", "::1", "fe80::1", "ff02::1", "2001:db8::1"],
  ),
);
const endpoint = needing({ ip: address.sample }, { ip: routable, hostname: dnsLabel, nodeName: subdomain });
const endpointPort = needing(
  { port: 80 },
  { port: portNumber, name: dnsLabel, protocol: withDefault(protocol, "TCP"), appProtocol: qualifiedName },
);

const ENDPOINTS: KindRules = {
  apiVersion: "v1",
  kind: "Endpoints",
  shape: manifest(
    subdomain,
    {},
    {
      subsets: list(
        object(
          { addresses: [endpoint.sample] },
          {
            addresses: list(endpoint),
            notReadyAddresses: briefly(list(endpoint), [{ ip: "a" }]),
            ports: list(endpointPort),
          },
          rule("must have addresses", (one) => sizeOf(one.addresses) + sizeOf(one.notReadyAddresses) > 0, {
            addresses: null,
            notReadyAddresses: [endpoint.sample],
          }),
          rule(
            "must name its ports if they are several",
            ({ ports = [] }) => ports.length < 2 || ports.every(({ name }: Value) => name),
            ...[{}, { name: "b" }].map((more) => ({
              ports: [
                { name: "a", port: 80 },
                { port: 81, ...more },
              ],
            })),
          ),
        ),
      ),
    },
  ),
};

const tolerations = withRules(
  briefly(SCHEDULING_FIELDS["tolerations"]!, [{ key: "a b" }], ...["a", "b"].map((key) => [{ key: "a" }, { key }])),
  unique("a toleration", ({ key, operator, value, effect }) => [key, operator, value, effect].join(" ")),
);

const RUNTIME_CLASS: KindRules = {
  apiVersion: "node.k8s.io/v1",
  kind: "RuntimeClass",
  shape: manifest(
    subdomain,
    { handler: "a" },
    {
      handler: required(dnsLabel),
      overhead: object({}, { podFixed: briefly(computeList, { cpu: "-1" }, { gpu: "1" }) }),
      scheduling: object({}, { nodeSelector: someLabels, tolerations }),
    },
  ),
  subject: {},
  changes: [immutable("handler", "b")],
};

function isController(name: string): boolean {
  const [, domain = ""] = /^([^/]*)\/[\w/\-.~%!$&'()*+,;=:]+$/.exec(name) ?? [];
  return name.length <= 250 && isSubdomain(domain);
}

const INGRESS_CLASS: KindRules = {
  apiVersion: NETWORKING,
  kind: "IngressClass",
  shape: withSpec(
    subdomain,
    needing(
      { controller: "a.b/c" },
      {
        controller: text(
          "a.b/c/D",
          rule(
            "must be a path with a domain",
            isController,
            "a",
            "A/b",
            "a/",
            "a/b c",
            `a/${long(248)}`,
            `a/${long(249)}`,
          ),
        ),
        parameters: needing(
          { kind: "A", name: "a" },
          {
            apiGroup: subdomain,
            kind: pathSegment,
            name: pathSegment,
            scope: withDefault(oneOf("Namespace", "Cluster"), "Cluster"),
            namespace: briefly(dnsLabel),
          },
          rule(
            "must have a namespace if that is its scope, and only then",
            (one) => (one.scope === "Namespace") === "namespace" in one,
            ...["a", "A"].map((namespace) => ({ scope: "Namespace", namespace })),
          ),
        ),
      },
    ),
  ),
};

const parentRef = needing(
  { resource: "a", name: "a" },
  { group: subdomain, resource: pathSegment, name: pathSegment, namespace: pathSegment },
);
const canonicalAddress = withRules(
  address,
  rule("must be canonical", (ip) => !/[A-F]|:0/.test(ip), "192.0.2.01", "2001:db8::1", "2001:DB8::1", "2001:db8:0::1"),
);

const IP_ADDRESS: KindRules = {
  apiVersion: NETWORKING,
  kind: "IPAddress",
  shape: manifest(
    canonicalAddress,
    { metadata: { name: address.sample }, spec: { parentRef: parentRef.sample } },
    { spec: required(needing({ parentRef: parentRef.sample }, { parentRef })) },
  ),
};

const BLOCK_6 = "2001:db8::/64";

const SERVICE_CIDR: KindRules = {
  apiVersion: NETWORKING,
  kind: "ServiceCIDR",
  shape: withSpec(
    subdomain,
    needing(
      { cidrs: [block.sample] },
      {
        cidrs: list(
          block,
          notEmpty,
          atMost(2),
          unique(
            "a family",
            (one) => one.includes(":"),
            ...[[BLOCK_6], ["198.51.100.0/24"], [BLOCK_6, "198.51.100.0/24"]].map((more) => [block.sample, ...more]),
          ),
        ),
      },
    ),
  ),
};

const service = needing({ namespace: "a", name: "a" }, { port: withDefault(between(1, 65_535), 443) });
const registration = { group: "a.example", version: "v1", groupPriorityMinimum: 1, versionPriority: 1 };
const registering = (version: string, group: string) => ({
  metadata: { name: `${version}.${group}` },
  spec: { version, group: group || null },
});

const apiServiceSpec = object(
  registration,
  {
    group: briefly(subdomain),
    version: required(briefly(lowerWord)),
    groupPriorityMinimum: required(between(1, 20_000)),
    versionPriority: required(between(1, 1000)),
    service,
    caBundle: { ...anything, sample: "YQ==" },
    insecureSkipTLSVerify: flag,
  },
  rule("must have a group, unless it is v1", ({ group, version }) => Boolean(group) || version === "v1"),
  rule(
    "may have a bundle or skip the check of its service, but not both",
    (spec) => [spec.caBundle, spec.insecureSkipTLSVerify].filter(Boolean).length <= Number("service" in spec),
    ...[{ caBundle: "YQ==" }, { insecureSkipTLSVerify: true }, { caBundle: "YQ==", insecureSkipTLSVerify: true }].map(
      (more) => ({ service: service.sample, ...more }),
    ),
  ),
);

const API_SERVICE: KindRules = {
  apiVersion: "apiregistration.k8s.io/v1",
  kind: "APIService",
  shape: manifest(
    pathSegment,
    { metadata: { name: "v1.a.example" }, spec: registration },
    { spec: required(apiServiceSpec) },
    rule(
      "must be named after its version and group",
      ({ metadata, spec }) => metadata.name === `${spec.version}.${spec.group ?? ""}`,
      ...[registering("v1", ""), registering("v2", ""), registering("1", "a"), registering("v1", "A")],
    ),
  ),
  subject: { metadata: { name: "v1.subject.example" }, spec: { group: "subject.example" } },
  changes: [
    rule("may change its priorities", () => true, { spec: { versionPriority: 2 } }, { spec: { version: "v2" } }),
  ],
  statusChanges: [
    statusRule(
      object(
        {},
        {
          conditions: list(
            object({ type: "A", status: "True" }, { status: required(oneOf("True", "False", "Unknown")) }),
          ),
        },
      ),
    ),
  ],
};

export const SMALL_KINDS: readonly KindRules[] = [
  ...[POD_TEMPLATE, REPLICATION_CONTROLLER, ENDPOINTS, RUNTIME_CLASS],
  ...[INGRESS_CLASS, IP_ADDRESS, SERVICE_CIDR, API_SERVICE],
];
