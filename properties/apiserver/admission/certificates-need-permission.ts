import { API_CLIENT_SIGNER } from "../../../models/machinery/well-known.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { same } from "../../cluster/objects.ts";
import type { Value } from "../kinds/shape.ts";
import { lackOf } from "./rbac.ts";
import { checkedBy, type Known, type Write } from "./writes.ts";

/** The organization `system:masters` in DER: the identifier 2.5.4.10, and a UTF8String or a PrintableString. */
const MASTERS = ["\x0c", "\x13"].map((type) => `\x55\x04\x0a${type}\x0esystem:masters`);

export const certificatesNeedPermission: ClusterProperty = {
  id: "apiserver/admission/certificates-need-permission",
  summary:
    "A certificate request names the user who made it, and cannot ask for an administrator's client certificate. A user may approve or sign it exactly if they may do so for its signer.",
  source:
    "kubernetes reference, Certificates and Certificate Signing Requests: Authorization; Admission Control: CertificateApproval, CertificateSigning, CertificateSubjectRestriction",
  ...checkedBy({
    plugins: ["CertificateApproval", "CertificateSigning", "CertificateSubjectRestriction"],
    resources: ["certificatesigningrequests.certificates.k8s.io"],
    refusal: /user not permitted to \w+ requests|group is not allowed/,
    violationOf(write, known) {
      const { request, old, asked } = write;
      if (old === null)
        return isForAdministrator(asked.spec) ? "it asks for the certificate of an administrator" : null;
      if (request.subresource === "approval") return signerViolationOf("approve", write, known);
      if (request.subresource !== "status" || same(old.status ?? {}, asked.status ?? {})) return null;
      // The server completes the times of conditions, after which they may be as they were.
      return same(outlineOf(old), outlineOf(asked)) ? undefined : signerViolationOf("sign", write, known);
    },
    differenceOf({ old, user, admitted: { spec } }) {
      const isOwn = old !== null || (spec.username === user.username && same(spec.groups, user.groups));
      return isOwn ? null : `it names ${spec.username} of [${spec.groups}] as its requester`;
    },
  }),
};

function isForAdministrator({ signerName, request }: Value): boolean {
  if (signerName !== API_CLIENT_SIGNER) return false;
  const [, body = ""] = /REQUEST-----([^-]*)-----END/.exec(atob(request)) ?? [];
  return MASTERS.some((organization) => atob(body).includes(organization));
}

function outlineOf({ status }: Value): readonly Value[] {
  return [status?.certificate, ...(status?.conditions ?? []).map(({ type }: Value) => type)];
}

/**
 * Returns why a user may not use `verb` on the signer of a certificate request, or null if they may. A permission can
 * name the signer itself, or all signers of its domain.
 */
function signerViolationOf(verb: string, { user, old }: Write, known: Known): string | null {
  const { signerName } = old.spec;
  const lack = (name: string) =>
    lackOf(known, user, "", { verb, group: "certificates.k8s.io", resource: "signers", name });
  return lack(signerName.replace(/\/.*/, "/*")) && lack(signerName);
}
