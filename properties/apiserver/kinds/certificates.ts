/**
 * The validation rules for CertificateSigningRequests (kubernetes pkg/apis/certificates/validation; core/validation,
 * ValidateSignerName).
 */
import { base64 } from "../../../models/machinery/base64.ts";
import { LEGACY_SIGNER } from "../../../models/machinery/well-known.ts";
import { statusRule } from "./evaluate.ts";
import { briefly, type KindRules, list, object, rule } from "./shape.ts";
import { between, isDnsLabel, isSubdomain, long, needing, notEmpty, oneOf, text, unique, withSpec } from "./values.ts";

/**
 * Sample certificate requests for the user `ann` in the organizations `system:masters` and `tenants`. Their private
 * keys were discarded.
 */
export const CERTIFICATE_REQUESTS: readonly string[] = [
  [
    "MIGmMFoCAQAwJzEXMBUGA1UECgwOc3lzdGVtOm1hc3RlcnMxDDAKBgNVBAMMA2Fu",
    "bjAqMAUGAytlcAMhAJ61u9RlGcpvynz4mKmHxm8+LdhBzxUiB7sINjcNphGPoAAw",
    "BQYDK2VwA0EAMQ+vcFQeNkWOhELDvczkyc2SL7JkJhO3nvkvErUim73yIsqz1s5P",
    "Kta0oaXsxnjhUmS+6mWA4fMGy25gIS/CBA==",
  ],
  [
    "MIGfMFMCAQAwIDEQMA4GA1UECgwHdGVuYW50czEMMAoGA1UEAwwDYW5uMCowBQYD",
    "K2VwAyEAxd0R0+s02TfNQYFDESf42XRPoK/4c50UHN18kavHVsKgADAFBgMrZXAD",
    "QQA38niSH3AUH7f5yxBr2BEOxHEMJJOaoR1qDpmom6+ud23x/Z2tORDEW0B7fAJc",
    "EM4JsruaZZ0B7FBmn320OVUP",
  ],
].map((lines) =>
  base64(["-----BEGIN CERTIFICATE REQUEST-----", ...lines, "-----END CERTIFICATE REQUEST-----", ""].join("\n")),
);

/**
 * Values that are neither a certificate request nor a certificate. The rules do not parse PEM, and treat only these
 * values as malformed.
 */
const MALFORMED = ["a", "-----BEGIN OTHER-----\nYQ==\n-----END OTHER-----\n"].map((pem) => base64(pem));
const pem = (sample: string) =>
  text(
    sample,
    rule("must be PEM of its type", (one) => !MALFORMED.includes(one), ...MALFORMED),
  );

const USAGES = [
  ...["signing", "digital signature", "content commitment", "key encipherment", "key agreement", "data encipherment"],
  ...["cert sign", "crl sign", "encipher only", "decipher only", "any", "server auth", "client auth", "code signing"],
  ...["email protection", "s/mime", "ipsec end system", "ipsec tunnel", "ipsec user", "timestamping", "ocsp signing"],
  ...["microsoft sgc", "netscape sgc"],
];

function isSigner(name: string): boolean {
  const [domain = "", path = "", more] = name.split("/");
  const labels = domain.split(".");
  const isDomain = domain.length <= 253 && labels.length > 1 && labels.every(isDnsLabel);
  return (
    isDomain && path.split(".").every(isSubdomain) && more === undefined && name.length <= 571 && name !== LEGACY_SIGNER
  );
}

const signerName = text(
  "a.b/c.d",
  rule(
    "must be a domain and a path",
    isSigner,
    ...["a.b", "a/c", "a.b/c/d", "A.b/c", "a.b/C", "a.b/", LEGACY_SIGNER],
    ...[61, 62].map((length) => `${`${long(63)}.`.repeat(3)}${long(length)}/c`),
    ...[59, 60].map((length) => `a.b/${`${long(253)}.`.repeat(2)}${long(length)}`),
  ),
);

const spec = needing(
  { request: CERTIFICATE_REQUESTS[1], signerName: signerName.sample, usages: ["any"] },
  {
    request: pem(CERTIFICATE_REQUESTS[1]!),
    signerName,
    usages: list(briefly(oneOf(...USAGES), "Other"), notEmpty, unique("a usage", String, USAGES, ["any", "any"])),
    expirationSeconds: between(600),
  },
);

const condition = needing(
  { type: "Other", status: "True" },
  { status: oneOf("True", "False", "Unknown") },
  rule(
    "must be true if it is a failure",
    ({ type, status }) => type !== "Failed" || status === "True",
    ...["True", "False"].map((status) => ({ type: "Failed", status })),
  ),
);
const conditions = list(
  condition,
  unique("a type", ({ type }) => type, [condition.sample, condition.sample]),
);

export const SIGNING_REQUEST: KindRules = {
  apiVersion: "certificates.k8s.io/v1",
  kind: "CertificateSigningRequest",
  shape: withSpec(
    text(
      "a",
      rule("may be any name", () => true, "A b"),
    ),
    spec,
  ),
  subject: {},
  prepareUpdate: (request, { spec }) => ({ ...request, spec }),
  changes: [rule("keeps its spec", () => true, { spec: { signerName: "a.b/other" } })],
  statusChanges: [statusRule(object({}, { conditions, certificate: pem(MALFORMED[0]!) }))],
};
