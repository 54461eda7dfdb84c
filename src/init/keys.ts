// A made-up pair of keys for the variables that hold one in the PEM format, for services that sign tokens.
import { generateKeyPairSync } from "node:crypto";

const HEADER = /-----BEGIN (?:(RSA|EC) )?(PRIVATE|PUBLIC) KEY/;
/** The beginning of a PEM header in base64. */
const ENCODED = "LS0tLS1CRUdJTi";
const FOR_TOKENS = /^(?:\w*(?:JWT|TOKEN|AUTH|SIGN|RSA)\w*_)?(PRIVATE|PUBLIC)_KEY(?:_BASE64)?$/;
const PLACEHOLDER = /^(<.*>|(your|change|replace)[\w -]*)?$/i;
const CURVES: Readonly<Record<string, string>> = { ES256: "P-256", ES384: "P-384", ES512: "P-521" };

/**
 * Returns a key for each variable that holds one, in the form of its example. All of them belong to one pair.
 *
 * @param examples the value of each variable in the project's example files, or an empty string
 * @param code the text of the program's files. If it names an algorithm such as RS256, a variable's name is enough
 */
export function madeUpKeys(examples: ReadonlyMap<string, string>, code: string): ReadonlyMap<string, string> {
  const algorithm = /["']([REP]S(?:256|384|512)|EdDSA)["']/.exec(code)?.[1];
  const wanted = [...examples].flatMap(([name, example]) => {
    const isEncoded = example.startsWith(ENCODED);
    const [, family, shown] = HEADER.exec(isEncoded ? Buffer.from(example, "base64").toString() : example) ?? [];
    const part = shown ?? (algorithm && PLACEHOLDER.test(example) ? FOR_TOKENS.exec(name)?.[1] : undefined);
    return part === undefined ? [] : { name, example, family, part, isEncoded: isEncoded || name.endsWith("BASE64") };
  });
  if (wanted.length === 0) return new Map();
  const family = wanted.find((one) => one.family !== undefined)?.family;
  const { privateKey, publicKey } = pairFor(family === undefined ? algorithm : family === "EC" ? "ES256" : "RS256");
  return new Map(
    wanted.map(({ name, example, part, isEncoded, ...own }) => {
      const [isRsa, isEc] = ["RSA", "EC"].map((one) => own.family === one && family === one);
      const pem = String(
        part === "PRIVATE"
          ? privateKey.export({ format: "pem", type: isRsa ? "pkcs1" : isEc ? "sec1" : "pkcs8" })
          : publicKey.export({ format: "pem", type: isRsa ? "pkcs1" : "spki" }),
      );
      return [name, isEncoded ? btoa(pem) : example.includes("\\n") ? pem.replaceAll("\n", "\\n") : pem];
    }),
  );
}

function pairFor(algorithm: string | undefined) {
  if (algorithm === "EdDSA") return generateKeyPairSync("ed25519");
  const namedCurve = CURVES[algorithm ?? ""];
  if (namedCurve !== undefined) return generateKeyPairSync("ec", { namedCurve });
  return generateKeyPairSync("rsa", { modulusLength: 2048 });
}
