/** Normalizes the strings that Go parses and serializes again in a canonical form: quantities, times and bytes. */
import { daysInMonth } from "../../../machinery/formats.ts";
import type { Json, Quantity } from "../../../machinery/kinds/index.ts";
import { canonicalQuantity, quantityError } from "../../../machinery/quantity.ts";
import { timeOf, wallOf } from "../../../machinery/time.ts";

const TIME = /^(\d{4})-(\d\d)-(\d\d)T(\d\d?):(\d\d):(\d\d)(?:[.,](\d+))?(?:Z|([+-])(\d\d):(\d\d))$/;
const LAYOUTS = { Time: "2006-01-02T15:04:05Z07:00", MicroTime: "2006-01-02T15:04:05.000000Z07:00" } as const;
const ZERO_TIME = "0001-01-01T00:00:00";

/** Why a value of the right JSON type cannot be parsed as this type, or null. */
export function parseError(type: string, value: Json): string | null {
  if (type === "Quantity") return quantityError(value);
  if ((type !== "Time" && type !== "MicroTime") || inUtc(type, value as string) !== null) return null;
  return `parsing time ${JSON.stringify(value)} as "${LAYOUTS[type]}": cannot parse it`;
}

/**
 * Returns a value as Go serializes it after parsing it. Returns undefined for the zero time, which Go writes as null. A
 * value that cannot be parsed is returned unchanged.
 *
 * @param isResource whether a quantity is in a resource list, where it is rounded to thousandths
 *   (SetDefaults_ResourceList)
 */
export function canonicalValue(type: string, value: Json, isResource: boolean): Json | undefined {
  switch (type) {
    case "Quantity":
      return quantityError(value) === null ? canonicalQuantity(value as Quantity, isResource ? -3 : undefined) : value;
    case "Time":
    case "MicroTime": {
      const time = typeof value === "string" ? inUtc(type, value) : null;
      return time?.startsWith(ZERO_TIME) ? undefined : (time ?? value);
    }
    case "bytes":
      return typeof value === "string" ? value.replace(/[\r\n]/g, "") : value;
    default:
      return value;
  }
}

/**
 * Converts a timestamp to UTC, in whole seconds for Time or with six decimals for MicroTime. Returns null if the text
 * is not a valid time of that type (meta/v1 time.go).
 */
function inUtc(type: keyof typeof LAYOUTS, text: string): string | null {
  const match = TIME.exec(text);
  if (match === null) return null;
  const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0] = match.slice(1, 7).map(Number);
  const [fraction = "", sign, offsetHours = "0", offsetMinutes = "0"] = match.slice(7);
  if (type === "MicroTime" && fraction.length !== 6) return null;
  if (day < 1 || day > daysInMonth(year, month) || hour > 23 || minute > 59 || second > 59) return null;
  const end = type === "Time" ? "Z" : `.${fraction}Z`;
  if (sign === undefined && match[4]!.length === 2) return text.slice(0, 19) + end;
  const offset = (sign === "-" ? -1 : 1) * (Number(offsetHours) * 60 + Number(offsetMinutes));
  const midnight = wallOf(`${text.slice(0, 10)}T00:00:00Z`);
  return timeOf(midnight + ((hour * 60 + minute - offset) * 60 + second) * 1_000_000).slice(0, -1) + end;
}
