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
    return hex(finish(this.#a)) + hex(finish(this.#b ^ this.#a));
  }
}

/** A hash of 32 bits of a text: FNV-1a, then mixed. */
export function hashText(text: string): number {
  let h = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) h = Math.imul(h ^ text.charCodeAt(i), 0x01000193);
  return finish(h);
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

function finish(value: number): number {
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
