/** The one grammar of durations: Go's (time/format.go, ParseDuration). */

const UNIT_NS = new Map([
  ["ns", 1],
  ["us", 1e3],
  // The micro sign and the Greek letter.
  ["\u00b5s", 1e3],
  ["\u03bcs", 1e3],
  ["ms", 1e6],
  ["s", 1e9],
  ["m", 60e9],
  ["h", 3600e9],
]);

/** The longest duration in nanoseconds, about 292 years, because Go counts them in 64 bits. */
const NS_MAX = 2 ** 63;

/** The seconds of a duration such as `90s`, `1m30s`, `1.5h` or `-300ms`, or Go's error message. */
export function parseDuration(text: string): number | string {
  const error = (cause: string) => `time: ${cause} ${JSON.stringify(text)}`;
  const sign = text.startsWith("-") ? -1 : 1;
  let rest = text.replace(/^[-+]/, "");
  if (rest === "0") return 0;
  let totalNs = 0;
  do {
    const [term, integer, fraction = "", unit] = /^(\d*)(?:\.(\d*))?([^\d.]*)/.exec(rest)!;
    if ((integer === "" && fraction === "") || Number(integer) > NS_MAX) return error("invalid duration");
    if (unit === "") return error("missing unit in duration");
    const unitNs = UNIT_NS.get(unit!);
    if (unitNs === undefined) return error(`unknown unit ${JSON.stringify(unit)} in duration`);
    // Later digits are less than a nanosecond.
    const digits = fraction.slice(0, 18);
    totalNs += Number(integer) * unitNs + Math.trunc(Number(digits) * (unitNs / Number(`1e${digits.length}`)));
    if (totalNs > NS_MAX) return error("invalid duration");
    rest = rest.slice(term.length);
  } while (rest !== "");
  return totalNs === 0 ? 0 : (sign * totalNs) / 1e9;
}

/**
 * Parses the value of a flag or a setting into seconds. Accepts a non-negative Go duration or a bare number, and
 * returns null for anything else.
 */
export function parseSeconds(text: string): number | null {
  const seconds = /^\d+(\.\d+)?$/.test(text) ? Number(text) : parseDuration(text);
  return typeof seconds === "number" && seconds >= 0 ? seconds : null;
}
