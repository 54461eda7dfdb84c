/** CertificateSigningRequests (kubernetes pkg/apis/certificates/validation, pkg/registry/certificates/certificates). */
import { certificatesError, parseCertificateRequest } from "../../machinery/certificates.ts";
import { deepEqual } from "../../machinery/equality.ts";
import type { KubeObject, Time } from "../../machinery/kinds/index.ts";
import type { UserInfo } from "../../machinery/users.ts";
import { LEGACY_SIGNER } from "../../machinery/well-known.ts";
import type { KindRules } from "./base.ts";
import { validateOneOf } from "./common.ts";
import { duplicate, type Errors, forbidden, invalid, invalidAll, required, tooLong } from "./fields.ts";
import { dnsLabel, dnsSubdomain } from "./names.ts";

export const SIGNING_REQUESTS = "certificatesigningrequests.certificates.k8s.io";

interface RequestCondition {
  readonly type?: string;
  readonly status?: string;
  readonly lastUpdateTime?: Time | null;
  readonly lastTransitionTime?: Time | null;
}

export interface SigningRequest extends KubeObject {
  readonly spec?: Partial<UserInfo> & {
    /** The certificate request in PEM, encoded in base64. */
    readonly request?: string;
    readonly signerName?: string;
    readonly expirationSeconds?: number;
    readonly usages?: readonly string[];
  };
  readonly status?: { readonly conditions?: readonly RequestCondition[]; readonly certificate?: string };
}

const USAGES =
  "any,cert sign,client auth,code signing,content commitment,crl sign,data encipherment,decipher only,digital signature,email protection,encipher only,ipsec end system,ipsec tunnel,ipsec user,key agreement,key encipherment,microsoft sgc,netscape sgc,ocsp signing,s/mime,server auth,signing,timestamping".split(
    ",",
  );

/**
 * The condition types that record the decision on a CertificateSigningRequest. Only its `approval` subresource can set
 * them.
 */
const DECISIONS = ["Approved", "Denied"];
/** The condition types whose status must be True, and which can never be removed. */
const FINAL = [...DECISIONS, "Failed"];
const CONDITIONS = "status.conditions";

export const SIGNING_REQUEST: KindRules<SigningRequest> = {
  name: () => [],
  create: (csr) => ({ ...csr, status: {} }),
  update: (csr, old) => ({ ...csr, spec: old.spec ?? {} }),
  validateCreate: validateSpec,
  updateStatus: withOldDecisions,
  validateStatus(csr, old, errors) {
    validateConditions(csr, old, errors);
    for (const type of DECISIONS)
      if (conditionsOf(csr, type).length > conditionsOf(old, type).length)
        errors.push(forbidden(CONDITIONS, `updates may not add a condition of type "${type}"`));
    validateCertificate(csr.status?.certificate ?? "", old.status?.certificate ?? "", errors);
  },
  subresources: {
    approval: {
      update(csr, old) {
        const { conditions: _, ...status } = old.status ?? {};
        const conditions = csr.status?.conditions;
        return { ...csr, spec: old.spec ?? {}, status: conditions === undefined ? status : { conditions, ...status } };
      },
      validate: validateConditions,
    },
  },
  stamp: withConditionTimes,
  fields: ({ spec }) => ({ "spec.signerName": spec?.signerName ?? "" }),
};

function validateSpec({ spec = {} }: SigningRequest, errors: Errors): void {
  const { request, usages = [], signerName = "", expirationSeconds } = spec;
  const parsed = parseCertificateRequest(request ?? "");
  if (typeof parsed === "string") errors.push(invalid("spec.request", request, parsed));
  if (usages.length === 0) errors.push(required("spec.usages"));
  for (const [i, usage] of usages.entries()) validateOneOf(usage, USAGES, `spec.usages[${i}]`, errors);
  for (const [i, usage] of usages.entries())
    if (usages.indexOf(usage) < i) errors.push(duplicate(`spec.usages[${i}]`, usage));
  validateSignerName(signerName, "spec.signerName", errors);
  if (expirationSeconds !== undefined && expirationSeconds < 600) {
    const detail = "may not specify a duration less than 600 seconds (10 minutes)";
    errors.push(invalid("spec.expirationSeconds", expirationSeconds, detail));
  }
}

const DOMAIN_MAX = 253;
/** The maximum length of a signer name, which is enough for a domain, a namespace and an object name. */
const SIGNER_NAME_MAX = 571;

function validateSignerName(name: string, field: string, errors: Errors): void {
  const [domain = "", path, ...more] = name.split("/");
  if (name === "") errors.push(required(field));
  else if (name === LEGACY_SIGNER)
    errors.push(invalid(field, name, "the legacy signerName is not allowed via this API version"));
  else if (path === undefined || more.length > 0)
    errors.push(
      invalid(field, name, "must be a fully qualified domain and path of the form 'example.com/signer-name'"),
    );
  else {
    const checkLabels = (part: string, check: typeof dnsLabel) => {
      const label = part.split(".").find((one) => check(one).length > 0);
      if (label !== undefined)
        invalidAll(
          errors,
          field,
          part,
          check(label).map((error) => `validating label ${JSON.stringify(label)}: ${error}`),
        );
    };
    if (domain.length > DOMAIN_MAX) errors.push(tooLong(field, DOMAIN_MAX));
    checkLabels(domain, dnsLabel);
    if (!domain.includes("."))
      errors.push(invalid(field, domain, "should be a domain with at least two segments separated by dots"));
    checkLabels(path, dnsSubdomain);
    if (name.length > SIGNER_NAME_MAX) errors.push(tooLong(field, SIGNER_NAME_MAX));
  }
}

function conditionsOf({ status }: SigningRequest, type: string): readonly RequestCondition[] {
  return (status?.conditions ?? []).filter((condition) => condition.type === type);
}

function validateConditions(csr: SigningRequest, old: SigningRequest, errors: Errors): void {
  const seen: string[] = [];
  for (const [i, { type = "", status = "" }] of (csr.status?.conditions ?? []).entries()) {
    const field = `${CONDITIONS}[${i}]`;
    if (type === "") errors.push(required(`${field}.type`));
    if (status === "") errors.push(required(`${field}.status`));
    else
      validateOneOf(status, FINAL.includes(type) ? ["True"] : ["False", "True", "Unknown"], `${field}.status`, errors);
    if (DECISIONS.includes(type) && seen.some((other) => other !== type && DECISIONS.includes(other)))
      errors.push(invalid(CONDITIONS, type, "Approved and Denied conditions are mutually exclusive"));
    if (seen.includes(type)) errors.push(duplicate(`${field}.type`, type));
    seen.push(type);
  }
  for (const type of FINAL)
    if (conditionsOf(csr, type).length < conditionsOf(old, type).length)
      errors.push(forbidden(CONDITIONS, `updates may not remove a condition of type "${type}"`));
}

function validateCertificate(certificate: string, old: string, errors: Errors): void {
  if (certificate === old) return;
  const error = certificate === "" ? null : certificatesError(certificate);
  if (error !== null) errors.push(invalid("status.certificate", "<certificate data>", error));
  if (old !== "") errors.push(forbidden("status.certificate", "updates may not modify existing certificate content"));
}

function withConditions(
  csr: SigningRequest,
  change: (condition: RequestCondition) => RequestCondition,
): SigningRequest {
  const conditions = csr.status?.conditions?.map(change);
  if (conditions === undefined || deepEqual(conditions, csr.status?.conditions)) return csr;
  return { ...csr, status: { ...csr.status, conditions } };
}

/** Restores the old Approved and Denied conditions, because a status update cannot change them. */
function withOldDecisions(csr: SigningRequest, old: SigningRequest): SigningRequest {
  return withConditions(csr, (condition) => {
    const { type = "" } = condition;
    return DECISIONS.includes(type) ? (conditionsOf(old, type)[0] ?? condition) : condition;
  });
}

function withConditionTimes(csr: SigningRequest, old: SigningRequest | null, now: Time): SigningRequest {
  return withConditions(csr, (condition) => {
    const before = old?.status?.conditions?.find(
      ({ type, status }) => type === condition.type && status === condition.status,
    );
    const lastTransitionTime = condition.lastTransitionTime ?? before?.lastTransitionTime ?? now;
    return { ...condition, lastUpdateTime: condition.lastUpdateTime ?? now, lastTransitionTime };
  });
}
