/**
 * Admission plugins that control which users may request, approve and sign certificates (kubernetes
 * plugin/pkg/admission/certificates).
 */
import type { ApiRequest, Status } from "../../machinery/api.ts";
import { parseCertificateRequest } from "../../machinery/certificates.ts";
import { deepEqual } from "../../machinery/equality.ts";
import { forbidden } from "../../machinery/status.ts";
import { MASTERS_GROUP, userInfoOf } from "../../machinery/users.ts";
import { API_CLIENT_SIGNER } from "../../machinery/well-known.ts";
import { decideAccess } from "../authorization/authorizer.ts";
import { SIGNING_REQUESTS, type SigningRequest } from "../kinds/certificates.ts";
import type { AdmissionContext, AdmissionPlugin } from "../strategy.ts";
import { isCreateOf } from "./creates.ts";

/**
 * Records the requesting user in the spec of a new CertificateSigningRequest
 * (pkg/registry/certificates/certificates/strategy.go).
 */
export const certificateRequester: AdmissionPlugin = {
  name: "CertificateRequester",
  admit(context, request, object) {
    if (!isCreateOf(SIGNING_REQUESTS, request)) return object;
    const { uid: _, extra: __, ...spec } = (object as SigningRequest).spec ?? {};
    return { ...object!, spec: { ...spec, ...userInfoOf(context.user, request) } };
  },
};

export const certificateApproval: AdmissionPlugin = {
  name: "CertificateApproval",
  validate(context, request, object, old) {
    if (!isWriteOf("approval", request)) return null;
    const { spec: { signerName = "" } = {}, status } = object as SigningRequest;
    const refusal = signerRefusal(context, request, "approve", old as SigningRequest);
    const isBuiltIn = signerName.split("/")[0] === API_CLIENT_SIGNER.split("/")[0];
    if (refusal === null && isBuiltIn && status?.conditions?.some(({ type }) => type === "Approved"))
      context.warn?.(`the signer ${signerName} is not simulated, so this request gets no certificate`);
    return refusal;
  },
};

export const certificateSigning: AdmissionPlugin = {
  name: "CertificateSigning",
  validate(context, request, object, old) {
    if (!isWriteOf("status", request)) return null;
    const isSame = deepEqual((object as SigningRequest).status ?? {}, (old as SigningRequest).status ?? {});
    return isSame ? null : signerRefusal(context, request, "sign", old as SigningRequest);
  },
};

/** Rejects a CertificateSigningRequest that asks for an administrator's client certificate. */
export const certificateSubjectRestriction: AdmissionPlugin = {
  name: "CertificateSubjectRestriction",
  validate(_context, request, object) {
    if (!isCreateOf(SIGNING_REQUESTS, request)) return null;
    const { metadata, spec } = object as SigningRequest;
    if (spec?.signerName !== API_CLIENT_SIGNER) return null;
    const parsed = parseCertificateRequest(spec.request ?? "");
    if (typeof parsed === "string" || !parsed.organizations.includes(MASTERS_GROUP)) return null;
    const why = `use of ${API_CLIENT_SIGNER} signer with ${MASTERS_GROUP} group is not allowed`;
    return forbidden(SIGNING_REQUESTS, metadata.name, why);
  },
};

function isWriteOf(subresource: string, request: ApiRequest): boolean {
  return request.resource === SIGNING_REQUESTS && "subresource" in request && request.subresource === subresource;
}

/**
 * Returns a Forbidden status unless the user may apply `verb` to the signer of `csr`, in which case it returns null.
 * The permission can name that signer, or all signers of its domain (pkg/certauthorization).
 */
function signerRefusal(
  context: AdmissionContext,
  request: ApiRequest,
  verb: string,
  csr: SigningRequest,
): Status | null {
  const { signerName = "" } = csr.spec ?? {};
  const user = userInfoOf(context.user, request);
  const may = (name: string) =>
    decideAccess(context, user, { verb, group: "certificates.k8s.io", resource: "signers", name }).allowed;
  if (may(signerName) || may(`${signerName.split("/")[0]}/*`)) return null;
  const why = `user not permitted to ${verb} requests with signerName "${signerName}"`;
  return forbidden(SIGNING_REQUESTS, csr.metadata.name, why);
}
