// Not frozen: V8 takes three times as long to read a frozen array.
const HEX: readonly string[] = Array.from({ length: 256 }, (_, byte) => (byte + 256).toString(16).slice(1));

/**
 * Formats a 32-bit hash as eight hexadecimal digits. A lookup table is used because V8 caches the strings that it converts
 * from numbers, and the garbage collector then has to copy them.
 */
export function hex32(hash: number): string {
  return HEX[hash >>> 24]! + HEX[(hash >>> 16) & 255]! + HEX[(hash >>> 8) & 255]! + HEX[hash & 255]!;
}
