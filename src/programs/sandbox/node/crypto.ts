import crypto from "node:crypto";

type Binary = ArrayBufferView | ArrayBuffer;
type SeededCrypto = Omit<typeof crypto, "webcrypto" | "subtle"> & {
  readonly webcrypto: { readonly subtle: { digest(algorithm: string | { name: string }, data: Binary): ArrayBuffer } };
};

export function viewOf(data: Binary): Uint8Array {
  return ArrayBuffer.isView(data)
    ? new Uint8Array(data.buffer, data.byteOffset, data.byteLength)
    : new Uint8Array(data);
}

/**
 * Returns a version of Node's `crypto` that uses the simulated process's random numbers, and no threads.
 *
 * @param random returns a number in [0, 1)
 * @param later calls a function in a later turn of the event loop
 * @param wallMs reads the process's wall clock
 */
export function seededCrypto(random: () => number, later: (fn: () => void) => void, wallMs = () => 0): SeededCrypto {
  const fill = <T extends Binary>(view: T, offset = 0, size = view.byteLength - offset) => {
    const bytes = viewOf(view).subarray(offset, offset + size);
    for (let i = 0; i < bytes.length; i++) bytes[i] = Math.floor(random() * 256);
    return view;
  };
  /**
   * Wraps a synchronous function so that it also accepts a callback as its last argument. The callback is called in a
   * later turn of the event loop.
   */
  const eitherWay =
    <Args extends unknown[]>(act: (...args: Args) => unknown) =>
    (...args: Args) => {
      if (typeof args.at(-1) !== "function") return act(...args);
      const done = args.pop() as (error: unknown, result?: unknown) => void;
      let error: unknown = null;
      let result: unknown;
      try {
        result = act(...args);
      } catch (thrown) {
        error = thrown;
      }
      later(() => (error === null ? done(null, result) : done(error)));
      return undefined;
    };
  const randomBytes = eitherWay((size: number) => fill(Buffer.alloc(size)));
  const randomInt = eitherWay((from: number, to?: number) =>
    to === undefined ? Math.floor(random() * from) : from + Math.floor(random() * (to - from)),
  );
  /** Generates a UUID (RFC 9562). Version 7 begins with a 48-bit timestamp. */
  const uuid = (version: 4 | 7) => {
    const bytes = fill(Buffer.alloc(16));
    if (version === 7) bytes.writeUIntBE(wallMs(), 0, 6);
    bytes[6] = (bytes[6]! & 15) | (version << 4);
    bytes[8] = (bytes[8]! & 63) | 128;
    return bytes.toString("hex").replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
  };
  const randomUUID = () => uuid(4);
  const getRandomValues = (view: Binary) => fill(view);
  const own: Record<string, unknown> = {
    randomBytes,
    pseudoRandomBytes: randomBytes,
    randomInt,
    randomUUID,
    ...("randomUUIDv7" in crypto && { randomUUIDv7: () => uuid(7) }),
    getRandomValues,
    randomFillSync: fill,
    randomFill: eitherWay(fill),
  };
  const real = crypto as unknown as Readonly<Record<string, (...args: unknown[]) => unknown>>;
  for (const name of ["pbkdf2", "scrypt", "hkdf", "generateKey", "generateKeyPair"])
    own[name] = eitherWay(real[`${name}Sync`]!);
  for (const name of ["sign", "verify"]) own[name] = eitherWay(real[name]!);
  /**
   * Implements `subtle.digest`, the only function of `subtle` that needs no key. The realm wraps the result in a
   * promise.
   */
  const digest = (algorithm: string | { readonly name: string }, data: Binary) => {
    const name = typeof algorithm === "string" ? algorithm : algorithm.name;
    return new Uint8Array(crypto.createHash(name.replace("-", "")).update(viewOf(data)).digest()).buffer;
  };
  const made = { ...crypto, ...own, webcrypto: { getRandomValues, randomUUID, subtle: { digest } } };
  return Object.assign(made, { default: made });
}
