import type { Micros } from "../../../../models/kernel/index.ts";
import { timeOf, wallOf } from "../../../../models/machinery/time.ts";

/** Shifts every timestamp in a JSON text forward by `us` microseconds, at a precision of whole seconds. */
export function shiftTimestamps(json: string, us: Micros): string {
  return json.replace(/"(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(\.\d+)?Z"/g, (_, seconds: string, fraction = "") => {
    const later = timeOf(wallOf(`${seconds}Z`) + us);
    return `"${later.slice(0, -1)}${fraction}Z"`;
  });
}
