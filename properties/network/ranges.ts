/**
 * The addresses or ports that are marked as taken in a range of the API server. Reads the stored bitmap in the simplest
 * way.
 */
export interface Marked {
  /** The range, such as `10.96.0.0/24` or `30000-32767`. */
  readonly range: string;
  /**
   * The offsets of the allocated addresses or ports. Offset 0 is the first address after the network address, or the
   * first port.
   */
  readonly offsets: ReadonlySet<number>;
}

/** The prefix of the keys under which the store has the ranges. */
export const RANGES = "/registry/ranges/";

export function markedIn(value: string): Marked {
  const { range = "", data = "" } = JSON.parse(value) as { readonly range?: string; readonly data?: string };
  return { range, offsets: new Set(onesOf(data)) };
}

/** Whether an address or a port is marked as allocated. Returns null if it is outside the range. */
export function isMarked({ range, offsets }: Marked, item: string): boolean | null {
  const offset = offsetIn(range, item);
  return offset === null ? null : offsets.has(offset);
}

/**
 * Whether an address or port lies in the static band at the start of its range, which is allocated last, while many
 * others are still free.
 */
export function isInStaticBand(marked: Marked | undefined, item: string): boolean {
  if (marked === undefined) return false;
  const { range, offsets } = marked;
  const [start, end] = range.split(/[-/]/).map(Number) as [number, number];
  const [size, share, bandMax] = range.includes("/") ? [2 ** (32 - end), 16, 256] : [end - start + 1, 32, 128];
  const band = Math.min(Math.max(16, Math.floor(size / share)), bandMax);
  return offsets.size < (size - band) / 2 && (offsetIn(range, item) ?? band) < band;
}

function offsetIn(range: string, item: string): number | null {
  const [start = "", end = ""] = range.split(/[-/]/);
  if (!range.includes("/")) {
    const port = Number(item);
    return port < Number(start) || port > Number(end) ? null : port - Number(start);
  }
  const offset = numberOf(item) - numberOf(start) - 1;
  return offset < 0 || offset > 2 ** (32 - Number(end)) - 3 ? null : offset;
}

/** An IPv4 address as a number. */
export function numberOf(address: string): number {
  return address.split(".").reduce((number, part) => number * 256 + Number(part), 0);
}

const DIGITS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

/** The positions of the one bits in a big-endian number in base64. */
function onesOf(data: string): readonly number[] {
  const digits = data.replace(/=+$/, "");
  const bits = [...digits].map((digit) => DIGITS.indexOf(digit).toString(2).padStart(6, "0")).join("");
  const whole = bits.slice(0, Math.floor(bits.length / 8) * 8);
  return [...whole].flatMap((bit, at) => (bit === "1" ? [whole.length - 1 - at] : []));
}
