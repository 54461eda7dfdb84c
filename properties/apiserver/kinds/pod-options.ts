/**
 * The validation rules for a pod's host names, DNS settings and resource claims (kubernetes pkg/apis/core/validation:
 * validatePodDNSConfig, validatePodResourceClaims).
 */

import {
  APPARMOR_ANNOTATION_PREFIX,
  CONTAINER_SECCOMP_ANNOTATION_PREFIX,
  DELETION_COST_ANNOTATION,
  POD_SECCOMP_ANNOTATION,
} from "../../../models/machinery/well-known.ts";
import { containersOf } from "../../cluster/containers.ts";
import { quantityOf } from "../../cluster/objects.ts";
import { briefly, list, object, type Rule, required, rule, type Shape, type Value, withRules } from "./shape.ts";
import {
  address,
  atMost,
  dnsLabel,
  eachOf,
  flag,
  isSubdomain,
  long,
  main,
  needing,
  oneOf,
  sizeOf,
  statedIn,
  subdomain,
  text,
  unique,
} from "./values.ts";

const isSearch = (name: string) =>
  name === "." ||
  isSubdomain(
    name
      .replace(/\.$/, "")
      .replace(/(^|\.)_/g, "$1")
      .replaceAll("_", "-"),
  );

const dnsConfig = object(
  {},
  {
    nameservers: list(
      address,
      atMost(3, (i) => `192.0.2.${i}`),
    ),
    searches: list(
      text("a.b.", rule("must be a search domain", isSearch, ".", "_a.b_c", "A")),
      atMost(32, (i) => `a${i}`),
      rule(
        "must have at most 2048 characters",
        (all) => all.join(" ").length <= 2048,
        ...[24, 25].map((last) => [...Array(8).fill(long(252)), long(last)]),
      ),
    ),
    options: list(needing({ name: "a" })),
  },
);

const claim = { name: "a", resourceClaimName: "a" };

export const OPTION_FIELDS: Readonly<Record<string, Shape>> = {
  hostPID: flag,
  hostIPC: flag,
  hostUsers: { ...flag, sample: false },
  shareProcessNamespace: flag,
  setHostnameAsFQDN: flag,
  hostnameOverride: withRules(
    subdomain,
    rule("must have at most 64 characters", ({ length }) => length <= 64, long(64), long(65)),
  ),
  os: needing({ name: "linux" }, { name: oneOf("linux", "windows") }),
  dnsConfig,
  hostAliases: list(needing({ ip: address.sample }, { ip: address, hostnames: list(subdomain) })),
  resourceClaims: list(
    object(
      claim,
      { name: required(dnsLabel), resourceClaimName: subdomain, resourceClaimTemplateName: briefly(subdomain) },
      rule(
        "must name either a claim or a template",
        (one) => statedIn(one, ["resourceClaimName", "resourceClaimTemplateName"]) === 1,
        ...["a", "A"].map((resourceClaimTemplateName) => ({ resourceClaimName: null, resourceClaimTemplateName })),
      ),
    ),
    unique("a name", ({ name }) => name, [claim, claim], [claim, { ...claim, name: "b" }]),
  ),
};

const claiming = (...claims: readonly object[]) => ({
  resourceClaims: [claim],
  containers: [{ ...main, resources: { claims } }],
});
const [whole, first, second] = [{ name: "a" }, { name: "a", request: "a" }, { name: "a", request: "b" }];
const claimsOf = (container: Value): readonly Value[] => container.resources?.claims ?? [];
const overlap = (one: Value, other: Value) =>
  one.name === other.name && (!one.request || !other.request || one.request === other.request);

const sized = (part: string, cpu: string) => ({
  resources: { [part]: { cpu } },
  containers: ["a", "b"].map((name) => ({
    ...main,
    name,
    resources: { requests: { cpu: "250m" }, limits: { cpu: "1" } },
  })),
});
const amountsOf = ({ containers }: Value, part: string, name: string): readonly number[] =>
  containers.map(({ resources }: Value) => quantityOf(resources[part]?.[name]));

export const OPTION_RULES: readonly Rule[] = [
  rule(
    "must have a name server if it has no DNS policy",
    ({ dnsPolicy, dnsConfig }) => dnsPolicy !== "None" || sizeOf(dnsConfig?.nameservers) > 0,
    ...[{ searches: ["a"] }, { nameservers: [address.sample] }].map((dnsConfig) => ({ dnsPolicy: "None", dnsConfig })),
  ),
  rule(
    "must not override a host name that is qualified or the host's",
    (spec) => spec.hostnameOverride === undefined || !(spec.setHostnameAsFQDN || spec.hostNetwork),
    ...eachOf({ setHostnameAsFQDN: true, hostNetwork: true }).map((one) => ({ ...one, hostnameOverride: "a" })),
  ),
  rule(
    "must have each claim that a container uses, and use none twice",
    (spec) =>
      containersOf(spec)
        .map(claimsOf)
        .every((claims) =>
          claims.every(
            (one, i) =>
              spec.resourceClaims?.some(({ name }: Value) => name === one.name) &&
              !claims.slice(0, i).some((other) => overlap(one, other)),
          ),
        ),
    ...[
      [whole],
      [{ name: "b" }],
      [{ ...whole, request: "A" }],
      [whole, whole],
      [whole, first],
      [first, whole],
      [first, first],
      [first, second],
    ].map((claims) => claiming(...claims)),
  ),
  rule("must have no claims in its own resources", (spec) => claimsOf(spec).length === 0, {
    resourceClaims: [claim],
    resources: { claims: [whole] },
  }),
  rule(
    "must request at least as much as its containers together",
    (spec) =>
      Object.entries<string>(spec.resources?.requests ?? {}).every(
        ([name, amount]) =>
          amountsOf(spec, "requests", name).reduce((sum, one) => sum + one, 0) <= quantityOf(amount) * (1 + 1e-12),
      ),
    ...["499m", "500m"].map((cpu) => sized("requests", cpu)),
  ),
  rule(
    "must have limits at least as high as each container's",
    (spec) =>
      Object.entries<string>(spec.resources?.limits ?? {}).every(
        ([name, amount]) => Math.max(...amountsOf(spec, "limits", name)) <= quantityOf(amount),
      ),
    ...["999m", "1"].map((cpu) => sized("limits", cpu)),
  ),
  rule(
    "must not restart a container for a resize if it never restarts",
    ({ restartPolicy, containers }) =>
      restartPolicy !== "Never" ||
      containers
        .flatMap(({ resizePolicy = [] }) => resizePolicy)
        .every((one: Value) => one.restartPolicy === "NotRequired"),
    ...["NotRequired", "RestartContainer"].map((restartPolicy) => ({
      restartPolicy: "Never",
      containers: [{ ...main, resizePolicy: [{ resourceName: "cpu", restartPolicy }] }],
    })),
  ),
];

const annotated = (key: string, value: string, spec: object = {}) => ({
  metadata: { annotations: { [key]: value } },
  spec,
});
const annotationsOf = ({ metadata }: Value, prefix: string) =>
  Object.entries<string>(metadata.annotations ?? {}).filter(([key]) => key.startsWith(prefix));

/**
 * Converts the value of a seccomp or AppArmor annotation to the equivalent profile field, or returns null if it names
 * no profile.
 */
function profileOf(value: string): Value {
  if (value.startsWith("localhost/")) return { type: "Localhost", localhostProfile: value.slice("localhost/".length) };
  if (value === "unconfined") return { type: "Unconfined" };
  return /^(runtime|docker)\/default$/.test(value) ? { type: "RuntimeDefault" } : null;
}

const fits = (value: string, field: Value) =>
  field === undefined ||
  (field.type === profileOf(value)?.type && field.localhostProfile === profileOf(value).localhostProfile);
const containerOf = ({ spec }: Value, key: string): Value =>
  containersOf(spec).find(({ name }) => name === key.split("/")[1]);
const PROFILES = ["runtime/default", "unconfined", "localhost/a"];
/**
 * Test inputs for the rule that a pod's seccomp or AppArmor annotation must agree with its profile field. Each
 * annotation value is paired once with the same profile, and once with a different one.
 */
const PAIRS = PROFILES.flatMap((value) => [value, "localhost/b"].map((other) => [value, profileOf(other)] as const));

/** The rules for the annotations of a pod (ValidatePodSpecificAnnotations, validateSeccompAnnotationsAndFields). */
export const ANNOTATION_RULES: readonly Rule[] = [
  rule(
    "must have a deletion cost of 32 bits, without a plus or leading zeros",
    (pod) =>
      annotationsOf(pod, DELETION_COST_ANNOTATION).every(
        ([, cost]) => /^(0|-\d+|[1-9]\d*)$/.test(cost) && (Number(cost) | 0) === Number(cost),
      ),
    ...["0", "+1", "01", "a", "2147483647", "2147483648", "-2147483648", "-2147483649"].map((cost) =>
      annotated(DELETION_COST_ANNOTATION, cost),
    ),
  ),
  rule(
    "must name valid seccomp profiles in annotations, and the same ones as in fields",
    (pod) =>
      [...annotationsOf(pod, POD_SECCOMP_ANNOTATION), ...annotationsOf(pod, CONTAINER_SECCOMP_ANNOTATION_PREFIX)].every(
        ([key, value]) =>
          profileOf(value) !== null &&
          !/^localhost\/\/|\/\.\.(\/|$)/.test(value) &&
          fits(
            value,
            (key === POD_SECCOMP_ANNOTATION ? pod.spec : containerOf(pod, key))?.securityContext?.seccompProfile,
          ),
      ),
    ...["docker/default", "localhost/../a", "a"].map((value) => annotated(POD_SECCOMP_ANNOTATION, value)),
    annotated(`${CONTAINER_SECCOMP_ANNOTATION_PREFIX}a`, "a"),
    ...PAIRS.map(([value, seccompProfile]) =>
      annotated(POD_SECCOMP_ANNOTATION, value, { securityContext: { seccompProfile } }),
    ),
    ...PAIRS.slice(0, 2).map(([value, seccompProfile]) =>
      annotated(`${CONTAINER_SECCOMP_ANNOTATION_PREFIX}a`, value, {
        containers: [{ ...main, securityContext: { seccompProfile } }],
      }),
    ),
  ),
  rule(
    "must name valid AppArmor profiles of its containers in annotations, and the same ones as in fields",
    (pod) =>
      annotationsOf(pod, APPARMOR_ANNOTATION_PREFIX).every(
        ([key, value]) =>
          containerOf(pod, key) !== undefined &&
          /^(runtime\/default|unconfined|localhost\/.*)?$/.test(value) &&
          fits(value, containerOf(pod, key).securityContext?.appArmorProfile),
      ),
    annotated(`${APPARMOR_ANNOTATION_PREFIX}a`, "a"),
    annotated(`${APPARMOR_ANNOTATION_PREFIX}b`, "unconfined"),
    ...PAIRS.map(([value, appArmorProfile]) =>
      annotated(`${APPARMOR_ANNOTATION_PREFIX}a`, value, {
        containers: [{ ...main, securityContext: { appArmorProfile } }],
      }),
    ),
  ),
];
