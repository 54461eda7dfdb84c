import { KeyObject, randomBytes, webcrypto, X509Certificate } from "node:crypto";
import { type BaseBlock, BitString, Integer, OctetString, Utf8String } from "asn1js";
import {
  AttributeTypeAndValue,
  AuthorityKeyIdentifier,
  BasicConstraints,
  Certificate,
  Extension,
  ExtKeyUsage,
  GeneralName,
  GeneralNames,
} from "pkijs";

/** The key and certificates of a server, in PEM. */
export interface TlsIdentity {
  readonly key: string;
  readonly cert: string;
  /** The certificate of the authority that clients have to trust. */
  readonly ca: string;
  /** The certificate authority for client certificates. If omitted, clients are not asked for a certificate. */
  readonly clientCa?: string;
}

/** The object identifiers of the common name and of certificate extensions (RFC 5280, 4.2.1). */
const COMMON_NAME = "2.5.4.3";
const SUBJECT_KEY_IDENTIFIER = "2.5.29.14";
const KEY_USAGE = "2.5.29.15";
const SUBJECT_ALT_NAME = "2.5.29.17";
const BASIC_CONSTRAINTS = "2.5.29.19";
const AUTHORITY_KEY_IDENTIFIER = "2.5.29.35";
const EXTENDED_KEY_USAGE = "2.5.29.37";
const SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
/** Values of the key usage extension. In these bit strings, bit 0 is the most significant bit. */
const DIGITAL_SIGNATURE = new BitString({ valueHex: new Uint8Array([0b1000_0000]), unusedBits: 7 });
const KEY_CERT_SIGN = new BitString({ valueHex: new Uint8Array([0b0000_0100]), unusedBits: 2 });

const DAY_MS = 86_400_000;

/**
 * Creates a certificate authority, and a certificate for a server on this machine. The authority's private key is
 * discarded.
 */
export async function createTlsIdentity(): Promise<TlsIdentity> {
  const authority = await newKeys();
  const server = await newKeys();
  const ca = await named("seatrial", authority);
  const id = new OctetString({ valueHex: await ca.getKeyHash() });
  ca.issuer = ca.subject;
  ca.extensions = [
    extension(BASIC_CONSTRAINTS, new BasicConstraints({ cA: true }).toSchema(), true),
    extension(KEY_USAGE, KEY_CERT_SIGN, true),
    extension(SUBJECT_KEY_IDENTIFIER, id),
  ];
  const cert = await named("seatrial serve", server);
  cert.issuer = ca.subject;
  const names = [
    new GeneralName({ type: 2, value: "localhost" }),
    new GeneralName({ type: 7, value: new OctetString({ valueHex: new Uint8Array([127, 0, 0, 1]) }) }),
  ];
  cert.extensions = [
    extension(KEY_USAGE, DIGITAL_SIGNATURE, true),
    extension(EXTENDED_KEY_USAGE, new ExtKeyUsage({ keyPurposes: [SERVER_AUTH] }).toSchema()),
    extension(SUBJECT_ALT_NAME, new GeneralNames({ names }).toSchema()),
    extension(AUTHORITY_KEY_IDENTIFIER, new AuthorityKeyIdentifier({ keyIdentifier: id }).toSchema()),
  ];
  for (const one of [ca, cert]) await one.sign(authority.privateKey, "SHA-256");
  const key = KeyObject.from(server.privateKey).export({ type: "pkcs8", format: "pem" }) as string;
  return { key, cert: pemOf(cert), ca: pemOf(ca) };
}

function newKeys(): Promise<webcrypto.CryptoKeyPair> {
  return webcrypto.subtle.generateKey({ name: "ECDSA", namedCurve: "P-256" }, true, ["sign", "verify"]);
}

async function named(name: string, { publicKey }: webcrypto.CryptoKeyPair): Promise<Certificate> {
  const certificate = new Certificate();
  certificate.version = 2;
  // Positive, and another one each time: browsers refuse a number that they know from another certificate.
  certificate.serialNumber = new Integer({ valueHex: new Uint8Array([1, ...randomBytes(12)]) });
  certificate.subject.typesAndValues = [
    new AttributeTypeAndValue({ type: COMMON_NAME, value: new Utf8String({ value: name }) }),
  ];
  certificate.notBefore.value = new Date(Date.now() - DAY_MS);
  certificate.notAfter.value = new Date(Date.now() + 365 * DAY_MS);
  await certificate.subjectPublicKeyInfo.importKey(publicKey);
  return certificate;
}

function extension(extnID: string, value: Pick<BaseBlock, "toBER">, critical = false): Extension {
  return new Extension({ extnID, critical, extnValue: value.toBER() });
}

function pemOf(certificate: Certificate): string {
  return new X509Certificate(Buffer.from(certificate.toSchema(true).toBER())).toString();
}
