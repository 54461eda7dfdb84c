/**
 * A 64-bit rolling hash, kept as two 32-bit halves. The order of the inputs matters, and numbers are taken modulo 2^32.
 */
export class RollingHash {
  #a = 0x243f6a88;
  #b = 0x13198a2e;

  add(value: number): void {
    const v = value | 0;
    const a = Math.imul(this.#a ^ v, 0x9e3779b1);
    this.#a = (a << 13) | (a >>> 19);
    const b = Math.imul(this.#b, 0x85ebca77) + v;
    this.#b = b ^ (b >>> 15);
  }

  /** Adds a point in time: an integer below 2^53. */
  addTime(value: number): void {
    this.add(value);
    if (value > 0xffffffff) this.add(Math.floor(value / 0x1_0000_0000));
  }

  /** The low 32 bits, for a cheap fingerprint of one event. */
  get low(): number {
    return (this.#a ^ this.#b) >>> 0;
  }

  /** Copies the state of another hash. */
  takeOver(other: RollingHash): void {
    this.#a = other.#a;
    this.#b = other.#b;
  }

  /** Returns the hash as 16 hexadecimal digits. */
  digest(): string {
    return hex(finishHash(this.#a)) + hex(finishHash(this.#b ^ this.#a));
  }
}

/** The state of FNV-1a before the first character. */
export const HASH_START = 0x811c9dc5 | 0;
const FNV_PRIME = 0x01000193;

/** A hash of 32 bits of a text: FNV-1a, then mixed. */
export function hashText(text: string): number {
  return finishHash(continueHash(HASH_START, text));
}

/** Returns the state of FNV-1a after a further piece of text. */
export function continueHash(state: number, text: string): number {
  let h = state | 0;
  for (let i = 0; i < text.length; i++) h = Math.imul(h ^ text.charCodeAt(i), FNV_PRIME);
  return h;
}

/** {@link continueHash} for a fixed text. */
export type TextHasher = (state: number) => number;

/**
 * Prepares a piece of text that is hashed many times, after different beginnings.
 *
 * An ASCII character changes only the low seven bits of the state, and the higher bits never affect those. So the higher
 * bits are only multiplied by the prime for each character, and the rest of the result has 128 possible values.
 */
export function hashPiece(text: string): TextHasher {
  let factor = 1;
  for (let i = 0; i < text.length; i++) {
    if (text.charCodeAt(i) > 127) return (state) => continueHash(state, text);
    factor = Math.imul(factor, FNV_PRIME);
  }
  const byLowBits = new Map<number, number>();
  return (state) => {
    const low = state & 127;
    if (!byLowBits.has(low)) byLowBits.set(low, continueHash(low, text));
    return (Math.imul(state - low, factor) + byLowBits.get(low)!) | 0;
  };
}

/** A hash of 32 bits of plain data. The order of fields matters. */
export function hashData(value: unknown): number {
  return hashText(JSON.stringify(value) ?? "");
}

/** The hash of an ordered list of texts, 16 hexadecimal digits. */
export function hashTexts(texts: Iterable<string>): string {
  const hash = new RollingHash();
  for (const text of texts) hash.add(hashText(text));
  return hash.digest();
}

/** Mixes the bits of a state, and returns them as an unsigned number. */
export function finishHash(value: number): number {
  let h = value;
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return (h ^ (h >>> 16)) >>> 0;
}

/** `toString(16)` of a large number takes as long as a step of a machine. */
const BYTES = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, "0"));

function hex(value: number): string {
  return BYTES[value >>> 24]! + BYTES[(value >>> 16) & 255]! + BYTES[(value >>> 8) & 255]! + BYTES[value & 255]!;
}
