/**
 * Go draws random numbers until one is a prime, which costs seconds for each RSA key in WebAssembly. Many operators make
 * such keys at every start. So the first number that Go draws for a key is a prime, as it might be by chance.
 */
import { checkPrimeSync } from "node:crypto";
import type { GoFrame } from "../output/stack.ts";

/** Those of keys with 2048, 3072 and 4096 bits. */
const PRIME_BYTES = [128, 192, 256];
const RSA_PACKAGE = "crypto/internal/fips140/rsa.";

/** Whether random bytes become a factor of an RSA key. Other functions of that package draw witnesses and padding. */
export function isDrawOfPrime(length: number, frames: () => readonly GoFrame[]): boolean {
  if (!PRIME_BYTES.includes(length)) return false;
  return frames().find((frame) => frame.function.startsWith(RSA_PACKAGE))?.function === `${RSA_PACKAGE}randomPrime`;
}

/** The next smaller prime, after setting the bits that Go sets: the highest two and the lowest. */
export function primeNear(bytes: Buffer): Buffer {
  let candidate = BigInt(`0x${bytes.toString("hex")}`) | (3n << BigInt(8 * bytes.length - 2)) | 1n;
  while (!checkPrimeSync(candidate)) candidate -= 2n;
  return Buffer.from(candidate.toString(16), "hex");
}
