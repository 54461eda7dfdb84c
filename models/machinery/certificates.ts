/**
 * Reads as much of certificates (RFC 5280) and requests for them (RFC 2986) as the API server decides by. Signatures are
 * not verified. All texts are PEM in base64, as objects have them.
 */

/** One value in DER. A character of `content` stands for one byte. */
interface Element {
  readonly tag: number;
  readonly content: string;
}

const BIT_STRING = 0x03;
const SEQUENCE = 0x30;
/** The object identifier 2.5.4.10. */
const ORGANIZATION = "\x55\x04\x0a";

/** The organisations in the subject of a request, or why it cannot be read. */
export function parseCertificateRequest(encoded: string): { readonly organizations: readonly string[] } | string {
  const [block] = pemBlocks(encoded);
  if (block?.type !== "CERTIFICATE REQUEST") return "PEM block type must be CERTIFICATE REQUEST";
  const subject = signedFields(block.bytes)?.[1];
  if (subject?.tag !== SEQUENCE) return "asn1: structure error: not a certificate request";
  const organizations = childrenOf(subject)
    .flatMap(childrenOf)
    .map(childrenOf)
    .flatMap(([type, value]) => (type?.content === ORGANIZATION && value !== undefined ? [value.content] : []));
  return { organizations };
}

/** Why a text is not a chain of certificates, or null. */
export function certificatesFlaw(encoded: string): string | null {
  const blocks = pemBlocks(encoded);
  for (const { type, hasHeaders, bytes } of blocks) {
    if (type !== "CERTIFICATE") return `only CERTIFICATE PEM blocks are allowed, found ${JSON.stringify(type)}`;
    if (hasHeaders) return "no PEM block headers are permitted";
    if (signedFields(bytes) === null) return "x509: malformed certificate";
  }
  return blocks.length === 0 ? "must contain at least one CERTIFICATE PEM block" : null;
}

function pemBlocks(encoded: string) {
  const found = (decoded(encoded) ?? "").matchAll(
    /^-----BEGIN ([^\n]*)-----\r?\n([^-]*(?:-[^-]+)*?)-----END \1-----/gm,
  );
  return [...found].flatMap(([, type = "", body = ""]) => {
    const bytes = decoded(body.replace(/^.*:.*$/gm, ""));
    return bytes === null ? [] : [{ type, hasHeaders: body.includes(":"), bytes }];
  });
}

function decoded(base64: string): string | null {
  try {
    return atob(base64);
  } catch {
    return null;
  }
}

/** Both kinds are a sequence of the signed fields, an algorithm and a signature. Null: the bytes are not. */
function signedFields(bytes: string): readonly Element[] | null {
  const [whole] = childrenOf({ tag: SEQUENCE, content: bytes });
  const [signed, algorithm, signature] = whole?.tag === SEQUENCE ? childrenOf(whole) : [];
  const isSigned = signed?.tag === SEQUENCE && algorithm?.tag === SEQUENCE && signature?.tag === BIT_STRING;
  return isSigned ? childrenOf(signed) : null;
}

/** The values in a sequence or a set. None if one of them is cut off. */
function childrenOf({ content }: Element): readonly Element[] {
  const children: Element[] = [];
  for (let at = 0; at < content.length; ) {
    const tag = content.charCodeAt(at++);
    const first = content.charCodeAt(at++);
    let length = first < 0x80 ? first : 0;
    for (let left = first - 0x80; left > 0; left--) length = length * 256 + content.charCodeAt(at++);
    if (!(at + length <= content.length)) return [];
    children.push({ tag, content: content.slice(at, at + length) });
    at += length;
  }
  return children;
}
