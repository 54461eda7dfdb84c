/** The registration of an aggregated API (kube-aggregator pkg/apis/apiregistration, pkg/registry/apiservice). */
import { base64Length } from "../../../machinery/base64.ts";
import { deepEqual } from "../../../machinery/equality.ts";
import type { Condition, KubeObject } from "../../../machinery/kinds/index.ts";
import type { KindRules } from "../base.ts";
import { validateOneOf } from "../common.ts";
import { type Errors, invalid, invalidAll, required } from "../fields.ts";
import { filled, mappedAt } from "../fill.ts";
import { dns1035Label, dnsSubdomain, pathSegment, portNumber } from "../names.ts";
import { condition } from "./names.ts";
import type { ServiceReference } from "./schema.ts";

interface ApiService extends KubeObject {
  readonly spec: {
    readonly group?: string;
    readonly version?: string;
    readonly groupPriorityMinimum?: number;
    readonly versionPriority?: number;
    /** The Service that serves the API. If omitted, the API server itself serves this group and version. */
    readonly service?: ServiceReference;
    readonly caBundle?: string;
    readonly insecureSkipTLSVerify?: boolean;
  };
  readonly status?: { readonly conditions?: readonly Condition[] };
}

function validate({ metadata, spec }: ApiService, errors: Errors): void {
  const { group = "", version = "", service, caBundle = "", insecureSkipTLSVerify = false } = spec;
  const name = `${version}.${group}`;
  for (const field of metadata.generateName ? (["generateName", "name"] as const) : (["name"] as const))
    if (metadata[field] !== name)
      errors.push(
        invalid(
          `metadata.${field}`,
          metadata[field],
          `must be \`spec.version+"."+spec.group\`: ${JSON.stringify(name)}`,
        ),
      );
  if (group !== "") invalidAll(errors, "spec.group", group, dnsSubdomain(group));
  else if (version !== "v1")
    errors.push(required("spec.group", "only v1 may have an empty group and it better be legacy kube"));
  invalidAll(errors, "spec.version", version, dns1035Label(version));
  for (const [field, most] of [
    ["groupPriorityMinimum", 20_000],
    ["versionPriority", 1000],
  ] as const) {
    const value = spec[field] ?? 0;
    if (value <= 0 || value > most)
      errors.push(invalid(`spec.${field}`, value, `must be positive and less than ${most}`));
  }
  const insecure = (detail: string) =>
    insecureSkipTLSVerify && errors.push(invalid("spec.insecureSkipTLSVerify", true, detail));
  if (service === undefined) {
    if (caBundle !== "")
      errors.push(
        invalid("spec.caBundle", `${base64Length(caBundle)} bytes`, "local APIServices may not have a caBundle"),
      );
    insecure("local APIServices may not have insecureSkipTLSVerify");
    return;
  }
  for (const field of ["namespace", "name"] as const)
    if (!service[field]) errors.push(required(`spec.service.${field}`));
  const { port = 443 } = service;
  for (const error of portNumber(port)) errors.push(invalid("spec.service.port", port, `port is not valid: ${error}`));
  if (caBundle !== "") insecure("may not be true if caBundle is present");
}

const NOT_PROXIED = "requests are not passed on to the service of an APIService, because containers run no code";

export const API_SERVICE: KindRules<ApiService> = {
  name: pathSegment,
  hasPlainFinalizers: true,
  needsVersion: true,
  defaults: (object) => mappedAt(object, "spec.service", (service) => filled(service, { port: 443 })),
  /**
   * Sets the Available condition of an APIService as it is written: true if the API server itself serves the API, and
   * false if a Service does. In the real server, a controller sets the same condition a moment later.
   */
  stamp(object, old, now) {
    const isLocal = object.spec?.service === undefined;
    if (old !== null && isLocal === (old.spec.service === undefined)) return object;
    const available = isLocal
      ? condition("Available", true, "Local", "Local APIServices are always available")
      : condition("Available", false, "FailedDiscoveryCheck", NOT_PROXIED);
    return { ...object, status: { conditions: [{ ...available, lastTransitionTime: now }] } };
  },
  validate,
  // An update that changes only the metadata is checked too.
  validateUpdate(object, old, errors) {
    if (deepEqual(object.spec, old.spec) && object.metadata.generateName !== old.metadata.generateName)
      validate(object, errors);
  },
  updateStatus: (object, { metadata }) => {
    const { resourceVersion, managedFields } = object.metadata;
    return {
      ...object,
      metadata: { ...metadata, ...(resourceVersion && { resourceVersion }), ...(managedFields && { managedFields }) },
    };
  },
  validateStatus({ status }, _old, errors) {
    status?.conditions?.forEach(({ status: value = "" }, i) => {
      validateOneOf(value, ["True", "False", "Unknown"], `status.conditions[${i}].status`, errors);
    });
  },
  warnings: ({ spec }) => (spec.service === undefined ? [] : [`seatrial: ${NOT_PROXIED}`]),
};
