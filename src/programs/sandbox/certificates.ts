/**
 * Certificates for simulated programs, which are the same in every process: the keys follow from constants, and
 * Ed25519 signs without randomness. They protect nothing. pkijs, which `serve` uses, signs only asynchronously.
 */
import { createHash, createPrivateKey, createPublicKey, type KeyObject, sign } from "node:crypto";

/** A server's private key, its certificate, and the certificate of the authority that signed it, all in PEM format. */
export interface SimulatedCertificate {
  readonly key: string;
  readonly certificate: string;
  readonly authority: string;
}

/** The DER encoding of a value (X.690) with fewer than 65,536 bytes. */
function der(tag: number, ...parts: readonly (Buffer | string)[]): Buffer {
  const content = Buffer.concat(parts.map((part) => (typeof part === "string" ? Buffer.from(part) : part)));
  const { length } = content;
  const size = length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.from([tag, ...size]), content]);
}

const hex = (digits: string) => Buffer.from(digits, "hex");
const sequence = (...parts: readonly Buffer[]) => der(0x30, ...parts);
const identifier = (digits: string) => der(0x06, hex(digits));

/** The ASN.1 constants for Ed25519 (RFC 8410) and for X.509 certificates (RFC 5280). */
const ED25519 = sequence(identifier("2b6570"));
const COMMON_NAME = identifier("550403");
const SUBJECT_ALT_NAME = identifier("551d11");
const BASIC_CONSTRAINTS = identifier("551d13");
const VALIDITY = sequence(der(0x17, "250101000000Z"), der(0x17, "491231000000Z"));
const AUTHORITY = "seatrial";

function keyOf(name: string): KeyObject {
  const seed = createHash("sha256").update(name).digest();
  const key = sequence(der(0x02, hex("00")), ED25519, der(0x04, der(0x04, seed)));
  return createPrivateKey({ key, format: "der", type: "pkcs8" });
}

function certify(subject: string, extension: Buffer, content: Buffer): string {
  const named = (name: string) => sequence(der(0x31, sequence(COMMON_NAME, der(0x0c, name))));
  const signed = sequence(
    der(0xa0, der(0x02, hex("02"))),
    der(0x02, hex("01"), createHash("sha256").update(content).digest().subarray(0, 8)),
    ED25519,
    named(AUTHORITY),
    VALIDITY,
    named(subject),
    createPublicKey(keyOf(subject)).export({ format: "der", type: "spki" }),
    der(0xa3, sequence(sequence(extension, der(0x04, content)))),
  );
  const whole = sequence(signed, ED25519, der(0x03, hex("00"), sign(null, signed, keyOf(AUTHORITY))));
  const lines = whole.toString("base64").match(/.{1,64}/g)!;
  return `-----BEGIN CERTIFICATE-----\n${lines.join("\n")}\n-----END CERTIFICATE-----\n`;
}

/**
 * Creates a server certificate for the given DNS names, valid from 2025 to 2049. The same authority signs all
 * certificates.
 */
export function simulatedCertificate(names: readonly string[]): SimulatedCertificate {
  return {
    key: keyOf("server").export({ format: "pem", type: "pkcs8" }) as string,
    certificate: certify("server", SUBJECT_ALT_NAME, sequence(...names.map((name) => der(0x82, name)))),
    authority: certify(AUTHORITY, BASIC_CONSTRAINTS, sequence(der(0x01, hex("ff")))),
  };
}
