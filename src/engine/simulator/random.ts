import alea from "seedrandom/lib/alea.js";

/**
 * The key of a stream of random draws. Each draw mixes the key with an address, such as the number of a message on its
 * link. Removing a fault or operation therefore leaves all unrelated draws as they were.
 */
export type StreamKey = number;

/** The key of the stream called `name` under a seed. seedrandom's alea turns the two into 32 bits. */
export function streamKey(seed: string | number, name: string): StreamKey {
  return alea(`${seed}/${name}`).int32();
}

/** 32 bits for an address of a stream, as a signed integer. Several draws at one address need different salts. */
export function randomBits(key: StreamKey, address: number, salt: number): number {
  let h = Math.imul(address ^ Math.imul(salt, 0x9e3779b1), 0x85ebca6b) ^ key;
  h = Math.imul(h ^ (h >>> 15), 0x2c1b3c6d);
  h = Math.imul(h ^ (h >>> 12), 0x297a2d39) ^ Math.imul(key, 0x27d4eb2f);
  h = Math.imul(h ^ (h >>> 15), 0x2c1b3c6d);
  return h ^ (h >>> 16);
}

/** A number in [0, 1) for an address of a stream. */
export function randomUniform(key: StreamKey, address: number, salt: number): number {
  return (randomBits(key, address, salt) >>> 0) * 2 ** -32;
}

/** An integer in [min, max] for an address of a stream. */
export function randomInt(key: StreamKey, address: number, salt: number, min: number, max: number): number {
  return min + Math.floor(randomUniform(key, address, salt) * (max - min + 1));
}

/**
 * An integer from a distribution with a heavy tail: half of the draws lie in [0, scale), and each doubling of the
 * value halves what is left, up to `doublingsMax` doublings (a Pareto tail of exponent 1, cut off). Integer arithmetic
 * only, so that it is the same on every machine.
 */
export function randomHeavyTail(
  key: StreamKey,
  address: number,
  salt: number,
  scale: number,
  doublingsMax: number,
): number {
  if (scale <= 0) return 0;
  const h = randomBits(key, address, salt);
  const doublings = Math.min(Math.clz32(h), doublingsMax);
  const floor = doublings === 0 ? 0 : scale * ((1 << (doublings - 1)) >>> 0);
  const width = doublings === 0 ? scale : floor;
  return floor + Math.floor(((h & 0xffff) / 0x10000) * width);
}
